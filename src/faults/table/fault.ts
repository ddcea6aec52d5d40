import {
  FAULT_KINDS,
  type FaultKind,
  getFaultDefinition,
  isDiscoveryPath,
  isFaultKind,
  isSupportedOn,
  killsClient,
  type Side,
} from "./kinds.ts";

// Describes, matches and validates client faults: failures that are injected into the requests of one user, to test how
// a controller copes with them. A fault's `side` is the interface that it applies to: the Kubernetes API ("api") or the
// etcd API ("store"). A fault "hits" a request when it affects it. `kinds.ts` has a definition for each kind of fault.

/** The user of requests without credentials, on both sides. */
export const ANONYMOUS_USER = "system:anonymous";
/** The longest delay or duration of a fault is 24 days, because Node.js timers cannot be set much further ahead. */
export const FAULT_MS_MAX = 24 * 86_400_000;

/** Identifies the caller and the target of a call. */
export interface RequestAttributes {
  readonly side: Side;
  readonly user: string;
  /** Kubernetes' verb, or the store's method. */
  readonly verb: string;
  /** A resource such as "deployments.apps". In the store it is a key, or a range's prefix followed by "*". */
  readonly resource: string;
  readonly subresource: string;
  /** "namespace/name" or "name"; "" for collections, creations and the store. */
  readonly name: string;
  /** True if the cluster itself made the call (a control-plane process or a node, acting as any user), rather than an outside client. */
  readonly isOwn?: true;
  /** @internal The User-Agent lets `run --chaos` word its advice for the client's library. */
  readonly agent?: string;
  /** @internal The call came through the port that `run --chaos` gave to this instance. */
  readonly instance?: string | undefined;
}

/** A fault that targets the calls of one user. `target`, `verb`, `subresource` and `name` narrow down which calls it hits. */
export interface ClientFault {
  readonly kind: FaultKind;
  readonly side: Side;
  readonly user: string;
  /** @internal The fault hits the calls of this instance of `run --chaos`, whatever their user is. */
  readonly instance?: string;
  /** A resource or, in the store, a key prefix. */
  readonly target?: string;
  readonly verb?: string;
  readonly subresource?: string;
  readonly name?: string;
  /** The fault lets this many matching writes succeed before it first hits. Writes that change nothing are not counted. */
  readonly skip?: number;
  /** How many times the fault hits. All watches that are open when it is injected count as one hit together. */
  readonly times?: number;
  /** How long watch events are delayed, for the kinds that delay them. */
  readonly delayMs?: number;
  /** The revision of a simulated compaction or a stale list. */
  readonly revision?: number;
  /** The fault expires after this time. Without it, the fault lasts until its hits are used up or the user removes it. */
  readonly forMs?: number;
}

const withoutStar = (key: string): string => (key.endsWith("*") ? key.slice(0, -1) : key);
/**
 * Returns whether two values of `RequestAttributes.resource` refer to the same data. In the API, they must be equal. In the store, it
 * is enough that they overlap: "/locks/*" matches both "/locks/a" and "/locks/a/*".
 */
export function isSameResource(side: Side, one: string, other: string): boolean {
  if (one === other) return true;
  if (side === "api") return false;
  const covers = (range: string, key: string): boolean => range.endsWith("*") && key.startsWith(withoutStar(range));
  return covers(one, other) || covers(other, one);
}

/** Returns whether the call matches all filters of the fault. */
export function matchesRequest(fault: Omit<ClientFault, "kind">, request: RequestAttributes): boolean {
  const { side, user, target, verb, subresource, name } = fault;
  if (side !== request.side || (fault.instance === undefined ? user !== request.user : fault.instance !== request.instance)) return false;
  return (
    (target === undefined || matchesTarget(side, target, request.resource)) &&
    matchesIfSet(verb, request.verb) &&
    matchesIfSet(subresource, request.subresource) &&
    matchesIfSet(name, request.name)
  );
}

const matchesIfSet = (filter: string | undefined, value: string): boolean => filter === undefined || filter === value;

/** In the store, a target is always a key prefix, whether or not it ends in "*". */
const matchesTarget = (side: Side, target: string, resource: string): boolean =>
  isSameResource(side, side === "api" ? target : `${withoutStar(target)}*`, resource);

export function maxHits({ kind, times, forMs }: ClientFault): number {
  if (times !== undefined) return times;
  // Even if this fault has a duration, no real server would keep rejecting newly issued tokens.
  if (kind === "token-expire") return 1;
  return getFaultDefinition(kind).hitsOnceByDefault && forMs === undefined ? 1 : Number.POSITIVE_INFINITY;
}

const WRITE_VERBS: Readonly<Record<Side, readonly string[]>> = {
  api: ["create", "update", "patch", "delete", "deletecollection"],
  store: ["put", "delete", "txn"],
};
const SIDE_NAMES = { api: "the API", store: "the store" } as const;
const isOptionalCount = (value: number | undefined, min: number): boolean =>
  value === undefined || (Number.isSafeInteger(value) && value >= min);
const isOptionalDuration = (ms: number | undefined): boolean => ms === undefined || (Number.isFinite(ms) && ms >= 1 && ms <= FAULT_MS_MAX);
const isOptionalString = (value: unknown): boolean => value === undefined || typeof value === "string";
/** A competing write can make these verbs fail with a conflict. */
const CONFLICTABLE_VERBS: Readonly<Record<Side, readonly string[]>> = { api: ["update", "patch", "delete"], store: ["txn"] };

