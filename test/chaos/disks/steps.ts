import type { Random } from "../../../src/lib/base/index.ts";

/** Where preload.cjs kills its process. */
export interface Kill {
  /** Steps ("PHASE: OPERATION PATH", with N for numbers), each with the occurrence that is meant. The first one that is reached counts. */
  readonly occurrences: Readonly<Record<string, number>>;
  readonly when: "before" | "during" | "after";
  /** For `during`: how long the call has run. */
  readonly delayMs: number;
}

/** What the harness does to make a process reach steps. A step is only aimed at in a situation in which it has been seen. */
export type Situation = "founding" | "start" | "load" | "send" | "snapshot" | "defragment" | "repair" | "restore" | "import";

const PHASES: Readonly<Record<Situation, readonly string[]>> = {
  founding: ["start"],
  start: ["start"],
  load: ["checkpoint", "log"],
  send: ["send"],
  snapshot: ["receive", "install"],
  defragment: ["defragment"],
  repair: ["start", "repair", "receive", "install"],
  restore: ["restore"],
  import: ["import"],
};
const MOMENTS = ["before", "after", "during"] as const;
/** A merge of tables lasts this long; most other calls end within the first milliseconds. */
const DELAY_MS_MAX = 32;
/** A miss counts as this fraction of a hit, so steps that depend on the state of the files are retried, but not forever. */
const MISS_WEIGHT = 0.1;
/** Several steps in one plan make it likely that one is reached. */
const STEPS_PER_PLAN = 3;

interface Candidate {
  occurrences: number;
  tries: number;
  hits: number;
}

export const phaseOf = (step: string): string => step.slice(0, step.indexOf(":"));

/** The steps that processes have reported, and how often each was the place of a kill. */
export class Steps {
  readonly #candidates = new Map<Situation, Map<string, Candidate>>();
  readonly #hits = new Map<string, number>();

  seen(situation: Situation, step: string, occurrence: number): void {
    if (!PHASES[situation].includes(phaseOf(step))) return;
    const candidates = this.#candidates.get(situation) ?? new Map<string, Candidate>();
    const candidate = candidates.get(step) ?? { occurrences: 0, tries: 0, hits: 0 };
    candidate.occurrences = Math.max(candidate.occurrences, occurrence);
    this.#candidates.set(situation, candidates.set(step, candidate));
    this.#hits.set(step, this.#hits.get(step) ?? 0);
  }

  hit(situation: Situation, step: string): void {
    this.#hits.set(step, (this.#hits.get(step) ?? 0) + 1);
    const candidate = this.#candidates.get(situation)?.get(step);
    if (candidate !== undefined) candidate.hits++;
  }

  /** Aims at the steps that were hit least, in any situation; undefined until the situation has been seen once. */
  choose(situation: Situation, random: Random): Kill | undefined {
    const scored = [...(this.#candidates.get(situation) ?? [])].map(([step, candidate]) => {
      const score = (this.#hits.get(step) ?? 0) + MISS_WEIGHT * (candidate.tries - candidate.hits);
      return { step, candidate, score, lot: random.uint32() };
    });
    if (scored.length === 0) return undefined;
    const occurrences: Record<string, number> = {};
    const rarest = scored.sort((a, b) => a.score - b.score || a.lot - b.lot);
    // If there are few steps, plan only some of them. Otherwise the earliest would always be hit.
    for (const { step, candidate } of rarest.slice(0, Math.min(STEPS_PER_PLAN, Math.ceil(rarest.length / STEPS_PER_PLAN)))) {
      candidate.tries++;
      occurrences[step] = candidate.hits === 0 ? 1 : 1 + random.below(candidate.occurrences);
    }
    return { occurrences, when: pick(random, MOMENTS), delayMs: random.below(1 + random.below(DELAY_MS_MAX)) };
  }

  get hits(): ReadonlyMap<string, number> {
    return new Map([...this.#hits].sort(([a], [b]) => (a < b ? -1 : 1)));
  }
}

export const pick = <T>(random: Random, list: readonly T[]): T => list[random.below(list.length)] as T;
