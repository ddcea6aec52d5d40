import type { ClientEvent, ReadCoverage, Scope } from "../table/index.js";
import { CommitTimes } from "./commit-times.js";
import { type ResumptionPair, WatchGroup } from "./group.js";
import { CLOSE_DELAY_MS, FAULT_AFTERMATH_MS, SCOPES_PER_USER_MAX } from "./limits.js";
import type { EventsQuery, MatchingEvents } from "./matching.js";
import { evaluateResumption, evaluateUnresumed, findRelatedReads, notJudged, type PendingVerdict, type Verdict } from "./rules.js";
import { covers, isSingleKey, overlaps } from "./scope.js";
import { type EndedWatch, type FaultSpan, isEndedByFault, Watch, type WatchOpening, type WatchTermination } from "./watch.js";

// Checks that clients resume their watches correctly during `trimast run --chaos`, which runs the user's command while
// it kills, pauses and partitions masters (control-plane processes). Each such disruption is a fault, and is identified
// by its index in the run's list of faults.
//
// Every master logs the requests that it serves in a journal. This file processes the journals' entries, pairs each watch
// that a fault ended with the watch that resumes it (its successor), and reports whether the client skipped or repeated
// events. It also measures delivery gaps: the time from an event's commit until the client received it.
//
// The scope of a watch or a read is the set of keys that it covers. A watch's scope is undefined if its keys are too long to be
// logged in the journal. Such a watch is grouped by its resource and selectors instead, and is reported as not judged.

/** The outcome for one watch that a fault ended. */
export interface Resumption {
  readonly watch: WatchOpening;
  readonly endedMs: number;
  /** The index of the fault, or undefined if the watch's master died between two faults. */
  readonly fault: number | undefined;
  /** When the watch's successor was opened. */
  readonly resumedMs: number | undefined;
  readonly verdict: Verdict;
}

/**
 * A resumption whose verdict may depend on the store's history. If there is a `query`, the caller counts the matching
 * events in that history. It then calls `conclude` with the counts to get the verdict.
 */
export interface PendingResumption {
  readonly query: EventsQuery | undefined;
  conclude(events?: MatchingEvents): Resumption;
}

const NO_EVENTS: MatchingEvents = { all: { count: 0 }, deletions: { count: 0 } };
/** The same user name is tracked separately for each `side`, which is either the Kubernetes API or the etcd-compatible store. */
const toUserKey = ({ side, user }: ClientEvent): string => `${side} ${user}`;

/**
 * Indexes one user's watch groups, each of which holds the watches on the same keys. A read may cover many groups, but a
 * read of one key covers only the groups of that key.
 */
class UserGroups {
  readonly all = new Map<string, WatchGroup>();
  readonly #bySingleKey = new Map<string, WatchGroup[]>();

  add(key: string, group: WatchGroup): void {
    const { scope } = group.firstOpening;
    this.all.set(key, group);
    if (scope !== undefined && isSingleKey(scope))
      this.#bySingleKey.set(scope.start, [...(this.#bySingleKey.get(scope.start) ?? []), group]);
  }
  /**
   * A client may replace an ended watch with a different one, for example with other selectors. The ended watch then has no
   * successor, but must not be reported as abandoned. This method marks an ended watch if the user has since opened a watch on
   * overlapping keys that could not be reliably paired with any predecessor.
   */
  markPossiblyReplaced(): void {
    const groups = [...this.all.values()];
    for (const watch of groups.flatMap(({ awaitingSuccessor }) => awaitingSuccessor)) {
      const { scope } = watch.opening;
      // `fromMs` is the earliest time at which the client can have opened a successor (see `#close`).
      const { fromMs: earliestSuccessorMs } = watch.end;
      const mayHoldReplacement = ({ lastUnpairedOpeningMs, firstOpening }: WatchGroup): boolean =>
        lastUnpairedOpeningMs >= earliestSuccessorMs &&
        scope !== undefined &&
        firstOpening.scope !== undefined &&
        overlaps(firstOpening.scope, scope);
      if (groups.some(mayHoldReplacement)) watch.mayHaveBeenReplaced = true;
    }
  }
  dropIdle(): void {
    const active = [...this.all].filter(([, group]) => !group.isIdle);
    this.all.clear();
    this.#bySingleKey.clear();
    for (const [key, group] of active) this.add(key, group);
  }
  candidatesForRead(scope: Scope): Iterable<WatchGroup> {
    return isSingleKey(scope) ? (this.#bySingleKey.get(scope.start) ?? []) : this.all.values();
  }
}

/** Tracks the watches that the user's command opens. Journal entries must be added in chronological order. */
export class WatchResumptionTracker {
  /** Counts the watches that were opened. */
  openedCount = 0;
  /** Maps each fault's index to the longest time from an event's commit to its delivery. */
  readonly gapsMs = new Map<number, number>();
  readonly #faults: () => readonly FaultSpan[];
  readonly #commits = new CommitTimes();
  readonly #users = new Map<string, UserGroups>();
  /**
   * Indexes the open watches by the journal's name and the watch's ID in it. A watch has no group if its user already had
   * `SCOPES_PER_USER_MAX` groups when it was opened.
   */
  readonly #open = new Map<string, Map<number, readonly [Watch, WatchGroup | undefined]>>();
  /**
   * Holds ended watches whose delivery gaps have not been added to `gapsMs` yet. A master that continues after a pause may send
   * events to a client that has already moved to another master. Those late deliveries must be ignored, and they can be
   * recognized only after the watch's successor has been found.
   */
  #ended: EndedWatch[] = [];
  /** Holds the watches that a fault ended but that cannot be checked, because they have no group. */
  #untracked: EndedWatch[] = [];

