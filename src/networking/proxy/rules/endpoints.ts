import type { Endpoint, EndpointSlice, ServicePort } from "../../../kube/api/index.ts";
import type { Backend, Family, NodeTopology, Target } from "./types.ts";

/** An endpoint of one port of a service. */
export interface PortEndpoint extends Backend {
  readonly isReady: boolean;
  /** It ends, and still answers. */
  readonly isLastResort: boolean;
  readonly isLocal: boolean;
  /** On this node, or on another one with the same address. */
  readonly isOnMachine: boolean;
  readonly zones: readonly string[];
  readonly nodes: readonly string[];
}

/** A slice belongs to a port of the service by the port's name and protocol. */
export function endpointsOf(
  { name = "", protocol }: ServicePort,
  slices: readonly EndpointSlice[],
  here: NodeTopology,
  family: Family,
): readonly PortEndpoint[] {
  const endpoints = new Map<string, PortEndpoint>();
  for (const { addressType, ports, endpoints: listed } of slices) {
    const port = (ports ?? []).find((p) => (p.name ?? "") === name && (p.protocol ?? "TCP") === protocol)?.port;
    if (addressType !== family || port === undefined) continue;
    for (const endpoint of listed ?? []) {
      const [address] = endpoint.addresses;
      if (here.hollow.has(endpoint.nodeName ?? "")) continue;
      // While a pod moves from one slice to another, both have it.
      if (address !== undefined) endpoints.set(`${address}:${port}`, toPortEndpoint(endpoint, { address, port }, here));
    }
  }
  return [...endpoints.values()].sort((a, b) => (a.address === b.address ? a.port - b.port : a.address < b.address ? -1 : 1));
}

function toPortEndpoint({ conditions, nodeName, hints }: Endpoint, backend: Backend, here: NodeTopology): PortEndpoint {
  const { ready = true, serving = ready, terminating = false } = conditions ?? {};
  return {
    ...backend,
    isReady: ready,
    isLastResort: serving && terminating,
    isLocal: nodeName === here.name,
    isOnMachine: here.machine.has(nodeName ?? ""),
    zones: (hints?.forZones ?? []).map((zone) => zone.name),
    nodes: (hints?.forNodes ?? []).map((node) => node.name),
  };
}

/** Ready ones; those that end only while none is ready. */
function usable(endpoints: readonly PortEndpoint[]): readonly PortEndpoint[] {
  const ready = endpoints.filter(({ isReady }) => isReady);
  return ready.length > 0 ? ready : endpoints.filter(({ isLastResort }) => isLastResort);
}

export const servingOf = (endpoints: readonly PortEndpoint[]): readonly Backend[] =>
  endpoints.filter(({ isReady, isLastResort }) => isReady || isLastResort).map(({ address, port }) => ({ address, port }));

/** Hints are followed only if every ready endpoint has one, and one of them is for this place: otherwise some endpoint would get no traffic. */
function nearest(endpoints: readonly PortEndpoint[], here: NodeTopology): readonly PortEndpoint[] {
  if (!endpoints.some(({ isReady }) => isReady)) return endpoints;
  for (const [hints, place] of [
    [({ nodes }: PortEndpoint) => nodes, here.name],
    [({ zones }: PortEndpoint) => zones, here.zone],
  ] as const) {
    const near = endpoints.filter((endpoint) => hints(endpoint).includes(place));
    if (near.length > 0 && endpoints.every((endpoint) => hints(endpoint).length > 0)) return near;
  }
  return endpoints;
}

/** Where connections go under the policy `Cluster`. */
export function clusterTarget(endpoints: readonly PortEndpoint[], here: NodeTopology): Target {
  return toTarget(nearest(usable(endpoints), here), "refuse");
}
/** Where they go under the policy `Local`: a node without an endpoint of its own is silent, so that balancers leave it out. */
export const localTarget = (endpoints: readonly PortEndpoint[]): Target => targetAmong(endpoints, ({ isLocal }) => isLocal);
/** The same for connections from outside: they come to a machine's address, whichever of its nodes takes them. */
export const machineTarget = (endpoints: readonly PortEndpoint[]): Target => targetAmong(endpoints, ({ isOnMachine }) => isOnMachine);
const targetAmong = (endpoints: readonly PortEndpoint[], isMeant: (endpoint: PortEndpoint) => boolean): Target =>
  toTarget(usable(endpoints.filter(isMeant)), usable(endpoints).length > 0 ? "drop" : "refuse");
const toTarget = (endpoints: readonly PortEndpoint[], otherwise: "refuse" | "drop"): Target =>
  endpoints.length === 0 ? { kind: otherwise } : { kind: "to", backends: endpoints.map(({ address, port }) => ({ address, port })) };
