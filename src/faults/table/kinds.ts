// Lists the faults that can be injected into the requests of one client, to test how a controller copes with them. A
// fault "hits" a request when it affects it, and `trimast fault` prints the descriptions below. In them, "it" is the
// client, and "a rival" is a simulated competing writer.

/** A fault is injected either into the Kubernetes API or into the store's gRPC API. */
export type Side = "api" | "store";

/**
 * The point at which a fault hits. A `write` is hit before it is executed, and a `stored write` after it has changed
 * something. `call` is any call to the store, `page` a later page of a list, `renewal` the renewal of a lease, and
 * `token` the check of an auth token.
 */
export type InjectionPoint =
  | "write"
  | "stored write"
  | "watch"
  | "list"
  | "renewal"
  | "call"
  | "read"
  | "page"
  | "discovery"
  | "token"
  | "connection";

export interface FaultDefinition {
  readonly at: InjectionPoint;
  /** These describe what a client of each side experiences. A side without a description has no such fault. */
  readonly api?: string;
  readonly store?: string;
  /** Describes the bugs that the fault is designed to find. */
  readonly finds: string;
  /** Names the fault's extra parameter. A `delay` must be given, while a `revision` defaults to the store's current one. */
  readonly needs?: "delay" | "revision";
  /** The fault hits once, unless a count or a duration is given. */
  readonly isOnce?: true;
  /** Until the fault ends, it withholds the response or the watch events that it hit. */
  readonly holds?: true;
}

/**
 * Lists every client fault. Each can also occur with real Kubernetes or etcd, so their guarantees still hold: events
 * stay in order, and consistent reads stay fresh.
 */
