import type { ClientEvent, ObjectVersion } from "../table/index.ts";
import { CommitTimes } from "./commit-times.ts";
import { DeliveryDelays } from "./delivery-delays.ts";
import type { ResumptionPair, WatchGroup } from "./group.ts";
import { SCOPES_PER_USER_MAX } from "./limits.ts";
import type { EventsQuery, MatchingEvents } from "./matching.ts";
import {
  evaluateResumption,
  evaluateUnresumed,
  findRelatedReads,
  fixedVerdict,
  notJudged,
  type PendingVerdict,
  type Verdict,
} from "./rules.ts";
import { describeTermination, type ObservedEnd } from "./termination.ts";
import { UserGroups } from "./user-groups.ts";
import {
  type EndedWatch,
  type FaultSpan,
  findReopenDeadlineMs,
  isEndedByFault,
  type LateEvent,
  Watch,
  type WatchOpening,
} from "./watch.ts";

// Checks that clients resume their watches correctly during `trimast run --chaos`, which runs the user's command while
// it kills, pauses and partitions masters (control-plane processes). Each such disruption is a fault, and is identified
// by its index in the run's list of faults.
//
// Every master logs the requests that it serves in a journal. The tracker processes the journals' entries in three stages:
// 1. It groups the watches by their user and their scope (the watched keys).
// 2. Each group pairs an ended watch with the new watch that resumes it, its successor. No protocol links the two, so the pairing is
//    inferred. A pair is ambiguous if the new watch may belong to another client of the same user.
// 3. Each watch that a fault ended gets a verdict on whether the client skipped or repeated events. Suppose that the client was caught up
//    to revision 10, and resumed after 15. The verdict is pending until the store's history shows whether it missed events in between.
//
// The tracker also measures each fault's delivery delay: the longest time from an event's commit until a watch sent it to the client.

/** The outcome for one watch that a fault ended. */
export interface Resumption {
  readonly watch: WatchOpening;
  readonly endedMs: number;
  /** The index of the fault, or undefined if the watch's master died between two faults. */
  readonly fault: number | undefined;
  readonly verdict: Verdict;
}

/**
 * A resumption whose verdict may depend on the store's history. If there is a `query`, the caller counts the matching
 * events in that history. It then calls `conclude` with the counts to get the verdict.
 */
export interface PendingResumption {
  readonly query: EventsQuery | undefined;
  /** This query counts the events between the two watches, which are needed to measure the client's wait. */
  readonly gapQuery: EventsQuery | undefined;
  conclude(events?: MatchingEvents, gapEvents?: MatchingEvents): Resumption;
}

interface OpenWatch {
  readonly watch: Watch;
  /** This is undefined if the user already had `SCOPES_PER_USER_MAX` groups. The watch then cannot be checked. */
  readonly group: WatchGroup | undefined;
}

/** A master died between `atMs` and `noticedMs`. */
interface MasterDeath {
  /** The name of the master's journal. */
  readonly source: string;
  readonly atMs: number;
  readonly noticedMs: number;
}

const NO_EVENTS: MatchingEvents = { all: { count: 0 }, deletions: { count: 0 } };

const TOO_MANY_SCOPES = fixedVerdict(notJudged(`it has watches of more than ${SCOPES_PER_USER_MAX} different scopes`));

/** The same user name is tracked separately for the Kubernetes API and for the etcd API. */
const toUserKey = ({ side, user }: ClientEvent): string => `${side} ${user}`;

/** Tracks the watches that the user's command opens. Journal entries must be added in chronological order. */
export class WatchResumptionTracker {
  readonly #faults: () => readonly FaultSpan[];
  readonly #commits = new CommitTimes();
  readonly #delays: DeliveryDelays;
  readonly #groupsByUser = new Map<string, UserGroups>();
  /** The inner maps are keyed by watch ID, which is unique only within one journal. */
  readonly #openByJournal = new Map<string, Map<number, OpenWatch>>();
  /** The delivery delays of these watches can be counted only after their successors have been found. */
  readonly #recentlyEnded: EndedWatch[] = [];
  readonly #endedWithoutGroup: EndedWatch[] = [];

