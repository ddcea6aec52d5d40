/** Every wait of a member that depends on how far away the others are. The election timeout is what the operator has said about that. */
export interface Times {
  /** etcd: 5 s for queues and disk, plus two elections. */
  readonly requestMs: number;
  /** A read round without an answer is joined by another one. etcd: 500 ms. */
  readonly readRetryMs: number;
  /** For a dial, a hello, or a call to another member. */
  readonly answerMs: number;
  /** A link on which nothing arrives for so long is closed. That starts an election, so it must outlast the longest election timeout. */
  readonly linkSilenceMs: number;
  /** A snapshot is given up when its receiver has not answered anything for so long. */
  readonly snapshotStallMs: number;
  /** A member that was not connected for this long is not counted on in a change of membership. etcd: 5 s. */
  readonly memberHealthyMs: number;
  /** A renewal is granted at most so long after the round that confirmed the leader began. The next leader adds as much to every lease. */
  readonly leaseWordMs: number;
  /**
   * A leader that a majority confirmed so short ago renews without a round. Should another one lead by now, a lease still ends no earlier
   * than was said; one that was revoked there may be renewed here for this long. etcd allows three heartbeats.
   */
  readonly leaseFreshMs: number;
  /** Until an unanswered revoke is proposed again. etcd: 3 s. */
  readonly leaseRetryMs: number;
  /** A member is sick after so long without its leader, or behind it. A healthy majority has elected a new leader by then. */
  readonly sickMs: number;
  /** So long without a leader is a loss of the quorum, and no longer an election. */
  readonly quorumBreakMs: number;
  /** A write of the log that takes longer is a stall. */
  readonly diskStallMs: number;
}

export function timesOf({ electionMs }: { readonly electionMs: number }): Times {
  return {
    requestMs: 5_000 + 2 * electionMs,
    readRetryMs: electionMs / 2,
    answerMs: Math.max(3_000, 3 * electionMs),
    linkSilenceMs: Math.max(5_000, 3 * electionMs),
    snapshotStallMs: Math.max(10_000, 5 * electionMs),
    memberHealthyMs: Math.max(5_000, electionMs),
    leaseWordMs: electionMs,
    leaseFreshMs: Math.min(100, electionMs / 2),
    leaseRetryMs: Math.max(3_000, 3 * electionMs),
    sickMs: 2 * electionMs,
    quorumBreakMs: 5 * electionMs,
    diskStallMs: electionMs,
  };
}
