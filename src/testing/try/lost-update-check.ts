import { checkLostUpdate, type Finding } from "../../faults/search/index.ts";
import type { Testbed } from "./testbed.ts";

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
  #recordCountAtLastCheck = 0;

  constructor(testbed: Testbed) {
    this.#testbed = testbed;
    this.#deadlineMs = testbed.nowMs + testbed.config.scenario.patienceMs;
  }

  /** Returns a finding if the annotation was overwritten. */
  poll(): Finding | undefined {
    const { history, events, nowMs } = this.#testbed;
    if (nowMs >= this.#deadlineMs) this.isPending = false;
    // Skip the check if no store change and no request event has been recorded since the last one.
    const recordCount = history.changes.length + events.length;
    if (this.#recordCountAtLastCheck === recordCount) return undefined;
    this.#recordCountAtLastCheck = recordCount;
    const verdict = checkLostUpdate(history.changes, events);
    if (verdict.kind !== "undecided") this.isPending = false;
    return verdict.kind === "lost" ? verdict.finding : undefined;
  }
}