  constructor(faults: () => readonly FaultSpan[]) {
    this.#faults = faults;
    this.#delays = new DeliveryDelays(faults, this.#commits);
  }

  /** Maps each fault's index to the events for which each client waited longest. */
  get lateEventsByFault(): ReadonlyMap<number, readonly LateEvent[]> {
    return this.#delays.lateEventsByFault;
  }

  /** Returns whether a watch that a fault ended has not been resumed, and still has time for that. */
  isAwaitingResumption(nowMs: number): boolean {
    const hasTime = (watch: EndedWatch): boolean => isEndedByFault(watch) && findReopenDeadlineMs(watch, this.#faults()) > nowMs;
    return this.#groups.some(({ awaitingSuccessor }) => awaitingSuccessor.some(hasTime));
  }

  /** Call this for the writes of all users, including the cluster's own components. */
  recordCommit(revision: number, atMs: number): void {
    this.#commits.record(revision, atMs);
  }
  estimateCommitMs(revision: number): number {
    return this.#commits.estimateCommitMs(revision);
  }
  /** Adds one journal entry. `journal` is the name of the journal, which identifies the master process that wrote it. */
  add(event: ClientEvent, journal: string): void {
    // A client may catch up by reading the watched keys again, so the groups need to know which keys each read covers.
    if (event.kind === "read" && event.covers !== undefined) this.#groupsByUser.get(toUserKey(event))?.recordRead(event, event.covers);

    const watchId = "watch" in event ? event.watch : undefined;
    if (watchId === undefined) return;
    if (event.kind === "watch opened") return this.#addWatch(event, journal, watchId);

    const open = this.#openByJournal.get(journal)?.get(watchId);
    if (open === undefined) return;
    if (event.kind === "progress") {
      open.watch.recordProgressNotification(event.revision, event.atMs);
      open.group?.recordSent(event.revision);
    }
    // Initial events are skipped, because they describe existing objects and not changes.
    if (event.kind === "sent" && !event.isInitial) this.#addDelivery(open, event.shown, event.atMs);
    if (event.kind === "watch ended") {
      this.#openByJournal.get(journal)?.delete(watchId);
      this.#close(open, event);
    }
  }

  endWatchesOfDeadMaster({ source: journal, atMs, noticedMs }: MasterDeath): void {
    const openWatches = [...(this.#openByJournal.get(journal)?.values() ?? [])];
    this.#openByJournal.delete(journal);
    for (const open of openWatches) this.#close(open, { how: "killed", atMs, noticedMs });
  }

  /**
   * Removes and returns the resumptions that later journal entries cannot change. Call it only while no fault is active, because during
   * a fault a master may report late that a watch has ended. Call `conclude` on the results in order.
   */
  takeFinalResumptions(nowMs: number): readonly PendingResumption[] {
    const resumptions = this.#groups.flatMap((group) => group.matchPending(nowMs).flatMap((pair) => this.#evaluatePair(group, pair) ?? []));
    const unchecked = this.#endedWithoutGroup.splice(0).map((watch) => createPendingResumption(watch, TOO_MANY_SCOPES));

    for (const watch of this.#recentlyEnded.splice(0)) this.#delays.addToTotals(watch);
    for (const groups of this.#groupsByUser.values()) {
      // A client may have replaced an ended watch with one of an overlapping scope. That must not count as a failure to resume.
      groups.markPossiblyReplaced();
      groups.dropIdle();
    }
    return [...resumptions, ...unchecked];
  }

  /** Returns all remaining resumptions. Call it when the command has exited. */
  finish(endMs: number): readonly PendingResumption[] {
    const resumptions = this.takeFinalResumptions(Number.POSITIVE_INFINITY);
    for (const openWatches of this.#openByJournal.values()) for (const { watch } of openWatches.values()) this.#delays.addToTotals(watch);

    const runEnd = { endMs, revision: this.#commits.newestRevision, faults: this.#faults() };
    const unresumed = this.#groups.flatMap((group) =>
      group.awaitingSuccessor.map((watch) => createPendingResumption(watch, evaluateUnresumed(watch, runEnd))),
    );
    return [...resumptions, ...unresumed];
  }

  get #groups(): readonly WatchGroup[] {
    return [...this.#groupsByUser.values()].flatMap(({ all }) => all);
  }

  #addWatch(opening: WatchOpening, journal: string, id: number): void {
    const groups = this.#groupsByUser.get(toUserKey(opening)) ?? new UserGroups();
    this.#groupsByUser.set(toUserKey(opening), groups);
    const group = groups.getOrCreate(opening, this.#faults);
    const watch = new Watch(opening, journal);
    group?.open(watch);

    const openWatches = this.#openByJournal.get(journal) ?? new Map<number, OpenWatch>();
    this.#openByJournal.set(journal, openWatches.set(id, { watch, group }));
  }

  #addDelivery({ watch, group }: OpenWatch, events: readonly ObjectVersion[], atMs: number): void {
    const firstRevision = events[0]?.revision ?? 0;
    const lastRevision = events.at(-1)?.revision ?? 0;
    // Commit times are estimated from the first mention of a revision in any journal, which may be this delivery.
    this.#commits.record(lastRevision, atMs);
    watch.firstEvent ??= { revision: firstRevision, atMs };
    watch.recordEvent(lastRevision, atMs);
    group?.recordSent(lastRevision);
    this.#delays.recordDelivery(watch, firstRevision, atMs);
  }

  #close({ watch, group }: OpenWatch, observedEnd: ObservedEnd): void {
    const ended = Object.assign(watch, { end: describeTermination(watch, observedEnd, this.#faults()) });
    this.#recentlyEnded.push(ended);
    if (group !== undefined) group.close(ended);
    else if (isEndedByFault(ended)) this.#endedWithoutGroup.push(ended);
  }

  /** Evaluates a pair, and carries the client's progress over to the successor. Returns undefined if no fault was involved. */
  #evaluatePair(group: WatchGroup, pair: ResumptionPair): PendingResumption | undefined {
    const { ended, successor } = pair;
    const { caughtUpRevision } = ended.progressAt(successor.opening.atMs);
    const verdict = evaluateResumption(group, pair, this.#commits);

    // The successor inherits the client's progress, in case it ends too. That progress came from the ended watch, or from a read of all
    // watched keys around the time of the reconnection.
    const completeReads = findRelatedReads(group, pair).filter(({ isPartial }) => !isPartial);
    if (!pair.isAmbiguous) successor.priorCaughtUpRevision = Math.max(caughtUpRevision, ...completeReads.map(({ revision }) => revision));

    if (!isEndedByFault(ended)) return undefined;

    if (pair.isAmbiguous) return createPendingResumption(ended, verdict);
    // The time that the client took to reconnect counts as the delivery delay of the first event that it missed.
    const reconnection = { ended, successor, caughtUpRevision, reads: completeReads };
    return createPendingResumption(ended, verdict, {
      query: toQuery(ended.opening, caughtUpRevision, successor.startRevision),
      onCounted: ({ all }) => this.#delays.recordReconnection(reconnection, all.first?.revision),
    });
  }
}

const toQuery = ({ scope }: WatchOpening, after: number, through: number): EventsQuery | undefined =>
  scope !== undefined && through > after ? { scope, after, through } : undefined;

function createPendingResumption(
  { opening, end }: EndedWatch,
  { afterRevision, throughRevision, decide }: PendingVerdict,
  gap?: { readonly query: EventsQuery | undefined; readonly onCounted: (events: MatchingEvents) => void },
): PendingResumption {
  return {
    query: toQuery(opening, afterRevision, throughRevision),
    gapQuery: gap?.query,
    conclude: (events = NO_EVENTS, gapEvents = NO_EVENTS) => {
      gap?.onCounted(gapEvents);
      const verdict = opening.scope === undefined ? notJudged("its keys are too long for the journal") : decide(events);
      return { watch: opening, endedMs: end.atMs, fault: end.faultIndex, verdict };
    },
  };
}
