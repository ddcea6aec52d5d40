import type { ClientEvent, ReadCoverage, Scope } from "../table/index.js";
import { WatchGroup } from "./group.js";
import { SCOPES_PER_USER_MAX } from "./limits.js";
import { covers, isSingleKey, overlaps } from "./scope.js";
import type { EndedWatch, WatchOpening } from "./watch.js";

// Part of the check that clients resume their watches correctly after a fault. The check pairs each ended watch with its successor, the
// new watch that resumes it. It tracks reads too, because a client may catch up by reading the watched keys again.

/** Groups one user's watches by their scope (key range and selectors), because a watch is resumed by one with the same scope. */
export class UserGroups {
  readonly #byScope = new Map<string, WatchGroup>();
  /** With this index, a read of a single key need not be compared with every group. */
  readonly #bySingleKey = new Map<string, WatchGroup[]>();

  get all(): readonly WatchGroup[] {
    return [...this.#byScope.values()];
  }

  /** Returns undefined if the watch needs a new group, and the user has too many already. */
  getOrCreate(opening: WatchOpening): WatchGroup | undefined {
    // The scope is absent if its keys were too long to be recorded.
    const key = JSON.stringify(opening.scope ?? [opening.resource, opening.selection]);
    if (!this.#byScope.has(key) && this.#byScope.size < SCOPES_PER_USER_MAX) this.#add(key, new WatchGroup(opening));
    return this.#byScope.get(key);
  }

  /** Adds a read to each group whose keys it overlaps. */
  recordRead(event: ClientEvent, { scope, revision, isPartial }: ReadCoverage): void {
    const isLaterEtcdPage = event.kind === "read" && event.isPaged === true && event.side === "store";
    for (const group of this.#candidatesForRead(scope)) {
      const watched = group.firstOpening.scope;
      if (watched === undefined || !overlaps(scope, watched)) continue;

      // Each page of an etcd list starts at a later key. Assume that the earlier pages covered the keys before it.
      const readSoFar = isLaterEtcdPage ? { ...scope, start: watched.start } : scope;
      const isComplete = !isPartial && covers(readSoFar, watched);
      group.recordRead({ atMs: event.atMs, revision, ...(!isComplete && { isPartial: true }) });
    }
  }

  /**
   * A client may replace an ended watch with a different one, for example with other selectors. The ended watch is then never resumed,
   * but must not be reported as abandoned.
   */
  markPossiblyReplaced(): void {
    const groups = this.all;
    for (const watch of groups.flatMap(({ awaitingSuccessor }) => awaitingSuccessor))
      if (groups.some((group) => mayHoldReplacement(group, watch))) watch.mayHaveBeenReplaced = true;
  }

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
 * Returns whether the group has a watch that may have replaced the ended one. Such a watch has overlapping keys, was opened after the
 * end, and is unpaired: it is not known to be the successor of any watch.
 */
function mayHoldReplacement({ firstOpening, lastUnpairedOpeningMs }: WatchGroup, { opening, end }: EndedWatch): boolean {
  if (firstOpening.scope === undefined || opening.scope === undefined) return false;
  return lastUnpairedOpeningMs >= end.earliestReopenMs && overlaps(firstOpening.scope, opening.scope);
}
