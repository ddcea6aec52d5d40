/* The recorded requests and responses of API clients, and the store's changes. All times come from the driver's clock. */

export const KIND_NAMES = ["pods", "things"] as const;
export type KindName = (typeof KIND_NAMES)[number];
export type Verb = "create" | "generate" | "update" | "merge patch" | "JSON patch" | "apply" | "status" | "delete" | "deletecollection";

/** The mark of the objects that are there before the first call. */
export const SETUP_MARK = "setup";

/** The fields of an object that the checker compares. */
export interface State {
  readonly name: string;
  readonly uid: string;
  readonly revision: number;
  /** These identify the attempts that last wrote the object and its status. */
  readonly mark: string;
  readonly statusMark: string;
  /** Selectors match on these: `color` is a label, and `node` is `spec.nodeName`. */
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
  /** This is undefined if the key was deleted. */
  readonly state: State | undefined;
  /** No member applied the change before this time. It is 0 if the driver cannot tell. */
  readonly notBeforeMs: number;
}

export type Outcome =
  /** `objects` are those that the response reports as written or deleted. */
  | { readonly kind: "stored"; readonly objects: readonly State[] }
  /** `isRepeatable` is true after Retry-After, an unprocessed HTTP/2 stream, or a failure to connect. */
  | { readonly kind: "notStored"; readonly why: string; readonly isRepeatable: boolean }
  | { readonly kind: "unknown"; readonly why: string };

/** One request. A call has several if its client is told to repeat it. */
export interface Attempt {
  /** Combines the call's mark and the attempt's number. It is sent in the body and as the user name, which webhooks see. */
  readonly mark: string;
  readonly sentMs: number;
  outcome: Outcome;
  /** The time by which the request had certainly ended at the server, or infinity if that is unknown. */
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
  /** This is undefined for a deletion. */
  readonly state: State | undefined;
  readonly atMs: number;
}

/** One call of an admission webhook. A deletion leaves no mark in the store, so only its review identifies the attempt. */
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
  /** This is undefined if the object was not found. */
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
  /** All changes since the first object was created, in revision order. */
  readonly changes: readonly Change[];
  /** The maximum delay between the server starting a review and the webhook receiving it. */
  readonly reviewLagMs: number;
}
