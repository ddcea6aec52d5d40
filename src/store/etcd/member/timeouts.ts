/**
 * The timeouts of a store member that depend on the latency to its peers. The operator expresses that latency through
 * the election timeout.
 */
export interface MemberTimeouts {
  /** Timeout for a client request. As in etcd, it is 5 s for queues and disk, plus two election timeouts. */
  readonly requestMs: number;
  /** After this long without a response to a ReadIndex request, another one is sent. etcd uses 500 ms. */
  readonly readRetryMs: number;
  /** Timeout for a dial, a handshake, or a call to another member. */
  readonly answerMs: number;
  /** A peer connection that is idle for this long is closed. That starts an election, so this must exceed the longest election timeout. */
  readonly linkSilenceMs: number;
  /** A snapshot transfer is aborted if the receiver does not respond for this long. */
  readonly snapshotStallMs: number;
  /** A member that was not connected for this long does not count as healthy when a membership change is checked. etcd uses 5 s. */
  readonly memberHealthyMs: number;
  /**
   * How long a confirmation of leadership stays valid for lease renewals. The leader confirms it with a heartbeat round,
   * and grants a renewal only if that round started at most this long ago. A new leader extends every lease by as much.
   */
  readonly leaseWordMs: number;
  /**
   * If leadership was confirmed within this time, leases are renewed without a new heartbeat round. A deposed leader
   * may thus renew an already revoked lease for this long, but no lease expires early. etcd allows three heartbeats.
   */
  readonly leaseFreshMs: number;
  /** Delay before the revocation of an expired lease is proposed again, if it has not been applied. etcd uses 3 s. */
  readonly leaseRetryMs: number;
  /** A member is unhealthy after this long without its leader, or lagging behind it. A healthy majority has elected a new leader by then. */
  readonly sickMs: number;
  /** After this long without a leader, the quorum counts as lost. */
  readonly quorumBreakMs: number;
  /** A log write that takes longer than this counts as a disk stall. */
  readonly diskStallMs: number;
}

export function deriveTimeouts({ electionMs }: { readonly electionMs: number }): MemberTimeouts {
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
