import type { ClientEvent, ReadCoverage, Scope } from "../table/index.js";
import { CommitTimes } from "./commit-times.js";
import { type ResumptionPair, WatchGroup } from "./group.js";
import { CLOSE_DELAY_MS, FAULT_AFTERMATH_MS, GROUPS_MAX } from "./limits.js";
import type { EventsQuery, MatchingEvents } from "./matching.js";
import { evaluateResumption, evaluateUnresumed, findRelatedReads, notJudged, type PendingVerdict, type Verdict } from "./rules.js";
import { covers, isSingleKey, overlaps } from "./scope.js";
import { type EndedWatch, type FaultSpan, isEndedByFault, Watch, type WatchOpening, type WatchTermination } from "./watch.js";

// Checks that clients resume their watches correctly during `trimast run --chaos`, which runs the user's command while
// it kills, pauses and partitions masters. This file reads the masters' request logs (journals), pairs each watch that a
// fault ended with the watch that resumes it (its successor), and reports whether the client skipped or repeated events.
// It also measures delivery gaps: the time from an event's commit until the client received it.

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
 * A resumption whose verdict may depend on the store's history. The caller runs the query, if there is one, and passes
 * the result to `conclude`.
 */
export interface PendingResumption {
  readonly query: EventsQuery | undefined;
  conclude(events?: MatchingEvents): Resumption;
}

