import { type Finding, judgeRival } from "../../faults/search/index.js";
import type { Stage } from "./stage.js";

/** Tracks the annotation that `write-rival` adds, starting when the fault hits. */
export class RivalWatch {
  /** This is true while the program may still retry the write that lost the conflict. */
  isOpen = true;
  readonly #stage: Stage;
  readonly #deadlineMs: number;
  #lastJudgedCount = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#deadlineMs = stage.nowMs + stage.base.scenario.patienceMs;
  }

  poll(): Finding | undefined {
    const { history, events, nowMs } = this.#stage;
    this.isOpen &&= nowMs < this.#deadlineMs;
    if (this.#lastJudgedCount === history.changes.length + events.length) return undefined;
    this.#lastJudgedCount = history.changes.length + events.length;
    const verdict = judgeRival(history.changes, events);
    this.isOpen &&= verdict.kind === "open";
    return verdict.kind === "lost" ? verdict.finding : undefined;
  }
}
