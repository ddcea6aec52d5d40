/** The store as one master has it. */
export interface StoreFrame {
  readonly atMs: number;
  readonly revision: number;
  /** Everything before it is forgotten. */
  readonly compactedRevision: number;
  readonly keys: number;
  readonly bytes: number;
  /** What a compaction now would keep. */
  readonly liveBytes: number;
  /** Size at which writes are refused. */
  readonly quotaBytes: number;
  readonly walBytes: number;
  readonly leases: number;
  readonly watches: {
    readonly streams: number;
    readonly watchers: number;
    /** Counts the watchers that have not been sent all that happened. */
    readonly late: number;
    /** This is the distance of the slowest one. */
    readonly revisionsBehind: number;
  };
}