export const FAULTS = {
  kill: {
    at: "stored write",
    api: "its process is killed after a write is stored, before the answer",
    store: "its process is killed after a write is stored, before the answer",
    finds: "bugs in intermediate states",
    isOnce: true,
    holds: true,
  },
  "kill-before": {
    at: "write",
    api: "its process is killed at a write, which is lost",
    store: "its process is killed at a write, which is lost",
    finds: "duplicated external side effects",
    isOnce: true,
    holds: true,
  },
  "kill-leader": {
    at: "stored write",
    api: "the Raft leader is killed after a write is stored, before the answer",
    store: "the Raft leader is killed after a write is stored, before the answer",
    finds: "bugs during a real failover",
    isOnce: true,
    holds: true,
  },
  "write-timeout": {
    at: "stored write",
    api: "a write is stored, and answered with 504",
    store: "a write is stored, and answered with a timeout",
    finds: "duplicates, retries that are not idempotent",
  },
  "write-cut": {
    at: "stored write",
    api: "a write is stored, and its stream is reset",
    finds: "duplicates, retries that are not idempotent",
  },
  "write-error": {
    at: "write",
    api: "a write is refused with 500",
    store: "a write is lost, and answered with a timeout",
    finds: "swallowed errors, retries without backoff",
  },
  "write-throttle": {
    at: "write",
    api: "a write is refused with 429 and Retry-After",
    store: "a write is refused: too many requests",
    finds: "swallowed errors, retries without backoff",
  },
  "write-conflict": {
    at: "write",
    api: "a rival writes the object first, so that an update gets 409",
    store: "a rival writes the compared key first, so that a transaction fails",
    finds: "swallowed conflicts",
  },
  "write-rival": {
    at: "write",
    api: "a rival annotates the object first, so that an update gets 409",
    finds: "lost updates",
  },
  "echo-late": {
    at: "write",
    api: "its own write comes back late, while a rival touches the object or its owner",
    finds: "not reading its own writes",
    needs: "delay",
    isOnce: true,
  },
  "watch-late": {
    at: "watch",
    api: "events come late, in order",
    store: "events come late, in order",
    finds: "skew between kinds, decisions from a stale cache",
    needs: "delay",
    holds: true,
  },
  "watch-silent": {
    at: "watch",
    api: "a watch stays open and silent",
    store: "a watch stays open and silent",
    finds: "dead watchers",
    holds: true,
  },
  "watch-end": {
    at: "watch",
    api: "a watch ends cleanly",
    store: "a watch stream ends: the server has stopped",
    finds: "resuming from a wrong revision, dead watchers",
    isOnce: true,
  },
  "watch-reset": {
    at: "watch",
    api: "a watch is reset",
    finds: "resuming from a wrong revision, dead watchers",
    isOnce: true,
  },
  "watch-expire": {
    at: "watch",
    api: "a watch gets 410 as an event, and so does its resumption",
    store: "a watch is cancelled by a compaction, and so is its resumption",
    finds: "unseen states, tombstones, names without UID",
    needs: "revision",
  },
  "watch-gone": {
    at: "watch",
    api: "a watch ends, and its resumption gets 410 as the HTTP status",
    finds: "unseen states, dead watchers",
    needs: "revision",
  },
  "watch-fragments": {
    at: "watch",
    store: "a watch that accepts fragments gets one for each event",
    finds: "acting on half a transaction",
  },
  "stale-list": {
    at: "list",
    api: "a list with resourceVersion=0 shows an older revision",
    finds: "time travel after a restart",
    needs: "revision",
  },
  "renewals-withheld": {
    at: "renewal",
    api: "updates of Leases are neither stored nor answered",
    store: "keep-alives are neither counted nor answered",
    finds: "two leaders",
    holds: true,
  },
  "lease-end": {
    at: "renewal",
    store: "a lease is revoked at its next keep-alive",
    finds: "two leaders, locks that are believed to be held",
    isOnce: true,
  },
  "no-leader": {
    at: "call",
    store: "its member has no leader: calls fail or wait, and watches end or stay silent",
    finds: "swallowed errors, dead watchers",
    holds: true,
  },
  "read-error": {
    at: "read",
    api: "a get or a list is refused with 500",
    store: "a read is answered with a timeout",
    finds: "errors mistaken for NotFound",
  },
  "page-error": {
    at: "page",
    api: "a list with a limit gets a short page, and the next is refused with 500",
    store: "a read with a limit and a revision is answered with a timeout",
    finds: "a partial list treated as complete",
  },
  "page-expire": {
    at: "page",
    api: "a list with a limit gets a short page, and the next gets 410",
    store: "a read with a limit and a revision finds it compacted",
    finds: "a partial list treated as complete, endless retries",
    isOnce: true,
  },
  "discovery-error": {
    at: "discovery",
    api: "discovery is refused with 503",
    finds: "discovery errors mistaken for missing CRDs",
  },
  "token-expire": {
    at: "token",
    store: "its token is no longer valid, and a new one is",
    finds: "clients that log in only once",
    isOnce: true,
    holds: true,
  },
  "server-away": {
    at: "connection",
    api: "its connections are reset, and new ones are refused",
    store: "its connections are reset, and new ones are refused",
    finds: "clients that give up",
  },
  "endpoint-down": {
    at: "connection",
    store: "its connections are reset, and the endpoint that it used last refuses new ones",
    finds: "no failover",
  },
  "connection-dead": {
    at: "connection",
    api: "its open connections go silent, pings too, while new ones work",
    store: "its open connections go silent, pings too, while new ones work",
    finds: "no pings or timeouts",
  },
  goaway: {
    at: "connection",
    api: "its open connections take no new requests (GOAWAY)",
    store: "its open connections take no new requests (GOAWAY)",
    finds: "clients that never reconnect",
    isOnce: true,
  },
} as const satisfies Record<string, FaultDefinition>;

export type FaultKind = keyof typeof FAULTS;
export const FAULT_KINDS = Object.keys(FAULTS) as readonly FaultKind[];
export const isFaultKind = (text: string): text is FaultKind => Object.hasOwn(FAULTS, text);
export const getFaultDefinition = (kind: FaultKind): FaultDefinition => FAULTS[kind];
export const killsClient = (kind: string): boolean => kind === "kill" || kind === "kill-before";
/** This fault's target is the path of a discovery document, not a resource. */
export const targetsPath = (kind: string): boolean => kind === "discovery-error";

export function isDiscoveryPath(path: string): boolean {
  const [root, first, ...rest] = path.split("/");
  return root === "" && !rest.includes("") && (first === "api" ? rest.length <= 1 : first === "apis" && rest.length <= 2);
}

/** The annotation that `write-rival` adds, and its field manager. The value is the object's UID, which distinguishes the original from copies. */
export const COMPETING_WRITER = { annotation: "trimast.dev/rival", manager: "trimast-rival" } as const;
