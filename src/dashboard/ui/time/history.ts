import { computed, signal } from "@preact/signals";
import type { Change, HistoryPage } from "../../server/history/index.js";
import { fetchJson } from "../api.js";

/** Changes that the page keeps; a busy cluster writes more in an hour. The oldest ones go first. */
const KEPT_MAX = 20_000;
const EVERY_MS = 1_000;

export interface LoadedHistory {
  readonly oldest: number;
  readonly newest: number;
  readonly changes: readonly Change[];
  /** This is false while there is more to read, in which case `newest` is not the current revision. */
  readonly isWhole: boolean;
}
export const known = signal<LoadedHistory | undefined>(undefined);
export const failure = signal("");

/** Reads what the store remembers, and then what is new, while the page is open. */
export function followHistory(): () => void {
  let isOver = false;
  const turn = async (): Promise<void> => {
    while (!isOver) {
      try {
        const had = known.value;
        const page = await fetchJson<HistoryPage>(`/trimast/history?from=${had === undefined ? 1 : had.newest + 1}`);
        known.value = grown(had, page);
        failure.value = "";
        if (page.next !== undefined) continue;
      } catch (error) {
        failure.value = (error as Error).message;
      }
      await new Promise((resolve) => setTimeout(resolve, EVERY_MS));
    }
  };
  void turn();
  return () => {
    isOver = true;
  };
}

function grown(had: LoadedHistory | undefined, { oldest, newest, changes, next }: HistoryPage): LoadedHistory {
  const reached = next === undefined ? newest : next - 1;
  const all = [...(had?.changes ?? []), ...withTimes(changes, had?.changes.at(-1)?.atMs ?? 0)];
  const kept = all.slice(-KEPT_MAX);
  const first = kept.length < all.length ? (kept[0]?.revision ?? oldest) : (had?.oldest ?? oldest);
  return { oldest: first, newest: reached, changes: kept, isWhole: next === undefined };
}

/** Some writes do not tell their time: it was between those of their neighbours. */
function withTimes(changes: readonly Change[], lastMs: number): readonly Change[] {
  let atMs = lastMs;
  return changes.map((change) => {
    atMs = Math.max(atMs, change.atMs);
    return { ...change, atMs };
  });
}

/** When a revision was written, as far as its neighbours tell. */
export function timeOf(revision: number): number {
  const changes = known.value?.changes ?? [];
  return changes[Math.max(0, firstFrom(changes, revision + 1) - 1)]?.atMs ?? 0;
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

export const namespaces = computed(() => [...new Set((known.value?.changes ?? []).map((c) => c.namespace))].filter((n) => n !== "").sort());
