/** Counters for metrics; they only grow. */
export interface MemberCounters {
  leaderChanges: number;
  proposalsCommitted: number;
  proposalsApplied: number;
  snapshotsSent: number;
  snapshotsInstalled: number;
  /** Times that the stored state was found damaged while the member ran. */
  statesLost: number;
  /** Expired leases that this member revoked as the leader. */
  leasesExpired: number;
  checkpoints: number;
  turns: number;
}

export const newCounters = (): MemberCounters => ({
  leaderChanges: 0,
  proposalsCommitted: 0,
  proposalsApplied: 0,
  snapshotsSent: 0,
  snapshotsInstalled: 0,
  statesLost: 0,
  leasesExpired: 0,
  checkpoints: 0,
  turns: 0,
});
