import type { Endpoint, EndpointPort, EndpointSlice, Node, Pod, Service } from "../../../kube/api/index.ts";
import { pushAll } from "../../../lib/base/index.ts";
import { HEADLESS, hostnameOf, isEndpoint, isHeadless, portOf } from "../shared/endpoints.ts";
import { isBeingDeleted, isReady } from "../shared/pods.ts";
import { isJsonEqual } from "../shared/same.ts";
import { followsTopology, type Hints, hintsFor, keyOf, type Shares, ZONE } from "./topology.ts";

/** Endpoints in one slice. kube-controller-manager's --max-endpoints-per-slice. */
const ENDPOINTS_MAX = 100;
export const SERVICE_NAME = "kubernetes.io/service-name";
export const MANAGED_BY = "endpointslice.kubernetes.io/managed-by";
export const MANAGER = "endpointslice-controller.k8s.io";

export type Action =
  | {
      readonly kind: "create";
      readonly addressType: string;
      readonly endpoints: readonly Endpoint[];
      readonly ports: readonly EndpointPort[];
    }
  | { readonly kind: "update"; readonly slice: EndpointSlice; readonly endpoints: readonly Endpoint[] }
  | { readonly kind: "delete"; readonly slice: EndpointSlice };
export interface Observed {
  readonly service: Service;
  readonly pods: readonly Pod[];
  readonly node: (name: string) => Node | undefined;
  /** Only computed for services whose hints depend on them. */
  readonly shares: () => Shares | undefined;
  /** Those of this service and this controller. */
  readonly slices: readonly EndpointSlice[];
}

export function labelsOf(service: Service): Readonly<Record<string, string>> {
  const { [HEADLESS]: _, ...labels } = service.metadata.labels ?? {};
  return {
    ...labels,
    [SERVICE_NAME]: service.metadata.name,
    [MANAGED_BY]: MANAGER,
    ...(isHeadless(service) ? { [HEADLESS]: "" } : {}),
  };
}

interface Group {
  readonly addressType: string;
  readonly ports: readonly EndpointPort[];
  readonly endpoints: Endpoint[];
}
/** Endpoints with equal ports share slices. Existing endpoints stay in their slice, so that few slices change. */
export function plan(observed: Observed): readonly Action[] {
  const { service, slices } = observed;
  const families: readonly string[] = service.spec.ipFamilies ?? ["IPv4"];
  return families
    .flatMap((family) => {
      const ofFamily = slices.filter((s) => s.addressType === family);
      const groups = groupsOf(observed, family);
      if (groups.length === 0) return emptySlice(service, family, ofFamily);
      const keys = new Set(groups.map((g) => keyOfPorts(g.ports)));
      const strangers = ofFamily.filter((s) => !keys.has(keyOfPorts(s.ports ?? [])));
      return [
        ...groups.flatMap((g) =>
          place(
            g,
            ofFamily.filter((s) => keyOfPorts(s.ports ?? []) === keyOfPorts(g.ports)),
            service,
          ),
        ),
        ...strangers.map((slice) => ({ kind: "delete" as const, slice })),
      ];
    })
    .concat(slices.filter((s) => !families.includes(s.addressType)).map((slice) => ({ kind: "delete" as const, slice })));
}
/** A service without endpoints has one empty slice, so that clients that wait for slices learn that there are no endpoints. */
function emptySlice(service: Service, addressType: string, slices: readonly EndpointSlice[]): readonly Action[] {
  const kept = slices.find((s) => (s.endpoints ?? []).length === 0 && (s.ports ?? []).length === 0);
  const others = slices.filter((s) => s !== kept).map((slice) => ({ kind: "delete" as const, slice }));
  if (kept === undefined) return [{ kind: "create", addressType, endpoints: [], ports: [] }, ...others];
  const isLabelled = isJsonEqual(kept.metadata.labels ?? {}, labelsOf(service));
  return isLabelled ? others : [{ kind: "update", slice: kept, endpoints: [] }, ...others];
}

