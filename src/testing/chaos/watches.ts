import { effectOf, type FaultRecord } from "../../faults/chaos/index.ts";
import { type SimilarResumptions, toClientKey } from "../../faults/findings/index.ts";
import {
  type EventsQuery,
  type FaultSpan,
  type LateEvent,
  type MatchingEvents,
  type PendingResumption,
  type Resumption,
  type Verdict,
  WatchResumptionTracker,
} from "../../faults/resumption/index.ts";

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

/** Counts the watches that one fault terminated, and those of them that have neither a verdict nor a finding. */
export interface FaultWatchStats {
  readonly ended: number;
  readonly open: number;
}

export interface WatchSummary {
  /** Counts the watches that faults terminated, by verdict. */
  readonly verdicts: Readonly<Record<Verdict["kind"], number>>;
  /** Lists the resumptions with any verdict other than "fine". */
  readonly groups: readonly SimilarResumptions[];
  /** These are the reasons why the history could not be read. */
  readonly historyProblems: readonly string[];
  /** Maps each service to its statistics for each fault's index. */
  readonly byService: ReadonlyMap<string, ReadonlyMap<number, FaultWatchStats>>;
  /** Maps each fault's index to the events for which each client waited longest during that fault. */
  readonly lateEventsByFault: ReadonlyMap<number, readonly LateEvent[]>;
}

const GROUPS_MAX = 1_000;
/** A master evaluates at most this many queries in one pass over its history. */
const QUERIES_MAX = 200;
/** An evaluation stops sending queries after this time. Resumptions whose query was not sent are reported as "not judged". */
const EVALUATION_TIMEOUT_MS = 30_000;

const toQueryKey = (query: EventsQuery): string => JSON.stringify(query);

function toGroupKey({ watch, verdict }: Resumption): string {
  const notJudgedReason = verdict.kind === "not judged" ? verdict.why : undefined;
  return JSON.stringify([toClientKey(watch), watch.resource, watch.selection, verdict.kind, notJudgedReason]);
}

/** Converts a fault to the time span that the tracker needs in order to attribute terminated watches to it. */
const toFaultSpan = (fault: FaultRecord, findMaster: FindMaster): FaultSpan => ({
  startMs: fault.startMs,
  // A pause fault stops a master's process with SIGSTOP.
  isPause: effectOf(fault) === "pause",
  // A service cannot reopen a watch while a fault is aimed at it.
  get isOutage() {
    return effectOf(fault) === "outage" || fault.services !== undefined;
  },
  stalls: (journal) => {
    const effect = effectOf(fault);
    if (effect === "pause" || effect === "cut" || effect === "disk") return fault.victims.includes(findMaster(journal));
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
    deaf: 0, // It never reopened the watch.
    "not judged": 0,
    ambiguous: 0,
    "too early": 0,
  };
  readonly #groups = new Map<string, SimilarResumptions>();
  readonly #historyProblems = new Set<string>();
  readonly #byService = new Map<string, Map<number, FaultWatchStats>>();
  readonly #hasExited: (resumption: Resumption) => boolean;

  /** `hasExited` says whether the client's process ended before it had to reopen the watch. */
  constructor(
    faults: readonly FaultRecord[],
    countEvents: CountEvents,
    findMaster: FindMaster,
    hasExited: (resumption: Resumption) => boolean,
  ) {
    this.#hasExited = hasExited;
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
      verdicts: this.#verdicts,
      groups: [...this.#groups.values()],
      historyProblems: [...this.#historyProblems],
      byService: this.#byService,
      lateEventsByFault: this.tracker.lateEventsByFault,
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
  }

  #count(found: Resumption): void {
    const resumption: Resumption =
      found.verdict.kind === "deaf" && this.#hasExited(found) ? { ...found, verdict: { kind: "too early" } } : found;
    this.#verdicts[resumption.verdict.kind]++;
    this.#addToFaultStats(resumption);
    if (resumption.verdict.kind !== "fine") this.#addToGroup(resumption);
  }

  async #evaluate(pending: readonly PendingResumption[]): Promise<void> {
    // Identical watches that ended at the same time have the same query.
    const uniqueQueries = new Map<string, EventsQuery>();
    for (const query of pending.flatMap((one) => [one.query, one.gapQuery]))
      if (query !== undefined) uniqueQueries.set(toQueryKey(query), query);
    const getResult = await this.#runQueries([...uniqueQueries.values()]);

    for (const { query, gapQuery, conclude } of pending) {
      this.#count(conclude(query && getResult(query), gapQuery && getResult(gapQuery)));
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
    if (results.size < queries.length) this.#historyProblems.add(unknownReason);

    const unknownResult: MatchingEvents = { all: { count: 0 }, deletions: { count: 0 }, unknown: unknownReason };
    return (query) => results.get(toQueryKey(query)) ?? unknownResult;
  }

  #addToFaultStats({ watch, fault, verdict }: Resumption): void {
    if (fault === undefined) return;
    const byFault = this.#byService.getOrInsert(watch.user, new Map());
    const { ended = 0, open = 0 } = byFault.get(fault) ?? {};
    byFault.set(fault, { ended: ended + 1, open: open + Number(verdict.kind === "ambiguous" || verdict.kind === "too early") });
  }

  #addToGroup(resumption: Resumption): void {
    const { watch, verdict, fault, endedMs } = resumption;
    // Beyond the limit, the resumptions of a client share one group for each verdict, so that none is lost.
    const hasRoom = this.#groups.size < GROUPS_MAX || this.#groups.has(toGroupKey(resumption));
    const key = hasRoom ? toGroupKey(resumption) : `${toClientKey(watch)} ${verdict.kind}`;
    const { example = resumption, count = 0, eventCount = 0, faults = [], lastMs = 0 } = this.#groups.get(key) ?? {};
    this.#groups.set(key, {
      example,
      lastMs: Math.max(lastMs, endedMs),
      count: count + 1,
      eventCount: eventCount + ("count" in verdict ? verdict.count : 0),
      faults: fault === undefined || faults.includes(fault) ? faults : [...faults, fault],
    });
  }
}
