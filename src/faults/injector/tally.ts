/** The counts of one fault. Masters share them, because a client may spread its requests over all. */
export interface Tally {
  readonly isShared: boolean;
  /** Only a local tally's counts can be assigned. */
  hits: number;
  /** Matching writes that were stored. */
  stored: number;
  /** Counts a hit, unless there are `max` already. */
  claimHit(max: number): boolean;
  /** The watches that are open when the fault is set are one hit, on however many masters. */
  countOpenWatches(): void;
  countStored(): void;
  close(): void;
}

export class LocalTally implements Tally {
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

/** Where masters share a tally. Each has its own `seat`, from 0. */
export interface TallyPlace {
  readonly file: string;
  readonly seat: number;
}
