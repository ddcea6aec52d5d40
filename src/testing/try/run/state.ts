import {
  type Baseline,
  createOmissionCheck,
  type Difference,
  type ExpectedState,
  type Finding,
  type Plan,
  type Snapshot,
  STARTUP_STEP,
} from "../../../faults/search/index.js";
import { ExtendedWait } from "../extended-wait.js";
import { IDLE_THRESHOLD_MS_MIN } from "../limits.js";
import { PlanExecutor } from "../plan-executor.js";
import { ControllerReplica } from "../replica.js";
import type { Testbed } from "../testbed.js";
import type { Outcome } from "../types.js";
import { FIRST_REPLICA_USER } from "../users.js";

// `trimast try` tests a controller by running the user's test steps many times. This file holds the state of one such run. After each
// step, the run waits until the controller is idle. After a fault, the controller has until the recovery timeout to correct the state.

export type RunMode = BaselineRun | PlanRun;

/** A run without faults, which records the expected behavior. */
interface BaselineRun {
  /** The controller counts as idle after this long without activity. */
  readonly idleThresholdMs: number;
}

/** A run that injects the faults of a plan, and must reach the same states as the baseline runs. */
interface PlanRun {
  readonly plan: Plan;
  readonly baseline: Baseline;
  /** Decides whether the controller gets extra time to correct a failure after the recovery timeout. By default it gets none. */
  readonly isWorthWaiting?: ((finding: Finding) => boolean) | undefined;
}

export class RunState {
  /** The run's cluster, with its clock and its record of the controller's requests. */
  readonly testbed: Testbed;
  /** The plan and the baseline are both undefined in a baseline run. */
  readonly plan: Plan | undefined;
  readonly baseline: Baseline | undefined;
  readonly replica: ControllerReplica;
  readonly executor: PlanExecutor;
  /** Tracks the extra time that the controller may get after the recovery timeout. */
  readonly extendedWait: ExtendedWait;
  /**
   * Recognizes objects that are allowed to be missing. If the plan hides a step from the controller, such as a scale-up that a later
   * step reverts, the controller has no reason to create that step's objects.
   */
  readonly isExpectedOmission: (difference: Difference) => boolean;

  step = STARTUP_STEP;
  stepStart = { eventCount: 0, changeCount: 0, testbedMs: 0, realMs: 0 };
  /** The cluster's state when the controller was last idle. */
  lastIdleState: Snapshot | undefined;
  /** This is set the first time that the controller reaches the right state in a different way than in the baseline runs. */
  differentHistoryOutcome: Outcome | undefined;
  /** The idle threshold that applies when no baseline says how long the controller pauses in its work. */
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

  /** Returns how long this step took in the last baseline run. The first baseline run is slower, because its idle threshold is longer. */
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

  /** Returns the extra time that even a correct client needs after the plan's fault, for example to back off. */
  get graceMs(): number {
    return this.plan?.graceMs ?? 0;
  }

  /** Returns how long the cluster's state may be wrong. */
  get recoveryTimeoutMs(): number {
    return this.testbed.config.scenario.patienceMs + this.graceMs;
  }

  /**
   * Returns how long the controller must be quiet to count as idle. To save time, the user's `--quiet` period is shortened if the
   * baseline shows that the controller makes only short pauses in its work.
   */
  get idleThresholdMs(): number {
    const { quietMs } = this.testbed.config.scenario;
    // The baseline's pauses were measured with one replica and schedulable nodes, and do not apply otherwise. With two replicas, for
    // example, a short wait could end after the faster one has reached the expected state, but before the slower one has acted.
    const hasTwoReplicas = this.executor.secondReplica !== undefined && this.replica.process?.hasEnded === false;
    if (hasTwoReplicas || this.executor.hasCordonedNodes) return quietMs;

    const longestPauseMs = this.expectedAfterStep?.longestPauseMs;
    if (longestPauseMs === undefined) return this.defaultIdleThresholdMs;
    return Math.min(quietMs, IDLE_THRESHOLD_MS_MIN + 2 * longestPauseMs);
  }

  isControllerQuietFor(ms: number): boolean {
    return !this.replica.isStarting && this.testbed.isQuietFor(ms);
  }
}
