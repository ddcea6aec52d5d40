import { type Finding, judgeRival } from "../../faults/search/index.js";
import type { Stage } from "./stage.js";

/**
 * Detects a lost update during a run of `trimast try`. The `write-rival` fault annotates an object just before the
 * controller under test updates it, which causes a conflict. From then on, this class checks that the controller's retry
 * keeps the annotation.
 */
export class LostUpdateCheck {
  /** This is true while the controller may still retry the write that lost the conflict. */
  isPending = true;
  readonly #stage: Stage;
  readonly #deadlineMs: number;
  #lastJudgedCount = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#deadlineMs = stage.nowMs + stage.base.scenario.patienceMs;
  }

  /** Returns a finding if the annotation was overwritten. */
  poll(): Finding | undefined {
    const { history, events, nowMs } = this.#stage;
    if (nowMs >= this.#deadlineMs) this.isPending = false;
    if (this.#lastJudgedCount === history.changes.length + events.length) return undefined;
    this.#lastJudgedCount = history.changes.length + events.length;
    const verdict = judgeRival(history.changes, events);
    if (verdict.kind !== "open") this.isPending = false;
    return verdict.kind === "lost" ? verdict.finding : undefined;
  }
}
