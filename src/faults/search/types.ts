import type { ClientEvent, ClientFault, Side } from "../table/index.ts";
import type { PlanKind } from "./kinds.ts";

// Defines the data types of `trimast try`, which tests a controller by injecting faults. The controller may use the Kubernetes API, the
// etcd API ("the store"), or both. The user supplies test steps, which are shell commands. The test has three stages:
// 1. The steps run without faults, and each yields a `StepRecord`. These records are the baseline.
// 2. The steps run again for each `Plan`. A plan lists `Action`s, such as "stop the controller before step 2".
// 3. Each such run is compared with the baseline, and each problem becomes a `Finding`.

/** One object of the API, or one key of the store. */
export interface Item {
  /** A resource such as "deployments.apps", or "" for a key. */
  readonly resource: string;
  /** "namespace/name", "name", or the key. */
  readonly name: string;
  /** The value exactly as it is stored. */
  readonly text: string;
  /** True if the key is attached to an etcd lease. */
  readonly isLeased: boolean;
}
/** Holds all items at one moment, keyed by `idOf`. */
export type Snapshot = ReadonlyMap<string, Item>;
export const idOf = ({ resource, name }: Pick<Item, "resource" | "name">): string => (resource === "" ? name : `${resource}/${name}`);
export const isPlainKey = ({ resource }: Item): boolean => resource === "";

/** One write to an item. */
export interface Change {
  readonly revision: number;
  readonly item: Item;
  /** True if the write deleted the item. */
  readonly isGone: boolean;
}

export interface WatchTarget {
  /** Says whether the watch is on the Kubernetes API or on the etcd store. */
  readonly side: Side;
  readonly resource: string;
}

/** The user's test steps are numbered from 1. The controller's startup counts as the step before them. */
export const STARTUP_STEP = 0;

/** Records one step, from its start until the controller was idle. A run is an array of these, indexed by step. */
export interface StepRecord {
  /** The state at the end of the step. */
  readonly snapshot: Snapshot;
  /** The controller's requests and the watch events that it received. Other clients are left out. */
  readonly events: readonly ClientEvent[];
  readonly changes: readonly Change[];
  /** Lists the watches that were open at the end of the step. */
  readonly watches: readonly WatchTarget[];
  /** The longest time for which the controller was idle in this step before it became active again. */
  readonly longestPauseMs: number;
  /** The duration of the whole step. */
  readonly tookMs?: number;
  /** True if the controller had exited with code 0 by the end of the step. */
  readonly hasExited: boolean;
}

/**
 * A fault in a plan. Two fields are left out, because they are filled in at injection: the user as which the controller connects, and
 * the store's current revision, which faults such as a simulated compaction need.
 */
export type PlannedFault = Omit<ClientFault, "user" | "revision">;

/**
 * One operation of a plan. The values of `do` are stored in plan files, so they must not change. The controller cannot be expected to
 * converge between "hold" and "release", "stop" and "start", or "cordon" and "uncordon". During those periods, the cluster's state is
 * not compared with the baseline.
 */
export type Action = FaultAction | ProcessAction | SchedulingAction | ChildAction;

/** Interferes with the controller's requests, watches or etcd leases. */
type FaultAction =
  /**
   * Injects the fault. There are two ways to limit its duration:
   * - `fault.forMs` counts from the injection.
   * - `lastsMs` counts from the first request that the fault affects.
   */
  | { readonly do: "set"; readonly fault: PlannedFault; readonly lastsMs?: number }
  /** Keeps the watch open, but holds back its events until a "release" action. */
  | { readonly do: "hold"; readonly watch: WatchTarget }
  /**
   * Ends a "hold": drops the events that were held back, and breaks the watch with `fault`. If `again` is set, that fault breaks the
   * reopened watch too, before the controller has received the missed events.
   */
  | { readonly do: "release"; readonly fault: PlannedFault; readonly again?: PlannedFault }
  /** Revokes the `nth` etcd lease (counted from 0) that the controller was granted. */
  | { readonly do: "end lease"; readonly nth: number };

/** Acts on the controller's process. */
type ProcessAction =
  /** "stop" kills the controller, which stays down until "start". */
  | { readonly do: "stop" | "start" }
  /** Kills and restarts the controller. With `keepsLocks`, it is back before its Kubernetes Leases and etcd leases have expired. */
  | { readonly do: "restart"; readonly keepsLocks?: true }
  /** Suspends the controller with SIGSTOP at the request that `fault` selects, and starts a second replica, which should take over. */
  | { readonly do: "pause"; readonly fault: PlannedFault }
  /** Lets the suspended controller continue. */
  | { readonly do: "resume" }
  /**
   * Simulates a restart against an API server whose cache is stale. The restarted controller's lists with resourceVersion=0 return the
   * state from just before its own `nth` deletion (counted from 0) of that resource.
   */
  | { readonly do: "time travel"; readonly resource: string; readonly nth: number }
  /** Blocks the controller's Lease renewals and starts a second replica (a copy of the controller), which should take over. */
  | { readonly do: "second copy" };

