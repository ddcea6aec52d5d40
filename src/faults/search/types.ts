import type { ClientEvent, ClientFault, Side } from "../table/index.js";
import type { PlanKind } from "./kinds.js";

// Defines the data types of `trimast try`, which tests a controller by injecting faults. The user's test steps first run
// without faults, to record a baseline. They then run once for each `Plan` of faults, and each deviation from the
// baseline is a `Finding`.

/** One object of the API, or one key of the store. */
export interface Item {
  /** A resource such as "deployments.apps", or "" for a key. */
  readonly resource: string;
  /** "namespace/name", "name", or the key. */
  readonly name: string;
  /** The value exactly as it is stored. */
  readonly text: string;
  readonly isLeased: boolean;
}
/** Holds all items at one moment, keyed by `idOf`. */
export type Snapshot = ReadonlyMap<string, Item>;
export const idOf = ({ resource, name }: Pick<Item, "resource" | "name">): string => (resource === "" ? name : `${resource}/${name}`);

export interface Change {
  readonly revision: number;
  readonly item: Item;
  readonly isGone: boolean;
}

export interface WatchTarget {
  /** Says whether the watch is on the Kubernetes API or on the etcd store. */
  readonly side: Side;
  readonly resource: string;
}

/** Records the period from the start of a step until the controller was idle. Phase 0 is the controller's start. */
export interface Phase {
  readonly snapshot: Snapshot;
  /** Holds only the controller's own events. */
  readonly events: readonly ClientEvent[];
  readonly changes: readonly Change[];
  /** Lists the watches that were open at the end of the phase. */
  readonly watches: readonly WatchTarget[];
  /** The longest idle time that was followed by more activity. */
  readonly longestPauseMs: number;
  /** The duration of the whole phase. */
  readonly tookMs?: number;
  /** The controller had exited with 0. */
  readonly hasExited: boolean;
}

/** A fault in a plan. The runner adds the user, and the current revision if the fault needs one. */
export type PlannedFault = Omit<ClientFault, "user" | "revision">;

export type Action =
  /** Injects the fault. With `lastsMs`, it ends that long after it first affects a request. */
  | { readonly do: "set"; readonly fault: PlannedFault; readonly lastsMs?: number }
  /** Withholds the watch's events until a `release` action. No state is compared meanwhile. */
  | { readonly do: "hold"; readonly watch: WatchTarget }
  /** Ends the held watch with `fault`, and drops its held events. `again` also ends the next watch, before that has caught up. */
  | { readonly do: "release"; readonly fault: PlannedFault; readonly again?: PlannedFault }
  /**
   * From `stop` to `start` the controller is down, and from `cordon` to `uncordon` new pods stay pending. No state is
   * compared meanwhile.
   */
  | { readonly do: "stop" | "start" | "cordon" | "resume" }
  /** With `keepsLocks`, the controller is back before its Leases and its store leases have expired. */
  | { readonly do: "restart"; readonly keepsLocks?: true }
  /** `owners` holds the IDs of the objects that must not report readiness while fewer than `pods` (by default one) are running. */
  | { readonly do: "uncordon"; readonly owners: readonly string[]; readonly pods?: number }
  /** Sends SIGSTOP at the request that `fault` selects, and keeps the controller stopped until `resume`. A second replica takes over. */
  | { readonly do: "pause"; readonly fault: PlannedFault }
  /**
   * These four actions damage an object that the controller created. They end the run when the controller has repaired
   * the damage. `path` is the field to edit, such as ["spec", "replicas"].
   */
  | { readonly do: "delete child"; readonly id: string }
  | { readonly do: "edit child"; readonly id: string; readonly path: readonly [string, string]; readonly value: string | number }
  | { readonly do: "fail pod" | "evict pod" }
  /** Restarts the controller, whose lists then show the moment before its deletion number `nth` (from 0) of that resource. */
  | { readonly do: "time travel"; readonly resource: string; readonly nth: number }
  /** Blocks the controller's Lease renewals and starts a second replica, which should take over. */
  | { readonly do: "second copy" }
  /** Ends the `nth` store lease (from 0) that the controller was granted. */
  | { readonly do: "end lease"; readonly nth: number };

/**
 * Says when an action runs. `before: 0` is before the controller starts, and one past the last step is the end. `after`
 * is when the step's command has exited.
 */
export type ActionTiming = { readonly before: number } | { readonly after: number };

export interface Plan {
  readonly kind: PlanKind;
  readonly text: string;
  readonly actions: readonly (ActionTiming & Action)[];
  /** This is added to the time that the controller gets to converge, because a correct client's own timers may take this long. */
  readonly graceMs?: number;
  /** If true, the controller may exit, and is then restarted as a pod would be. */
  readonly excusesExit?: boolean;
}

/** A killed controller is assumed to stay down this long, so leases with a longer TTL survive. */
export const DOWNTIME_SECONDS = 60;

export interface Difference {
  readonly object: string;
  /** The path is "" if the object itself is missing or surplus. */
  readonly path: string;
  readonly expected: string;
  readonly actual: string;
  /** There are fewer such objects than expected. */
  readonly isMissing?: true;
  /** The difference violates a rule, such as one about readiness or random values, rather than differing from the baseline. */
  readonly breaksRule?: true;
}

/**
 * `state` is a wrong cluster state, `deleted` an unexpected deletion, and `died` an exit of the controller. `restless`
 * means that it never became idle, `deaf` that it stopped reacting or did not reopen a watch, and `conduct` that it
 * misused the API. `step` and `check` mean that one of the user's commands failed.
 */
export type FindingKind = "state" | "deleted" | "died" | "restless" | "deaf" | "conduct" | "invariant" | "step" | "check";
export interface Finding {
  readonly kind: FindingKind;
  readonly text: string;
  readonly differences: readonly Difference[];
}
/** Returns whether the same objects exist and only their values differ. */
export const hasOnlyFieldDifferences = ({ differences }: Finding): boolean =>
  differences.length > 0 && differences.every(({ path }) => path !== "");
/**
 * Returns whether the finding could also come from a race that occurs without faults: only values differ, and no rule
 * is violated.
 */
export const mayBeRace = (finding: Finding): boolean =>
  hasOnlyFieldDifferences(finding) && !finding.differences.some(({ breaksRule }) => breaksRule);
