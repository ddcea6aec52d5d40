// Counts how many requests an injected fault has affected (its "hits"), so that a fault such as "fail three writes"
// stops in time.

/** Holds the counters of one fault. Masters (control-plane processes) share them, because a client may send requests to any of them. */
export interface FaultCounters {
  readonly isShared: boolean;
  /** The counts can be assigned only if they are not shared. */
  hits: number;
  /** Counts the matching writes that succeeded, for faults that let the first few writes pass. */
  stored: number;
  /** Counts a hit, unless `max` has been reached. */
  claimHit(max: number): boolean;
  /** Counts a single hit for all the watches that are open when the fault is set, even across masters. */
  countOpenWatches(): void;
  countStored(): void;
  close(): void;
}

/** Keeps the counters in memory, for a fault that is set in only one process. */
export class LocalFaultCounters implements FaultCounters {
  readonly isShared = false;
  hits = 0;
  stored = 0;

  claimHit(max: number): boolean {
    if (this.hits >= max) return false;
    this.hits++;
    return true;
  }
  countOpenWatches(): void {
    this.hits++;
  }
  countStored(): void {
    this.stored++;
  }
  close(): void {}
}

/** Locates the file in which masters share the counters. `seat` is the zero-based index of this master's slot in it. */
export interface SharedCountersLocation {
  readonly file: string;
  readonly seat: number;
}
