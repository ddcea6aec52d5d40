import type { ReadCoverage } from "../table/index.ts";
import { RECENT_READS_MAX } from "./limits.ts";

/** A get, list or range request for the watched keys. It is partial if it may have returned only some of them. */
export interface Read extends Pick<ReadCoverage, "revision" | "isPartial"> {
  readonly atMs: number;
}

/** Holds a client's latest reads of keys that it also watches, because it may catch up by reading them again. */
export class ReadHistory {
  readonly recent: Read[] = [];
  /** Reads up to this time were removed from `recent` to limit its size. */
  droppedUntilMs = Number.NEGATIVE_INFINITY;

  add(read: Read): void {
    if (this.recent.push(read) > RECENT_READS_MAX)
      this.droppedUntilMs = this.recent.splice(0, RECENT_READS_MAX / 2).at(-1)?.atMs ?? read.atMs;
  }
}
