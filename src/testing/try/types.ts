import type { Finding, Plan } from "../../faults/search/index.js";
import type { Child } from "../../lib/host/programs/index.js";

export type ShellName = "sh" | "bash";

/** What a program is tried with. A plan's file has all of it, so that the plan can be played again from the file alone. */
export interface Scenario {
  /** Shell commands, run once before the program's first start. */
  readonly setup: readonly string[];
  /** Shell commands. After each, the program comes to rest. */
  readonly steps: readonly string[];
  /** CEL. */
  readonly invariants: readonly string[];
  readonly nodes: number;
  /** URLs in the program's ETCD_ENDPOINTS: 1 (the default) or 3. */
  readonly endpoints?: number;
  /** The cluster's own scheduler and controllers run. */
  readonly controllers: boolean;
  /** The program is started again when it dies, as a pod's would be. */
  readonly restarts: boolean;
  /** So long without a change is rest. */
  readonly quietMs: number;
  /** How long a wrong state may last before it is an alarm. */
  readonly patienceMs: number;
  /** How long a step may run without any change in the cluster. Absent: see `stepLimitOf`. */
  readonly stepLimitMs?: number;
  /** The shell that all steps of a run share. Absent, as in the plan files of 0.4.0 and on Windows: each step has its own. */
  readonly stepsShell?: ShellName;
  readonly setupShell?: ShellName;
  /** The files that the steps came from, relative to the working directory. Steps see them as `$0`. */
  readonly stepsFile?: string;
  readonly setupFile?: string;
  /** A shell command that resets state outside the cluster, before the program's first start in each run. */
  readonly beforeEach?: string;
  /** A shell command that judges the end of each run. */
  readonly check?: string;
  /** RESOURCE:PATH of what is not compared. */
  readonly ignore?: readonly string[];
  /** Each run has a network namespace. */
  readonly isolates?: boolean;
  /** [NAMESPACE/]NAME of the Deployment that the program stands in for. */
  readonly deployment?: string;
  /** It also gets the container's arguments, and is restarted whenever it exits. */
  readonly asPod?: boolean;
  /** [NAMESPACE/]NAME of its service account. Absent: the Deployment's, or it may do everything. */
  readonly account?: string;
}

export interface Surroundings {
  readonly command: readonly string[];
  /** A temporary directory. */
  readonly temporary: string;
  /** Ends the child's process group if this process is killed. */
  readonly guard: (child: Child) => void;
  readonly signal: AbortSignal;
  /** Where a run without faults leaves its files if it fails: a path without an extension. */
  readonly referenceFiles?: string;
  /** Runs are played side by side. */
  readonly isParallel?: boolean;
  /** Called once in a run for each request of the program that RBAC denies. */
  readonly denied?: (request: string) => void;
  readonly warn?: (text: string) => void;
}

/** An alarm that ended by itself, `healedMs` after the fault or the step that led to it. */
export interface Late {
  readonly kind: "late";
  readonly finding: Finding;
  readonly step: number;
  readonly healedMs: number;
}

/**
 * `not reached`: the fault never hit. `inconclusive`: the run could not go on, for a reason that is not the program's.
 * `another trace`: the states were right, and only their history differs. `race`: a field differed that also does without a fault.
 */
export type Outcome =
  | { readonly kind: "passed" | "not reached" }
  | { readonly kind: "inconclusive"; readonly why: string }
  | { readonly kind: "failed" | "another trace" | "race"; readonly finding: Finding; readonly step: number }
  | Late;

export interface PlanResult {
  /** Its place in the order, from 1. */
  readonly number: number;
  readonly plan: Plan;
  /** `unconfirmed`: it failed once, and not again. `accepted`: its alarm is in the file of accepted ones. */
  readonly verdict: Outcome["kind"] | "unconfirmed" | "accepted";
  /** The number of an earlier result with the same verdict and cause, which stands for this one in the report. */
  readonly sameAs?: number;
  readonly outcome: Outcome;
  /** Of its first play. */
  readonly tookMs: number;
  /** It failed once, and the search was interrupted before it was played again. */
  readonly isCutShort?: true;
  /** For a plan that has failed or was late. */
  readonly files?: { readonly plan: string; readonly recording: string; readonly log: string };
}

/** A plan that was under way when the search ended. */
export interface StoppedPlan extends Pick<PlanResult, "number" | "plan"> {
  readonly log: string;
}

/** There is nothing to compare with. `details` are lines. */
export class NoVerdict extends Error {
  override readonly name = "NoVerdict";
  readonly about: "start" | "reference" | "input";
  readonly fix: string;
  constructor(about: NoVerdict["about"], what: string, fix: string, details: readonly string[] = []) {
    super([what, ...details].join("\n"));
    this.about = about;
    this.fix = fix;
  }
}
