import { effectOf, type FaultRecord } from "../../faults/chaos/index.js";
import {
  type EventsQuery,
  type FaultSpan,
  type LateEvent,
  type MatchingEvents,
  needsReview,
  type PendingResumption,
  type Resumption,
  type Verdict,
  WatchResumptionTracker,
} from "../../faults/resumption/index.js";

// `trimast run --chaos` runs the user's command while it injects faults into the masters (control-plane processes). This file
// summarizes how the command resumed the watches that those faults terminated.
//
// A `Resumption` describes one terminated watch, with a verdict on how the client handled it. It is produced in three steps:
// 1. `WatchResumptionTracker` follows the client's watches, and returns a `PendingResumption` for each terminated one.
// 2. If the verdict depends on the store's history, the pending resumption has a query, which `WatchStats` sends to a master. For example,
//    if a watch ended at revision 10 and was reopened at 15, the client skipped events only if a watched key changed in between.
// 3. `WatchStats` passes the query's result to the pending resumption's `conclude`, and adds the verdict to the summary.

/** Asks a master how many events in the store's history match each query. The results are in the order of the queries. */
export type CountEvents = (queries: readonly EventsQuery[]) => Promise<readonly MatchingEvents[]>;

/** Returns the name of the master that writes a journal. */
export type FindMaster = (journal: string) => string;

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
  /** For this many, it is unknown whether a later watch resumed them. */
  readonly unknown: number;
  readonly maxResumeDelayMs: number;
}

export interface WatchSummary {
  readonly openedCount: number;
  /** Counts the watches that faults terminated, by verdict. */
  readonly verdicts: Readonly<Record<Verdict["kind"], number>>;
  /** Lists the resumptions with any verdict other than "fine". */
  readonly findings: readonly WatchFinding[];
  /** The watch statistics for each fault, keyed by its index in the run's list of faults. */
  readonly byFault: ReadonlyMap<number, FaultWatchStats>;
  /** Maps each fault's index to the events for which each client waited longest during that fault. */
  readonly lateEventsByFault: ReadonlyMap<number, readonly LateEvent[]>;
  /** This is true once `WatchStats.finish` has evaluated the last resumptions. It stays false if the run is interrupted before that. */
  readonly isComplete: boolean;
}

/** Once a verdict has occurred this often, no new findings are stored for it, and it is only counted. */
const FINDINGS_MAX = 1_000;
/** A master evaluates at most this many queries in one pass over its history. */
const QUERIES_MAX = 200;
/** An evaluation stops sending queries after this time. Resumptions whose query was not sent are reported as "not judged". */
const EVALUATION_TIMEOUT_MS = 30_000;

const toQueryKey = (query: EventsQuery): string => JSON.stringify(query);

function toFindingKey({ watch, verdict }: Resumption): string {
  const notJudgedReason = verdict.kind === "not judged" ? verdict.why : undefined;
  return JSON.stringify([watch.user, watch.side, watch.resource, watch.selection, verdict.kind, notJudgedReason]);
}

/** Converts a fault to the time span that the tracker needs in order to attribute terminated watches to it. */
const toFaultSpan = (fault: FaultRecord, findMaster: FindMaster): FaultSpan => ({
  startMs: fault.startMs,
  // A pause fault stops a master's process with SIGSTOP.
  isPause: effectOf(fault) === "pause",
  isOutage: effectOf(fault) === "outage",
  stalls: (journal) => {
    const effect = effectOf(fault);
    if (effect === "pause" || effect === "cut") return fault.victims.includes(findMaster(journal));
    return effect === "outage" || effect === "watches";
  },
  get endMs() {
    return fault.endMs;
  },
  // This is a getter because the record is updated later, when the cluster has recovered from the fault.
  get healedMs() {
    return fault.healedMs;
  },
});