const NO_EVENTS: MatchingEvents = { all: { count: 0 }, deletions: { count: 0 } };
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
  /** Marks the watches without a successor that may have been replaced by a watch with overlapping keys or other selectors. */
  markPossiblyContinued(): void {
    const groups = [...this.all.values()];
    for (const watch of groups.flatMap(({ awaitingSuccessor }) => awaitingSuccessor)) {
      const { scope } = watch.opening;
      const mayContinue = ({ unrelatedOpeningMs, firstOpening }: WatchGroup): boolean =>
        unrelatedOpeningMs >= watch.end.fromMs &&
        scope !== undefined &&
        firstOpening.scope !== undefined &&
        overlaps(firstOpening.scope, scope);
      if (groups.some(mayContinue)) watch.mayBeContinued = true;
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

/** Follows the command's watches through the masters' journals. Events must be added in chronological order. */
export class WatchResumptionTracker {
  /** Counts the watches that were opened. */
  openedCount = 0;
  /** Maps each fault's index to the longest time from an event's commit to its delivery. */
  readonly gapsMs = new Map<number, number>();
  readonly #faults: () => readonly FaultSpan[];
  readonly #commits = new CommitTimes();
  readonly #users = new Map<string, UserGroups>();
  /** Indexes the open watches by journal and number. A watch has no group if there are too many groups. */
  readonly #open = new Map<string, Map<number, readonly [Watch, WatchGroup | undefined]>>();
  /**
   * Holds ended watches whose delivery gaps have not been counted yet. A gap counts only if the client was still
   * connected, which is known once the successor has been matched.
   */
  #ended: EndedWatch[] = [];
  /** Holds the watches that a fault ended but that cannot be checked, because `GROUPS_MAX` was reached. */
  #untracked: EndedWatch[] = [];

  constructor(faults: () => readonly FaultSpan[]) {
    this.#faults = faults;
  }

  /** Call this for the writes of all users, including the cluster's own components. */
  recordCommit(revision: number, atMs: number): void {
    this.#commits.record(revision, atMs);
  }
  /** Adds one journal event. `source` names the journal, and so the master process that wrote it. */
  add(event: ClientEvent, source: string): void {
    if (event.kind === "read" && event.covers !== undefined) this.#addRead(event, event.covers);
    if (!("watch" in event) || event.watch === undefined) return;
    if (event.kind === "watch opened") return this.#addWatch(event, source, event.watch);
    const [watch, group] = this.#open.get(source)?.get(event.watch) ?? [];
    if (watch === undefined) return;
    if (event.kind === "progress") watch.advance(event.revision, event.atMs, false);
    // A "sent" event lists the delivered object versions in `shown`. Those of a watch's initial state are not changes.
    if (event.kind === "sent" && !event.isInitial) this.#addDelivery(watch, event);
    if (event.kind !== "watch ended") return;
    this.#open.get(source)?.delete(event.watch);
    this.#close(watch, group, event);
  }
  /** Ends and returns the watches of a master that died between `atMs` and `noticedMs`. */
  endSource({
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

  /** Returns the resumptions that later events cannot change. Call it between two faults, and call their `conclude` in order. */
  settle(nowMs: number): readonly PendingResumption[] {
    const resumptions = this.#groups.flatMap((group) => group.matchPending(nowMs).flatMap((pair) => this.#evaluatePair(group, pair) ?? []));
    const tooManyScopes = notJudged(`the command has watches of more than ${GROUPS_MAX} different scopes`);
    const untracked = this.#untracked
      .splice(0)
      .map((watch) => createPendingResumption(watch, { after: 0, through: 0, decide: () => tooManyScopes }));
    for (const watch of this.#ended.splice(0)) this.#countGaps(watch);
    for (const groups of this.#users.values()) {
      groups.markPossiblyContinued();
      groups.dropIdle();
    }
    return [...resumptions, ...untracked];
  }
  /** Returns all remaining resumptions. Call it when the command has exited. */
  finish(endMs: number): readonly PendingResumption[] {
    const resumptions = this.settle(Number.POSITIVE_INFINITY);
    for (const open of this.#open.values()) for (const [watch] of open.values()) this.#countGaps(watch);
    const unresumed = this.#groups.flatMap((group) =>
      group.awaitingSuccessor.map((watch) => this.#evaluateUnresumedWatch(group, watch, endMs)),
    );
    return [...resumptions, ...unresumed];
  }

  get #groups(): readonly WatchGroup[] {
    return [...this.#users.values()].flatMap(({ all }) => [...all.values()]);
  }
  /** Returns the indexes of the faults that overlap this period. */
  #faultsDuring(fromMs: number, toMs: number): readonly number[] {
    const faults = this.#faults();
    const first = faults.findLastIndex(({ healedMs }) => healedMs + FAULT_AFTERMATH_MS < fromMs) + 1;
    return faults.slice(first).flatMap(({ startMs }, i) => (startMs <= toMs ? [first + i] : []));
  }

  #addWatch(opening: WatchOpening, source: string, id: number): void {
    const groups = this.#users.get(toUserKey(opening)) ?? new UserGroups();
    this.#users.set(toUserKey(opening), groups);
    const key = JSON.stringify(opening.scope ?? [opening.resource, opening.selection]);
    if (!groups.all.has(key) && groups.all.size < GROUPS_MAX) groups.add(key, new WatchGroup(opening));
    const [watch, group] = [new Watch(opening), groups.all.get(key)];
    group?.open(watch);
    this.#open.set(source, (this.#open.get(source) ?? new Map()).set(id, [watch, group]));
    this.openedCount++;
  }
  #addRead(event: ClientEvent, { scope, revision, isPartial }: ReadCoverage): void {
    for (const group of this.#users.get(toUserKey(event))?.candidatesForRead(scope) ?? []) {
      const watched = group.firstOpening.scope;
      if (watched === undefined || !overlaps(scope, watched)) continue;
      // The last page of a read of the store begins at a later key than the first.
      const isLastPage = event.kind === "read" && event.isPaged === true && event.side === "store";
      const isComplete = !isPartial && covers(isLastPage ? { ...scope, start: watched.start } : scope, watched);
      group.recordRead({ atMs: event.atMs, revision, ...(!isComplete && { isPartial: true }) });
    }
  }
  #addDelivery(watch: Watch, { shown, atMs }: Extract<ClientEvent, { readonly kind: "sent" }>): void {
    const [first = 0, last = 0] = [shown[0]?.revision, shown.at(-1)?.revision];
    this.#commits.record(last, atMs);
    watch.firstEvent ??= { revision: first, atMs };
    watch.advance(last, atMs, true);
    // A new watch may request old events. If it resumes another watch, its gap is measured when that resumption is
    // evaluated.
    this.#recordGap(watch.gapsMs, Math.max(this.#commits.estimateCommitMs(first), watch.opening.atMs), atMs);
  }
  #close(
    watch: Watch,
    group: WatchGroup | undefined,
    { how, atMs, isTimeout }: Pick<WatchTermination, "how" | "atMs"> & { readonly isTimeout?: true },
    noticedMs = atMs,
  ): void {
    const [overlappingFault] = this.#faultsDuring(atMs, noticedMs).slice(-1);
    // If a client closes a watch that it opened during the same fault, it closes its watches routinely, and the fault is
    // not the cause.
    const isRoutineClose = how === "by the client" && watch.opening.atMs > (this.#faults()[overlappingFault ?? -1]?.startMs ?? 0);
    const fault = isTimeout || isRoutineClose ? undefined : overlappingFault;
    const span = this.#faults()[fault ?? -1];
    const { startMs = 0, isPause = false } = span ?? {};
    const endMs = Math.max(atMs, startMs);
    // This is the earliest time at which the client may have opened a successor. A paused master notices late that its
    // client has left, so in that case it is the start of the pause.
    let fromMs = endMs;
    if (how !== "killed") fromMs = isPause ? startMs : endMs - CLOSE_DELAY_MS;
    const ended = Object.assign(watch, { end: { how, fault, span, fromMs, atMs: endMs } });
    this.#ended.push(ended);
    if (group !== undefined) group.close(ended);
    else if (isEndedByFault(ended)) this.#untracked.push(ended);
  }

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

  /** Returns undefined if no fault was involved. */
  #evaluatePair(group: WatchGroup, pair: ResumptionPair): PendingResumption | undefined {
    const { ended, next } = pair;
    const { position } = ended.progressAt(next.opening.atMs);
    const pending = evaluateResumption(group, pair);
    const reads = findRelatedReads(group, pair).filter(({ isPartial }) => !isPartial);
    // Remember the revision up to which the client had already received everything before the new watch.
    if (!pair.isAmbiguous) next.priorPosition = Math.max(position, ...reads.map(({ revision }) => revision));
    if (ended.end.fault === undefined && ended.end.how !== "killed") return undefined;
    return createPendingResumption(ended, pending, ({ all: { first } }) => {
      if (pair.isAmbiguous) return;
      // Measure the delivery gap of the first missed event. If the new watch starts beyond the old one's position, the gap
      // ends when it is opened. Otherwise it ends with the new watch's first delivery.
      const missed = next.startRevision > position ? first && { ...first, atMs: next.opening.atMs } : next.firstEvent;
      if (missed !== undefined)
        this.#recordGap(this.gapsMs, this.#commits.estimateCommitMs(Math.max(missed.revision, position + 1)), missed.atMs);
    });
  }
  #evaluateUnresumedWatch(group: WatchGroup, ended: EndedWatch, endMs: number): PendingResumption {
    return createPendingResumption(ended, evaluateUnresumed(group, ended, { endMs, revision: this.#commits.newestRevision }));
  }
}

function createPendingResumption(
  ended: EndedWatch,
  { after, through, decide }: PendingVerdict,
  measure: (events: MatchingEvents) => void = () => {},
): PendingResumption {
  const { opening: watch, end, successor } = ended;
  const { scope } = watch;
  return {
    query: scope !== undefined && through > after ? { scope, after, through } : undefined,
    conclude: (events = NO_EVENTS) => {
      measure(events);
      const verdict = scope === undefined ? notJudged("its keys are too long for the journal") : decide(events);
      return { watch, endedMs: end.atMs, fault: end.fault, resumedMs: successor?.opening.atMs, verdict };
    },
  };
}
