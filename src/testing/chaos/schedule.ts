import { type FaultRecord, type NemesisOptions, toFlagName } from "../../faults/chaos/index.ts";
import type { Application } from "./application.ts";
import { createStage, type StageOptions } from "./stage.ts";

// Decides when the faults of a chaos run begin, when the application is checked, and when the run has lasted long enough.

/** Two faults are this far apart on average. */
export const MEAN_INTERVAL_MS = 1_500;
/** When the command has run long enough, it gets this time to stop before the faults go on. */
const STOP_CHANCE_MS = 10_000;
const RETURN_POLL_MS = 500;
/** This is more than any client has to return. It ends the wait if the last fault never healed. */
const RETURNS_MS_MAX = 120_000;
/** Faults begin after this time even without a request, because a command may be waiting for one of them. */
const FIRST_REQUEST_WAIT_MS = 20_000;
/** With `--until-covered`, a fault has this long to find a target. A lease of 60 s is typically first renewed after 20 s. */
const TARGET_WAIT_MS = 30_000;

interface ScheduleOptions {
  readonly stage: StageOptions;
  readonly faults: readonly FaultRecord[];
  readonly faultNames: readonly string[];
  readonly application: Application | undefined;
  readonly announce: ((text: string) => void) | undefined;
  readonly onFault: (name: string) => void;
}

export class Schedule {
  readonly #options: ScheduleOptions;
  #start: Promise<void> | undefined;
  #startedMs: number | undefined;

  constructor(options: ScheduleOptions) {
    this.#options = options;
  }

  get nemesisOptions(): Partial<NemesisOptions> {
    const { application, announce } = this.#options;
    return {
      onFault: (name) => {
        this.#options.onFault(name);
        application?.beginFault(toFlagName(name));
      },
      // A restart would hide whether the service comes back by itself.
      beforeRestart: () => this.#waitForClients(),
      afterFault: async () => application?.check(),
      mayBeCovered: () => this.#mayBeCovered(),
      ...(announce && { onCovered: () => this.#finishCoverage() }),
      repeatsIneffective: application?.endsWhenCovered === true,
      isBreached: (fault) => this.#options.stage.judges.findBreach(fault) !== undefined,
    };
  }

  /** A fault that comes before the command has connected tests nothing, and is not repeated until all others have been played. */
  waitForStart(): Promise<void> {
    this.#start ??= this.#awaitApplication();
    return this.#start;
  }

  async #awaitApplication(): Promise<void> {
    const { application } = this.#options;
    if (application?.hasLoad) await this.#awaitFirstRequest();
    await application?.startLoad();
    await application?.check();
    application?.startAlwaysHook();
    await this.#awaitFirstRequest();
    this.#startedMs = Date.now();
  }

  async #awaitFirstRequest(): Promise<void> {
    const { stage } = this.#options;
    if (this.#hasClient) return;
    await createStage(stage).waitUntil(
      () => this.#hasClient,
      FIRST_REQUEST_WAIT_MS,
      () => "the first request",
    );
    // Most clients read first, and open their watches afterwards.
    await stage.wait(MEAN_INTERVAL_MS);
  }

  get #hasClient(): boolean {
    return this.#options.stage.judges.requestCount > 0;
  }

  #mayBeCovered(): boolean {
    const { application, faults, faultNames } = this.#options;
    if (!application?.endsWhenCovered) return faults.length > 0 && this.#hasClient;
    const isEachPlayed = faultNames.every((name) => faults.some((fault) => toFlagName(fault.name) === name));
    return isEachPlayed || Date.now() - (this.#startedMs ?? 0) >= TARGET_WAIT_MS;
  }

  /** Gives each client its time to come back from the last faults. The harm of those may also appear only after their check. */
  async awaitReturns(): Promise<void> {
    const { stage, application } = this.#options;
    await this.#waitForClients();
    if (!stage.signal.aborted) await application?.check();
  }

  async #waitForClients(): Promise<void> {
    const { stage } = this.#options;
    const describe = (): string => "the clients to return";
    stage.waits.add(describe);
    for (const untilMs = Date.now() + RETURNS_MS_MAX; !stage.signal.aborted && Date.now() < untilMs;) {
      await stage.judges.evaluateWatches(stage.readUntilMs());
      if (!stage.judges.isAwaitingReturn(stage.readUntilMs())) break;
      await stage.wait(RETURN_POLL_MS);
    }
    stage.waits.delete(describe);
  }

  async #finishCoverage(): Promise<void> {
    const { stage, application, announce } = this.#options;
    await this.awaitReturns();
    if (stage.signal.aborted) return;
    if (application?.endsWhenCovered) await application.finishCoverage();
    else announce?.("each fault has met every client that it applies to");
    await stage.wait(STOP_CHANCE_MS);
  }
}
