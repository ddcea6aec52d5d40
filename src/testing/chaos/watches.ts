import type { FaultRecord } from "../../faults/chaos/index.js";
import {
  type EventsQuery,
  type FaultSpan,
  type MatchingEvents,
  type PendingResumption,
  type Resumption,
  type Verdict,
  WatchResumptionTracker,
} from "../../faults/resumption/index.js";

// Summarizes how the user's command resumed its watches during `trimast run --chaos`. The tracker pairs each watch that
// a fault ended with the watch that resumed it. This file fetches the history that is needed to decide whether events
// were skipped or repeated, and counts the results (verdicts).

export type CountEvents = (queries: readonly EventsQuery[]) => Promise<readonly MatchingEvents[]>;

/** Groups the resumptions that have the same user, watch and verdict. */
export interface WatchFinding {
  readonly first: Resumption;
  readonly times: number;
  /** The total number of events that these resumptions skipped or repeated. */
  readonly events: number;
}

/** Counts the watches that one fault ended, and how many of them were resumed. */
export interface FaultWatches {
  readonly ended: number;
  readonly resumed: number;
  /** The longest time that a client took to reopen one of these watches. */
  readonly resumedAfterMs: number;
}

export interface WatchSummary {
  readonly opened: number;
  /** Counts the watches that faults ended, by verdict. */
  readonly verdicts: Readonly<Record<Verdict["kind"], number>>;
  /** Lists the resumptions with any verdict other than "fine". */
  readonly findings: readonly WatchFinding[];
  /** The watch statistics for each fault, keyed by the fault's index. */
  readonly byFault: ReadonlyMap<number, FaultWatches>;
  /** Maps each fault's index to the longest time from an event's commit to its delivery. */
  readonly gapsMs: ReadonlyMap<number, number>;
  /** This is false if the final check was interrupted. */
  readonly isComplete: boolean;
}

/** Once a verdict has occurred this often, no new findings are stored for it, and it is only counted. */
const FINDINGS_MAX = 1_000;
/** A master evaluates at most this many queries in one pass over its history. */
const QUERIES_MAX = 200;
/** After this time, the remaining resumptions of an `evaluate` call are reported as "not judged". */
const ROUND_MS_MAX = 30_000;

const toFaultSpan = (fault: FaultRecord): FaultSpan => ({
  startMs: fault.startMs,
  isPause: fault.name.startsWith("pause"),
  get healedMs() {
    return fault.healedMs;
  },
});

/** Resolves the tracker's queries against the masters' history, and summarizes its verdicts. */
export class WatchStats {
  readonly tracker: WatchResumptionTracker;
  readonly #countEvents: CountEvents;
  // "would skip" is an unsafe resumption that happened to miss no event, and "deaf" is a watch that was never reopened.
  readonly #verdicts = { fine: 0, repeated: 0, "would skip": 0, skipped: 0, deaf: 0, "not judged": 0 };
  readonly #findings = new Map<string, WatchFinding>();
  readonly #byFault = new Map<number, FaultWatches>();
  #isComplete = false;

  constructor(faults: readonly FaultRecord[], countEvents: CountEvents) {
    const spans: FaultSpan[] = [];
    this.#countEvents = countEvents;
    this.tracker = new WatchResumptionTracker(() => {
      spans.push(...faults.slice(spans.length).map(toFaultSpan));
      return spans;
    });
  }

  get summary(): WatchSummary {
    const { openedCount: opened, gapsMs } = this.tracker;
    const findings = [...this.#findings.values()];
    return { opened, verdicts: this.#verdicts, findings, byFault: this.#byFault, gapsMs, isComplete: this.#isComplete };
  }

  async evaluate(collectResumptions: (tracker: WatchResumptionTracker) => readonly PendingResumption[]): Promise<void> {
    const resumptions = collectResumptions(this.tracker);
    // Deduplicate the queries: identical watches that ended at the same time have the same query.
    const queries = [...new Map(resumptions.flatMap(({ query }) => (query ? [[JSON.stringify(query), query] as const] : []))).values()];
    const responses = new Map<string, MatchingEvents | undefined>();
    const deadlineMs = performance.now() + ROUND_MS_MAX;
    let unknownReason = "there was no time to read its history";
    try {
      while (queries.length > 0 && performance.now() < deadlineMs) {
        const batch = queries.splice(0, QUERIES_MAX);
        for (const [i, events] of (await this.#countEvents(batch)).entries()) responses.set(JSON.stringify(batch[i]), events);
      }
    } catch (error) {
      unknownReason = `the history could not be read: ${(error as Error).message}`;
    }
    const unknownResult: MatchingEvents = { all: { count: 0 }, deletions: { count: 0 }, unknown: unknownReason };
    for (const { query, conclude } of resumptions) this.#add(conclude(query && (responses.get(JSON.stringify(query)) ?? unknownResult)));
  }
  async finish(endMs: number): Promise<void> {
    await this.evaluate((tracker) => tracker.finish(endMs));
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
    // `side` says whether the watch used the Kubernetes API or the etcd API.
    const key = JSON.stringify([watch.user, watch.side, watch.resource, watch.selection, verdict.kind, "why" in verdict && verdict.why]);
    if (verdict.kind === "fine") return;
    if (!this.#findings.has(key) && this.#verdicts[verdict.kind] > FINDINGS_MAX) return;
    const { first = resumption, times = 0, events = 0 } = this.#findings.get(key) ?? {};
    this.#findings.set(key, { first, times: times + 1, events: events + ("count" in verdict ? verdict.count : 0) });
  }
}
