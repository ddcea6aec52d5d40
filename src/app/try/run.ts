import {
  acceptedFailures,
  type Checkpoint,
  type Difference,
  differences,
  type Finding,
  type FindingKind,
  isSameWatch,
  omissionsOf,
  type Phase,
  type Plan,
  type Reference,
  surplusDeletions,
  workOf,
} from "../../faults/search/index.js";
import { durationText } from "../../faults/table/index.js";
import { Copy } from "./copies.js";
import { Director } from "./director.js";
import { DIFFERENCES_MAX, DISTURBED_FACTOR, RETURN_FACTOR, SETTLE_MS_MIN, START_MS_MAX, STEP_WAITS_FACTOR } from "./limits.js";
import type { GroupProcess } from "./process.js";
import type { Stage } from "./stage.js";
import { stepLimitOf, titleOf } from "./steps.js";
import type { Outcome } from "./types.js";

/** Ends a run from wherever it waits. */
class Ended extends Error {
  override readonly name = "Ended";
  readonly outcome: Outcome;
  constructor(outcome: Outcome) {
    super(outcome.kind);
    this.outcome = outcome;
  }
}

/** A plan, and what the runs without faults have reached; or, for one of those, how long it waits for more to happen. */
export type Purpose = { readonly plan: Plan; readonly reference: Reference } | { readonly restMs: number };

/** One run: the program starts, and each step is followed by rest. Without a plan it only notes what happens. */
export class Run {
  readonly phases: Phase[] = [];
  /** It never rested for longer than the usual time. */
  isPeriodic = false;
  readonly #stage: Stage;
  readonly #reference: Reference | undefined;
  readonly #copy: Copy;
  readonly #director: Director;
  readonly #isOmission: (difference: Difference) => boolean;
  #restMs: number;
  #step = 0;
  /** Where the present phase begins. */
  #from = { events: 0, changes: 0 };

  constructor(stage: Stage, purpose: Purpose) {
    const trial = "plan" in purpose ? purpose : undefined;
    this.#stage = stage;
    this.#reference = trial?.reference;
    this.#restMs = "restMs" in purpose ? purpose.restMs : stage.base.scenario.quietMs;
    this.#isOmission = trial === undefined ? () => false : omissionsOf(trial.reference, trial.plan);
    this.#copy = new Copy(stage);
    this.#director = new Director(stage, this.#copy, trial?.plan);
  }

  /** The program made a request before the run ended. */
  get hasStarted(): boolean {
    return this.#copy.hasAsked || this.#copy.restarts > 0;
  }

