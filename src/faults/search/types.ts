import type { ClientEvent, ClientFault, Side } from "../table/index.js";
import type { PlanKind } from "./kinds.js";

/** One object of the API, or one key of the store. */
export interface Item {
  /** "deployments.apps"; "" for a key. */
  readonly resource: string;
  /** "namespace/name", "name", or the key. */
  readonly name: string;
  /** As it is stored. */
  readonly text: string;
  readonly isLeased: boolean;
}
/** All items at one moment, by `idOf`. */
export type Snapshot = ReadonlyMap<string, Item>;
export const idOf = ({ resource, name }: Pick<Item, "resource" | "name">): string => (resource === "" ? name : `${resource}/${name}`);

export interface Change {
  readonly revision: number;
  readonly item: Item;
  readonly isGone: boolean;
}

export interface WatchTarget {
  readonly side: Side;
  readonly resource: string;
}

/** What happened from the start of a step until the program was at rest. Phase 0 is the program's start. */
export interface Phase {
  readonly snapshot: Snapshot;
  /** Of the program alone. */
  readonly events: readonly ClientEvent[];
  readonly changes: readonly Change[];
  /** Open at its end. */
  readonly watches: readonly WatchTarget[];
  /** The longest time in which nothing happened, before something did again. */
  readonly longestPauseMs: number;
  readonly tookMs?: number;
  /** The program had exited with 0. */
  readonly hasExited: boolean;
}

/** A fault of a plan. The runner adds the user, and the present revision if the fault needs one. */
export type PlannedFault = Omit<ClientFault, "user" | "revision">;

export type Action =
  /** `lastsMs`: it ends so long after its first hit. */
  | { readonly do: "set"; readonly fault: PlannedFault; readonly lastsMs?: number }
  /** Events wait until a `release`. No state is compared meanwhile. */
  | { readonly do: "hold"; readonly watch: WatchTarget }
  /** The watch that is held ends in this way, and what it held is never sent. `again` ends its successor too, before that has caught up. */
  | { readonly do: "release"; readonly fault: PlannedFault; readonly again?: PlannedFault }
  /** From `stop` to `start` the program is down, and from `cordon` to `uncordon` new pods stay pending. No state is compared meanwhile. */
  | { readonly do: "stop" | "start" | "cordon" | "resume" }
  /** `keepsLocks`: it is back before its Leases and its leases in the store have expired. */
  | { readonly do: "restart"; readonly keepsLocks?: true }
  /** `owners`: ids of the objects that must not claim to be ready while fewer than `pods` run. The default is one pod. */
  | { readonly do: "uncordon"; readonly owners: readonly string[]; readonly pods?: number }
  /** SIGSTOP where the fault would kill, until `resume`. A second copy takes over. */
  | { readonly do: "pause"; readonly fault: PlannedFault }
  /** These four end the run when the program has repaired the damage. `path` is a field and a key in it. */
  | { readonly do: "delete child"; readonly id: string }
  | { readonly do: "edit child"; readonly id: string; readonly path: readonly [string, string]; readonly value: string | number }
  | { readonly do: "fail pod" | "evict pod" }
  /** Restarts the program, whose lists then show the moment before its deletion number `nth` (from 0) of that resource. */
  | { readonly do: "time travel"; readonly resource: string; readonly nth: number }
  | { readonly do: "second copy" }
  /** Of the store's leases that the program has been granted, from 0. */
  | { readonly do: "end lease"; readonly nth: number };

/** `before` 0 is before the program starts, and `before` the number after the last step is the end. `after`: when the step's command has ended. */
export type Cue = { readonly before: number } | { readonly after: number };

export interface Plan {
  readonly kind: PlanKind;
  readonly text: string;
  readonly actions: readonly (Cue & Action)[];
  /** Added to the patience: a correct client's own timers may take this long. */
  readonly graceMs?: number;
  /** The program is right to exit, and is started again, as a pod would be. */
  readonly excusesExit?: boolean;
}

/** A program that is down after a kill is assumed to stay down this long, so leases with a longer life outlast that. */
export const DOWNTIME_SECONDS = 60;

export interface Difference {
  readonly object: string;
  /** "" if the object itself is missing, or there are too many. */
  readonly path: string;
  readonly expected: string;
  readonly actual: string;
  /** There are fewer such objects than expected. */
  readonly isMissing?: true;
  /** It breaks a rule, such as one about readiness or about random values, and is no comparison with the runs without faults. */
  readonly breaksRule?: true;
}

export type FindingKind = "state" | "deleted" | "died" | "restless" | "deaf" | "conduct" | "invariant" | "step" | "check";
export interface Finding {
  readonly kind: FindingKind;
  readonly text: string;
  readonly differences: readonly Difference[];
}
/** The same objects exist, and only values differ. */
export const isAboutFields = ({ differences }: Finding): boolean => differences.length > 0 && differences.every(({ path }) => path !== "");
/** Only such an alarm can come from a race that the runs without faults have too. */
export const isAboutValues = (finding: Finding): boolean =>
  isAboutFields(finding) && !finding.differences.some(({ breaksRule }) => breaksRule);
