import type { Endpoint, Node, Service } from "../../../kube/api/index.ts";
import { asMilli, parseQuantity } from "../../../kube/meta/index.ts";
import { readyOf } from "../nodelifecycle/plan.ts";

export const ZONE = "topology.kubernetes.io/zone";
const MODES = ["service.kubernetes.io/topology-aware-hints", "service.kubernetes.io/topology-mode"];
const CONTROL_PLANE = ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"];
/** An endpoint may get so much more traffic than if all shared it. Source: overloadThreshold of Kubernetes' topologycache. */
const OVERLOAD = 0.2;

/** Its endpoints are for zones by how much the nodes of each can do. `trafficDistribution` does not count then. */
export function followsTopology({ metadata: { annotations = {} } }: Service): boolean {
  const mode = MODES.map((name) => annotations[name]).find((value) => value !== undefined);
  return mode === "Auto" || mode === "auto";
}

/** The part of all processors that each zone has. */
export type Shares = ReadonlyMap<string, number>;
/** undefined: a node has no zone or no processors, or there are fewer than two zones. */
export function sharesOf(nodes: readonly Node[]): Shares | undefined {
  const cpus = new Map<string, number>();
  for (const node of nodes) {
    const { labels = {} } = node.metadata;
    if (CONTROL_PLANE.some((label) => label in labels) || readyOf(node) !== "True") continue;
    const cpu = Number(asMilli(parseQuantity(String(node.status?.allocatable?.["cpu"] ?? "0"))));
    const zone = labels[ZONE] ?? "";
    if (zone === "" || cpu === 0) return undefined;
    cpus.set(zone, (cpus.get(zone) ?? 0) + cpu);
  }
  const total = [...cpus.values()].reduce((sum, cpu) => sum + cpu, 0);
  return cpus.size < 2 ? undefined : new Map([...cpus].map(([zone, cpu]) => [zone, cpu / total]));
}

/** By address: for which zone an endpoint is; or why there are no hints. */
export type Hints =
  { readonly kind: "zones"; readonly zones: ReadonlyMap<string, string> } | { readonly kind: "none"; readonly why: string };
const none = (why: string): Hints => ({ kind: "none", why });

/** Each endpoint is for its own zone, but for those that zones with too few get from zones with too many. */
export function hintsFor(all: readonly Endpoint[], shares: Shares | undefined): Hints {
  if (shares === undefined) return none("Insufficient Node information: allocatable CPU or zone not specified on one or more nodes");
  const ready = all.filter(({ conditions }) => conditions?.ready === true);
  const counts = `(${ready.length} endpoints, ${shares.size} zones)`;
  if (shares.size > ready.length) return none(`Insufficient number of endpoints ${counts}`);
  if (ready.some(({ zone = "" }) => zone === "")) return none("One or more endpoints do not have a zone specified");
  const least = (share: number): number => Math.ceil((share * ready.length) / (1 + OVERLOAD));
  if ([...shares.values()].reduce((sum, share) => sum + least(share), 0) > ready.length)
    return none(`Unable to allocate minimum required endpoints to each zone without exceeding overload threshold ${counts}`);
  const zones = new Map(ready.map((endpoint) => [keyOf(endpoint), endpoint.zone ?? ""]));
  const surplus = new Map([...shares].map(([zone, share]) => [zone, -Math.max(share * ready.length, least(share))]));
  for (const zone of zones.values()) if (surplus.has(zone)) surplus.set(zone, (surplus.get(zone) ?? 0) + 1);
  // In the same order each time, or hints would move without a reason.
  const order = [...zones.keys()].sort();
  for (let move = nextMove(surplus); move !== undefined; move = nextMove(surplus)) {
    const { from, to } = move;
    const given = order.find((key) => zones.get(key) === from);
    if (given === undefined) break;
    zones.set(given, to);
    surplus.set(from, (surplus.get(from) ?? 0) - 1);
    surplus.set(to, (surplus.get(to) ?? 0) + 1);
  }
  return { kind: "zones", zones };
}
export const keyOf = ({ addresses }: Endpoint): string => addresses[0] ?? "";

/** Half an endpoint too many here and a whole one too few there, or the other way round, are worth a move. */
function nextMove(surplus: ReadonlyMap<string, number>): { readonly from: string; readonly to: string } | undefined {
  const [first, ...rest] = [...surplus].sort(([, a], [, b]) => b - a);
  const last = rest.at(-1);
  if (first === undefined || last === undefined) return undefined;
  const [[from, most], [to, least]] = [first, last];
  return Math.min(most, -least) >= 0.5 && Math.max(most, -least) >= 1 ? { from, to } : undefined;
}