function groupsOf(observed: Observed, family: string): readonly Group[] {
  const groups = groupsWithoutTopology(observed, family);
  if (!followsTopology(observed.service)) return groups;
  const hints = hintsFor(
    groups.flatMap(({ endpoints }) => endpoints),
    observed.shares(),
  );
  return groups.map((group) => ({ ...group, endpoints: group.endpoints.map((one) => withHint(one, hints)) }));
}
function withHint(endpoint: Endpoint, hints: Hints): Endpoint {
  const zone = hints.kind === "zones" ? hints.zones.get(keyOf(endpoint)) : undefined;
  return zone === undefined ? endpoint : { ...endpoint, hints: { forZones: [{ name: zone }] } };
}
/** For the events of a service that follows the topology: what became of each of its families. */
export function topologyOf(observed: Observed): readonly { readonly family: string; readonly hints: Hints }[] {
  const families: readonly string[] = observed.service.spec.ipFamilies ?? ["IPv4"];
  return families.map((family) => ({
    family,
    hints: hintsFor(
      groupsWithoutTopology(observed, family).flatMap(({ endpoints }) => endpoints),
      observed.shares(),
    ),
  }));
}
function groupsWithoutTopology({ service, pods, node: nodeOf }: Observed, family: string): readonly Group[] {
  const groups = new Map<string, Group>();
  for (const pod of pods) {
    if (!isEndpoint(pod, true)) continue;
    const addresses = (pod.status?.podIPs ?? []).map((p) => p.ip).filter((ip) => ip.includes(":") === (family === "IPv6"));
    if (addresses.length === 0) continue;
    const node = nodeOf(pod.spec.nodeName ?? "");
    // Without its node, the status of a pod is no longer updated: it may be gone.
    if (node === undefined && service.spec.publishNotReadyAddresses !== true) continue;
    const ports = portsOf(service, pod);
    const key = keyOfPorts(ports);
    const group = groups.get(key) ?? { addressType: family, ports, endpoints: [] };
    group.endpoints.push(endpointOf(service, pod, addresses, node));
    groups.set(key, group);
  }
  return [...groups.values()];
}
function portsOf(service: Service, pod: Pod): readonly EndpointPort[] {
  return (service.spec.ports ?? []).flatMap((port) => {
    const number = portOf(pod, port);
    if (number === undefined) return [];
    const { name = "", protocol = "TCP", appProtocol } = port;
    return [{ name, protocol, port: number, ...(appProtocol === undefined ? {} : { appProtocol }) }];
  });
}
const keyOfPorts = (ports: readonly EndpointPort[]): string =>
  ports
    .map((p) => `${p.name}|${p.protocol}|${p.port}|${p.appProtocol ?? ""}`)
    .sort()
    .join(",");

function endpointOf(service: Service, pod: Pod, addresses: readonly string[], node: Node | undefined): Endpoint {
  const serving = isReady(pod);
  const terminating = isBeingDeleted(pod);
  const ready = service.spec.publishNotReadyAddresses === true || (serving && !terminating);
  const zone = node?.metadata.labels?.[ZONE];
  const hostname = hostnameOf(pod, service);
  const hints = ready && !followsTopology(service) ? hintsOf(service.spec.trafficDistribution, zone, pod.spec.nodeName) : undefined;
  const { namespace, name, uid } = pod.metadata;
  return {
    addresses,
    conditions: { ready, serving, terminating },
    ...(hostname === undefined ? {} : { hostname }),
    targetRef: { kind: "Pod", ...(namespace === undefined ? {} : { namespace }), name, uid },
    ...(pod.spec.nodeName ? { nodeName: pod.spec.nodeName } : {}),
    ...(zone === undefined ? {} : { zone }),
    ...(hints === undefined ? {} : { hints }),
  };
}
/** Where traffic to a ready endpoint should come from. */
function hintsOf(distribution = "", zone: string | undefined, node: string | undefined): object | undefined {
  if (!CLOSE.has(distribution)) return undefined;
  const forZones = zone === undefined ? {} : { forZones: [{ name: zone }] };
  const forNodes = distribution === "PreferSameNode" && node ? { forNodes: [{ name: node }] } : {};
  const hints = { ...forZones, ...forNodes };
  return Object.keys(hints).length === 0 ? undefined : hints;
}
const CLOSE: ReadonlySet<string> = new Set(["PreferClose", "PreferSameZone", "PreferSameNode"]);

const identityOf = (e: Endpoint): string => `${e.targetRef?.uid ?? ""}|${[...e.addresses].sort().join(",")}`;
function place(group: Group, slices: readonly EndpointSlice[], service: Service): readonly Action[] {
  const wanted = new Map(group.endpoints.map((e) => [identityOf(e), e]));
  const held: { readonly slice: EndpointSlice; readonly endpoints: Endpoint[]; changed: boolean }[] = [];
  const labels = labelsOf(service);
  for (const slice of slices) {
    const kept: Endpoint[] = [];
    const before = slice.endpoints ?? [];
    for (const old of before) {
      const now = wanted.get(identityOf(old));
      if (now === undefined) continue;
      wanted.delete(identityOf(old));
      kept.push(now);
    }
    const isSame = kept.length === before.length && isJsonEqual(kept, before);
    held.push({ slice, endpoints: kept, changed: !isSame || !isJsonEqual(slice.metadata.labels ?? {}, labels) });
  }
  const left = [...wanted.values()];
  // Fills slices that must be written anyway first, then those with room for all remaining endpoints.
  for (const into of [...held.filter((h) => h.changed), ...held.filter((h) => !h.changed)]) {
    const room = ENDPOINTS_MAX - into.endpoints.length;
    if (left.length === 0 || room <= 0 || (into.endpoints.length === 0 && held.some((h) => h !== into && h.changed))) continue;
    if (!into.changed && room < left.length && left.length > ENDPOINTS_MAX) continue;
    pushAll(into.endpoints, left.splice(0, room));
    into.changed = true;
  }
  const actions: Action[] = [];
  while (left.length > 0)
    actions.push({ kind: "create", addressType: group.addressType, endpoints: left.splice(0, ENDPOINTS_MAX), ports: group.ports });
  for (const { slice, endpoints, changed } of held) {
    if (endpoints.length === 0) actions.push({ kind: "delete", slice });
    else if (changed) actions.push({ kind: "update", slice, endpoints });
  }
  return actions;
}
