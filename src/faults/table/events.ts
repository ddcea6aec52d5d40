import type { ClientFault, RequestAttributes } from "./fault.ts";
import type { Side } from "./kinds.ts";

// The fault injector runs in each master (control-plane process), where it intercepts clients' requests to the Kubernetes API and to the
// etcd store. The `side` of a request, "api" or "store", says to which of the two it went. This file defines what the injector records:
//
// - A `ClientEvent` is one thing that happened to a client, such as a read, a write, or an injected fault that hit its request. The events
//   are kept in a log, the journal. Tests and the command `trimast try` read the journal to compare what a client was shown with what it
//   did next.
// - A `ClientsReport` holds the journal's events, together with the current faults and open watches.

/** Keys are truncated to this length, because an etcd key can be a megabyte long, and a journal holds many of them. */
export const KEY_BYTES_MAX = 256;

/** One version of an object or key that was sent to a client. */
export interface ObjectVersion {
  readonly name: string;
  readonly revision: number;
  /** The client was informed that the object does not exist. */
  readonly isGone?: true;
}

/** The result of a write. */
export type Outcome =
  | "stored"
  /** The write succeeded without changing any data. */
  | "unchanged"
  /** The server refused the write because of an error in the request itself. */
  | "refused"
  /** The server failed with a 429 or 5xx, which may be transient. */
  | "failed";
export const isWriteError = ({ outcome }: { readonly outcome: Outcome }): boolean => outcome === "refused" || outcome === "failed";

/** How a watch ended. The server closed it "cleanly", "reset" it, or reported its revision as "expired"; or the client closed it. */
export type WatchEnd = "cleanly" | "reset" | "expired" | "by the client";

/** The keys that a watch or a read covers. For API objects, these are their etcd keys. Keys are Latin-1 strings of bytes. */
export interface Scope {
  readonly start: string;
  /** The first key after the range. It is absent if the range has no end. */
  readonly end?: string;
  /** The label selector and the field selector of an API request, as the client wrote them. */
  readonly labels?: string;
  readonly fields?: string;
  /** The types of event that a watch of the store has filtered out. */
  readonly omits?: readonly ("put" | "delete")[];
}
export const singleKeyScope = (key: string): Scope => ({ start: key, end: `${key}\0` });

/** Describes what a read returned. `isPartial` is set if a limit or a filter may have omitted keys. */
export interface ReadCoverage {
  readonly scope: Scope;
  readonly revision: number;
  readonly isPartial?: true;
}

/** Describes a watch's scope and starting point. */
export interface WatchStart {
  /** This is absent if a key is too long for the journal. */
  readonly scope?: Scope;
  /** Identifies the client software by the request's headers. Different values mean different clients, even for the same user. */
  readonly client?: string;
  /** The store's present revision at the moment when the watch was opened. */
  readonly present?: number;
  /** Set if the watch begins with initial events for the existing objects. The value says whether a bookmark marks their end. */
  readonly initial?: "marked" | "unmarked";
  /** The client allows a large watch response to be split into several messages (etcd's `fragment` option). */
  readonly acceptsFragments?: true;
}

/**
 * A response that was delivered before the client disconnected or timed out. The injector reports responses separately from events,
 * through its `onResponse` callback. `isError` means 429, 5xx or a gRPC equivalent.
 */
export interface ResponseEvent {
  readonly kind: "response";
  readonly isWrite: boolean;
  readonly isError: boolean;
}

/** Describes a watch request: who sent it, and what it asks for. */
export interface WatchSubject extends RequestAttributes {
  /** Holds the namespace and selectors of an API watch, or the event filters of a store watch. */
  readonly selection: string;
  /** The watch starts after this revision, or at the current one if this is absent. */
  readonly after?: number;
}

/** Describes what occurred in an event. */
export type EventDetails =
  | ReadDetails
  | WriteDetails
  | WatchDetails
  /** The client read a discovery document, whose path is in the event's `resource`. */
  | { readonly kind: "discovered" }
  /** The client used a different auth token than in its previous call. */
  | { readonly kind: "new token" }
  | { readonly kind: "lease granted"; readonly lease: string; readonly ttlSeconds?: number }
  /** The client asked to renew an etcd lease. This is recorded even if the renewal fails. */
  | { readonly kind: "lease renewal"; readonly lease: string }
  /** The fault with this ID hit the request. */
  | { readonly kind: "fault"; readonly fault: string }
  /** The client's process restarted, and has lost everything that it was sent. */
  | { readonly kind: "restarted" };

type ReadDetails = {
  readonly kind: "read";
  /** The object versions that the response showed to the client. */
  readonly shown: readonly ObjectVersion[];
  /** For a list, this is the revision at which the objects were read. */
  readonly revision?: number;
  /** The client listed with resourceVersion=0, which allows the server to return stale data. */
  readonly acceptsStale?: true;
  /** The read is part of a paginated list. For etcd this is a heuristic: a limit and a fixed revision suggest a later page. */
  readonly isPaged?: true;
  /**
   * The injector shortened this page to make the client request another one, which a fault will then hit. The shortening itself does not
   * count as a hit.
   */
  readonly isShortened?: true;
  /** The range of keys that was read, and the revision at which it was read. */
  readonly covers?: ReadCoverage;
};

