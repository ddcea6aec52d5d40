/**
 * The timeouts of a member of the etcd-compatible store that depend on the network latency to its peers. They are all derived from the
 * Raft election timeout, which operators raise for slow networks.
 */
export interface MemberTimeouts {
  /** The timeout for a client request. As in etcd, it is 5 s for queues and disk, plus two election timeouts. */
  readonly requestMs: number;
  /** A ReadIndex request is sent again if it gets no response for this long. etcd uses 500 ms. */
  readonly readRetryMs: number;
  /** The timeout for another member's answer to a connection attempt, a handshake or an RPC. */
  readonly answerMs: number;
  /**
   * A link (a connection to a peer) is closed after this much silence from the peer. Losing the link to the leader triggers an election,
   * so this must exceed the longest randomized election timeout.
   */
  readonly linkSilenceMs: number;
  /** A snapshot transfer is aborted if the receiver does not respond for this long. */
  readonly snapshotStallMs: number;
  /**
   * Before a membership change, the store checks that enough members are healthy. A member counts as healthy only if it has been
   * connected for at least this long. etcd uses 5 s.
   */
  readonly memberHealthyMs: number;

  // Lease renewals bypass the Raft log, so a leader that has been deposed without knowing it could go on renewing leases. A leader
  // therefore confirms its leadership first, with a heartbeat that a majority acknowledges. The next two values limit that heartbeat's age.

  /**
   * The hard limit: the leader never renews a lease if its last acknowledged heartbeat is older than this. A new leader extends every
   * lease by this time, to cover the renewals that the deposed leader may still grant.
   */
  readonly leaseWordMs: number;
  /**
   * The limit for the fast path: if the last acknowledged heartbeat is this fresh, the leader renews a lease without waiting for another.
   * For this long, a deposed leader may thus renew a lease that the new leader has revoked. etcd's window is three heartbeat intervals.
   */
  readonly leaseFreshMs: number;

  /** The revocation of an expired lease is proposed again if it has not been applied after this long. etcd uses 3 s. */
  readonly leaseRetryMs: number;
  /**
   * A member counts as sick (running, but unable to serve) if it has not heard from a leader, or has lagged behind the leader, for this
   * long. If only the leader had failed, the other members would normally have elected a new one by then.
   */
  readonly sickMs: number;
  /** The longest break in leadership that counts as an ordinary election. After a longer break, the quorum counts as lost. */
  readonly quorumBreakMs: number;
  /** A write to the WAL that takes longer than this counts as a disk stall. */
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