/** Returns why the fault is invalid, or undefined if it is valid. Types are checked too, because it may come from a file or JavaScript. */
export function validateFault(fault: ClientFault): string | undefined {
  const { kind, side, user } = fault;
  if (!isFaultKind(kind)) return `unknown fault ${kind}; must be one of ${FAULT_KINDS.join(", ")}`;
  if (side !== "api" && side !== "store") return `${side} is neither "api" nor "store"`;
  if (!isSupportedOn(kind, side)) return `${kind} applies only to ${SIDE_NAMES[side === "api" ? "store" : "api"]}`;
  if (typeof user !== "string" || user === "") return "a fault requires a user";
  return validateExtraParameter(fault) ?? validateValues(fault) ?? validateFilters(fault) ?? validateTarget(fault) ?? validateEffect(fault);
}

function validateExtraParameter({ kind, delayMs, revision }: ClientFault): string | undefined {
  const { extraParameter } = getFaultDefinition(kind);
  if (extraParameter === "delay" && delayMs === undefined) return `${kind} needs a delay`;
  if (extraParameter !== "delay" && delayMs !== undefined) return `${kind} takes no delay`;
  if (extraParameter === "revision" && revision === undefined) return `${kind} needs a revision`;
  if (extraParameter !== "revision" && revision !== undefined) return `${kind} takes no revision`;
  return undefined;
}

function validateValues(fault: ClientFault): string | undefined {
  const { delayMs, revision, skip, times, forMs } = fault;
  if (!isOptionalDuration(delayMs) || !isOptionalDuration(forMs)) return "a delay or a duration must be between 1 ms and 24 days";
  if (!isOptionalCount(skip, 0)) return "the number of writes to skip must be a whole number, at least 0";
  if (!isOptionalCount(times, 1) || !isOptionalCount(revision, 1)) return "a count or a revision must be a whole number, at least 1";
  if (![fault.target, fault.verb, fault.subresource, fault.name].every(isOptionalString))
    return "a resource, a key, a verb or a name must be a string";
  return undefined;
}

const isAnySet = (...values: readonly unknown[]): boolean => values.some((value) => value !== undefined);

/** Checks that the kind of fault supports the given filters. That depends on its injection point: the stage of a call at which it hits. */
function validateFilters({ kind, side, target, verb, subresource, name, skip }: ClientFault): string | undefined {
  const { injectionPoint } = getFaultDefinition(kind);
  // A fault can hit a write before it is executed ("write"), or after it has been committed ("stored write").
  const isWrite = injectionPoint === "write" || injectionPoint === "stored write";
  const isApiRead = injectionPoint === "read" && side === "api";
  if (isApiRead && skip !== undefined) return `${kind} does not affect writes, so it cannot skip any`;
  if (!isWrite && !isApiRead && isAnySet(verb, subresource, name, skip))
    return `${kind} does not affect writes or API reads, so it does not accept a verb, a name or a number of writes to skip`;
  if (side === "store" && isAnySet(subresource, name)) return "a store fault takes a key, not an object name";

  const [operation, verbs] = isWrite ? ["write", WRITE_VERBS[side]] : ["read", ["get", "list"]];
  if (verb !== undefined && !verbs.includes(verb)) return `${verb} is not a ${operation} verb; must be one of ${verbs.join(", ")}`;

  const createsObject = verb === "create" && subresource === undefined;
  if (name !== undefined && (createsObject || target === undefined))
    return "a name requires a resource, and cannot be used with the verb create";
  return undefined;
}

function validateTarget({ kind, side, target }: ClientFault): string | undefined {
  const { injectionPoint } = getFaultDefinition(kind);
  if (target === undefined) return undefined;
  if (injectionPoint === "discovery" && !isDiscoveryPath(target))
    return `${kind} takes a path such as /apis or /apis/apps/v1, not ${target}`;
  // Faults for lease renewals, for all calls to the store, for token checks and for connections apply to the client as a whole.
  const appliesToWholeClient = ["renewal", "call", "token", "connection"].includes(injectionPoint);
  return appliesToWholeClient ? `${kind} takes no ${side === "api" ? "resource" : "key"}` : undefined;
}

/** Rejects settings that would never have an effect. */
function validateEffect({ kind, side, verb, name, times, forMs }: ClientFault): string | undefined {
  // Both of these kinds simulate a competing client that writes the object first.
  if ((kind === "write-conflict" || kind === "write-rival") && verb !== undefined && !CONFLICTABLE_VERBS[side].includes(verb))
    return `a ${verb} cannot fail with a conflict; ${kind} applies to ${CONFLICTABLE_VERBS[side].join(", ")}`;
  if (name !== undefined && (verb === "deletecollection" || verb === "list")) return `a ${verb} has no name`;
  if (kind === "goaway" && isAnySet(times, forMs)) return `${kind} hits once, and has neither a count nor a duration`;
  if ((killsClient(kind) || kind === "kill-leader") && (times ?? 1) > 1) return `${kind} hits once`;
  const lastsUntilRemoved =
    kind === "no-leader" || kind === "watch-expire" || kind === "watch-gone" || getFaultDefinition(kind).injectionPoint === "connection";
  return lastsUntilRemoved && times !== undefined ? `${kind} lasts until it expires or is removed, so it has no count` : undefined;
}

export const formatShortDuration = (ms: number): string => (ms < 1_000 ? `${Math.round(ms)} ms` : `${Number((ms / 1_000).toFixed(1))} s`);

/** Formats a fault, for example as "watch-late secrets 3 s". */
export function formatFault({ kind, side, target, verb, subresource, name, delayMs, revision }: ClientFault): string {
  const targetPath = [target, name, subresource].filter(Boolean).join("/");
  const parts = [
    kind,
    side === "store" && "in the store",
    verb,
    targetPath,
    delayMs && formatShortDuration(delayMs),
    revision && `at revision ${revision}`,
  ];
  return parts.filter(Boolean).join(" ");
}
