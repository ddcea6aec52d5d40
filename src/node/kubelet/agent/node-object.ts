import { formatQuantity, OWN_NODE_FEATURES, quantityOf } from "../../../kube/meta/index.ts";
import type { Image, RuntimeInfo } from "../../cri/api/index.ts";
import { DISK_SHARE, IMAGE_NAMES_MAX, IMAGES_MAX, MEMORY_RESERVED_BYTES, PODS_MAX } from "./limits.ts";
import type { Machine } from "./machine.ts";

export interface NodeFacts {
  readonly name: string;
  readonly machine: Machine;
  readonly address: string;
  /** The node's IPv6 address, where pods have such addresses too. */
  readonly secondAddress: string | undefined;
  /** Where the node's endpoint listens. */
  readonly port: number;
  readonly version: string;
  readonly runtime: RuntimeInfo;
  readonly images: readonly Image[];
  readonly isRuntimeDown: boolean;
  /** Conditions of what is short. */
  readonly pressures: readonly string[];
  /** Must not be detached yet. */
  readonly volumesInUse: readonly string[];
  readonly devices: Readonly<Record<"capacity" | "allocatable", Readonly<Record<string, string>>>>;
}

export const nodeLabels = ({ name, machine }: NodeFacts): Readonly<Record<string, string>> => ({
  "kubernetes.io/hostname": name,
  "kubernetes.io/os": "linux",
  "kubernetes.io/arch": machine.architecture,
  "beta.kubernetes.io/os": "linux",
  "beta.kubernetes.io/arch": machine.architecture,
});

const bytesText = (bytes: number): string => formatQuantity(quantityOf(BigInt(bytes), 0, "BinarySI"));
const decimalText = (bytes: number): string => formatQuantity(quantityOf(BigInt(bytes), 0, "DecimalSI"));
const kibibytes = (bytes: number): string => `${Math.floor(bytes / 1_024)}Ki`;
/** Pods cannot have the memory of huge pages in another way. */
export function capacityOf({ cpus, memoryBytes, diskBytes, hugePages }: Pick<Machine, "cpus" | "memoryBytes" | "diskBytes" | "hugePages">) {
  const hugeBytes = Object.values(hugePages).reduce((sum, bytes) => sum + bytes, 0);
  const pages = Object.entries({ "1Gi": 0, "2Mi": 0, ...hugePages }).map(([size, bytes]) => [`hugepages-${size}`, bytesText(bytes)]);
  const common = { cpu: String(cpus), pods: String(PODS_MAX), ...Object.fromEntries(pages) };
  return {
    capacity: { ...common, memory: kibibytes(memoryBytes), "ephemeral-storage": decimalText(diskBytes) },
    allocatable: {
      ...common,
      memory: kibibytes(Math.max(0, memoryBytes - MEMORY_RESERVED_BYTES - hugeBytes)),
      "ephemeral-storage": decimalText(Math.floor(diskBytes * DISK_SHARE)),
    },
  };
}

type Amounts = Readonly<Record<string, string>>;
/**
 * Administrators advertise extended resources in a node's capacity, and the node makes them allocatable. Returns the patch for that. `own`
 * holds the resources that the node counts itself.
 */
export function advertisedChanges(
  { capacity = {}, allocatable = {} }: { readonly capacity?: Amounts; readonly allocatable?: Amounts },
  own: Amounts,
): Readonly<Record<string, string | null>> {
  const changed = Object.entries(capacity).filter(([name, amount]) => allocatable[name] !== amount);
  const withdrawn = Object.keys(allocatable).filter((name) => !Object.hasOwn(capacity, name) && name.includes("/"));
  return Object.fromEntries([...changed, ...withdrawn.map((name) => [name, null] as const)].filter(([name]) => !Object.hasOwn(own, name)));
}

/** What each condition says while all is well, and while something is short. */
const PRESSURES = [
  {
    type: "MemoryPressure",
    calm: { reason: "KubeletHasSufficientMemory", message: "kubelet has sufficient memory available" },
    short: { reason: "KubeletHasInsufficientMemory", message: "kubelet has insufficient memory available" },
  },
  {
    type: "DiskPressure",
    calm: { reason: "KubeletHasNoDiskPressure", message: "kubelet has no disk pressure" },
    short: { reason: "KubeletHasDiskPressure", message: "kubelet has disk pressure" },
  },
  {
    type: "PIDPressure",
    calm: { reason: "KubeletHasSufficientPID", message: "kubelet has sufficient PID available" },
    short: { reason: "KubeletHasInsufficientPID", message: "kubelet has insufficient PID available" },
  },
] as const;

/** The Node's status. `since`: when each condition got its present value, by type and value. */
export function nodeStatus(facts: NodeFacts, now: string, since: (type: string, status: string) => string) {
  const { machine, runtime, name, address, secondAddress, port, version, devices } = facts;
  const { capacity, allocatable } = capacityOf(machine);
  const broken = runtime.conditions.filter(({ isOk }) => !isOk);
  const down = facts.isRuntimeDown ? ["container runtime is down"] : [];
  const unready = broken.map((c) => `container runtime network not ready: ${c.type}=false reason:${c.reason} message:${c.message}`);
  const messages = [...down, ...unready];
  const ready =
    messages.length === 0
      ? { type: "Ready", status: "True", reason: "KubeletReady", message: "kubelet is posting ready status" }
      : { type: "Ready", status: "False", reason: "KubeletNotReady", message: messages.join(", ") };
  const isShort = (type: string): boolean => facts.pressures.some((p) => p === type);
  const pressures = PRESSURES.map(({ type, calm, short }) => ({
    type,
    status: isShort(type) ? "True" : "False",
    ...(isShort(type) ? short : calm),
  }));
  const conditions = [...pressures, ready];
  return {
    capacity: { ...capacity, ...devices.capacity },
    allocatable: { ...allocatable, ...devices.allocatable },
    conditions: conditions.map((c) => ({ ...c, lastHeartbeatTime: now, lastTransitionTime: since(c.type, c.status) })),
    addresses: [
      { type: "InternalIP", address },
      ...(secondAddress === undefined ? [] : [{ type: "InternalIP", address: secondAddress }]),
      { type: "Hostname", address: name },
    ],
    daemonEndpoints: { kubeletEndpoint: { Port: port } },
    volumesInUse: facts.volumesInUse,
    declaredFeatures: OWN_NODE_FEATURES,
    features: { supplementalGroupsPolicy: runtime.hasGroupPolicies },
    nodeInfo: {
      machineID: machine.machineId,
      systemUUID: machine.systemUuid,
      bootID: machine.bootId,
      kernelVersion: machine.kernel,
      osImage: machine.osImage,
      containerRuntimeVersion: `${runtime.name}://${runtime.version}`,
      kubeletVersion: version,
      kubeProxyVersion: "",
      operatingSystem: "linux",
      architecture: machine.architecture,
      runningInUserNamespace: machine.isInUserNamespace,
    },
    ...(runtime.handlers === undefined || runtime.handlers.length === 0
      ? {}
      : { runtimeHandlers: runtime.handlers.map(({ name: handler, ...features }) => ({ name: handler, features })) }),
    images: [...facts.images]
      .sort((a, b) => b.sizeBytes - a.sizeBytes)
      .slice(0, IMAGES_MAX)
      .map(({ digests, tags, sizeBytes }) => ({ names: [...digests, ...tags].slice(0, IMAGE_NAMES_MAX), sizeBytes })),
  };
}
