import type { Condition, Node, NodeAddress } from "../../../kube/api/index.ts";
import type { Route } from "../types.ts";

const keyOf = ({ node, range }: Route): string => `${node} ${range}`;
const textOf = (addresses: readonly NodeAddress[]): string =>
  JSON.stringify(addresses.map(({ type, address }) => `${type} ${address}`).sort());

export interface RoutePlan {
  /** First, since a route that changes is created anew. */
  readonly remove: readonly Route[];
  readonly create: readonly Route[];
}
export function routePlan(nodes: readonly Node[], existing: readonly Route[]): RoutePlan {
  const wanted = nodes.flatMap(routesTo);
  const byKey = new Map(wanted.map((route) => [keyOf(route), route]));
  const isRight = (route: Route): boolean => {
    const meant = byKey.get(keyOf(route));
    return meant !== undefined && textOf(meant.addresses) === textOf(route.addresses);
  };
  const right = new Set(existing.filter(isRight).map(keyOf));
  return { remove: existing.filter((route) => !isRight(route)), create: wanted.filter((route) => !right.has(keyOf(route))) };
}
const routesTo = ({ metadata, spec, status }: Node): readonly Route[] =>
  (spec?.podCIDRs ?? []).map((range) => ({ node: metadata.name, range, addresses: status?.addresses ?? [] }));

const CONDITIONS = {
  created: { status: "False", reason: "RouteCreated", message: "RouteController created a route" },
  missing: { status: "True", reason: "NoRouteCreated", message: "RouteController failed to create a route" },
} as const;
/** Whether the node's pods are reached from other nodes; undefined: its conditions say it already. */
export function networkCondition({ status }: Node, routes: "created" | "missing", now: string): Partial<Condition> | undefined {
  const meant = CONDITIONS[routes];
  const before = status?.conditions?.find(({ type }) => type === "NetworkUnavailable");
  if (before?.status === meant.status && before.reason === meant.reason) return undefined;
  return { type: "NetworkUnavailable", ...meant, lastTransitionTime: now };
}
