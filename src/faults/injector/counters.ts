// Counts how many requests an injected fault has affected (its "hits"), so that a fault such as "fail three writes" ends after
// the third one.

/** Holds the counters of one fault. */
export interface FaultCounters {
  /** True if several masters (control-plane processes) share the counters, because a client may send its requests to any of them. */
  readonly isShared: boolean;
  /** The number of hits so far. Callers may assign to `hits` and `skippedWrites` only if `isShared` is false. */
  hits: number;
  /** Some faults let the first few matching writes be stored before they hit. This counts those writes. */
  skippedWrites: number;
  /** Counts a hit and returns true, or returns false if there have been `max` hits already. */
  claimHit(max: number): boolean;
  /** Counts the watches that are open when the fault is injected. Together they count as one hit, even across masters. */
  countHitOnOpenWatches(): void;
  countSkippedWrite(): void;
  close(): void;
}

/** Keeps the counters in memory, for a fault that is set in only one process. */
export class LocalFaultCounters implements FaultCounters {
  readonly isShared = false;
  hits = 0;
  skippedWrites = 0;

  claimHit(max: number): boolean {
    if (this.hits >= max) return false;
    this.hits++;
    return true;
  }
  countHitOnOpenWatches(): void {
    this.hits++;
  }
  countSkippedWrite(): void {
    this.skippedWrites++;
  }
  close(): void {}
}

/** Tells a master where to find the shared counters. */
export interface SharedCountersLocation {
  /** The path of the file in which the masters share the counters. */
  readonly file: string;
  /** The zero-based index that identifies this master in the file. */
  readonly seat: number;
}
