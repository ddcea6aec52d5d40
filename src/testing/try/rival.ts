import { type Finding, judgeRival } from "../../faults/search/index.js";
import type { Stage } from "./stage.js";

/** Follows the annotation of `write-rival` from the fault's hit on. */
export class RivalWatch {
  /** The program may still repeat the write that has lost. */
  isOpen = true;
  readonly #stage: Stage;
  readonly #untilMs: number;
  #seen = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#untilMs = stage.nowMs + stage.base.scenario.patienceMs;
  }

  poll(): Finding | undefined {
    const { history, events, nowMs } = this.#stage;
    this.isOpen &&= nowMs < this.#untilMs;
    if (this.#seen === history.changes.length + events.length) return undefined;
    this.#seen = history.changes.length + events.length;
    const verdict = judgeRival(history.changes, events);
    this.isOpen &&= verdict.kind === "open";
    return verdict.kind === "lost" ? verdict.finding : undefined;
  }
}
