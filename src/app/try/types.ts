import type { Finding, Plan } from "../../faults/search/index.js";
import type { Child } from "../../lib/host/programs/index.js";

/** What a program is tried with. A plan's file has all of it, so that the plan can be played again from the file alone. */
export interface Scenario {
  /** Shell commands, run once before the program's first start. */
  readonly setup: readonly string[];
  /** Shell commands. After each, the program comes to rest. */
  readonly steps: readonly string[];
  /** CEL. */
  readonly invariants: readonly string[];
  readonly nodes: number;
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
}

export interface Surroundings {
  readonly command: readonly string[];
  /** A temporary directory. */
  readonly temporary: string;
  /** Ends the child's process group if this process is killed. */
  readonly guard: (child: Child) => void;
  readonly signal: AbortSignal;
}

/** `not reached`: the fault never hit. `inconclusive`: the run could not go on, for a reason that is not the program's. */
export type Outcome =
  | { readonly kind: "passed" | "not reached" }
  | { readonly kind: "inconclusive"; readonly why: string }
  | { readonly kind: "failed"; readonly finding: Finding; readonly step: number };

export interface PlanResult {
  /** Its place in the order, from 1. */
  readonly number: number;
  readonly plan: Plan;
  /** `unconfirmed`: it failed once, and not again. */
  readonly verdict: Outcome["kind"] | "unconfirmed";
  readonly outcome: Outcome;
  /** Of its first play. */
  readonly tookMs: number;
  /** For a plan that has failed. */
  readonly files?: { readonly plan: string; readonly recording: string; readonly log: string };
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