  async play(): Promise<Outcome> {
    try {
      await this.#playSteps();
      return { kind: this.#reference === undefined || this.#director.hasHit ? "passed" : "not reached" };
    } catch (error) {
      if (error instanceof Ended) return error.outcome;
      throw error;
    } finally {
      // First, or it would act on what the end of the faults releases.
      await this.#stage.stopProcesses();
      await this.#director.finish();
    }
  }

  async #playSteps(): Promise<void> {
    const { steps } = this.#stage.base.scenario;
    this.#beginPhase(0);
    await this.#director.cue({ before: 0 });
    await this.#copy.start();
    await this.#endPhase();
    for (const [i, step] of steps.entries()) {
      await this.#disturbBefore(i + 1);
      this.#beginPhase(i + 1);
      await this.#runStep(step);
      if (this.#director.isHolding) await this.#waitUntil(() => this.#isQuietFor(this.#settleMs));
      await this.#director.cue({ after: i + 1 });
      if (!this.#director.isHolding) await this.#endPhase();
    }
    if (await this.#director.cue({ before: steps.length + 1 })) await this.#reach();
  }

  /** A step comes when the program is back, or has a successor. Faults that last a while are meant to meet it. */
  async #disturbBefore(step: number): Promise<void> {
    const hasActed = await this.#director.cue({ before: step });
    if (hasActed && !this.#director.isHolding && !this.#director.hasTimedFault) await this.#reach();
  }

  #beginPhase(step: number): void {
    const stage = this.#stage;
    this.#step = step;
    this.#from = { events: stage.events.length, changes: stage.history.changes.length };
    stage.beginPauses();
  }
  async #endPhase(): Promise<void> {
    await this.#reach();
    if (this.#reference !== undefined) return;
    const { history, events, watches, longestPauseMs } = this.#stage;
    const happened = { events: events.slice(this.#from.events), changes: history.changes.slice(this.#from.changes) };
    this.phases.push({
      ...happened,
      snapshot: new Map(history.present),
      watches,
      longestPauseMs,
      hasExited: this.#copy.process?.hasSucceeded === true,
    });
  }

  async #runStep(step: string): Promise<void> {
    const stage = this.#stage;
    const limitMs = stepLimitOf(stage.base.scenario);
    stage.stepAskedMs = undefined;
    const command = await stage.startStep(step, `step ${this.#step}`);
    const wasHolding = this.#director.isHolding;
    await this.#waitUntil(async () => {
      // A step may also wait for the program without any request, such as by polling its port.
      const isOverdue = this.#isQuietFor(limitMs / 2);
      if (command.hasEnded || isOverdue || stage.stepAskedMs !== undefined) this.#director.stepHasBegun();
      if (command.hasEnded) return true;
      if (this.#director.isHolding && (isOverdue || this.#isStepWaiting)) await this.#director.releaseEarly();
      if (this.#isQuietFor(limitMs) && !this.#director.isBusy)
        this.#fail("step", `step ${this.#step} does not end: ${titleOf(step)}`, command);
      return false;
    });
    stage.beginPauses();
    if (command.hasSucceeded) return;
    const text = `step ${this.#step} ${command.endText}: ${titleOf(step)}`;
    if (wasHolding || this.#director.hasKilledLeader) throw new Ended({ kind: "inconclusive", why: text });
    this.#fail("step", text, command);
  }
  /** A step that is only slow to start does not wait: a release before its change would let the plan pass untried. */
  get #isStepWaiting(): boolean {
    const { nowMs, stepAskedMs = nowMs, base } = this.#stage;
    const waitMs = STEP_WAITS_FACTOR * base.scenario.quietMs;
    return nowMs - stepAskedMs >= waitMs && this.#isQuietFor(waitMs);
  }

  // ---------------------------------------------------------------- rest

  get #checkpoint(): Checkpoint | undefined {
    return this.#reference?.checkpoints[this.#step];
  }
  /** If the state is right, it is enough to wait a little longer than the program ever paused without faults. */
  get #settleMs(): number {
    const { quietMs } = this.#stage.base.scenario;
    // Those pauses are of a single copy. If two run, the faster one reaches the state before the other has acted.
    if (this.#director.second !== undefined && this.#copy.process?.hasEnded === false) return quietMs;
    const pauseMs = this.#checkpoint?.longestPauseMs;
    return pauseMs === undefined ? this.#restMs : Math.min(quietMs, SETTLE_MS_MIN + 2 * pauseMs);
  }
  #isQuietFor(ms: number): boolean {
    return !this.#copy.isStarting && this.#stage.isQuietFor(ms);
  }

  /** Waits for rest, and with a plan for the state that the runs without faults had there. */
  async #reach(): Promise<void> {
    const stage = this.#stage;
    const { quietMs, patienceMs } = stage.base.scenario;
    let sinceMs = stage.nowMs;
    let restedMs = 0;
    let reachedMs: number | undefined;
    const accepted = this.#reference === undefined ? [] : acceptedFailures(this.#reference, this.#step);
    let compared: { readonly revision: number; readonly isSame: boolean } | undefined;
    await this.#waitUntil(() => {
      const { nowMs } = stage;
      if (this.#copy.isStarting || this.#director.isBusy) sinceMs = nowMs;
      const isOver = nowMs - Math.max(sinceMs, stage.disturbedMs ?? 0) > patienceMs;
      const isRecovering = nowMs - (stage.disturbedMs ?? Number.NEGATIVE_INFINITY) < quietMs * DISTURBED_FACTOR;
      const isAtRest = sinceMs !== nowMs && !isRecovering && this.#isQuietFor(this.#settleMs);
      if (isAtRest && compared?.revision !== stage.history.revision)
        compared = { revision: stage.history.revision, isSame: this.#differences().length === 0 };
      if (isAtRest && compared?.isSame) {
        reachedMs ??= nowMs;
        if (isOver || (this.#isBack && !this.#mayRetry(reachedMs, accepted))) return true;
      }
      if (isAtRest) restedMs = nowMs;
      const hasRested = restedMs > sinceMs + patienceMs / 2;
      if (isOver && this.#restMs > quietMs) {
        // It writes now and then for ever, such as a heartbeat. Those pauses are none in its work.
        this.#restMs = quietMs;
        sinceMs = nowMs;
        this.isPeriodic = true;
        return false;
      }
      // A heartbeat may come at this very moment: that is no alarm if the program has rested lately and the state is right.
      if (isOver && !(hasRested && this.#differences().length === 0)) this.#failAtRest(hasRested);
      return isOver;
    });
    const surplus = this.#reference && surplusDeletions(this.#reference, stage.events);
    if (surplus !== undefined) this.#end(surplus);
  }
  /** A program whose write has just failed is not at rest. The wait is bounded, because it may repeat such a write for ever. */
  #mayRetry(reachedMs: number, accepted: readonly string[]): boolean {
    const { nowMs, failures, base } = this.#stage;
    const { quietMs } = base.scenario;
    if (nowMs - reachedMs >= RETURN_FACTOR * quietMs) return false;
    return failures.since(nowMs - DISTURBED_FACTOR * quietMs).some((request) => !accepted.includes(request));
  }
  /** It watches what it did without faults, or has ended as it did. A watch that stays away shows at the next step. */
  get #isBack(): boolean {
    const { watches = [], hasExited = false } = this.#checkpoint ?? {};
    const open = this.#stage.watches;
    if (hasExited && this.#copy.process?.hasEnded !== true) return false;
    const isWatching = watches.every((watch) => open.some((other) => isSameWatch(watch, other)));
    return isWatching || this.#stage.isQuietFor(RETURN_FACTOR * this.#stage.base.scenario.quietMs);
  }
  #differences(): Finding["differences"] {
    const expected = this.#checkpoint?.snapshot;
    return expected === undefined || this.#reference === undefined
      ? []
      : differences(expected, this.#stage.history.present, this.#reference.lens).filter((one) => !this.#isOmission(one));
  }

  /** `hasRested`: in the second half of the patience. */
  #failAtRest(hasRested: boolean): never {
    const { history, events, base } = this.#stage;
    const found = this.#differences().slice(0, DIFFERENCES_MAX);
    const after = this.#step === 0 ? "after its start" : `after step ${this.#step}`;
    const patience = durationText(base.scenario.patienceMs);
    if (!hasRested) {
      const { resource = "", name = "" } = history.changes.at(-1)?.item ?? {};
      this.#end({
        kind: "restless",
        text: `it does not come to rest within ${patience} ${after}; the last change is of ${[resource, name].filter(Boolean).join("/")}`,
        differences: found,
      });
    }
    const isDeaf =
      this.#checkpoint?.hasReacted &&
      this.#step > 0 &&
      workOf(events.slice(this.#from.events), this.#reference?.locks ?? new Set()).length === 0;
    const hasFailed = events.slice(this.#from.events).some((event) => event.kind === "write" && event.outcome !== "unchanged");
    if (isDeaf && !hasFailed)
      this.#end({ kind: "deaf", text: `it is deaf: step ${this.#step} gets no reaction within ${patience}`, differences: found });
    return this.#end({ kind: "state", text: `${after}, the state still differs ${patience} later`, differences: found });
  }

  // ---------------------------------------------------------------- whatever it waits for

  async #waitUntil(isDone: () => boolean | Promise<boolean>): Promise<void> {
    for (; ; await this.#stage.look()) {
      this.#copy.poll();
      this.#director.poll();
      const { finding } = this.#stage;
      if (finding !== undefined) this.#end(finding);
      await this.#lookAfterProgram();
      const isReached = await isDone();
      if (this.#director.spoiled !== undefined) throw new Ended({ kind: "inconclusive", why: this.#director.spoiled });
      if (isReached) return;
    }
  }

  async #lookAfterProgram(): Promise<void> {
    const copy = this.#copy;
    const { process, isRestarting } = copy;
    if (copy.isLate) this.#fail("died", `it made no request within ${durationText(START_MS_MAX)} of its start`, process);
    const { second, excusesExit } = this.#director;
    if (second?.hasAsked && second.process?.hasEnded) this.#fail("died", `its second copy ${second.process.endText}`, second.process);
    if (process === undefined || isRestarting || !process.hasEnded || second !== undefined) return;
    const isJob = this.#reference?.isJob ?? copy.hasAsked;
    if (process.hasSucceeded && isJob) return;
    const isRestarted = this.#reference !== undefined && (isJob || excusesExit || this.#stage.base.scenario.restarts);
    if (isRestarted && copy.mayRestart) return copy.restart(process.endText);
    this.#fail("died", `it ${process.endText}${copy.restarts > 0 && isRestarted ? `, after ${copy.restarts} restarts` : ""}`, process);
  }

  #fail(kind: FindingKind, text: string, process: GroupProcess | undefined): never {
    return this.#end({ kind, text: [text, ...(process?.lastLines ?? []).map((line) => `| ${line}`)].join("\n"), differences: [] });
  }
  #end(finding: Finding): never {
    throw new Ended({ kind: "failed", finding, step: this.#step });
  }
}
