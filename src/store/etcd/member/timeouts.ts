/**
 * The timeouts of a member of the etcd-compatible store that depend on the network latency to its peers. They are all derived from the
 * Raft election timeout, which operators raise for slow networks.
 */
export interface MemberTimeouts {
  /** The timeout for a client request. As in etcd, it is 5 s for queues and disk, plus two election timeouts. */
  readonly requestMs: number;
  /** A ReadIndex request is sent again if it gets no response for this long. etcd uses 500 ms. */
  readonly readRetryMs: number;
  /** How long to wait for another member to answer a connection attempt, a handshake or a call. */
  readonly answerMs: number;
  /**
   * The idle timeout of a link (a connection to a peer): the link is closed if the peer is silent for this long. Losing the link to the
   * leader triggers an election, so this must exceed the longest randomized election timeout.
   */
  readonly linkSilenceMs: number;
  /** A snapshot transfer is aborted if the receiver does not respond for this long. */
  readonly snapshotStallMs: number;
  /**
   * When a membership change is checked, a member counts as healthy only if it has been connected for at least this long. etcd uses 5
   * s.
   */
  readonly memberHealthyMs: number;

  // Before the leader renews an etcd lease, it confirms that it is still the leader, by a round of heartbeats that a majority must
  // acknowledge. The next two values limit the age of that confirmation, measured from the start of the round.

  /**
   * The hard limit: a renewal is never granted on an older confirmation, even if it was obtained for this very renewal. That can happen
   * if the process was paused during the round. A deposed leader may therefore grant renewals for this long. So that it still keeps its
   * word to those clients, a new leader extends every lease by the same amount.
   */
  readonly leaseWordMs: number;
  /**
   * A much shorter limit, for an optimization: while the previous confirmation is this fresh, a renewal reuses it and skips the round.
   * For this long, a deposed leader may renew a lease that was already revoked, but no lease expires early. etcd allows three heartbeat
   * intervals.
   */
  readonly leaseFreshMs: number;

  /** The revocation of an expired lease is proposed again if it has not been applied after this long. etcd uses 3 s. */
  readonly leaseRetryMs: number;
  /**
   * A member considers itself sick (unhealthy) if it has not heard from a leader, or has lagged behind the leader, for this long. A
   * healthy majority would have elected a new leader by then.
   */
  readonly sickMs: number;
  /** After this long without a leader, the quorum counts as lost. A shorter break counts as an ordinary election. */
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
