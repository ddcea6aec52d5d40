// Lists the faults that can be injected into the requests of one client, to test how a controller copes with them. A
// fault "hits" a request when it affects it. `trimast fault` and the dashboard show the descriptions below.

/** A fault is injected either into the Kubernetes API or into the gRPC API of the etcd-compatible store. */
export type Side = "api" | "store";

/**
 * The point at which a fault hits. These are the values that need an explanation:
 * - "write": before a write is executed.
 * - "stored write": after a write has been committed, if it changed something, and before the response is sent.
 * - "renewal": an update of a Kubernetes Lease, or a keep-alive of an etcd lease.
 * - "call": any call to the store.
 * - "page": a request for a later page of a paginated list.
 * - "token": the check of an etcd auth token.
 */
export type InjectionPoint =
  "write" | "stored write" | "watch" | "list" | "renewal" | "call" | "read" | "page" | "discovery" | "token" | "connection";

export interface FaultDefinition {
  readonly injectionPoint: InjectionPoint;
  /** Describes what a client of the Kubernetes API experiences. It is absent if the fault does not exist for that API. */
  readonly api?: string;
  /** Describes what a client of the store experiences. It is absent if the fault does not exist for the store. */
  readonly store?: string;
  /** Describes the bugs that the fault is designed to find. */
  readonly finds: string;
  /** Names the fault's extra parameter. A `delay` must be given, while a `revision` defaults to the store's current one. */
  readonly extraParameter?: "delay" | "revision";
  /** The fault hits once, unless a count or a duration is given. */
  readonly hitsOnceByDefault?: true;
  /**
   * The effect of a hit, such as a withheld response, lasts until the fault is ended. The fault therefore stays active after its last
   * allowed hit.
   */
  readonly hasLastingEffect?: true;
}

/**
 * Lists every client fault. Each can also occur with real Kubernetes or etcd, so their guarantees still hold: events
 * stay in order, and consistent reads stay fresh.
 */
