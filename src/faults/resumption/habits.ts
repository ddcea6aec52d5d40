import type { MatchingEvents } from "./matching.js";
import type { EndedWatch, WatchOpening } from "./watch.js";

const toClientKey = ({ side, user, agent }: WatchOpening): string => JSON.stringify([side, user, agent]);
const toScopeKey = (opening: WatchOpening): string => JSON.stringify([toClientKey(opening), opening.resource, opening.selection]);

/**
 * Recognizes clients that use watches as a test suite does: they close a healthy watch, and later start a new one that does not continue
 * it. If a fault ends such a watch, its test may finish before the watch is resumed, and the missed events then belong to no test.
 */
export class WatchHabits {
  /** Maps each client, and each of its scopes, to the revision that its last closed watch had reached. */
  readonly #closedAtRevision = new Map<string, number>();
  readonly #startsAfresh = new Set<string>();

  addVoluntaryClose(watch: EndedWatch): void {
    const { caughtUpRevision } = watch.progressAt(watch.end.atMs);
    for (const key of [toClientKey(watch.opening), toScopeKey(watch.opening)]) this.#closedAtRevision.set(key, caughtUpRevision);
  }

  addOpening(opening: WatchOpening): void {
    for (const key of [toClientKey(opening), toScopeKey(opening)]) {
      const revision = this.#closedAtRevision.get(key);
      this.#closedAtRevision.delete(key);
      if (revision !== undefined && (opening.after === undefined || opening.after > revision)) this.#startsAfresh.add(key);
    }
  }

  /** If the client's short watches have other keys, only missed deletions are explained: they may be a test's cleanup. */
  mayExplain(opening: WatchOpening, missed: MatchingEvents): boolean {
    const isCleanup = missed.all.count === missed.deletions.count;
    return this.#startsAfresh.has(toScopeKey(opening)) || (isCleanup && this.#startsAfresh.has(toClientKey(opening)));
  }
}
