import type { ActiveFault } from "../../faults/injector/index.ts";
import { getFaultDefinition } from "../../faults/table/index.ts";
import { onFirstHit } from "../cluster/inside/index.ts";
import type { Testbed } from "./testbed.ts";

interface FaultTimersOptions {
  readonly testbed: Pick<Testbed, "injector" | "recordDisruption">;
  /** True if even a correct controller backs off after these faults, as it does after a server outage. */
  readonly causesBackoff: boolean;
  /** Registers background work that the run must wait for. */
  readonly trackTask: (work: Promise<unknown>) => Promise<unknown>;
}

/**
 * Tracks the faults with a duration that `trimast try` injects into a controller's requests. A duration counts from one of three moments:
 * - The injection. The injector ends such a fault by itself.
 * - The first request that the fault hits.
 * - The start of the user's next test step.
 */
export class FaultTimers {
  readonly #options: FaultTimersOptions;
  /** This includes the faults that have already ended. */
  readonly #faults: ActiveFault[] = [];
  #waitingForStep: { readonly activeFault: ActiveFault; readonly durationMs: number } | undefined;

  constructor(options: FaultTimersOptions) {
    this.#options = options;
  }

  /** True if a fault is already active, but its timer waits for the next step. */
  get isWaitingForStep(): boolean {
    return this.#waitingForStep !== undefined;
  }

  get isInjectorCountingDown(): boolean {
    return this.#options.testbed.injector.faults().some(({ leftMs }) => leftMs !== undefined);
  }

  /** Tracks a fault without starting a timer for it. */
  register(activeFault: ActiveFault): void {
    const { testbed, causesBackoff } = this.#options;
    this.#faults.push(activeFault);
    // The controller cannot recover while the fault lasts. Recording the fault's end as a disruption restarts the recovery timeout.
    if (causesBackoff) activeFault.whenEnded(() => testbed.recordDisruption(`${activeFault.fault.kind} is over`));
  }

  startAtFirstHit(activeFault: ActiveFault, durationMs: number): void {
    const { testbed, trackTask } = this.#options;
    this.register(activeFault);
    const startTimer = () => trackTask(this.#endAfter(activeFault, durationMs));
    // A connection fault may have hit already, because it resets the open connections when it is injected.
    if (activeFault.hits > 0 && getFaultDefinition(activeFault.fault.kind).injectionPoint === "connection") void startTimer();
    else onFirstHit(testbed.injector, activeFault, startTimer);
  }

  startAtNextStep(activeFault: ActiveFault, durationMs: number): void {
    this.#waitingForStep = { activeFault, durationMs };
    this.register(activeFault);
  }

  onStepBegun(): void {
    if (this.#waitingForStep === undefined) return;
    const { activeFault, durationMs } = this.#waitingForStep;
    this.#waitingForStep = undefined;
    void this.#options.trackTask(this.#endAfter(activeFault, durationMs));
  }

  /**
   * If the controller exits during a fault such as a server outage, this ends the fault early. Otherwise the controller would crash-loop
   * until the server is back, which tests nothing new and exhausts the restart limit.
   */
  onControllerExit(): void {
    const { testbed, causesBackoff } = this.#options;
    if (!causesBackoff) return;
    for (const { id, hits } of this.#faults) if (hits > 0) testbed.injector.end(id);
  }

  async #endAfter(activeFault: ActiveFault, durationMs: number): Promise<void> {
    const timer = setTimeout(() => this.#options.testbed.injector.end(activeFault.id), durationMs);
    await activeFault.ended();
    clearTimeout(timer);
  }
}
