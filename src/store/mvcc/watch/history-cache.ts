import { HISTORY_CACHE_BYTES_MAX, HISTORY_CACHE_PARTS_MAX } from "../limits.ts";
import type { HistoryPart } from "./history.ts";
import type { Watcher } from "./stream.ts";

type Position = Pick<Watcher, "historyName" | "next">;
const nameOf = ({ historyName, next }: Position): string => `${historyName}@${next}`;

/** The parts of history that were read since the store last changed. Watchers that catch up from the same revision share them. */
export class HistoryCache {
  readonly #parts = new Map<string, HistoryPart>();
  #bytes = 0;

  get(position: Position): HistoryPart | undefined {
    return this.#parts.size === 0 ? undefined : this.#parts.get(nameOf(position));
  }

  add(position: Position, part: HistoryPart): void {
    const name = nameOf(position);
    const bytes = name.length + part.bytes;
    if (this.#parts.size >= HISTORY_CACHE_PARTS_MAX || this.#bytes + bytes > HISTORY_CACHE_BYTES_MAX) this.clear();
    this.#parts.set(name, part);
    this.#bytes += bytes;
  }

  /** Drops a part that is larger than the limit. */
  trim(): void {
    if (this.#bytes > HISTORY_CACHE_BYTES_MAX) this.clear();
  }

  clear(): void {
    if (this.#parts.size > 0) this.#parts.clear();
    this.#bytes = 0;
  }
}