export const FAULTS = {
  kill: {
    injectionPoint: "stored write",
    api: "the client is killed after a write is stored, before it gets the response",
    store: "the client is killed after a write is stored, before it gets the response",
    finds: "bugs in intermediate states",
    hitsOnceByDefault: true,
    hasLastingEffect: true,
  },
  "kill-before": {
    injectionPoint: "write",
    api: "the client is killed during a write, and the write is not stored",
    store: "the client is killed during a write, and the write is not stored",
    finds: "duplicated external side effects",
    hitsOnceByDefault: true,
    hasLastingEffect: true,
  },
  "kill-leader": {
    injectionPoint: "stored write",
    api: "the Raft leader is killed after a write is stored, before the response is sent",
    store: "the Raft leader is killed after a write is stored, before the response is sent",
    finds: "bugs during a real failover",
    hitsOnceByDefault: true,
    hasLastingEffect: true,
  },
  "write-timeout": {
    injectionPoint: "stored write",
    api: "a write is stored, but the client gets 504",
    store: "a write is stored, but the client gets a timeout error",
    finds: "duplicates, retries that are not idempotent",
  },
  "write-cut": {
    injectionPoint: "stored write",
    api: "a write is stored, but the request's stream is reset",
    finds: "duplicates, retries that are not idempotent",
  },
  "write-error": {
    injectionPoint: "write",
    api: "a write is rejected with 500",
    store: "a write is not stored, and the client gets a timeout error",
    finds: "swallowed errors, retries without backoff",
  },
  "write-throttle": {
    injectionPoint: "write",
    api: "a write is rejected with 429 and Retry-After",
    store: "a write is rejected because of too many requests",
    finds: "swallowed errors, retries without backoff",
  },
  "write-conflict": {
    injectionPoint: "write",
    api: "a competing writer rewrites the object first, so that an update gets 409",
    store: "a competing writer rewrites the compared key first, so that a transaction fails",
    finds: "swallowed conflicts",
  },
  "write-rival": {
    injectionPoint: "write",
    api: "a competing writer annotates the object first, so that an update gets 409",
    finds: "lost updates",
  },
  "echo-late": {
    injectionPoint: "write",
    api: "the event for the client's write is delayed, while a competing writer rewrites the object or its owner",
    finds: "assuming that the cache already reflects the client's own writes",
    extraParameter: "delay",
    hitsOnceByDefault: true,
  },
  "watch-late": {
    injectionPoint: "watch",
    api: "watch events are delayed, but stay in order",
    store: "watch events are delayed, but stay in order",
    finds: "assuming that the caches of different kinds are in sync, decisions based on a stale cache",
    extraParameter: "delay",
    hasLastingEffect: true,
  },
  "watch-silent": {
    injectionPoint: "watch",
    api: "a watch stays open but delivers no events",
    store: "a watch stays open but delivers no events",
    finds: "stalled watches that are never restarted",
    hasLastingEffect: true,
  },
  "watch-end": {
    injectionPoint: "watch",
    api: "a watch ends cleanly",
    store: "a watch stream ends as if the server had stopped",
    finds: "resuming from a wrong revision, watches that are never restarted",
    hitsOnceByDefault: true,
  },
  "watch-reset": {
    injectionPoint: "watch",
    api: "a watch is reset",
    finds: "resuming from a wrong revision, watches that are never restarted",
    hitsOnceByDefault: true,
  },
  "watch-expire": {
    injectionPoint: "watch",
    api: "a watch gets 410 as an event, and so does an attempt to resume it",
    store: "a watch is cancelled by a compaction, and so is an attempt to resume it",
    finds: "relying on seeing every change, mishandled informer tombstones, identifying objects by name instead of UID",
    extraParameter: "revision",
  },
  "watch-gone": {
    injectionPoint: "watch",
    api: "a watch ends, and an attempt to resume it gets 410 as the HTTP status",
    finds: "relying on seeing every change, watches that are never restarted",
    extraParameter: "revision",
  },
  "watch-fragments": {
    injectionPoint: "watch",
    store: "a watch that accepts fragmented responses gets each event in a separate fragment",
    finds: "acting on half a transaction",
  },
  "stale-list": {
    injectionPoint: "list",
    api: "a list with resourceVersion=0 shows an older revision",
    finds: "acting on outdated objects after a restart",
    extraParameter: "revision",
  },
  "renewals-withheld": {
    injectionPoint: "renewal",
    api: "updates of Leases are not stored and get no response",
    store: "keep-alives do not renew the lease and get no response",
    finds: "two leaders at the same time",
    hasLastingEffect: true,
  },
  "lease-end": {
    injectionPoint: "renewal",
    store: "a lease is revoked at its next keep-alive",
    finds: "two leaders at the same time, relying on a lock that was lost",
    hitsOnceByDefault: true,
  },
  "no-leader": {
    injectionPoint: "call",
    store: "the member appears to have no leader: calls fail or wait, and watches end or deliver no events",
    finds: "swallowed errors, watches that are never restarted",
    hasLastingEffect: true,
  },
  "read-error": {
    injectionPoint: "read",
    api: "a get or a list fails with 500",
    store: "a read fails with a timeout error",
    finds: "errors mistaken for NotFound",
  },
  "page-error": {
    injectionPoint: "page",
    api: "a paginated list gets fewer items than its limit, and the next page fails with 500",
    store: "a read of a later page (with a limit and a revision) fails with a timeout error",
    finds: "a partial list treated as complete",
  },
  "page-expire": {
    injectionPoint: "page",
    api: "a paginated list gets fewer items than its limit, and the next page fails with 410",
    store: "a read of a later page (with a limit and a revision) fails because the revision is compacted",
    finds: "a partial list treated as complete, endless retries",
    hitsOnceByDefault: true,
  },
  "discovery-error": {
    injectionPoint: "discovery",
    api: "discovery requests fail with 503",
    finds: "discovery errors mistaken for missing CRDs",
  },
  "token-expire": {
    injectionPoint: "token",
    store: "the client's auth token is rejected, so the client must log in again",
    finds: "clients that log in only once",
    hitsOnceByDefault: true,
    hasLastingEffect: true,
  },
  "server-away": {
    injectionPoint: "connection",
    api: "the client's connections are reset, and new ones are refused",
    store: "the client's connections are reset, and new ones are refused",
    finds: "clients that stop retrying",
  },
  "endpoint-down": {
    injectionPoint: "connection",
    store: "the client's connections are reset, and the endpoint that it used last refuses new ones",
    finds: "clients that do not fail over to another endpoint",
  },
  "connection-dead": {
    injectionPoint: "connection",
    api: "the client's open connections stop responding, even to pings, while new connections work",
    store: "the client's open connections stop responding, even to pings, while new connections work",
    finds: "clients that use neither keep-alive pings nor timeouts",
  },
  goaway: {
    injectionPoint: "connection",
    api: "the client's open connections accept no new requests (GOAWAY)",
    store: "the client's open connections accept no new requests (GOAWAY)",
    finds: "clients that never reconnect",
    hitsOnceByDefault: true,
  },
} as const satisfies Record<string, FaultDefinition>;

export type FaultKind = keyof typeof FAULTS;
export const FAULT_KINDS = Object.keys(FAULTS) as readonly FaultKind[];
export const isFaultKind = (text: string): text is FaultKind => Object.hasOwn(FAULTS, text);
export const getFaultDefinition = (kind: FaultKind): FaultDefinition => FAULTS[kind];
export const isSupportedOn = (kind: FaultKind, side: Side): boolean => getFaultDefinition(kind)[side] !== undefined;
export const killsClient = (kind: string): boolean => kind === "kill" || kind === "kill-before";
/** This fault's target is the path of a discovery document, not a resource. */
export const targetsPath = (kind: string): boolean => kind === "discovery-error";

/** Returns true for /api, /api/VERSION, /apis, /apis/GROUP and /apis/GROUP/VERSION. */
export function isDiscoveryPath(path: string): boolean {
  const [root, first, ...rest] = path.split("/");
  return root === "" && !rest.includes("") && (first === "api" ? rest.length <= 1 : first === "apis" && rest.length <= 2);
}

/**
 * The annotation that the competing writer of `write-rival` adds to an object, and that writer's field manager. The annotation's
 * value is the object's UID, so that the object can be told apart from others to which a controller copies its annotations.
 */
export const COMPETING_WRITER = { annotation: "trimast.dev/rival", manager: "trimast-rival" } as const;
