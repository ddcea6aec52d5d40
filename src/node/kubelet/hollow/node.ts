import type { Node } from "../../../kube/api/index.ts";
import {
  canonicalQuantity,
  findNodeSettingsProblem,
  type NodeSettings,
  type NodeTaint,
  OWN_NODE_FEATURES,
  parseTaint,
  ZONE_LABEL,
  zoneOfNode,
} from "../../../kube/meta/index.ts";
import { encodeJson, parseJson } from "../../../lib/base/index.ts";
import { DEFAULT_CAPACITY } from "./limits.ts";

export interface HollowNodeSpec {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly capacity: Readonly<Record<string, string>>;
  readonly address: string;
  readonly taints?: readonly NodeTaint[];
  /** This names what the user has chosen, so that it can be taken back when the node returns with other settings. */
  readonly annotations?: Readonly<Record<string, string>>;
}
export interface NodeFacts {
  readonly now: string;
  /** Where logs and exec are asked for; 0: nowhere. */
  readonly port: number;
  /** The name or address that leads masters there. */
  readonly host: string;
  readonly version: string;
  readonly release?: string | undefined;
}

export const SETTINGS_ANNOTATION = "hollow.trimast.dev/settings";

/** The i-th (from 0) hollow node: its zone in turn, an address of its own. */
export function hollowNode(name: string, i: number, settings: NodeSettings = {}): HollowNodeSpec {
  const { cpu, memory, pods, resources, labels, taints = [], zone } = settings;
  const amounts = Object.entries({ cpu, memory, pods, ...resources }).filter(([, amount]) => amount !== undefined);
  const chosen = encodeJson({ resources, labels, taints: settings.taints, zone });
  return {
    name,
    taints: taints.flatMap((text) => parseTaint(text) ?? []),
    ...(chosen !== "{}" && { annotations: { [SETTINGS_ANNOTATION]: chosen } }),
    address: `10.128.${(i >> 8) & 255}.${i & 255}`,
    capacity: {
      ...DEFAULT_CAPACITY,
      ...Object.fromEntries(amounts.map(([resource, amount]) => [resource, canonicalQuantity(`${amount}`)])),
    },
    labels: {
      "kubernetes.io/hostname": name,
      "kubernetes.io/os": "linux",
      "kubernetes.io/arch": "amd64",
      "beta.kubernetes.io/os": "linux",
      "beta.kubernetes.io/arch": "amd64",
      [ZONE_LABEL]: zoneOfNode(i + 1, settings),
      "trimast.dev/hollow": "true",
      ...labels,
    },
  };
}

const CONDITIONS = [
  ["MemoryPressure", "False", "KubeletHasSufficientMemory", "kubelet has sufficient memory available"],
  ["DiskPressure", "False", "KubeletHasNoDiskPressure", "kubelet has no disk pressure"],
  ["PIDPressure", "False", "KubeletHasSufficientPID", "kubelet has sufficient PID available"],
  ["Ready", "True", "KubeletReady", "kubelet is posting ready status"],
] as const;

/** The Node object as a kubelet registers it. `since`: when it became ready. */
export function nodeObject(spec: HollowNodeSpec, facts: NodeFacts, since: string) {
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: spec.name, labels: spec.labels, ...(spec.annotations && { annotations: spec.annotations }) },
    status: nodeStatus(spec, facts, since),
  };
}
export function nodeStatus(spec: HollowNodeSpec, { now, port, host, version, release = "1" }: NodeFacts, since: string) {
  return {
    capacity: spec.capacity,
    allocatable: spec.capacity,
    conditions: CONDITIONS.map(([type, status, reason, message]) => ({
      type,
      status,
      reason,
      message,
      lastHeartbeatTime: now,
      lastTransitionTime: since,
    })),
    addresses: [
      { type: "InternalIP", address: spec.address },
      // The Hostname address is the machine of the process, because the apiserver prefers it.
      { type: "Hostname", address: port === 0 ? spec.name : host },
    ],
    declaredFeatures: OWN_NODE_FEATURES,
    features: { supplementalGroupsPolicy: true },
    daemonEndpoints: { kubeletEndpoint: { Port: port === 0 ? 10_250 : port } },
    nodeInfo: {
      machineID: "",
      systemUUID: "",
      bootID: "",
      kernelVersion: "hollow",
      osImage: "hollow",
      containerRuntimeVersion: `hollow://${release}`,
      kubeletVersion: version,
      kubeProxyVersion: "",
      operatingSystem: "linux",
      architecture: "amd64",
    },
  };
}
/** The Lease that says that the node lives. */
export function nodeLease(name: string, uid: string, renewTime: string, leaseSeconds: number) {
  return {
    metadata: { name, namespace: "kube-node-lease", ownerReferences: [{ apiVersion: "v1", kind: "Node", name, uid }] },
    spec: { holderIdentity: name, leaseDurationSeconds: leaseSeconds, renewTime },
  };
}

/** An annotation that someone has damaged names nothing to take back. */
function parseChosen(text: string | undefined): NodeSettings {
  try {
    const settings = parseJson(text ?? "{}") as NodeSettings;
    return findNodeSettingsProblem(settings) === undefined ? settings : {};
  } catch {
    return {};
  }
}

/**
 * Returns the merge patches that give an existing Node other settings, or undefined if they are the same. Labels and taints that others
 * have set stay, and so does a taint's removal while the settings are unchanged.
 */
export function planSettingsChange(spec: HollowNodeSpec, node: Node): { readonly object: object; readonly status: object } | undefined {
  const [stored, current] = [node.metadata.annotations?.[SETTINGS_ANNOTATION], spec.annotations?.[SETTINGS_ANNOTATION]];
  if (stored === current) return undefined;
  const before = parseChosen(stored);
  const removing = (pairs: object = {}) => Object.fromEntries(Object.keys(pairs).map((name) => [name, null]));
  const replaced = [...(before.taints ?? []).flatMap((text) => parseTaint(text) ?? []), ...(spec.taints ?? [])];
  const kept = (node.spec?.taints ?? []).filter(
    (taint) => !replaced.some(({ key, effect }) => key === taint.key && effect === taint.effect),
  );
  const capacity = { ...removing(before.resources), ...spec.capacity };
  const metadata = {
    resourceVersion: node.metadata.resourceVersion,
    labels: { ...removing(before.labels), ...spec.labels },
    annotations: { [SETTINGS_ANNOTATION]: current ?? null },
  };
  return {
    object: { metadata, spec: { taints: [...kept, ...(spec.taints ?? [])] } },
    status: { status: { capacity, allocatable: capacity } },
  };
}
