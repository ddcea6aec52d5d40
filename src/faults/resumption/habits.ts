import { type ClientEvent, concernsLeaseOrEvent } from "../table/index.ts";
import type { MatchingEvents } from "./matching.ts";
import type { EndedWatch, WatchOpening } from "./watch.ts";

const toClientKey = ({ side, user, agent }: ClientEvent): string => JSON.stringify([side, user, agent]);
const toScopeKey = (opening: WatchOpening): string => JSON.stringify([toClientKey(opening), opening.resource, opening.selection]);
/** Controllers write Leases and Events all the time, so such a write says something only about a watch of that resource. */
const toWriteKey = (event: ClientEvent): string => `${toClientKey(event)} ${concernsLeaseOrEvent(event) ? event.resource : ""}`;
const increment = (counts: Map<string, number>, key: string): void => void counts.set(key, (counts.get(key) ?? 0) + 1);

/** A watch whose client missed these events. */
interface Gap {
  readonly watch: WatchOpening;
  readonly events: MatchingEvents;
}

interface VoluntaryClose {
  /** The revision that the watch had reached. */
  readonly revision: number;
  readonly openedMs: number;
  readonly atMs: number;
}

/**
 * Recognizes clients that use watches as a test suite does: they close a healthy watch, and later start a new one that does not continue
 * it. If a fault ends such a watch, its test may finish before the watch is resumed, and the missed events then belong to no test.
 *
 * A watcher that reconnects after a timeout of its own does the same. But the events that a suite misses are its own cleanup and setup,
 * so a fresh start counts only if the client has stored something between the two watches. A test may also clean up before it closes its
 * watch, as with `defer cancel()`. A worker that deletes its jobs looks the same, so that explains only missed deletions.
 */
export class WatchHabits {
  /** Maps each client, and each of its scopes, to the last watch that it closed. */
  readonly #lastCloses = new Map<string, VoluntaryClose>();
  readonly #lastWriteMs = new Map<string, number>();
  readonly #lastDeletionMs = new Map<string, number>();
  readonly #freshStartCounts = new Map<string, number>();

  addWrite(write: Extract<ClientEvent, { readonly kind: "write" }>): void {
    this.#lastWriteMs.set(toWriteKey(write), write.atMs);
    if (write.verb.startsWith("delete") || write.changed.some(({ isGone }) => isGone))
      this.#lastDeletionMs.set(toWriteKey(write), write.atMs);
  }

  addVoluntaryClose(watch: EndedWatch): void {
    const { opening, end } = watch;
    const close = { revision: watch.progressAt(end.atMs).caughtUpRevision, openedMs: opening.atMs, atMs: end.atMs };
    for (const key of [toClientKey(opening), toScopeKey(opening)]) this.#lastCloses.set(key, close);
  }

  addOpening(opening: WatchOpening): void {
    const clientKey = toClientKey(opening);
    const writeKeys = [toWriteKey(opening), toWriteKey({ ...opening, resource: "" })];
    const findLatest = (times: ReadonlyMap<string, number>): number => Math.max(...writeKeys.flatMap((key) => times.get(key) ?? []));
    const [lastWriteMs, lastDeletionMs] = [findLatest(this.#lastWriteMs), findLatest(this.#lastDeletionMs)];
    for (const key of [clientKey, toScopeKey(opening)]) {
      const close = this.#lastCloses.get(key);
      this.#lastCloses.delete(key);
      if (close === undefined || (opening.after !== undefined && opening.after <= close.revision)) continue;
      if (lastWriteMs >= close.atMs || (key === clientKey && lastDeletionMs >= close.openedMs)) increment(this.#freshStartCounts, key);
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
