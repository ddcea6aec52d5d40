import { type ConditionResult, falseCondition, trueCondition } from "./conditions.ts";
import { GATEWAY_GROUP, isAllowed } from "./references.ts";
import type { Gateway, Listener, ObjectRef, ReferenceGrant } from "./types.ts";

export interface ListenerObjects {
  readonly grants: readonly ReferenceGrant[];
  /** Why the certificate in a secret, by NAMESPACE/NAME, cannot be used. undefined: it can. */
  certificateProblem(secret: string): string | undefined;
}
/** A listener that was looked at by itself and beside its neighbours. */
export interface ReadListener {
  readonly listener: Listener;
  readonly isSecure: boolean;
  /** Routes may belong to it. */
  readonly takesRoutes: boolean;
  /** Requests may come: it is accepted, and has what it needs. */
  readonly isUsable: boolean;
  /** NAMESPACE/NAME of the secret whose certificate it shows. */
  readonly secret: string | undefined;
  readonly said: readonly ConditionResult[];
}

const PROTOCOLS: ReadonlyMap<string, { readonly isSecure: boolean }> = new Map([
  ["HTTP", { isSecure: false }],
  ["HTTPS", { isSecure: true }],
]);
export const ROUTE_KIND = { group: GATEWAY_GROUP, kind: "HTTPRoute" } as const;

export function readListener(gateway: Gateway, listener: Listener, objects: ListenerObjects): ReadListener {
  const protocol = PROTOCOLS.get(listener.protocol);
  const conflict = conflictOf(gateway, listener);
  const kinds = problemOfKinds(listener);
  const { secret, problem } = protocol?.isSecure ? certificateOf(gateway, listener, objects) : { secret: undefined, problem: undefined };
  const takesRoutes = protocol !== undefined && (listener.allowedRoutes?.kinds ?? [ROUTE_KIND]).some(isRouteKind);
  const accepted =
    protocol === undefined
      ? falseCondition("Accepted", "UnsupportedProtocol", `the protocol ${listener.protocol} is not supported: HTTP and HTTPS are`)
      : conflict === undefined
        ? trueCondition("Accepted")
        : falseCondition("Accepted", conflict.reason, conflict.message);
  const resolved = problem ?? kinds ?? trueCondition("ResolvedRefs");
  const isUsable = accepted.status === "True" && takesRoutes && (secret !== undefined || !protocol?.isSecure);
  return {
    ...{ listener, isSecure: protocol?.isSecure ?? false, takesRoutes, isUsable, secret },
    said: [accepted, resolved, conflict ?? falseCondition("Conflicted", "NoConflicts", "")],
  };
}
const isRouteKind = ({ group = GATEWAY_GROUP, kind }: { readonly group?: string; readonly kind: string }): boolean =>
  group === GATEWAY_GROUP && kind === ROUTE_KIND.kind;

/** Listeners of one port speak one protocol, and have a host each. */
function conflictOf({ spec }: Gateway, { name, port, protocol, hostname }: Listener): ConditionResult | undefined {
  const others = (spec.listeners ?? []).filter((one) => one.port === port && one.name !== name);
  if (others.some((one) => one.protocol !== protocol))
    return trueCondition("Conflicted", "ProtocolConflict", `another listener has port ${port} for another protocol`);
  if (others.some((one) => (one.hostname ?? "") === (hostname ?? "")))
    return trueCondition("Conflicted", "HostnameConflict", `another listener has the same host at port ${port}`);
  return undefined;
}
function problemOfKinds({ protocol, allowedRoutes }: Listener): ConditionResult | undefined {
  const unknown = PROTOCOLS.has(protocol) ? allowedRoutes?.kinds?.find((kind) => !isRouteKind(kind)) : undefined;
  return unknown && falseCondition("ResolvedRefs", "InvalidRouteKinds", `routes of the kind ${unknown.kind} are not supported here`);
}

interface FoundCertificate {
  readonly secret: string | undefined;
  readonly problem: ConditionResult | undefined;
}
/** The first that can be used; the first problem is told all the same. */
function certificateOf({ metadata: { namespace = "" } }: Gateway, { tls }: Listener, objects: ListenerObjects): FoundCertificate {
  const { mode = "Terminate", certificateRefs: refs = [] } = tls ?? {};
  const invalid = (message: string): ConditionResult => falseCondition("ResolvedRefs", "InvalidCertificateRef", message);
  if (mode !== "Terminate") return { secret: undefined, problem: invalid(`TLS of the mode ${mode} has no HTTP`) };
  if (refs.length === 0) return { secret: undefined, problem: invalid("tls.certificateRefs names no secret") };
  const looked = refs.map((ref: ObjectRef) => {
    const { group = "", kind = "Secret", name } = ref;
    const at = ref.namespace ?? namespace;
    const secret = `${at}/${name}`;
    if (group !== "" || kind !== "Secret") return { secret, problem: invalid(`${kind} ${name} is not a Secret`) };
    if (!isAllowed(objects.grants, { kind: "Gateway", namespace }, { kind, namespace: at, name }))
      return {
        secret,
        problem: falseCondition("ResolvedRefs", "RefNotPermitted", `no ReferenceGrant in ${at} allows this Gateway to use ${name}`),
      };
    const problem = objects.certificateProblem(secret);
    return { secret, problem: problem === undefined ? undefined : invalid(problem) };
  });
  return {
    secret: looked.find(({ problem }) => problem === undefined)?.secret,
    problem: looked.find(({ problem }) => problem !== undefined)?.problem,
  };
}
