import type { Index, MemberId, Term } from "../../lib/base/index.ts";
import type { RaftLog } from "./log.ts";
import type { Outbox } from "./outbox.ts";
import type { Peer } from "./progress.ts";
import type { Ballot } from "./quorum.ts";
import type { Floor, HardState, LogPosition, Membership, Proposal, RaftConfig, RaftStatus, SnapshotMeta } from "./types.ts";

/** Deliberate bugs for the simulator's canaries only: its checkers must catch each of them. */
export interface Faults {
  readonly persistedWithoutTerm?: boolean;
  readonly readJoinsSentRound?: boolean;
  readonly readBeforeOwnCommit?: boolean;
  readonly commitOldTerm?: boolean;
  readonly ackBeforePersist?: boolean;
  readonly grantAnyLog?: boolean;
  readonly changesUnserialised?: boolean;
  readonly ownVoteIgnoresFloor?: boolean;
  readonly lossesUnlimited?: boolean;
  readonly objectionKeepsVote?: boolean;
  readonly revealedLossIgnored?: boolean;
  readonly anyCandidateHasWholeTerm?: boolean;
}

/** A read that the leader must confirm: its own, or one that a follower forwarded. */
export interface PendingRead {
  readonly from: MemberId;
  readonly context: number;
}

export interface ReadRound {
  readonly round: number;
  /** Commit index when the round's heartbeats were sent. */
  readonly index: Index;
  readonly sentAt: number;
  readonly reads: PendingRead[];
}

export interface LeaderReads {
  /** Waiting for the term's first commit. Before it, the commit index may be behind what the previous leader acknowledged. */
  readonly parked: PendingRead[];
  /** Waiting for the next round. */
  waiting: PendingRead[];
  /** Sent and not confirmed, oldest first. */
  readonly rounds: ReadRound[];
  /** Number of reads in all three lists. */
  count: number;
}

export interface Transfer {
  readonly isEager?: boolean;
  readonly to: MemberId;
  readonly endsAt: number;
  sent: boolean;
}

export interface Leading {
  readonly kind: "leader";
  readonly peers: Map<MemberId, Peer>;
  /** Index of the empty entry that opened the term. */
  readonly opened: Index;
  heartbeatAt: number;
  heartbeatDue: boolean;
  quorumCheckAt: number;
  transfer: Transfer | null;
  /** A timeoutNow was sent in this term: its receiver may win an election within our lease. */
  leaseVoid: boolean;
  leaseUntil: number;
  /** Newest membership entry that was appended and not applied, or 0. */
  pendingChange: Index;
  uncommittedBytes: number;
  /** Forwarded proposals that cannot be appended yet, oldest first. */
  held: Proposal[];
  heldBytes: number;
  readonly reads: LeaderReads;
  /**
   * Index of our own removal, once applied: we keep leading until a majority of the others knows that it is committed. 0 if we are not
   * removed.
   */
  leaving: Index;
  /** False only while a single voter's vote for itself is not durable: no message of its term may be sent before. */
  termDurable: boolean;
}

export type RoleState =
  | { readonly kind: "follower" }
  /** `election` holds the votes so far, if this member has been a candidate in the current term. */
  | { readonly kind: "preCandidate"; readonly votes: Map<MemberId, Ballot>; readonly election: Map<MemberId, Ballot> | undefined }
  | { readonly kind: "candidate"; readonly votes: Map<MemberId, Ballot> }
  | Leading;

export interface State {
  readonly id: MemberId;
  readonly config: RaftConfig;
  readonly faults: Faults;
  readonly log: RaftLog;
  readonly out: Outbox;
  /** Ticks since the start. */
  now: number;
  term: Term;
  vote: MemberId;
  leader: MemberId;
  role: RoleState;
  membership: Membership;
  /** Tick of the next campaign; Infinity at the leader. */
  campaignAt: number;
  /** This member's current election timeout, in [electionTicks, 2 x electionTicks). */
  electionTimeoutTicks: number;
  /** Tick of the leader's last message. */
  heardAt: number;
  /** With lease reads: no votes before this tick. A restarted member does not know which lease it granted. */
  noVotesBefore: number;
  lostElections: number;
  /** Up to here our log is known to match the current leader's. */
  verified: Index;
  installing: SnapshotMeta | null;
  isStateLost: boolean;
  isDiskStalled: boolean;
  /** The round-trip time to a majority, as the host last measured it. */
  roundTripTicks: number;
  floor: Floor | undefined;
  /** True if the floor was raised or cleared in this step. */
  floorWriteDue: boolean;
  /** The request that lowers a floor without an index: its context (0 before the first), and the tick of the next try. */
  floorRequest: { readonly context: number; readonly notBefore: number };
  /** The end of the log when this process last stopped leading. It is never stored, because a leader sends entries that it may lose in a crash. */
  logEndAtStepDown: LogPosition | undefined;
  readonly forwardedReads: Set<number>;
  /** Newest read round. Never reused, not even in a later term, so that a late answer cannot confirm a newer round. */
  round: number;
  /** The last hard state given to persist. */
  written: HardState;
  /** A changed commit index alone is written once per heartbeat, not once per batch. */
  commitWriteDue: boolean;
  /** Set from the commit of the membership entry at `change` until a commit index that covers it is durable. */
  commitSync: { readonly change: Index; isRequested: boolean } | null;
  reported: RaftStatus;
}

export const isVoter = (s: State, id: MemberId): boolean => s.membership.voters.includes(id);
export const isAlone = (s: State): boolean => s.membership.voters.length === 1 && s.membership.voters[0] === s.id;
export const mayApply = (s: State): boolean => s.installing === null && !s.isStateLost && s.commitSync === null;
