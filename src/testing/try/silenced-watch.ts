import type { ActiveFault } from "../../faults/injector/index.ts";
import { isSameWatch, type PlannedFault, type WatchTarget } from "../../faults/search/index.ts";
import { SECOND_FAULT_DELAY_MS } from "./limits.ts";
import type { Testbed } from "./testbed.ts";

interface PendingSecondFault {
  readonly fault: PlannedFault;
  /** This stays active until the second fault is injected, so that the reopened watch receives no events either. */
  readonly silencingFault: ActiveFault;
  injectAtMs: number;
  hasWatchReopened: boolean;
}

/**
 * Makes the controller that `trimast try` tests miss watch events. The watch is first silenced: it stays open, but delivers nothing.
 * Later it is broken, and the withheld events are dropped. Optionally, it is broken a second time just after the controller reopens it.
 */
export class SilencedWatch {
  readonly #testbed: Testbed;
  readonly #inject: (fault: PlannedFault) => ActiveFault;
  #silencingFault: ActiveFault | undefined;
  #secondFault: PendingSecondFault | undefined;

  constructor(testbed: Testbed, inject: (fault: PlannedFault) => ActiveFault) {
    this.#testbed = testbed;
    this.#inject = inject;
  }

  get isSilenced(): boolean {
    return this.#silencingFault !== undefined;
  }

  get isSecondFaultPending(): boolean {
    return this.#secondFault !== undefined;
  }

  silence({ side, resource }: WatchTarget): void {
    this.#silencingFault = this.#inject({ kind: "watch-silent", side, target: resource });
  }

  breakWith(fault: PlannedFault, secondFault: PlannedFault | undefined): void {
    const silencingFault = this.#silencingFault;
    if (silencingFault === undefined) return;
    this.#silencingFault = undefined;
    this.#inject(fault);

    const { nowMs, config, injector } = this.#testbed;
    if (secondFault === undefined) {
      injector.end(silencingFault.id);
      return;
    }
    // If the controller does not reopen the watch in time, the second fault is injected anyway.
    const recoveryTimeoutMs = config.scenario.patienceMs;
    const reopenDeadlineMs = nowMs + recoveryTimeoutMs;
    this.#secondFault = { fault: secondFault, silencingFault, injectAtMs: reopenDeadlineMs, hasWatchReopened: false };
  }

  /** Injects the second fault once it is due. */
  poll(): void {
    const pending = this.#secondFault;
    if (pending === undefined) return;
    const { nowMs, watches, injector } = this.#testbed;
    const target = { side: pending.fault.side, resource: pending.fault.target ?? "*" };
    if (!pending.hasWatchReopened && watches.some((watch) => isSameWatch(watch, target))) {
      pending.hasWatchReopened = true;
      pending.injectAtMs = nowMs + SECOND_FAULT_DELAY_MS;
    } else if (nowMs >= pending.injectAtMs) {
      this.#inject(pending.fault);
      injector.end(pending.silencingFault.id);
      this.#secondFault = undefined;
    }
  }
}