  constructor(faults: () => readonly FaultSpan[]) {
    this.#faults = faults;
  }

  /** Call this for the writes of all users, including the cluster's own components. */
  recordCommit(revision: number, atMs: number): void {
    this.#commits.record(revision, atMs);
  }
  /** Adds one journal entry. `journal` is the name of the journal, which identifies the master process that wrote it. */
  add(event: ClientEvent, journal: string): void {
    if (event.kind === "read" && event.covers !== undefined) this.#addRead(event, event.covers);
    if (!("watch" in event) || event.watch === undefined) return;
    if (event.kind === "watch opened") return this.#addWatch(event, journal, event.watch);
    const [watch, group] = this.#open.get(journal)?.get(event.watch) ?? [];
    if (watch === undefined) return;
    if (event.kind === "progress") watch.advance(event.revision, event.atMs, /* isEvent */ false);
    // A "sent" entry records a delivery of events. Skip the initial events, which describe existing objects and not changes.
    if (event.kind === "sent" && !event.isInitial) this.#addDelivery(watch, event);
    if (event.kind !== "watch ended") return;
    this.#open.get(journal)?.delete(event.watch);
    this.#close(watch, group, event);
  }
  /** Ends and returns the watches of a master that died between `atMs` and `noticedMs`. `source` is the name of its journal. */
  endWatchesOfDeadMaster({
    source,
    atMs,
    noticedMs,
  }: {
    readonly source: string;
    readonly atMs: number;
    readonly noticedMs: number;
  }): readonly WatchOpening[] {
    const open = [...(this.#open.get(source)?.values() ?? [])];
    this.#open.delete(source);
    for (const [watch, group] of open) this.#close(watch, group, { how: "killed", atMs }, noticedMs);
    return open.map(([{ opening }]) => opening);
  }

  /**
   * Removes and returns the resumptions that later journal entries cannot change. Call it only while no fault is active, and
   * call `conclude` on the results in order.
   */
  takeFinalResumptions(nowMs: number): readonly PendingResumption[] {
    const resumptions = this.#groups.flatMap((group) => group.matchPending(nowMs).flatMap((pair) => this.#evaluatePair(group, pair) ?? []));
    const tooManyScopes = notJudged(`the command has watches of more than ${SCOPES_PER_USER_MAX} different scopes`);
    // This verdict does not depend on the store's history, so its range of revisions is empty.
    const untrackedVerdict: PendingVerdict = { after: 0, through: 0, decide: () => tooManyScopes };
    const untracked = this.#untracked.splice(0).map((watch) => createPendingResumption(watch, untrackedVerdict));
    for (const watch of this.#ended.splice(0)) this.#countGaps(watch);
    for (const groups of this.#users.values()) {
      groups.markPossiblyReplaced();
      groups.dropIdle();
    }
    return [...resumptions, ...untracked];
  }
  /** Returns all remaining resumptions. Call it when the command has exited. */
  finish(endMs: number): readonly PendingResumption[] {
    const resumptions = this.takeFinalResumptions(Number.POSITIVE_INFINITY);
    for (const open of this.#open.values()) for (const [watch] of open.values()) this.#countGaps(watch);
    const unresumed = this.#groups.flatMap((group) =>
      group.awaitingSuccessor.map((watch) => this.#evaluateUnresumedWatch(group, watch, endMs)),
    );
    return [...resumptions, ...unresumed];
  }

  get #groups(): readonly WatchGroup[] {
    return [...this.#users.values()].flatMap(({ all }) => [...all.values()]);
  }
  #findFault(index: number | undefined): FaultSpan | undefined {
    return index === undefined ? undefined : this.#faults()[index];
  }
  /** Returns the indexes of the faults that overlap this period. */
  #faultsDuring(fromMs: number, toMs: number): readonly number[] {
    const faults = this.#faults();
    const first = faults.findLastIndex(({ healedMs }) => healedMs + FAULT_AFTERMATH_MS < fromMs) + 1;
    return faults.slice(first).flatMap(({ startMs }, i) => (startMs <= toMs ? [first + i] : []));
  }

  #addWatch(opening: WatchOpening, journal: string, id: number): void {
    const groups = this.#users.get(toUserKey(opening)) ?? new UserGroups();
    this.#users.set(toUserKey(opening), groups);
    const key = JSON.stringify(opening.scope ?? [opening.resource, opening.selection]);
    if (!groups.all.has(key) && groups.all.size < SCOPES_PER_USER_MAX) groups.add(key, new WatchGroup(opening));
    const [watch, group] = [new Watch(opening), groups.all.get(key)];
    group?.open(watch);
    this.#open.set(journal, (this.#open.get(journal) ?? new Map()).set(id, [watch, group]));
    this.openedCount++;
  }
  #addRead(event: ClientEvent, { scope, revision, isPartial }: ReadCoverage): void {
    for (const group of this.#users.get(toUserKey(event))?.candidatesForRead(scope) ?? []) {
      const watched = group.firstOpening.scope;
      if (watched === undefined || !overlaps(scope, watched)) continue;
      // In a paginated read of the store, each page starts at a later key. Assume that the earlier pages covered the keys before
      // it, so that the last page, which is the only one that is not partial, stands for the whole read.
      const isPagedStoreRead = event.kind === "read" && event.isPaged === true && event.side === "store";
      const isComplete = !isPartial && covers(isPagedStoreRead ? { ...scope, start: watched.start } : scope, watched);
      group.recordRead({ atMs: event.atMs, revision, ...(!isComplete && { isPartial: true }) });
    }
  }
  /** Records a delivery. The entry's `shown` field lists the events that were sent to the client, in order of revision. */
  #addDelivery(watch: Watch, { shown: sentEvents, atMs }: Extract<ClientEvent, { readonly kind: "sent" }>): void {
    const [firstRevision = 0, lastRevision = 0] = [sentEvents[0]?.revision, sentEvents.at(-1)?.revision];
    this.#commits.record(lastRevision, atMs);
    watch.firstEvent ??= { revision: firstRevision, atMs };
    watch.advance(lastRevision, atMs, /* isEvent */ true);
    // A new watch may request old events, so the time before it was opened does not count here. If it resumes another watch,
    // `#evaluatePair` measures that time.
    this.#recordGap(watch.gapsMs, Math.max(this.#commits.estimateCommitMs(firstRevision), watch.opening.atMs), atMs);
  }
  /** Records that a watch has ended, and decides which fault, if any, was the cause. `isTimeout` means that the watch timed out. */
  #close(
    watch: Watch,
    group: WatchGroup | undefined,
    { how, atMs, isTimeout }: Pick<WatchTermination, "how" | "atMs"> & { readonly isTimeout?: true },
    noticedMs = atMs,
  ): void {
    const [overlappingFault] = this.#faultsDuring(atMs, noticedMs).slice(-1);
    // If a client closes a watch that it opened during the same fault, it closes its watches routinely, and the fault is
    // not the cause.
    const isRoutineClose = how === "by the client" && watch.opening.atMs > (this.#findFault(overlappingFault)?.startMs ?? 0);
    const fault = isTimeout || isRoutineClose ? undefined : overlappingFault;
    const span = this.#findFault(fault);
    const { startMs = 0, isPause = false } = span ?? {};
    const endMs = Math.max(atMs, startMs);
    // A client may open the successor before the old master records the end of the watch. Normally the difference is at most
    // CLOSE_DELAY_MS, but a paused master notices only after the pause that its client has disconnected.
    let earliestSuccessorMs = endMs;
    if (how !== "killed") earliestSuccessorMs = isPause ? startMs : endMs - CLOSE_DELAY_MS;
    const ended = Object.assign(watch, { end: { how, fault, span, fromMs: earliestSuccessorMs, atMs: endMs } });
    this.#ended.push(ended);
    if (group !== undefined) group.close(ended);
    else if (isEndedByFault(ended)) this.#untracked.push(ended);
  }

  /** Records a delivery gap for each fault that overlaps it, unless that fault already has a longer one. */
  #recordGap(gapsMs: Map<number, number>, fromMs: number, toMs: number): void {
    if (fromMs > toMs) return;
    for (const fault of this.#faultsDuring(fromMs, toMs)) gapsMs.set(fault, Math.max(gapsMs.get(fault) ?? 0, toMs - fromMs));
  }
  /** Merges a watch's delivery gaps into the totals, except for a fault during which its client had already reconnected. */
  #countGaps({ gapsMs, end, successor }: Watch): void {
    const faultDuringWhichClientLeft =
      end !== undefined && successor !== undefined && successor.opening.atMs < end.atMs ? end.fault : undefined;
    for (const [fault, ms] of gapsMs)
      if (fault !== faultDuringWhichClientLeft) this.gapsMs.set(fault, Math.max(this.gapsMs.get(fault) ?? 0, ms));
  }

  /** Evaluates how the watch `pair.next` resumed the watch `pair.ended`. Returns undefined if no fault was involved. */
  #evaluatePair(group: WatchGroup, pair: ResumptionPair): PendingResumption | undefined {
    const { ended, next } = pair;
    // The old watch had delivered everything up to this revision when the new one was opened.
    const { caughtUpRevision: deliveredRevision } = ended.progressAt(next.opening.atMs);
    const pending = evaluateResumption(group, pair);
    const reads = findRelatedReads(group, pair).filter(({ isPartial }) => !isPartial);
    // Remember the revision up to which the client had already received everything before the new watch.
    if (!pair.isAmbiguous) next.priorCaughtUpRevision = Math.max(deliveredRevision, ...reads.map(({ revision }) => revision));
    if (ended.end.fault === undefined && ended.end.how !== "killed") return undefined;
    const measureGapOfFirstMissedEvent = ({ all: { first: firstInHistory } }: MatchingEvents): void => {
      if (pair.isAmbiguous) return;
      // Normally the gap ends with the new watch's first delivery. If the new watch starts at a later revision than the old one
      // had reached, it never delivers the events in between, so the gap ends when the new watch is opened.
      let missed = next.firstEvent;
      if (next.startRevision > deliveredRevision)
        missed = firstInHistory === undefined ? undefined : { revision: firstInHistory.revision, atMs: next.opening.atMs };
      if (missed !== undefined)
        this.#recordGap(this.gapsMs, this.#commits.estimateCommitMs(Math.max(missed.revision, deliveredRevision + 1)), missed.atMs);
    };
    return createPendingResumption(ended, pending, measureGapOfFirstMissedEvent);
  }
  #evaluateUnresumedWatch(group: WatchGroup, ended: EndedWatch, endMs: number): PendingResumption {
    return createPendingResumption(ended, evaluateUnresumed(group, ended, { endMs, revision: this.#commits.newestRevision }));
  }
}

/**
 * The verdict depends on the events in the watch's scope with `after < revision <= through`. When they have been counted,
 * `conclude` passes the counts to `measureGap` and to `decide`.
 */
function createPendingResumption(
  ended: EndedWatch,
  { after, through, decide }: PendingVerdict,
  measureGap: (events: MatchingEvents) => void = () => {},
): PendingResumption {
  const { opening: watch, end, successor } = ended;
  const { scope } = watch;
  return {
    query: scope !== undefined && through > after ? { scope, after, through } : undefined,
    conclude: (events = NO_EVENTS) => {
      measureGap(events);
      const verdict = scope === undefined ? notJudged("its keys are too long for the journal") : decide(events);
      return { watch, endedMs: end.atMs, fault: end.fault, resumedMs: successor?.opening.atMs, verdict };
    },
  };
}
