import type { ClientFault, RequestAttributes } from "./fault.js";
import type { Side } from "./kinds.js";

// Defines the events and reports in which the fault injector records client activity. An event consists of a request's
// attributes (user, verb and resource) and the details of what occurred. Each master keeps the events in a request log
// (its journal), from which tests and `trimast try` check the client's behavior.

/** Keys are truncated to this length, so that a journal does not keep a megabyte for each. */
export const KEY_BYTES_MAX = 256;

/** One version of an object or key that was sent to a client. */
export interface ObjectVersion {
  readonly name: string;
  readonly revision: number;
  /** The client was informed that the object does not exist. */
  readonly isGone?: true;
}

/** `failed` is a 429 or 5xx, which may be transient. `refused` is an error in the request itself. `unchanged` is a success that wrote nothing. */
export type Outcome = "stored" | "unchanged" | "refused" | "failed";

/** How the server ended a watch, or that the client did. */
export type WatchEnd = "cleanly" | "reset" | "expired" | "by the client";

/** The keys that a watch or a read covers. API objects are keys too. Each character of a key is one byte. */
export interface Scope {
  readonly start: string;
  /** The first key after the range. It is absent if the range has no end. */
  readonly end?: string;
  /** Selectors of the API, as the client wrote them. */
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
  /** The master's current revision when the watch was opened. */
  readonly present?: number;
  /** If set, the watch first sends the current state. "marked" means that a bookmark marks the end of that state. */
  readonly initial?: "marked" | "unmarked";
  readonly acceptsFragments?: true;
}

/** A response that was delivered before the client disconnected or timed out. `isError` means 429, 5xx or a gRPC equivalent. */
export interface Response {
  readonly kind: "response";
  readonly isWrite: boolean;
  readonly isError: boolean;
}

export interface WatchSubject extends RequestAttributes {
  /** Holds the namespace and selectors of an API watch, or the event filters of a store watch. */
  readonly selection: string;
  /** The watch starts after this revision, or at the current one if this is absent. */
  readonly after?: number;
}

/**
 * Describes what occurred in an event. `shown` lists the object versions that the client received, and `changed` those
 * that it wrote.
 */
export type EventDetails =
  /** `revision` is set for a list, which shows all objects at that revision. `isPaged` is set if a fault on later pages could hit the read. */
  | {
      readonly kind: "read";
      readonly shown: readonly ObjectVersion[];
      readonly revision?: number;
      readonly acceptsStale?: true;
      readonly isPaged?: true;
      /** A fault that fails continuation requests truncated this page, to make the client request another. Only that request is a hit. */
      readonly isShortened?: true;
      readonly covers?: ReadCoverage;
    }
  /** The client read a discovery document, whose path is in `resource`, or used a different auth token than the previous call. */
  | { readonly kind: "discovered" | "new token" }
  | {
      readonly kind: "write";
      readonly outcome: Outcome;
      readonly changed: readonly ObjectVersion[];
      /**
       * For a deletion or an update without a resourceVersion, this describes the overwritten object: `revision` is
       * when it got the content that it last had, and `createdAt` is the revision at which it was created.
       */
      readonly replaced?: { readonly revision: number; readonly createdAt: number };
      /** This is set for a transaction that a competing write would make fail. */
      readonly comparesVersion?: true;
      /**
       * For an update whose body has managed fields, this shows whether it was based on a version that included the
       * competing write that the `write-rival` fault injected.
       */
      readonly knowsRival?: boolean;
      /** For a stored Lease, this is the new holder. */
      readonly holder?: string;
      /** For a write that stored nothing, this is the time from its arrival to this event. */
      readonly tookMs?: number;
      readonly isDryRun?: true;
    }
  | { readonly kind: "lease granted"; readonly lease: string; readonly ttlSeconds?: number }
  /** The client requested a renewal, whatever the result. */
  | { readonly kind: "lease renewal"; readonly lease: string }
  /** `watch` numbers the watches of one injector. */
  | ({ readonly kind: "watch opened"; readonly watch?: number } & WatchStart & Pick<WatchSubject, "selection" | "after">)
  | { readonly kind: "sent"; readonly watch?: number; readonly shown: readonly ObjectVersion[]; readonly isInitial?: true }
  /** A bookmark or a progress notification: the watch has had all its events up to this revision. */
  | { readonly kind: "progress"; readonly watch: number; readonly revision: number }
  /** `sent` is the revision of the last change that was sent, and `unsent` that of the first change that was not. */
  | {
      readonly kind: "watch ended";
      readonly watch?: number;
      readonly selection: string;
      readonly how: WatchEnd;
      readonly sent?: number;
      readonly unsent?: number;
      /** The watch reached the timeout that the client had requested. */
      readonly isTimeout?: true;
    }
  /** The fault with this ID affected the request. */
  | { readonly kind: "fault"; readonly fault: string }
  /** The client's process restarted, and has lost everything that it was sent. */
  | { readonly kind: "restarted" };

/** One thing that a client did or experienced. `atMs` is wall-clock time, so that the journals of several masters can be merged. */
export type ClientEvent = RequestAttributes & EventDetails & { readonly atMs: number };

/** The current state of a fault. `hits` counts the requests that it has affected. */
export interface FaultView extends ClientFault {
  /** The ID is the same on all masters. */
  readonly id: string;
  readonly hits: number;
  /** In one master's report, this means that `hits` includes the hits on the other masters. */
  readonly isTotal?: true;
  /** This is absent if the fault lasts until it is healed. */
  readonly leftMs?: number;
}

/** The current state of an open watch. */
export interface WatchView {
  readonly side: Side;
  readonly user: string;
  readonly resource: string;
  readonly selection: string;
  readonly openMs: number;
  /** Age of the oldest event that a fault holds back. */
  readonly lagMs: number;
  readonly heldEvents: number;
  /** Counts the bytes that were sent but that the client has not read yet. */
  readonly unreadBytes: number;
}

/** One injector's report on its clients. */
export interface ClientsReport {
  readonly faults: readonly FaultView[];
  readonly watches: readonly WatchView[];
  /** Counts the open watches that exceeded the report's limit. */
  readonly watchesLeftOut: number;
  readonly events: readonly ClientEvent[];
  /** `events` is complete from this time on. It is absent if nothing is being recorded. */
  readonly sinceMs?: number;
}

/** Recognizes the cluster's own masters, nodes and controllers. There are many, so they are observed only if a fault targets them. */
export function isOwnComponent(user: string): boolean {
  if (user.startsWith("system:serviceaccount:")) return user.startsWith("system:serviceaccount:kube-system:");
  return user.startsWith("system:") && user !== "system:anonymous";
}

/** Returns a key that is equal for a request and its retries, whatever their outcomes. */
export const toRequestKey = ({ verb, resource, name, subresource }: RequestAttributes): string =>
  [verb, resource, name, subresource].join(" ");

/** Returns whether the client requested objects or keys, or hit a fault. Watch traffic, renewals, discovery and logins do not count. */
export const isResourceRequest = ({ kind }: EventDetails): boolean =>
  !["sent", "progress", "lease renewal", "watch ended", "discovered", "new token"].includes(kind);

export const LEASES = "leases.coordination.k8s.io";
/** Writes of Leases and events only keep a client alive or report on it, and are not part of its work. */
export const isLeaseOrEvent = ({ side, resource }: Pick<RequestAttributes, "side" | "resource">): boolean =>
  side === "api" && (resource === LEASES || resource === "events" || resource === "events.events.k8s.io");
