import type { Ingress } from "../../../kube/api/index.ts";
import { ageOf, type PortSource, type Source } from "../routes/index.ts";
import { type Attached, attach, type NamespaceLabels } from "./attach.ts";
import type { ConditionResult } from "./conditions.ts";
import { toPattern } from "./hosts.ts";
import { type ListenerObjects, type ReadListener, readListener } from "./listeners.ts";
import { GATEWAY_GROUP } from "./references.ts";
import { type BackendObjects, type ReadRules, readRules } from "./rules.ts";
import type { Gateway, HttpRoute, ParentRef } from "./types.ts";

export interface GatewayObjects extends BackendObjects, ListenerObjects {
  /** Gateways of our class. */
  readonly gateways: readonly Gateway[];
  readonly routes: readonly HttpRoute[];
  readonly labels: NamespaceLabels;
}
export interface PlannedListener extends ReadListener {
  readonly attachedRoutes: number;
}
export interface PlannedGateway {
  readonly gateway: Gateway;
  readonly listeners: readonly PlannedListener[];
  /** What requests to it lead to. */
  readonly sources: readonly PortSource[];
}
export interface PlannedRoute {
  readonly route: HttpRoute;
  readonly parents: readonly { readonly ref: ParentRef; readonly said: readonly ConditionResult[] }[];
}
export interface GatewayPlan {
  /** The oldest first. */
  readonly gateways: readonly PlannedGateway[];
  readonly routes: readonly PlannedRoute[];
}
interface Read {
  readonly gateway: Gateway;
  readonly listeners: readonly ReadListener[];
  readonly attached: { readonly route: HttpRoute; readonly rules: ReadRules; readonly to: readonly Attached[] }[];
}

/** Which routes belong to which listeners, and what the status of each object says. */
export function planGateways(objects: GatewayObjects): GatewayPlan {
  const byKey = new Map<string, Read>();
  for (const gateway of [...objects.gateways].sort((a, b) => (age(a) < age(b) ? -1 : 1))) {
    const listeners = (gateway.spec.listeners ?? []).map((listener) => readListener(gateway, listener, objects));
    byKey.set(`${gateway.metadata.namespace}/${gateway.metadata.name}`, { gateway, listeners, attached: [] });
  }
  const routes = objects.routes.map((route) => planRoute(route, byKey, objects));
  return { routes, gateways: [...byKey.values()].map(toPlanned) };
}
const age = (object: { readonly metadata: HttpRoute["metadata"] }): string => ageOf(object as Pick<Ingress, "metadata">);

function planRoute(route: HttpRoute, gateways: ReadonlyMap<string, Read>, objects: GatewayObjects): PlannedRoute {
  const { namespace = "" } = route.metadata;
  let rules: ReadRules | undefined;
  const parents = (route.spec.parentRefs ?? []).flatMap((ref) => {
    const { group = GATEWAY_GROUP, kind = "Gateway", name } = ref;
    const to = group === GATEWAY_GROUP && kind === "Gateway" ? gateways.get(`${ref.namespace ?? namespace}/${name}`) : undefined;
    if (to === undefined) return [];
    rules ??= readRules(route, objects);
    const { accepted, to: attached } = attach(route, ref, { ...to, labels: objects.labels });
    const said = accepted.status === "True" ? (rules.refused ?? accepted) : accepted;
    if (said.status === "True") to.attached.push({ route, rules, to: attached });
    return [{ ref, said: [said, rules.resolved] }];
  });
  return { route, parents };
}

function toPlanned({ gateway, listeners, attached }: Read): PlannedGateway {
  const planned = listeners.map((listener) => {
    const own = attached.filter(({ to }) => to.some((one) => one.listener === listener.listener.name));
    return { ...listener, attachedRoutes: new Set(own.map(({ route }) => route)).size };
  });
  const sources = listeners.flatMap((read): readonly PortSource[] => {
    const { isUsable, isSecure, secret, listener } = read;
    if (!isUsable) return [];
    const of = (source: Source): PortSource => ({ port: listener.port, isSecure, source });
    const certificates = secret === undefined ? [] : [[toPattern(listener.hostname ?? ""), secret] as const];
    // The port is open also while it has no route.
    return [of({ age: age(gateway), routes: [], certificates }), ...attached.flatMap((one) => sourcesOf(one, listener.name)).map(of)];
  });
  return { gateway, listeners: planned, sources };
}
function sourcesOf({ route, rules, to }: Read["attached"][number], listener: string): readonly Source[] {
  const hosts = to.filter((one) => one.listener === listener).flatMap((one) => one.hosts);
  const routes = hosts.map(toPattern).flatMap((host) => rules.routes.map((one) => ({ ...one, host })));
  return routes.length === 0 ? [] : [{ age: age(route), routes, certificates: [] }];
}
