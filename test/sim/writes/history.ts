/* What clients of the API did and heard, and what the store holds. All times come from one clock, the driver's. */

export const KIND_NAMES = ["pods", "things"] as const;
export type KindName = (typeof KIND_NAMES)[number];
export type Verb = "create" | "generate" | "update" | "merge patch" | "JSON patch" | "apply" | "status" | "delete" | "deletecollection";

/** The mark of the objects that are there before the first call. */
export const SETUP_MARK = "setup";

/** What the judge compares of an object. */
export interface State {
  readonly name: string;
  readonly uid: string;
  readonly revision: number;
  /** Of the attempts that last wrote the object, and its status. */
  readonly mark: string;
  readonly statusMark: string;
  /** A label, and the field `spec.nodeName`. */
  readonly color: string;
  readonly node: string;
  readonly isTerminating: boolean;
}
export type Selector = Partial<Pick<State, "name" | "color" | "node">>;

/** One change in the store's own history. */
export interface Change {
  readonly kind: KindName;
  readonly name: string;
  readonly revision: number;
  /** undefined: the key was deleted. */
  readonly state: State | undefined;
  /** No member had applied it earlier. 0 if the driver cannot tell. */
  readonly notBeforeMs: number;
}

export type Outcome =
  /** `objects`: those that the response names as written or deleted. */
  | { readonly kind: "stored"; readonly objects: readonly State[] }
  /** `isIdempotent`: with Retry-After, or declared unprocessed by HTTP/2. */
  | { readonly kind: "notStored"; readonly why: string; readonly isRepeatable: boolean }
  | { readonly kind: "unknown"; readonly why: string };

/** One request. A call has several if its client is told to repeat it. */
export interface Attempt {
  /** The call's mark and the attempt's number. It is in the body, and it is the user's name, which webhooks see. */
  readonly mark: string;
  readonly sentMs: number;
  outcome: Outcome;
  /** By then the request had certainly ended at the server. Infinite without proof of that. */
  endedMs: number;
}
export interface Call {
  readonly mark: string;
  readonly verb: Verb;
  readonly kind: KindName;
  /** What the request demands of the object that it replaces or deletes. */
  readonly precondition?: Precondition | undefined;
  readonly attempts: Attempt[];
}
export type Precondition = Partial<Pick<State, "revision" | "uid">>;

/** A member handed a write to Raft. A write whose entry was lost may be proposed several times. */
export interface Proposal {
  readonly kind: KindName;
  readonly name: string;
  /** The revision that the transaction requires of the object; 0 for a create. */
  readonly base: number;
  /** undefined: the key is to be deleted. */
  readonly state: State | undefined;
  readonly atMs: number;
}

/** One call of an admission webhook. A deletion leaves no mark in the store, so its review tells whose it is. */
export interface Review {
  readonly mark: string;
  readonly phase: "mutating" | "validating";
  readonly isDeletion: boolean;
  readonly kind: KindName;
  readonly name: string;
  /** Revision of the old object; 0 without one. */
  readonly base: number;
  readonly beganMs: number;
  answeredMs: number;
}

/** All pages of one list. */
export interface List {
  readonly kind: KindName;
  readonly selector: Selector;
  /** The revisions that the request allows. */
  readonly allowed: { readonly min: number; readonly max: number };
  readonly revision: number;
  readonly items: readonly State[];
}

/** A GET of one object that was answered with 200 or 404. */
export interface Get {
  readonly kind: KindName;
  readonly name: string;
  /** The oldest revision of the store that the request allows. */
  readonly min: number;
  /** undefined: not found. */
  readonly state: State | undefined;
  readonly answeredMs: number;
}

export type WatchEvent =
  | { readonly type: "ADDED" | "MODIFIED" | "DELETED"; readonly revision: number; readonly state: State }
  | { readonly type: "BOOKMARK"; readonly revision: number };
/** One request of a watcher, to one master. */
export interface Watch {
  readonly kind: KindName;
  readonly selector: Selector;
  readonly after: number;
  /** The watch begins with the existing objects, as of `after` or a later revision. */
  readonly hasInitialEvents?: boolean;
  readonly events: WatchEvent[];
}

export interface History {
  readonly calls: readonly Call[];
  readonly reviews: readonly Review[];
  /** Absent if the driver cannot look into the members. */
  readonly proposals?: readonly Proposal[];
  readonly gets: readonly Get[];
  readonly lists: readonly List[];
  readonly watches: readonly Watch[];
  /** In the order of their revisions, from the first object on. */
  readonly changes: readonly Change[];
  /** A review may reach the webhook so long after the server began it. */
  readonly reviewLagMs: number;
}
