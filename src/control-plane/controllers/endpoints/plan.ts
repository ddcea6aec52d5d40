import type { CoreEndpointPort, EndpointAddress, EndpointSubset, Endpoints, Pod, Service } from "../../../kube/api/index.ts";
import { TRIGGER_TIME } from "../../../kube/meta/index.ts";
import { HEADLESS, hostnameOf, isEndpoint, isHeadless, portOf } from "../shared/endpoints.ts";
import { isReady } from "../shared/pods.ts";

/** Addresses in one object; Kubernetes' bound, beyond it slices are the way. */
const ADDRESSES_MAX = 1_000;
const MANAGED_BY = "endpoints.kubernetes.io/managed-by";
const OVER_CAPACITY = "endpoints.kubernetes.io/over-capacity";

interface Planned {
  readonly subsets: readonly EndpointSubset[];
  readonly labels: Readonly<Record<string, string>>;
  readonly overCapacity: boolean;
}

/** The addresses behind a service, those with the same ports together. */
export function plan(service: Service, pods: readonly Pod[]): Planned {
  const { publishNotReadyAddresses = false } = service.spec;
  const found = new Map<string, { readonly address: EndpointAddress; ready: boolean; readonly ports: CoreEndpointPort[] }>();
  for (const pod of pods) {
    if (!isEndpoint(pod, publishNotReadyAddresses)) continue;
    const ports = portsOf(service, pod);
    const ip = ipOf(pod, service);
    if (ports === undefined || ip === undefined) continue;
    const ready = publishNotReadyAddresses || isReady(pod);
    found.set(pod.metadata.uid, { address: addressOf(pod, service, ip), ready, ports: [...ports] });
  }
  const subsets = pack([...found.values()]);
  const count = subsets.reduce((n, s) => n + (s.addresses?.length ?? 0) + (s.notReadyAddresses?.length ?? 0), 0);
  const overCapacity = count > ADDRESSES_MAX;
  return {
    subsets: overCapacity ? truncated(subsets) : subsets,
    labels: {
      ...service.metadata.labels,
      ...(isHeadless(service) ? { [HEADLESS]: "" } : {}),
      [MANAGED_BY]: "endpoint-controller",
    },
    overCapacity,
  };
}
/** Undefined: none of the service's ports is in this pod. */
function portsOf(service: Service, pod: Pod): readonly CoreEndpointPort[] | undefined {
  const wanted = service.spec.ports ?? [];
  if (wanted.length === 0) return isHeadless(service) ? [] : undefined;
  const ports = wanted.flatMap((port) => {
    const number = portOf(pod, port);
    if (number === undefined) return [];
    const { name, protocol = "TCP", appProtocol } = port;
    return [{ ...(name ? { name } : {}), port: number, protocol, ...(appProtocol === undefined ? {} : { appProtocol }) }];
  });
  return ports.length === 0 ? undefined : ports;
}
function addressOf(pod: Pod, service: Service, ip: string): EndpointAddress {
  const hostname = hostnameOf(pod, service);
  const { namespace, name, uid } = pod.metadata;
  return {
    ip,
    ...(hostname === undefined ? {} : { hostname }),
    ...(pod.spec.nodeName ? { nodeName: pod.spec.nodeName } : {}),
    targetRef: { kind: "Pod", ...(namespace === undefined ? {} : { namespace }), name, uid },
  };
}
/** The pod's address in the service's first family, if it has one. */
function ipOf(pod: Pod, service: Service): string | undefined {
  const wantsSix = service.spec.ipFamilies?.[0] === "IPv6";
  const ips = pod.status?.podIPs?.map((p) => p.ip) ?? [];
  return ips.find((ip) => ip.includes(":") === wantsSix);
}

