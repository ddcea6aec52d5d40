import { type FaultRecord, type NemesisOptions, toFlagName } from "../../faults/chaos/index.ts";
import type { Application } from "./application.ts";
import type { ClientStats } from "./client.ts";
import { createStage, type StageOptions } from "./stage.ts";

// Decides when the faults of a chaos run begin, when the application is checked, and when the run has lasted long enough.

/** Two faults are this far apart on average. */
export const MEAN_INTERVAL_MS = 1_500;
/** When the command has run long enough, it gets this time to stop before the faults go on. */
const STOP_CHANCE_MS = 10_000;
/** Faults begin after this time even without a request, because a command may be waiting for one of them. */
const FIRST_REQUEST_WAIT_MS = 20_000;
/** With `--until-covered`, a fault without an effect is played this often before it is given up. */
const ATTEMPTS_MAX = 3;
/** With `--until-covered`, a fault has this long to find a target. A lease of 60 s is typically first renewed after 20 s. */
const TARGET_WAIT_MS = 30_000;

interface ScheduleOptions {
  readonly stage: StageOptions;
  readonly clientStats: ClientStats;
  readonly faults: readonly FaultRecord[];
  readonly faultNames: readonly string[];
  readonly application: Application | undefined;
  readonly announce: ((text: string) => void) | undefined;
  /** Returns the time of the last response or event that the command got. */
  readonly lastServedMs: () => number;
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
      afterFault: async () => application?.check(),
      mayBeCovered: () => this.#mayBeCovered(),
      ...(announce && { onCovered: () => this.#finishCoverage() }),
      ...(application?.endsWhenCovered && { attemptsMax: ATTEMPTS_MAX }),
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
    return this.#options.clientStats.counts.requests > 0;
  }

  #mayBeCovered(): boolean {
    const { application, faults, faultNames } = this.#options;
    if (!application?.endsWhenCovered) return faults.length > 0 && this.#hasClient;
    const isEachPlayed = faultNames.every((name) => faults.some((fault) => toFlagName(fault.name) === name));
    return isEachPlayed || Date.now() - (this.#startedMs ?? 0) >= TARGET_WAIT_MS;
  }

  /** The command may be stopped after this, so each ended watch first gets its time to return. */
  async #finishCoverage(): Promise<void> {
    const { stage, clientStats, application, announce, faults, lastServedMs } = this.#options;
    const isServed = (): boolean => lastServedMs() >= (faults.at(-1)?.endMs ?? 0);
    await createStage(stage).waitUntil(isServed, TARGET_WAIT_MS, () => "the next call or event");
    for (;;) {
      if (stage.signal.aborted) return;
      await clientStats.evaluateWatches(stage.readUntilMs());
      if (!clientStats.isAwaitingResumption(stage.readUntilMs())) break;
      await stage.wait(MEAN_INTERVAL_MS);
    }
    if (application?.endsWhenCovered) {
      // The harm of the last fault may have appeared only after its check.
      await application.check();
      application.end({ kind: "covered" });
    } else announce?.("each fault has met every client that it applies to");
    await stage.wait(STOP_CHANCE_MS);
  }
}
