import type { ClientFault, Subject } from "./fault.js";
import type { Side } from "./kinds.js";

/** Keys are cut here: a journal must not keep a megabyte for each. */
export const KEY_BYTES_MAX = 256;

/** One version of an object or key, as a client was shown it. */
export interface Shown {
  readonly name: string;
  readonly revision: number;
  /** It was shown that the object is not there. */
  readonly isGone?: true;
}

/** `failed`: 429 or 5xx, which may pass by itself. `refused`: the request's own fault. `unchanged`: it succeeded, and wrote nothing. */
export type Outcome = "stored" | "unchanged" | "refused" | "failed";

/** How the server ended a watch, or that the client did. */
export type WatchEnd = "cleanly" | "reset" | "expired" | "by the client";

/** The keys that a watch or a read is about. Objects of the API are keys too. Each character of a key is one byte. */
export interface Scope {
  readonly start: string;
  /** The first key after the range. Absent: the range has no end. */
  readonly end?: string;
  /** Selectors of the API, as the client wrote them. */
  readonly labels?: string;
  readonly fields?: string;
  /** The types of event that a watch of the store has filtered out. */
  readonly omits?: readonly ("put" | "delete")[];
}
export const singleKeyScope = (key: string): Scope => ({ start: key, end: `${key}\0` });

/** What a read showed. `isPartial`: a limit or a filter may have left keys out. */
export interface Coverage {
  readonly scope: Scope;
  readonly revision: number;
  readonly isPartial?: true;
}

/** How a watch begins. */
export interface WatchStart {
  /** Absent: a key is longer than a journal keeps. */
  readonly scope?: Scope;
  /** What the request's headers say about its program. Requests that differ in it come from different clients, even of one user. */
  readonly client?: string;
  /** The master's revision at that moment. */
  readonly present?: number;
  /** The watch first sends the present state, with or without a bookmark that marks its end. */
  readonly initial?: "marked" | "unmarked";
  readonly acceptsFragments?: true;
}

/** A response that a client was still waiting for. `isError`: 429, 5xx, or their equivalents in gRPC. */
export interface Response {
  readonly kind: "response";
  readonly isWrite: boolean;
  readonly isError: boolean;
}

export interface WatchSubject extends Subject {
  /** Namespace and selectors, or the end of a range: watches with the same resource and selection get the same events. */
  readonly selection: string;
  /** It begins after this revision. Absent: with the present. */
  readonly after?: number;
}

export type Happening =
  /** `revision`: of a list, which shows all objects as they were then. `isPaged`: a fault of later pages could hit it. */
  | {
      readonly kind: "read";
      readonly shown: readonly Shown[];
      readonly revision?: number;
      readonly acceptsStale?: true;
      readonly isPaged?: true;
      /** Such a fault has shortened this page. It counts as a hit only if the client asks for the next. */
      readonly isShortened?: true;
      readonly covers?: Coverage;
    }
  /** Of discovery, `resource` is the path. */
  | { readonly kind: "discovered" | "new token" }
  | {
      readonly kind: "write";
      readonly outcome: Outcome;
      readonly changed: readonly Shown[];
      /** For a deletion, and an update without a resourceVersion: the first version with the content that it replaced, and when that object was made. */
      readonly replaced?: { readonly revision: number; readonly createdAt: number };
      /** A transaction that a rival's write would make fail. */
      readonly comparesVersion?: true;
      /** Of an update whose body has managed fields: whether the version that it was made from had the write of `write-rival`. */
      readonly knowsRival?: boolean;
      /** Of a Lease that was stored: its holder from now on. */
      readonly holder?: string;
      /** For a write that stored nothing: the time from its arrival to this event. */
      readonly tookMs?: number;
      readonly isDryRun?: true;
    }
  | { readonly kind: "lease granted"; readonly lease: string; readonly ttlSeconds?: number }
  /** The client has asked for it, whatever the result is. */
  | { readonly kind: "lease renewal"; readonly lease: string }
  /** `watch` numbers the watches of one injector. */
  | ({ readonly kind: "watch opened"; readonly watch?: number } & WatchStart & Pick<WatchSubject, "selection" | "after">)
  | { readonly kind: "sent"; readonly watch?: number; readonly shown: readonly Shown[]; readonly isInitial?: true }
  /** A bookmark or a progress notification: the watch has had all its events up to this revision. */
  | { readonly kind: "progress"; readonly watch: number; readonly revision: number }
  /** `sent`: the last change that left. `unsent`: the first one that did not. */
  | {
      readonly kind: "watch ended";
      readonly watch?: number;
      readonly selection: string;
      readonly how: WatchEnd;
      readonly sent?: number;
      readonly unsent?: number;
      /** It has lasted as long as the client had asked for. */
      readonly isTimeout?: true;
    }
  | { readonly kind: "fault"; readonly fault: string }
  /** Its process starts again, and knows nothing of what it was sent. */
  | { readonly kind: "restarted" };

/** What one client did or met. `atMs` is the wall clock's, so that the journals of several masters can be merged. */
export type ClientEvent = Subject & Happening & { readonly atMs: number };

export interface FaultView extends ClientFault {
  /** The same on all masters. */
  readonly id: string;
  readonly hits: number;
  /** In the report of one master: `hits` includes those on the others. */
  readonly isTotal?: true;
  /** Absent: until it is healed. */
  readonly leftMs?: number;
}

export interface WatchView {
  readonly side: Side;
  readonly user: string;
  readonly resource: string;
  readonly selection: string;
  readonly openMs: number;
  /** Age of the oldest event that a fault holds back. */
  readonly lagMs: number;
  readonly heldEvents: number;
  /** Sent, and not yet read by the client. */
  readonly unreadBytes: number;
}

/** What one injector knows of its clients. */
export interface ClientsReport {
  readonly faults: readonly FaultView[];
  readonly watches: readonly WatchView[];
  /** Open watches beyond the limit of a report. */
  readonly watchesLeftOut: number;
  readonly events: readonly ClientEvent[];
  /** `events` are complete from then on. Absent: nothing is recorded. */
  readonly sinceMs?: number;
}

/** Masters, nodes and controllers of the cluster itself: there are many, and they are observed only if a fault is aimed at them. */
export function isOwnComponent(user: string): boolean {
  if (user.startsWith("system:serviceaccount:")) return user.startsWith("system:serviceaccount:kube-system:");
  return user.startsWith("system:") && user !== "system:anonymous";
}

/** Equal for a request and its repetitions, whatever their outcomes are. */
export const requestOf = ({ verb, resource, name, subresource }: Subject): string => [verb, resource, name, subresource].join(" ");

/** The client has asked for objects or keys, or met a fault. Discovery and a login only prepare that. */
export const isRequest = ({ kind }: Happening): boolean =>
  !["sent", "progress", "lease renewal", "watch ended", "discovered", "new token"].includes(kind);

export const LEASES = "leases.coordination.k8s.io";
/** Writes that keep a client alive or tell about it, and are no part of its work. */
export const isHousekeeping = ({ side, resource }: Pick<Subject, "side" | "resource">): boolean =>
  side === "api" && (resource === LEASES || resource === "events" || resource === "events.events.k8s.io");
