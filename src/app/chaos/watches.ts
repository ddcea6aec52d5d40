import type { FaultRecord } from "../../faults/chaos/index.js";
import {
  type Case,
  type EventsQuery,
  type FaultSpan,
  type MatchingEvents,
  type Resumption,
  type Verdict,
  WatchLedger,
} from "../../faults/resumption/index.js";

export type CountEvents = (query: EventsQuery) => Promise<MatchingEvents>;

/** The resumptions with one user, watch and verdict. */
export interface WatchFinding {
  readonly first: Resumption;
  readonly times: number;
  /** The sum of their skipped or repeated events. */
  readonly events: number;
}

export interface FaultWatches {
  readonly ended: number;
  readonly resumed: number;
  /** The longest time until one was opened again. */
  readonly resumedAfterMs: number;
}

export interface WatchSummary {
  readonly opened: number;
  /** How many of the watches that faults ended got each verdict. */
  readonly verdicts: Readonly<Record<Verdict["kind"], number>>;
  /** All verdicts but "fine". */
  readonly findings: readonly WatchFinding[];
  /** The keys are indexes of faults. */
  readonly byFault: ReadonlyMap<number, FaultWatches>;
  readonly gapsMs: ReadonlyMap<number, number>;
  /** False: the last check was interrupted. */
  readonly isComplete: boolean;
}

/** Further findings are only counted. */
const FINDINGS_MAX = 1_000;

const spanOf = (fault: FaultRecord): FaultSpan => ({
  startMs: fault.startMs,
  isPause: fault.name.startsWith("pause"),
  get healedMs() {
    return fault.healedMs;
  },
});

/** Answers the ledger's queries from the masters' history, and sums up its verdicts. */
export class WatchTally {
  readonly ledger: WatchLedger;
  readonly #countEvents: CountEvents;
  readonly #verdicts = { fine: 0, repeated: 0, "would skip": 0, skipped: 0, deaf: 0, "not judged": 0 };
  readonly #findings = new Map<string, WatchFinding>();
  readonly #byFault = new Map<number, FaultWatches>();
  #isComplete = false;

  constructor(faults: readonly FaultRecord[], countEvents: CountEvents) {
    const spans: FaultSpan[] = [];
    this.#countEvents = countEvents;
    this.ledger = new WatchLedger(() => {
      spans.push(...faults.slice(spans.length).map(spanOf));
      return spans;
    });
  }

  get summary(): WatchSummary {
    const { count: opened, gapsMs } = this.ledger;
    const findings = [...this.#findings.values()];
    return { opened, verdicts: this.#verdicts, findings, byFault: this.#byFault, gapsMs, isComplete: this.#isComplete };
  }

  async judge(casesOf: (ledger: WatchLedger) => readonly Case[]): Promise<void> {
    // Equal watchers that a kill ends together have the same query.
    const responses = new Map<string, MatchingEvents>();
    let failure: MatchingEvents | undefined;
    for (const { query, conclude } of casesOf(this.ledger)) {
      const key = JSON.stringify(query);
      try {
        if (query !== undefined && !responses.has(key)) responses.set(key, failure ?? (await this.#countEvents(query)));
      } catch (error) {
        failure = { all: { count: 0 }, deletions: { count: 0 }, unknown: `the history could not be read: ${(error as Error).message}` };
        responses.set(key, failure);
      }
      this.#add(conclude(responses.get(key)));
    }
  }
  async finish(endMs: number): Promise<void> {
    await this.judge((ledger) => ledger.finish(endMs));
    this.#isComplete = true;
  }

  #add(resumption: Resumption): void {
    const { watch, verdict, fault, endedMs, resumedMs } = resumption;
    this.#verdicts[verdict.kind]++;
    if (fault !== undefined) {
      const { ended = 0, resumed = 0, resumedAfterMs = 0 } = this.#byFault.get(fault) ?? {};
      this.#byFault.set(fault, {
        ended: ended + 1,
        resumed: resumed + Number(resumedMs !== undefined),
        resumedAfterMs: Math.max(resumedAfterMs, (resumedMs ?? endedMs) - endedMs),
      });
    }
    const key = JSON.stringify([watch.user, watch.side, watch.resource, watch.selection, verdict.kind, "why" in verdict && verdict.why]);
    if (verdict.kind === "fine" || (!this.#findings.has(key) && this.#findings.size >= FINDINGS_MAX)) return;
    const { first = resumption, times = 0, events = 0 } = this.#findings.get(key) ?? {};
    this.#findings.set(key, { first, times: times + 1, events: events + ("count" in verdict ? verdict.count : 0) });
  }
}
