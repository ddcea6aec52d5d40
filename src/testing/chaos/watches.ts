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

// `trimast run --chaos` runs the user's command while it injects faults into the masters (control-plane processes). This file
// summarizes how the command resumed the watches that those faults terminated.
//
// `WatchResumptionTracker` produces one `Resumption` for each terminated watch, even if the client never reopened it. Each has one of
// these verdicts:
// - "fine": the client resumed the watch correctly.
// - "repeated": the client received some events twice.
// - "skipped": the client missed events.
// - "would skip": the client resumed in a way that can miss events, but no event occurred in the meantime.
// - "deaf": the client stopped listening. It never reopened the watch, although there were new events.
// - "not judged": the evidence is inconclusive.
// Some verdicts depend on which events occurred between two revisions. The tracker returns a query for those, which this file runs.

/** Asks a master how many events in the store's history match each query. The results are in the order of the queries. */
export type CountEvents = (queries: readonly EventsQuery[]) => Promise<readonly MatchingEvents[]>;

/** A group of resumptions with the same verdict, whose watches had the same user, resource and selectors. */
export interface WatchFinding {
  /** The first resumption in the group, which the report shows as an example. */
  readonly example: Resumption;
  readonly resumptionCount: number;
  /** The total number of events that these resumptions skipped or repeated. */
  readonly eventCount: number;
}

/** Counts the watches that one fault terminated, and how many of them the client resumed. */
export interface FaultWatchStats {
  readonly terminated: number;
  readonly resumed: number;
  /** The longest time that a client took to reopen one of these watches. */
  readonly resumedAfterMs: number;
}

export interface WatchSummary {
  /** The number of watches that the command opened. */
  readonly opened: number;
  /** Counts the watches that faults terminated, by verdict. */
  readonly verdicts: Readonly<Record<Verdict["kind"], number>>;
  /** Lists the resumptions with any verdict other than "fine". */
  readonly findings: readonly WatchFinding[];
  /** The watch statistics for each fault, keyed by its index in the run's list of faults. */
  readonly byFault: ReadonlyMap<number, FaultWatchStats>;
  /** Maps each fault's index to the longest delivery gap during that fault: the time from an event's commit to its delivery. */
  readonly gapsMs: ReadonlyMap<number, number>;
  /** This is true once `WatchStats.finish` has evaluated the last resumptions. It stays false if the run is interrupted before that. */
  readonly isComplete: boolean;
}

/** Once a verdict has occurred this often, no new findings are stored for it, and it is only counted. */
const FINDINGS_MAX = 1_000;
/** A master evaluates at most this many queries in one pass over its history. */
const QUERIES_MAX = 200;
/** `evaluate` stops sending queries after this time. Resumptions whose query was not sent are reported as "not judged". */
const EVALUATION_TIMEOUT_MS = 30_000;

const toFaultSpan = (fault: FaultRecord): FaultSpan => ({
  startMs: fault.startMs,
  // A pause fault stops a master's process with SIGSTOP.
  isPause: fault.name.startsWith("pause"),
  // This is a getter because the record is updated later, when the cluster has recovered from the fault.
  get healedMs() {
    return fault.healedMs;
  },
});

/** Resolves the tracker's queries against the masters' history, and summarizes its verdicts. */
export class WatchStats {
  readonly tracker: WatchResumptionTracker;
  readonly #countEvents: CountEvents;
  readonly #verdicts = { fine: 0, repeated: 0, "would skip": 0, skipped: 0, deaf: 0, "not judged": 0 };
  readonly #findings = new Map<string, WatchFinding>();
  readonly #byFault = new Map<number, FaultWatchStats>();
  #isComplete = false;

  constructor(faults: readonly FaultRecord[], countEvents: CountEvents) {
    const spans: FaultSpan[] = [];
    this.#countEvents = countEvents;
    this.tracker = new WatchResumptionTracker(() => {
      // `faults` grows during the run, so convert the records that were added since the last call.
      spans.push(...faults.slice(spans.length).map(toFaultSpan));
      return spans;
    });
  }

  get summary(): WatchSummary {
    const { openedCount: opened, maxDelayMsByFault: gapsMs } = this.tracker;
    const findings = [...this.#findings.values()];
    return { opened, verdicts: this.#verdicts, findings, byFault: this.#byFault, gapsMs, isComplete: this.#isComplete };
  }

  /**
   * Runs the queries of the resumptions that `collectResumptions` takes from the tracker, and adds their verdicts to the summary. It is
   * called repeatedly during the run, because a compaction may remove the history that the queries need.
   */
  async evaluate(collectResumptions: (tracker: WatchResumptionTracker) => readonly PendingResumption[]): Promise<void> {
    const resumptions = collectResumptions(this.tracker);
    // Deduplicate the queries: identical watches that ended at the same time have the same query.
    const queries = [...new Map(resumptions.flatMap(({ query }) => (query ? [[JSON.stringify(query), query] as const] : []))).values()];
    const responses = new Map<string, MatchingEvents | undefined>();
    const deadlineMs = performance.now() + EVALUATION_TIMEOUT_MS;
    let unknownReason = "there was no time to read its history";
    try {
      while (queries.length > 0 && performance.now() < deadlineMs) {
        const batch = queries.splice(0, QUERIES_MAX);
        for (const [i, events] of (await this.#countEvents(batch)).entries()) responses.set(JSON.stringify(batch[i]), events);
      }
    } catch (error) {
      unknownReason = `the history could not be read: ${(error as Error).message}`;
    }
    // Queries without a response get this result. Its `unknown` field tells the tracker why the counts cannot be trusted.
    const unknownResult: MatchingEvents = { all: { count: 0 }, deletions: { count: 0 }, unknown: unknownReason };
    // `conclude` takes the result of the resumption's query, if it has one, and returns the resumption with its verdict.
    for (const { query, conclude } of resumptions) this.#add(conclude(query && (responses.get(JSON.stringify(query)) ?? unknownResult)));
  }

  /** Evaluates all remaining resumptions. `endMs` is the time at which the run ended. */
  async finish(endMs: number): Promise<void> {
    await this.evaluate((tracker) => tracker.finish(endMs));
    this.#isComplete = true;
  }

  #add(resumption: Resumption): void {
    const { watch, verdict, fault, endedMs, resumedMs } = resumption;
    this.#verdicts[verdict.kind]++;
    if (fault !== undefined) {
      const { terminated = 0, resumed = 0, resumedAfterMs: maxDelayMs = 0 } = this.#byFault.get(fault) ?? {};
      this.#byFault.set(fault, {
        terminated: terminated + 1,
        resumed: resumed + Number(resumedMs !== undefined),
        resumedAfterMs: Math.max(maxDelayMs, (resumedMs ?? endedMs) - endedMs),
      });
    }
    // Resumptions with the same key form one finding. `side` says whether the watch used the Kubernetes API or the etcd API, and
    // `why` is the reason for a "not judged" verdict.
    const key = JSON.stringify([watch.user, watch.side, watch.resource, watch.selection, verdict.kind, "why" in verdict && verdict.why]);
    if (verdict.kind === "fine") return;
    if (!this.#findings.has(key) && this.#verdicts[verdict.kind] > FINDINGS_MAX) return;
    const { example = resumption, resumptionCount = 0, eventCount = 0 } = this.#findings.get(key) ?? {};
    const newEventCount = "count" in verdict ? verdict.count : 0;
    this.#findings.set(key, { example, resumptionCount: resumptionCount + 1, eventCount: eventCount + newEventCount });
  }
}
