import type { Finding, Plan } from "../../faults/search/index.ts";
import type { Child } from "../../lib/host/programs/index.ts";

// Defines the inputs and results of `trimast try`, which searches for bugs in a controller by injecting faults. The
// user's test steps first run without faults, to record the expected behavior as a baseline. They then run once for each `Plan`,
// which says which faults to inject and when. A `Finding` is a failure that such a run detected.

export type ShellName = "sh" | "bash";

/**
 * Describes how a controller is tested. When a plan is saved to a file, the scenario is saved with it under these field names, so that
 * the plan can be replayed from the file alone.
 */
export interface Scenario {
  /** These shell commands run once, before the controller's first start. */
  readonly setup: readonly string[];
  /** After each of these shell commands, the run waits for the controller to become idle. */
  readonly steps: readonly string[];
  /** The cluster serves this minor release of Kubernetes. The default is the latest one. */
  readonly kubernetes?: string;
  /** The backup whose data the cluster has before the setup, relative to the working directory. */
  readonly from?: string;
  /** CEL expressions about the cluster's objects that must hold during the run. */
  readonly invariants: readonly string[];
  /** The number of simulated nodes. */
  readonly nodes: number;
  /** The number of etcd URLs in the controller's environment variable ETCD_ENDPOINTS: 1 (the default) or 3. */
  readonly endpoints?: number;
  /** If true, the scheduler and the built-in Kubernetes controllers run in addition to the controller under test. */
  readonly controllers: boolean;
  /** If true, the controller is restarted when it dies, as it would be in a pod. */
  readonly restarts: boolean;
  /** The controller counts as idle after this long without a change in the cluster. */
  readonly quietMs: number;
  /** The recovery timeout: how long the controller may take to bring the cluster to the expected state. */
  readonly patienceMs: number;
  /** How long a step may run without any change in the cluster. `resolveStepLimitMs` gives the default. */
  readonly stepLimitMs?: number;
  /**
   * All steps of a run execute in one process of this shell. If the field is absent, as on Windows and in plan files written by
   * Trimast 0.4.0, each step starts a new shell process.
   */
  readonly stepsShell?: ShellName;
  /** Like `stepsShell`, for the setup commands. */
  readonly setupShell?: ShellName;
  /** The script that the steps came from, relative to the working directory. The steps see this path as `$0`. */
  readonly stepsFile?: string;
  /** Like `stepsFile`, for the setup commands. */
  readonly setupFile?: string;
  /** A shell command that resets state outside the cluster, before the controller's first start in each run. */
  readonly beforeEach?: string;
  /** A shell command that verifies the result at the end of each run. */
  readonly check?: string;
  /** Object fields that match these RESOURCE:PATH rules are not compared with the baseline. */
  readonly ignore?: readonly string[];
  /** If true, each run has its own network namespace. */
  readonly isolates?: boolean;
  /** [NAMESPACE/]NAME of the Deployment that normally runs the controller. The local controller process takes the place of its pod. */
  readonly deployment?: string;
  /** If true, the controller also gets the arguments of that Deployment's container, and is restarted whenever it exits. */
  readonly asPod?: boolean;
  /**
   * [NAMESPACE/]NAME of the controller's service account. It defaults to the Deployment's. Without either, the
   * controller has unrestricted access.
   */
  readonly account?: string;
}

/** Holds the inputs that belong to this invocation, and so are not saved in a plan file. */
export interface RunEnvironment {
  /** The controller's command line. */
  readonly command: readonly string[];
  /** The directory for the runs' temporary files. */
  readonly tempDir: string;
  /** Registers a child process for cleanup, so that its process group is killed if this process is killed. */
  readonly registerForCleanup: (child: Child) => void;
  readonly signal: AbortSignal;
  /** The path, without an extension, at which a failed baseline run saves its log and recording. */
  readonly baselineBasePath?: string;
  /** True if several runs execute at the same time. */
  readonly isParallel?: boolean;
  /** Called once in a run for each request of the controller that RBAC denies. */
  readonly onDenied?: (request: string) => void;
  readonly warn?: (text: string) => void;
}

/** The controller missed the recovery timeout, but reached the expected state later. */
export interface LateOutcome {
  readonly kind: "late";
  readonly finding: Finding;
  /** The test step that the finding belongs to. */
  readonly step: number;
  /** How long the recovery took, measured from the fault or step that the controller had to react to. */
  readonly healedMs: number;
}

/** The result of one run with faults. */
export type Outcome =
  | { readonly kind: "passed" }
  | { readonly kind: "failed"; readonly finding: Finding; readonly step: number }
  | LateOutcome
  /** The controller reached the expected states, but through a different sequence of changes than in the baseline. */
  | { readonly kind: "another trace"; readonly finding: Finding; readonly step: number }
  /** A field differed from the baseline, but it also varies without a fault. */
  | { readonly kind: "race"; readonly finding: Finding; readonly step: number }
  /** The fault was never triggered. */
  | { readonly kind: "not reached" }
  /** The run could not continue, for a reason other than the controller. */
  | { readonly kind: "inconclusive"; readonly why: string };

export interface PlanResult {
  /** The plan's position in the search, counted from 1. */
  readonly number: number;
  readonly plan: Plan;
  /** An `unconfirmed` plan failed once but not when replayed. An `accepted` plan's failure is listed in the `--accept` file. */
  readonly verdict: Outcome["kind"] | "unconfirmed" | "accepted";
  /** If an earlier plan had the same verdict and cause, this is its number. The report then describes only the earlier plan. */
  readonly sameAs?: number;
  readonly outcome: Outcome;
  /** The duration of the plan's first run. */
  readonly tookMs: number;
  /** Set if the plan failed once, and the search was interrupted before a replay could confirm the failure. */
  readonly isConfirmationInterrupted?: true;
  /** The paths of the saved plan, the recording of the run, and its log. They are saved only for a plan that failed or was late. */
  readonly files?: { readonly plan: string; readonly recording: string; readonly log: string };
}

/** Returns whether the controller reached the expected states within the recovery timeout, by whatever sequence of changes. */
export const hasPassedInTime = ({ verdict }: PlanResult): boolean => verdict === "passed" || verdict === "another trace";

/** A plan that was still running when the search ended. */
export interface StoppedPlan extends Pick<PlanResult, "number" | "plan"> {
  /** The path of the run's log. */
  readonly log: string;
  /** True if the plan was stopped during an extended wait, which only a wrong state starts. */
  readonly hasAlarm?: boolean;
}

/** Aborts the search before any plan has a result. `details` holds lines of output that are appended to the message. */
export class SearchAbortedError extends Error {
  override readonly name = "SearchAbortedError";
  readonly category: "start failed" | "baseline failed" | "invalid input";
  /** Advice that tells the user how to fix the problem. */
  readonly fix: string;
  constructor(category: SearchAbortedError["category"], message: string, fix: string, details: readonly string[] = []) {
    super([message, ...details].join("\n"));
    this.category = category;
    this.fix = fix;
  }
}
