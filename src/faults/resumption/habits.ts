import { UNUSED_WATCH_MS } from "./limits.js";
import type { MatchingEvents } from "./matching.js";
import type { EndedWatch, WatchOpening } from "./watch.js";

const toClientKey = ({ side, user, agent }: WatchOpening): string => JSON.stringify([side, user, agent]);
const toScopeKey = (opening: WatchOpening): string => JSON.stringify([toClientKey(opening), opening.resource, opening.selection]);
const increment = (counts: Map<string, number>, key: string): void => void counts.set(key, (counts.get(key) ?? 0) + 1);

/** A watch whose client missed these events. */
interface Gap {
  readonly watch: WatchOpening;
  readonly events: MatchingEvents;
}

/**
 * Recognizes clients that use watches as a test suite does: they close a healthy watch, and later start a new one that does not continue
 * it. If a fault ends such a watch, its test may finish before the watch is resumed, and the missed events then belong to no test.
 */
export class WatchHabits {
  /** Maps each client, and each of its scopes, to the revision that its last closed watch had reached. */
  readonly #closedAtRevision = new Map<string, number>();
  readonly #freshStartCounts = new Map<string, number>();

  addVoluntaryClose(watch: EndedWatch): void {
    if (watch.firstEvent === undefined && watch.end.atMs - watch.opening.atMs < UNUSED_WATCH_MS) return;
    const { caughtUpRevision } = watch.progressAt(watch.end.atMs);
    for (const key of [toClientKey(watch.opening), toScopeKey(watch.opening)]) this.#closedAtRevision.set(key, caughtUpRevision);
  }

  addOpening(opening: WatchOpening): void {
    for (const key of [toClientKey(opening), toScopeKey(opening)]) {
      const revision = this.#closedAtRevision.get(key);
      this.#closedAtRevision.delete(key);
      if (revision !== undefined && (opening.after === undefined || opening.after > revision)) increment(this.#freshStartCounts, key);
    }
  }

  /**
   * Returns the gaps that may be the end of a test. That is a rare coincidence, so a client needs at least as many fresh starts as gaps.
   * If its short watches have other keys, only missed deletions are explained: they may be a test's cleanup.
   */
  findExplained(gaps: readonly Gap[]): ReadonlySet<Gap> {
    const gapCounts = new Map<string, number>();
    for (const { watch } of gaps) for (const key of [toClientKey(watch), toScopeKey(watch)]) increment(gapCounts, key);
    const isHabit = (key: string): boolean => (this.#freshStartCounts.get(key) ?? 0) >= (gapCounts.get(key) ?? 0);
    const isCleanup = ({ all, deletions }: MatchingEvents): boolean => all.count === deletions.count;
    return new Set(gaps.filter(({ watch, events }) => isHabit(toScopeKey(watch)) || (isCleanup(events) && isHabit(toClientKey(watch)))));
  }
}