const text = (port: CoreEndpointPort): string => `${port.name ?? ""}|${port.protocol ?? ""}|${String(port.port).padStart(6, "0")}`;
const byText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
interface Found {
  readonly address: EndpointAddress;
  readonly ready: boolean;
  readonly ports: readonly CoreEndpointPort[];
}
/** First collects the addresses of each port, then combines ports with equal addresses, as Kubernetes does. */
function pack(found: readonly Found[]): readonly EndpointSubset[] {
  const ofPort = new Map<string, { readonly port: CoreEndpointPort | undefined; readonly members: Found[] }>();
  for (const member of found) {
    for (const port of member.ports.length === 0 ? [undefined] : member.ports) {
      const key = port === undefined ? "" : `${text(port)}|${port.appProtocol ?? ""}`;
      const held = ofPort.get(key) ?? { port, members: [] };
      held.members.push(member);
      ofPort.set(key, held);
    }
  }
  const ofMembers = new Map<string, { readonly ports: CoreEndpointPort[]; readonly members: readonly Found[] }>();
  for (const [, { port, members }] of [...ofPort].sort(([a], [b]) => byText(a, b))) {
    const sorted = [...members].sort((a, b) => order(a.address, b.address));
    const key = sorted.map((m) => `${m.address.ip}|${uidOf(m.address)}|${m.ready}`).join(",");
    const held = ofMembers.get(key) ?? { ports: [], members: sorted };
    if (port !== undefined) held.ports.push(port);
    ofMembers.set(key, held);
  }
  return [...ofMembers.values()].map(({ ports, members }) => {
    const ready = members.filter((m) => m.ready).map((m) => m.address);
    const unready = members.filter((m) => !m.ready).map((m) => m.address);
    return {
      ...(ready.length === 0 ? {} : { addresses: ready }),
      ...(unready.length === 0 ? {} : { notReadyAddresses: unready }),
      ...(ports.length === 0 ? {} : { ports }),
    };
  });
}
const order = (a: EndpointAddress, b: EndpointAddress): number => byText(a.ip, b.ip) || byText(uidOf(a), uidOf(b));
const uidOf = (address: EndpointAddress): string => address.targetRef?.uid ?? "";

/** Ready addresses are kept first; each subset keeps its share. */
function truncated(subsets: readonly EndpointSubset[]): readonly EndpointSubset[] {
  const ready = subsets.reduce((n, s) => n + (s.addresses?.length ?? 0), 0);
  const unready = subsets.reduce((n, s) => n + (s.notReadyAddresses?.length ?? 0), 0);
  const cutReady = ready > ADDRESSES_MAX;
  const room = cutReady ? ADDRESSES_MAX : ADDRESSES_MAX - ready;
  const total = cutReady ? ready : unready;
  let left = room;
  return subsets.map((subset) => {
    const list = (cutReady ? subset.addresses : subset.notReadyAddresses) ?? [];
    const kept = list.slice(0, Math.min(left, Math.ceil((list.length / total) * room)));
    left -= kept.length;
    const { addresses, notReadyAddresses: _, ports } = subset;
    const rest = ports === undefined ? {} : { ports };
    if (cutReady) return { addresses: kept, ...rest };
    return { ...(addresses === undefined ? {} : { addresses }), ...(kept.length === 0 ? {} : { notReadyAddresses: kept }), ...rest };
  });
}

export const overCapacityAnnotations = (
  given: Readonly<Record<string, string>> | undefined,
  planned: Planned,
  triggered: string | undefined,
): Readonly<Record<string, string>> => {
  const { [OVER_CAPACITY]: _, [TRIGGER_TIME]: __, ...rest } = given ?? {};
  return {
    ...rest,
    ...(triggered === undefined ? {} : { [TRIGGER_TIME]: triggered }),
    ...(planned.overCapacity ? { [OVER_CAPACITY]: "truncated" } : {}),
  };
};
export const isMarked = (endpoints: Endpoints): boolean => endpoints.metadata.annotations?.[OVER_CAPACITY] !== undefined;