/** Resolves the tracker's queries against the masters' history, and summarizes its verdicts. */
export class WatchStats {
  readonly tracker: WatchResumptionTracker;
  readonly #countEvents: CountEvents;
  readonly #verdicts: Record<Verdict["kind"], number> = {
    fine: 0,
    repeated: 0, // The client received some events twice.
    "would skip": 0, // It would have missed events if any had occurred.
    skipped: 0, // It missed events.
    deaf: 0, // It never reopened the watch, although there were new events.
    "not judged": 0,
  };
  readonly #findings = new Map<string, WatchFinding>();
  readonly #byFault = new Map<number, FaultWatchStats>();
  /** These resumptions left a gap. They are counted last, because what their clients do later may explain that. */
  readonly #suspects: Resumption[] = [];
  #isComplete = false;

  constructor(faults: readonly FaultRecord[], countEvents: CountEvents, findMaster: FindMaster) {
    const spans: FaultSpan[] = [];
    this.#countEvents = countEvents;
    this.tracker = new WatchResumptionTracker(() => {
      // `faults` grows during the run, so convert the records that were added since the last call.
      spans.push(...faults.slice(spans.length).map((fault) => toFaultSpan(fault, findMaster)));
      return spans;
    });
  }

  get summary(): WatchSummary {
    return {
      openedCount: this.tracker.openedCount,
      verdicts: this.#verdicts,
      findings: [...this.#findings.values()],
      byFault: this.#byFault,
      lateEventsByFault: this.tracker.lateEventsByFault,
      isComplete: this.#isComplete,
    };
  }

  /**
   * Evaluates the resumptions that are final at `nowMs`, which means that later requests of the client cannot change their verdicts.
   * Call it repeatedly during the run, because a compaction may remove the history that the queries need.
   */
  async evaluateUntil(nowMs: number): Promise<void> {
    await this.#evaluate(this.tracker.takeFinalResumptions(nowMs));
  }

  /** Evaluates all remaining resumptions. `endMs` is the time at which the run ended. */
  async finish(endMs: number): Promise<void> {
    await this.#evaluate(this.tracker.finish(endMs));
    this.countSuspects();
    this.#isComplete = true;
  }

  /** Call this if `finish` was interrupted, so that no earlier verdict is lost. */
  countSuspects(): void {
    for (const resumption of this.tracker.review(this.#suspects.splice(0))) this.#count(resumption);
  }

  #count(resumption: Resumption): void {
    this.#verdicts[resumption.verdict.kind]++;
    this.#addToFaultStats(resumption);
    if (resumption.verdict.kind !== "fine") this.#addToFindings(resumption);
  }

  async #evaluate(pending: readonly PendingResumption[]): Promise<void> {
    // Identical watches that ended at the same time have the same query.
    const uniqueQueries = new Map<string, EventsQuery>();
    for (const query of pending.flatMap((one) => [one.query, one.gapQuery]))
      if (query !== undefined) uniqueQueries.set(toQueryKey(query), query);
    const getResult = await this.#runQueries([...uniqueQueries.values()]);

    for (const { query, gapQuery, conclude } of pending) {
      const resumption = conclude(query && getResult(query), gapQuery && getResult(gapQuery));
      if (needsReview(resumption)) this.#suspects.push(resumption);
      else this.#count(resumption);
    }
  }

  /** Returns a function that looks up a query's result. If a query could not be run, its result says why the counts are unknown. */
  async #runQueries(queries: readonly EventsQuery[]): Promise<(query: EventsQuery) => MatchingEvents> {
    const results = new Map<string, MatchingEvents | undefined>();
    const deadlineMs = performance.now() + EVALUATION_TIMEOUT_MS;
    let unknownReason = "there was no time to read its history";
    try {
      for (let start = 0; start < queries.length && performance.now() < deadlineMs; start += QUERIES_MAX) {
        const batch = queries.slice(start, start + QUERIES_MAX);
        const batchResults = await this.#countEvents(batch);
        for (const [i, query] of batch.entries()) results.set(toQueryKey(query), batchResults[i]);
      }
    } catch (error) {
      unknownReason = `the history could not be read: ${(error as Error).message}`;
    }

    const unknownResult: MatchingEvents = { all: { count: 0 }, deletions: { count: 0 }, unknown: unknownReason };
    return (query) => results.get(toQueryKey(query)) ?? unknownResult;
  }

  #addToFaultStats({ fault: faultIndex, endedMs, resumedMs }: Resumption): void {
    if (faultIndex === undefined) return;
    const stats = { terminated: 0, resumed: 0, unknown: 0, maxResumeDelayMs: 0, ...this.#byFault.get(faultIndex) };
    stats.terminated++;
    if (resumedMs === "unknown") stats.unknown++;
    else if (resumedMs !== undefined) {
      stats.resumed++;
      stats.maxResumeDelayMs = Math.max(stats.maxResumeDelayMs, resumedMs - endedMs);
    }
    this.#byFault.set(faultIndex, stats);
  }

  #addToFindings(resumption: Resumption): void {
    const { verdict } = resumption;
    const key = toFindingKey(resumption);
    const existing = this.#findings.get(key);
    if (existing === undefined && this.#verdicts[verdict.kind] > FINDINGS_MAX) return;

    const finding = { example: resumption, resumptionCount: 0, eventCount: 0, ...existing };
    finding.resumptionCount++;
    if ("count" in verdict) finding.eventCount += verdict.count;
    this.#findings.set(key, finding);
  }
}