type WriteDetails = {
  readonly kind: "write";
  readonly outcome: Outcome;
  /** The object versions that the client wrote. */
  readonly changed: readonly ObjectVersion[];
  /** Describes the previous version of the object. It is set for deletions, and for updates without a resourceVersion. */
  readonly replaced?: {
    /** The revision of the object's last change. For an update, changes to only its status or metadata do not count. */
    readonly revision: number;
    /** The revision at which the object was created, like etcd's `create_revision`. */
    readonly createdAt: number;
  };
  /** The write is an etcd transaction that compares a key's version or mod revision, so a concurrent write would make it fail. */
  readonly comparesVersion?: true;
  /**
   * To test for lost updates, the `write-rival` fault modifies an object as a rival client would. This field says whether the client had
   * seen that change, judging by the managedFields in its update. It is absent if the update has no managedFields.
   */
  readonly knowsRival?: boolean;
  /** For a successful write of a Kubernetes Lease, this is the Lease's holder after the write. */
  readonly holder?: string;
  /** For a write that stored nothing, this is the time from the arrival of the request to this event. */
  readonly tookMs?: number;
  readonly isDryRun?: true;
};

/** In these events, `watch` is the ID of the watch, which is unique within one injector. */
type WatchDetails =
  | ({ readonly kind: "watch opened"; readonly watch?: number } & WatchStart & Pick<WatchSubject, "selection" | "after">)
  /** A watch sent the object versions in `shown`. `isInitial` means that they are existing objects, and not new changes. */
  | { readonly kind: "sent"; readonly watch?: number; readonly shown: readonly ObjectVersion[]; readonly isInitial?: true }
  /** A bookmark or a progress notification: the watch has sent all its events up to this revision. */
  | { readonly kind: "progress"; readonly watch: number; readonly revision: number }
  | {
      readonly kind: "watch ended";
      readonly watch?: number;
      readonly selection: string;
      readonly how: WatchEnd;
      /** The revision of the last change that the watch sent. */
      readonly sent?: number;
      /** The revision of the first change that the watch did not send. */
      readonly unsent?: number;
      /** The watch reached the timeout that the client had requested. */
      readonly isTimeout?: true;
    };

/** One thing that a client did or experienced. `atMs` is wall-clock time, so that the journals of several masters can be merged. */
export type ClientEvent = RequestAttributes & EventDetails & { readonly atMs: number };

/** The current state of a fault. `hits` counts the requests that it has affected. */
export interface FaultView extends ClientFault {
  /** The ID is the same on all masters. */
  readonly id: string;
  readonly hits: number;
  /** If set, `hits` is the total for all masters, and not only for the master that made the report. */
  readonly isTotal?: true;
  /** The time until the fault ends. It is absent if the fault lasts until it is explicitly removed. */
  readonly leftMs?: number;
}

/** The current state of an open watch. */
export interface WatchView {
  readonly side: Side;
  readonly user: string;
  readonly resource: string;
  readonly selection: string;
  /** How long the watch has been open. */
  readonly openMs: number;
  /** This is the time since the watch fell behind, because its client reads too slowly or because a fault holds its events back. */
  readonly lagMs: number;
  readonly heldEvents: number;
  /** Counts the revisions of the store that a slow watcher has yet to be sent. It is absent if there are none. */
  readonly revisionsBehind?: number;
  /** Counts the bytes that were sent but that the client has not read yet. */
  readonly unreadBytes: number;
}

/** One injector's report on its clients. */
export interface ClientsReport {
  readonly faults: readonly FaultView[];
  readonly watches: readonly WatchView[];
  /** The number of open watches that are omitted from `watches`, whose length is limited. */
  readonly watchesLeftOut: number;
  readonly events: readonly ClientEvent[];
  /** `events` is complete from this time on. It is absent if nothing is being recorded. */
  readonly sinceMs?: number;
}

/**
 * Returns whether the user is one of the cluster's own components: a master, a node or a built-in controller. There are many of
 * them, so their requests are recorded only if a fault targets them.
 */
export function isClusterComponent(user: string): boolean {
  if (user.startsWith("system:serviceaccount:")) return user.startsWith("system:serviceaccount:kube-system:");
  return user.startsWith("system:") && user !== "system:anonymous";
}

/** Returns a key that is equal for a request and its retries, whatever their outcomes. */
export const toRequestKey = ({ verb, resource, name, subresource }: RequestAttributes): string =>
  [verb, resource, name, subresource].join(" ");

/**
 * Returns whether the event shows that the client made a request for objects or keys, including a request that a fault hit. Lease grants
 * and restarts count too. Events on an already open watch, lease renewals, discovery requests and changes of the auth token do not.
 */
export const isResourceRequest = ({ kind }: EventDetails): boolean =>
  !["sent", "progress", "lease renewal", "watch ended", "discovered", "new token"].includes(kind);

export const LEASES = "leases.coordination.k8s.io";
/** A controller writes Leases for leader election and Kubernetes Events for reporting. Neither is part of its reconciliation work. */
export const concernsLeaseOrEvent = ({ side, resource }: Pick<RequestAttributes, "side" | "resource">): boolean =>
  side === "api" && (resource === LEASES || resource === "events" || resource === "events.events.k8s.io");

/** `etcdctl endpoint health` and Trimast's clients read this key to find a working endpoint. Such reads are not the user's calls. */
export const PROBE_KEY = "health";
