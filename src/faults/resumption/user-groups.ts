import { encodeJson } from "../../lib/base/index.ts";
import type { ClientEvent, ReadCoverage, Scope } from "../table/index.ts";
import { WatchGroup } from "./group.ts";
import { SCOPES_PER_USER_MAX } from "./limits.ts";
import { covers, isSingleKey, overlaps } from "./scope.ts";
import type { EndedWatch, FaultSpan, WatchOpening } from "./watch.ts";

// A chaos test checks in the servers' request logs that clients resume their watches correctly after a fault. A client resumes an ended
// watch by opening a new one, the successor. The protocols do not link the two watches, so the check has to infer the pairs.
//
// A successor has the same authenticated user and the same scope (key range and selectors) as the ended watch. This file therefore sorts
// one user's watches into a `WatchGroup` for each scope, and each group pairs its own watches. The groups also get the user's reads,
// because a client may catch up by reading the watched keys again.
//
// A `WatchOpening` is the logged request that opened a watch. A group's scope is that of its first such request, `firstOpening`.

/** Holds the watch groups of one user. */
export class UserGroups {
  readonly #byScope = new Map<string, WatchGroup>();
  /** The groups that watch exactly one key, by that key. A read of a single key is passed only to these groups. */
  readonly #bySingleKey = new Map<string, WatchGroup[]>();

  get all(): readonly WatchGroup[] {
    return [...this.#byScope.values()];
  }

  /** Returns the group for a new watch, or undefined if the watch needs a new group and the user has too many already. */
  getOrCreate(opening: WatchOpening, faults: () => readonly FaultSpan[]): WatchGroup | undefined {
    // The log omits a scope whose keys are too long. Such watches are grouped by resource and `selection` (namespace and filters).
    const key = encodeJson(opening.scope ?? [opening.resource, opening.selection]);
    if (!this.#byScope.has(key) && this.#byScope.size < SCOPES_PER_USER_MAX) this.#add(key, new WatchGroup(opening, faults));
    return this.#byScope.get(key);
  }

  /**
   * Passes a read to the groups whose keys it overlaps, and tells each whether the read covered all of the group's keys. `isPartial` is
   * true if a limit or a filter may have omitted keys from the response.
   */
  recordRead(event: ClientEvent, { scope: readScope, revision, isPartial }: ReadCoverage): void {
    // An etcd read has `isPaged` if it has a limit and a fixed revision, which is taken for a later page of a list.
    const isLaterEtcdPage = event.kind === "read" && event.isPaged === true && event.side === "store";
    for (const group of this.#candidatesForRead(readScope)) {
      const watchedScope = group.firstOpening.scope;
      if (watchedScope === undefined || !overlaps(readScope, watchedScope)) continue;

      // A later page starts in the middle of the listed range. Assume that the earlier pages covered the watched keys before that point.
      const scopeReadSoFar = isLaterEtcdPage ? { ...readScope, start: watchedScope.start } : readScope;
      const isComplete = !isPartial && covers(scopeReadSoFar, watchedScope);
      group.reads.add({ atMs: event.atMs, revision, ...(!isComplete && { isPartial: true }) });
    }
  }

  /**
   * Marks the ended watches that the client may have replaced with a watch of another scope. For example, a client that watched "/a/b"
   * may come back with a watch of "/a/". The first watch then never gets a successor, but the client must not be blamed for that.
   */
  markPossiblyReplaced(): void {
    const groups = this.all;
    for (const watch of groups.flatMap(({ awaitingSuccessor }) => awaitingSuccessor))
      if (groups.some((group) => mayHoldReplacement(group, watch))) watch.mayHaveBeenReplaced = true;
  }

  /** Removes the groups that have no open watch and nothing left to pair. */
  dropIdle(): void {
    const active = [...this.#byScope].filter(([, group]) => !group.isIdle);
    this.#byScope.clear();
    this.#bySingleKey.clear();
    for (const [key, group] of active) this.#add(key, group);
  }

  #add(key: string, group: WatchGroup): void {
    const { scope } = group.firstOpening;
    this.#byScope.set(key, group);
    if (scope !== undefined && isSingleKey(scope))
      this.#bySingleKey.set(scope.start, [...(this.#bySingleKey.get(scope.start) ?? []), group]);
  }

  #candidatesForRead(scope: Scope): Iterable<WatchGroup> {
    return isSingleKey(scope) ? (this.#bySingleKey.get(scope.start) ?? []) : this.#byScope.values();
  }
}

/**
 * Returns whether the group has a watch that may have replaced the ended one. Such a watch has overlapping keys, and is unpaired: it is
 * not known to be the successor of any watch. It must also have been opened after the client lost the ended watch.
 */
function mayHoldReplacement(group: WatchGroup, endedWatch: EndedWatch): boolean {
  const groupScope = group.firstOpening.scope;
  const endedScope = endedWatch.opening.scope;
  if (groupScope === undefined || endedScope === undefined) return false;
  // A server may notice a disconnection late, so this uses the earliest time at which the client may have reopened the watch.
  const hasLaterUnpairedWatch = group.lastUnpairedOpeningMs >= endedWatch.end.earliestReopenMs;
  return hasLaterUnpairedWatch && overlaps(groupScope, endedScope);
}