/** Keeps new pods pending, to check that the controller does not report readiness too early. */
type SchedulingAction =
  /** Cordons all nodes. */
  | { readonly do: "cordon" }
  /**
   * Checks that no object reports readiness too early, and then uncordons the nodes. `owners` holds the IDs of the objects that own
   * the pods. The test fails if an owner reports that it is ready while fewer than `pods` pods (by default 1) are running.
   */
  | { readonly do: "uncordon"; readonly owners: readonly string[]; readonly pods?: number };

/** Damages a child, which is an object that the controller created. The run ends when the controller has repaired the damage. */
type ChildAction =
  | { readonly do: "delete child"; readonly id: string }
  /** Sets the field at `path`, such as ["spec", "replicas"], to `value`. */
  | { readonly do: "edit child"; readonly id: string; readonly path: readonly [string, string]; readonly value: string | number }
  /** Marks one of the controller's running pods as failed, or deletes it. */
  | { readonly do: "fail pod" | "evict pod" };

/**
 * Says whether an action runs before a step, or after the step's command has exited. The number after the last step stands for the end
 * of the run: in a test with two steps, that is `before: 3`.
 */
export type ActionTiming = { readonly before: number } | { readonly after: number };

export const injectBeforeStep = (step: number, fault: PlannedFault) => ({ before: step, do: "set", fault }) as const;

/**
 * Injects a fault that ends after `durationMs`. During startup, the time counts from the first request that the fault affects, so that
 * a controller that starts slowly cannot miss it.
 */
export function injectTemporarily(step: number, fault: PlannedFault, durationMs: number): ActionTiming & Action {
  if (step === STARTUP_STEP) return { ...injectBeforeStep(step, fault), lastsMs: durationMs };
  return injectBeforeStep(step, { ...fault, forMs: durationMs });
}

export interface Plan {
  readonly kind: PlanKind;
  /** Describes the plan in a report about the controller, as in "it is down during step 2". */
  readonly text: string;
  /** In a plan with two faults, this replaces `text` if the run found a problem before the second fault hit. */
  readonly firstFaultText?: string;
  readonly actions: readonly (ActionTiming & Action)[];
  /** Extra time that the controller gets to converge, because even a correct client has to wait for its timeouts and backoff. */
  readonly graceMs?: number;
  /** If true, an exit of the controller is not a failure. The controller is then restarted, as a pod would be. */
  readonly excusesExit?: boolean;
}

/**
 * The downtime that `trimast try` simulates when it kills a controller. A lease whose TTL is at most this long is treated as expiring
 * while the controller is down.
 */
export const ASSUMED_DOWNTIME_SECONDS = 60;

/** The `path` of a difference in which a whole object is missing or should not exist. */
export const WHOLE_OBJECT = "";

/** A field or an object that is not as expected. */
export interface Difference {
  /** The ID of the object or key. */
  readonly object: string;
  /** The path of the field, or `WHOLE_OBJECT`. */
  readonly path: string;
  readonly expected: string;
  readonly actual: string;
  /** Set if the object is missing, or if there are fewer objects like it than expected. */
  readonly isMissing?: true;
  /**
   * Set if the difference violates one of the built-in correctness rules, which are checked separately from the comparison with the
   * baseline's values. For example, an object must not report readiness too early, and two copies of a generated password must match.
   */
  readonly breaksRule?: true;
}

/** The codes that classify a finding. */
export type FindingKind =
  /** The cluster's state is wrong. */
  | "state"
  /** The controller deleted something unexpectedly. */
  | "deleted"
  /** The controller exited unexpectedly. */
  | "died"
  /** The controller never became idle. */
  | "restless"
  /** The controller stopped reacting to changes, or did not reopen a watch. */
  | "deaf"
  /** The controller misused the API. */
  | "conduct"
  /** One of the user's invariants (a CEL expression) was violated. */
  | "invariant"
  /** One of the user's test steps failed. */
  | "step"
  /** The user's --check command failed. */
  | "check";

export interface Finding {
  readonly kind: FindingKind;
  readonly text: string;
  readonly differences: readonly Difference[];
}

/** Returns whether the finding concerns only field values, so that no object is missing or unexpected. */
export const hasOnlyFieldDifferences = ({ differences }: Finding): boolean =>
  differences.length > 0 && differences.every(({ path }) => path !== WHOLE_OBJECT);

/**
 * Returns whether the finding could also come from a race that occurs without faults: only values differ, and none of the
 * differences violates a built-in correctness rule.
 */
export const mayBeRace = (finding: Finding): boolean =>
  hasOnlyFieldDifferences(finding) && !finding.differences.some(({ breaksRule }) => breaksRule);
