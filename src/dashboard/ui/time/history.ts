import { computed, signal } from "@preact/signals";
import type { Change, HistoryPage } from "../../server/history/index.ts";
import { fetchJson } from "../api.ts";
import { failedRead, isTemporary, known, LOADING, type Read, readValue } from "../parts/read.ts";
import { sleep } from "../parts/sleep.ts";

/** Changes that the page keeps; a busy cluster writes more in an hour. The oldest ones go first. */
const KEPT_MAX = 20_000;
const EVERY_MS = 1_000;

/** `notBeforeMs` is the latest time that this or an earlier change has. Only `atMs` is exact. */
export type OrderedChange = Change & { readonly notBeforeMs: number };

export interface LoadedHistory {
  readonly oldest: number;
  readonly newest: number;
  readonly changes: readonly OrderedChange[];
  /** This is false while there is more to read, in which case `newest` is not the current revision. */
  readonly isWhole: boolean;
}
export const history = signal<Read<LoadedHistory>>(LOADING);
export const loadedChanges = computed(() => readValue(history.value)?.changes ?? []);

/** Reads what the store remembers, and then what is new, while the page is open. */
export function followHistory(): () => void {
  let isOver = false;
  const turn = async (): Promise<void> => {
    while (!isOver) {
      try {
        const had = readValue(history.value);
        const page = await fetchJson<HistoryPage>(`/trimast/history?from=${had === undefined ? 1 : had.newest + 1}`);
        if (isOver) return;
        // If a compaction has removed changes that the page never saw, the older ones would suggest a complete list.
        history.value = known(grown(had !== undefined && page.oldest > had.newest + 1 ? undefined : had, page));
        if (page.next !== undefined) continue;
      } catch (error) {
        history.value = failedRead(error as Error, history.value);
        if (!isTemporary(error as Error)) return;
      }
      await sleep(EVERY_MS);
    }
  };
  void turn();
  return () => {
    isOver = true;
  };
}

function grown(had: LoadedHistory | undefined, { oldest, newest, changes, next }: HistoryPage): LoadedHistory {
  const reached = next === undefined ? newest : next - 1;
  const all = [...(had?.changes ?? []), ...withTimes(changes, had?.changes.at(-1)?.notBeforeMs ?? 0)];
  const kept = all.slice(-KEPT_MAX);
  const first = kept.length < all.length ? (kept[0]?.revision ?? oldest) : (had?.oldest ?? oldest);
  return { oldest: first, newest: reached, changes: kept, isWhole: next === undefined };
}

function withTimes(changes: readonly Change[], lastMs: number): readonly OrderedChange[] {
  let notBeforeMs = lastMs;
  return changes.map((change) => {
    notBeforeMs = Math.max(notBeforeMs, change.atMs);
    return { ...change, notBeforeMs };
  });
}

/** The store keeps no times, so a revision has an exact one only if its object states it. */
export function describeTimeOf(revision: number): string {
  const changes = loadedChanges.value;
  const change = changes[firstFrom(changes, revision + 1) - 1];
  if (change?.revision === revision && change.atMs > 0) return new Date(change.atMs).toLocaleTimeString();
  return change?.notBeforeMs ? `not before ${new Date(change.notBeforeMs).toLocaleTimeString()}` : "at an unknown time";
}
/** Index of the first change that is not before the revision. */
export function firstFrom(changes: readonly Change[], revision: number): number {
  let [low, high] = [0, changes.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((changes[middle] as Change).revision < revision) low = middle + 1;
    else high = middle;
  }
  return low;
}

export const namespaces = computed(() => [...new Set(loadedChanges.value.map((c) => c.namespace))].filter((n) => n !== "").sort());
