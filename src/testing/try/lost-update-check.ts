import { checkLostUpdate, type Finding } from "../../faults/search/index.js";
import type { Testbed } from "./testbed.js";

/**
 * Detects a lost update during a run of `trimast try`. The `write-rival` fault annotates an object just before the
 * controller under test updates it, which causes a conflict. From then on, this class checks that the controller's retry
 * keeps the annotation.
 */
export class LostUpdateCheck {
  /** This is true while the controller may still retry the write that lost the conflict. */
  isPending = true;
  readonly #testbed: Testbed;
  readonly #deadlineMs: number;
  #lastCheckedCount = 0;

  constructor(testbed: Testbed) {
    this.#testbed = testbed;
    // `patienceMs` is the time that the controller gets to recover from a fault.
    this.#deadlineMs = testbed.nowMs + testbed.config.scenario.patienceMs;
  }

  /** Returns a finding if the annotation was overwritten. */
  poll(): Finding | undefined {
    const { history, events, nowMs } = this.#testbed;
    if (nowMs >= this.#deadlineMs) this.isPending = false;
    if (this.#lastCheckedCount === history.changes.length + events.length) return undefined;
    this.#lastCheckedCount = history.changes.length + events.length;
    const verdict = checkLostUpdate(history.changes, events);
    // "open" means that it is too early to tell whether the annotation survives.
    if (verdict.kind !== "open") this.isPending = false;
    return verdict.kind === "lost" ? verdict.finding : undefined;
  }
}
