import {
  type Baseline,
  createOmissionCheck,
  type Difference,
  type ExpectedState,
  type Finding,
  type Plan,
  type Snapshot,
  STARTUP_STEP,
} from "../../../faults/search/index.ts";
import { ExtendedWait } from "../extended-wait.ts";
import { IDLE_THRESHOLD_MS_MIN } from "../limits.ts";
import { PlanExecutor } from "../plan-executor.ts";
import { ControllerReplica } from "../replica.ts";
import type { Testbed } from "../testbed.ts";
import type { Outcome } from "../types.ts";
import { FIRST_REPLICA_USER } from "../users.ts";

// `trimast try` tests a controller by running the user's test steps many times: first without faults (the baseline runs), and then once
// for each plan of faults. This file holds the state of one run.
//
// After each step, the run waits until the controller is idle, and then checks the cluster's state. Two durations govern that:
// - The idle threshold is how long the controller must be quiet to count as idle. It must outlast the pauses in the controller's work.
// - The recovery timeout is how long the controller may take to correct a wrong state.
//
// Both start again at each disruption, which is any intervention by the test, such as failing a request or killing the controller.

export type RunMode = BaselineRun | PlanRun;

/** A run without faults, which records the expected behavior. */
interface BaselineRun {
  /** The caller chooses a generous threshold, because the controller's pauses are still being measured. */
  readonly idleThresholdMs: number;
  readonly finalWait?: FinalWait;
}

/** Ends a run without faults after this step, whose state is recorded only after the wait. */
export interface FinalWait {
  readonly step: number;
  readonly waitMs: number;
}

/** A run that injects the faults of a plan, and must reach the same states as the baseline runs. */
interface PlanRun {
  readonly plan: Plan;
  readonly baseline: Baseline;
  /** Decides whether to keep waiting if this failure is still present at the recovery timeout. By default the run does not wait. */
  readonly isWorthWaiting?: ((finding: Finding) => boolean) | undefined;
}

export class RunState {
  /** The run's cluster, with its clock and its record of the controller's requests. */
  readonly testbed: Testbed;
  /** The plan and the baseline are both undefined in a baseline run. */
  readonly plan: Plan | undefined;
  readonly baseline: Baseline | undefined;
  /** The first replica of the controller under test. Some plans start a second one. */
  readonly replica: ControllerReplica;
  /** Injects the plan's faults. */
  readonly executor: PlanExecutor;
  /** Waits beyond the recovery timeout, to tell a controller that recovers late from one that never does. */
  readonly extendedWait: ExtendedWait;
  /**
   * Returns true for a missing object that the controller had no reason to create. For example, if the controller is down while one step
   * scales a workload up and the next scales it down, the extra pod's PVC is never created.
   */
  readonly isExpectedOmission: (difference: Difference) => boolean;

  /** The number of the current step. The controller's startup counts as step 0. */
  step = STARTUP_STEP;
  /**
   * Marks where this step begins in the log of the controller's traffic (`eventCount`), in the history of the cluster's objects
   * (`changeCount`), and on two clocks. On a busy machine, the testbed's clock runs slower than real time.
   */
  stepStart = { eventCount: 0, changeCount: 0, testbedMs: 0, realMs: 0 };
  /** The cluster's state when the controller was last idle. */
  lastIdleState: Snapshot | undefined;
  /**
   * Describes the first step that reached the right state with harmless differences from the baseline, such as an extra old ReplicaSet.
   * The run continues, and reports this instead of a plain pass.
   */
  differentHistoryOutcome: Outcome | undefined;
  /** The idle threshold to use if no baseline has measured the current step, which is always the case in a baseline run. */
  defaultIdleThresholdMs: number;
  /** True once the controller has turned out to write regularly, for example a heartbeat. */
  writesPeriodically = false;

  constructor(testbed: Testbed, mode: RunMode) {
    const planRun = "plan" in mode ? mode : undefined;
    this.testbed = testbed;
    this.plan = planRun?.plan;
    this.baseline = planRun?.baseline;
    this.defaultIdleThresholdMs = "plan" in mode ? testbed.config.scenario.quietMs : mode.idleThresholdMs;
    this.isExpectedOmission = planRun === undefined ? () => false : createOmissionCheck(planRun.baseline, planRun.plan);
    this.extendedWait = new ExtendedWait(testbed, (finding) => planRun?.isWorthWaiting?.(finding) === true);
    const baselineEvents = this.baseline?.runs.flat().flatMap(({ events }) => events);
    this.replica = new ControllerReplica(testbed, FIRST_REPLICA_USER, baselineEvents);
    this.executor = new PlanExecutor(testbed, this.replica, this.plan);
  }

  beginStep(step: number): void {
    const { events, history, nowMs } = this.testbed;
    this.step = step;
    this.stepStart = { eventCount: events.length, changeCount: history.changes.length, testbedMs: nowMs, realMs: performance.now() };
    this.testbed.resetIdleTracking();
  }

  get stepElapsedMs(): number {
    return this.testbed.nowMs - this.stepStart.testbedMs;
  }

  /** Returns how long this step took in the last baseline run. The first run is not typical, because it waits longer for idleness. */
  get typicalStepMs(): number {
    return this.baseline?.runs.at(-1)?.[this.step]?.tookMs ?? 0;
  }

  get expectedAfterStep(): ExpectedState | undefined {
    return this.baseline?.expectedAfterStep[this.step];
  }

  get isBeforeFirstFault(): boolean {
    const hasPlannedFault = (this.plan?.actions.length ?? 0) > 0;
    return hasPlannedFault && !this.executor.hasInjectedFault && this.testbed.lastDisruptionMs === undefined;
  }

  get msSinceDisruption(): number {
    const { nowMs, lastDisruptionMs } = this.testbed;
    return lastDisruptionMs === undefined ? Number.POSITIVE_INFINITY : nowMs - lastDisruptionMs;
  }

  /** Returns the extra time that even a correct controller needs after the plan's fault, for example because it backs off. */
  get graceMs(): number {
    return this.plan?.graceMs ?? 0;
  }

  /** Returns the user's timeout (`--patience`) plus the grace period. */
  get recoveryTimeoutMs(): number {
    return this.testbed.config.scenario.patienceMs + this.graceMs;
  }

  /**
   * Returns the idle threshold for the current step. A run with faults uses at most the user's setting (`--quiet`). To save time, it
   * uses less if the baseline shows that the controller makes only short pauses in this step.
   */
  get idleThresholdMs(): number {
    const { quietMs } = this.testbed.config.scenario;
    // The baseline runs had one replica and schedulable nodes, so their pauses say nothing about other setups. With two replicas, for
    // example, a short wait could end before the slower replica has acted.
    const hasTwoReplicas = this.executor.secondReplica !== undefined && this.replica.process?.hasEnded === false;
    const differsFromBaselineSetup = hasTwoReplicas || this.executor.hasCordonedNodes;
    if (differsFromBaselineSetup) return quietMs;

    const longestPauseMs = this.expectedAfterStep?.longestPauseMs;
    if (longestPauseMs === undefined) return this.defaultIdleThresholdMs;
    return Math.min(quietMs, IDLE_THRESHOLD_MS_MIN + 2 * longestPauseMs);
  }

  isControllerQuietFor(ms: number): boolean {
    return !this.replica.isStarting && this.testbed.isQuietFor(ms);
  }
}
