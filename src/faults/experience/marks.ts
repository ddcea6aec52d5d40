import { type Call, type Outcome, type Party, toPartyKey, waitOf } from "../calls/index.ts";

/** A call that waits this long is kept by itself, and counts as a disturbance of its client. */
export const SLOW_CALL_MS = 500;
const SINGLE_MARKS_MAX = 50_000;
const FOLDED_MARKS_MAX = 100_000;
const FIRST_SLOT_MS = 1_000;

/** Stands for one call, or for several that began in the same second and had the same outcome. */
export interface Mark extends Party, Pick<Call, "method" | "master"> {
  readonly outcome: Outcome;
  readonly startMs: number;
  readonly count: number;
  /** This is the longest wait among them. The method and the master are those of that call. */
  readonly waitMs: number;
}

export class Marks {
  readonly #single: Mark[] = [];
  #folded = new Map<string, Mark>();
  #slotMs = FIRST_SLOT_MS;

  get all(): readonly Mark[] {
    return [...this.#folded.values(), ...this.#single];
  }

  add(call: Call): void {
    const { side, instance, method, master, outcome, startMs } = call;
    const mark = { side, instance, method, master, outcome, startMs, count: 1, waitMs: waitOf(call) };
    const isRemarkable = outcome !== "answered" || mark.waitMs >= SLOW_CALL_MS;
    if (isRemarkable && this.#single.length < SINGLE_MARKS_MAX) this.#single.push(mark);
    else this.#fold(mark);
    if (this.#folded.size > FOLDED_MARKS_MAX) this.#widenSlots();
  }

  #fold(mark: Mark): void {
    const key = `${toPartyKey(mark)}\n${mark.outcome}\n${Math.floor(mark.startMs / this.#slotMs)}`;
    const existing = this.#folded.get(key);
    const longest = existing === undefined || mark.waitMs > existing.waitMs ? mark : existing;
    this.#folded.set(key, { ...longest, count: mark.count + (existing?.count ?? 0) });
  }

  #widenSlots(): void {
    const marks = [...this.#folded.values()];
    this.#slotMs *= 2;
    this.#folded = new Map();
    for (const mark of marks) this.#fold(mark);
  }
}
