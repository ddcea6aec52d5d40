import type { Bytes, Index, MemberId, Random, Term } from "../../lib/base/index.ts";
import type { Decision } from "./decisions.ts";

/** `data` is opaque to raft, but `membership` entries are counted: only one change may be unapplied at a time. */
export type EntryKind = "command" | "membership" | "empty";

export interface Entry {
  readonly term: Term;
  readonly index: Index;
  readonly kind: EntryKind;
  readonly data: Bytes;
}

/** Voters and learners, both sorted by id. A change takes effect when it is applied (etcd's rule), not when it is appended. */
export interface Membership {
  readonly voters: readonly MemberId[];
  readonly learners: readonly MemberId[];
}

/** One change at a time; `promote` turns a learner into a voter, and `addLearner` a voter into a learner. */
export type MembershipChange =
  | { readonly kind: "addVoter"; readonly member: MemberId }
  | { readonly kind: "addLearner"; readonly member: MemberId }
  | { readonly kind: "promote"; readonly member: MemberId }
  | { readonly kind: "remove"; readonly member: MemberId };

/** What a member must remember across restarts: durable before any message that relies on it is sent. */
export interface HardState {
  readonly term: Term;
  /** NO_MEMBER while this member has not voted in the term. */
  readonly vote: MemberId;
  readonly commit: Index;
}

/** The state after all entries up to `index`. The data itself is transferred outside raft. */
export interface SnapshotMeta {
  readonly index: Index;
  readonly term: Term;
  readonly membership: Membership;
}

export interface LogPosition {
  readonly term: Term;
  readonly index: Index;
}

/** The furthest that a member may have acknowledged before it lost the end of its log. `index` is UNKNOWN_INDEX if only the term is known. */
export interface Floor extends LogPosition {
  /** False if the missing bytes may be a torn write, which was never acknowledged. */
  readonly isProven: boolean;
}

/** A vote that counts only if every voter agrees: the voter may have lost ("doubt") or has lost ("loss") data that the candidate lacks. */
export type Objection = "doubt" | "loss";

/** The rules of an election after a loss. etcd/member/rules.ts describes them. */
export type ElectionRule =
  | "objectionInDoubt"
  | "objectionAfterLoss"
  | "objectionWithoutState"
  | "objectionSpendsVote"
  | "formerLeaderTrusted"
  | "unanimousOverride"
  | "tooManyLosses"
  | "lossRevealed"
  | "floorLowered"
  | "floorReached";

interface Addressed {
  readonly from: MemberId;
  readonly to: MemberId;
  readonly term: Term;
}

export type Message = Addressed &
  (
    | {
        readonly kind: "vote";
        readonly preVote: boolean;
        /** The old leader asked for this election: leases do not prevent it. */
        readonly transfer: boolean;
        readonly lastIndex: Index;
        readonly lastTerm: Term;
        /** True if the candidate led `lastTerm` and still has every entry that it created, so that no log has more of that term. */
        readonly hasWholeTerm?: boolean;
      }
    | {
        readonly kind: "voteAnswer";
        readonly preVote: boolean;
        readonly granted: boolean;
        /** With a refusal: the voter's commit index and the term of that entry; 0 or absent for none. */
        readonly commit?: Index;
        readonly commitTerm?: Term;
        /** Set on a refusal if this objection is the voter's only reason. */
        readonly objection?: Objection;
      }
    | {
        readonly kind: "append";
        readonly prevIndex: Index;
        readonly prevTerm: Term;
        readonly commit: Index;
        readonly entries: readonly Entry[];
      }
    | {
        readonly kind: "appendAccepted";
        /** Everything up to here is durable and equal to the leader's log. */
        readonly match: Index;
      }
    | { readonly kind: "appendRejected"; readonly rejected: Index; readonly hintIndex: Index; readonly hintTerm: Term }
    | {
        readonly kind: "heartbeat";
        readonly commit: Index;
        /** Read-index round that an answer to this heartbeat confirms, 0 for none. */
        readonly round: number;
        /** The follower once acknowledged this index, and has since rejected an append at or before it. */
        readonly acknowledged?: Index;
        /** True if the sender has lost contact with the majority and is stepping down. */
        readonly isLast?: boolean;
      }
    | { readonly kind: "heartbeatAnswer"; readonly round: number }
    /** `context` is the sender's own number for the read; the answer returns it. */
    | { readonly kind: "readIndex"; readonly context: number }
    /** `lastIndex` is the end of the leader's log, for a follower that requests it to lower its floor. */
    | { readonly kind: "readIndexAnswer"; readonly context: number; readonly index: Index; readonly lastIndex?: Index }
    | { readonly kind: "readIndexRefused"; readonly context: number }
    | { readonly kind: "propose"; readonly entries: readonly Proposal[] }
    | { readonly kind: "timeoutNow" }
    | { readonly kind: "snapshot"; readonly snapshot: SnapshotMeta }
  );

export interface Proposal {
  readonly kind: "command" | "membership";
  readonly data: Bytes;
}

export type RaftEvent =
  /** Time passed: `ticks` >= 1. The unit is the host's (TICK_MS); the core only counts. */
  | { readonly kind: "tick"; readonly ticks: number }
  | { readonly kind: "receive"; readonly message: Message }
  | { readonly kind: "propose"; readonly entries: readonly Proposal[] }
  /**
   * The hard state and the entries up to `index` are durable. `term` is that entry's term: without it, a replaced entry could count as
   * durable.
   */
  | { readonly kind: "persisted"; readonly term: Term; readonly index: Index }
  /** A `persist` with `reportsCommit` is durable. `commit` is the commit index in its hard state, or in a later one. */
  | { readonly kind: "commitPersisted"; readonly commit: Index }
  /** Entries up to `index` were applied by the state machine. */
  | { readonly kind: "applied"; readonly index: Index }
  /** The membership entry at `index` was applied; `change` is null when the state machine refused it. */
  | { readonly kind: "membershipApplied"; readonly index: Index; readonly change: MembershipChange | null }
  /** The snapshot named by Effects.installSnapshot is durable and swapped in. */
  | { readonly kind: "snapshotInstalled"; readonly snapshot: SnapshotMeta }
  /** The state machine is damaged. Nothing is applied until a snapshot is installed; a leader hands over. */
  | { readonly kind: "stateLost" }
  /** Entries up to `index` are in a durable checkpoint and may be dropped. */
  | { readonly kind: "compact"; readonly index: Index }
  /** Ask for a linearizable read; the answer comes in Effects.reads or Effects.readsRefused with this number. */
  | { readonly kind: "readIndex"; readonly context: number }
  /** With `isEager`, the transferee is notified right after its last entry is sent, without waiting for the acknowledgement. */
  | { readonly kind: "transferLeadership"; readonly to: MemberId; readonly isEager?: boolean }
  /** A member does not campaign while a log write is stalled: it could raise the term, but never request a vote. */
  | { readonly kind: "diskStalled"; readonly isStalled: boolean }
  /** Reports the round-trip time to a majority. Candidates wait at least twice that long for each other and for their votes. */
  | { readonly kind: "roundTrip"; readonly ticks: number }
  /** Our connection to `peer` closed. If it was the leader, check-quorum no longer protects it from a new election. */
  | { readonly kind: "connectionLost"; readonly peer: MemberId }
  /** The host suspects `peer` before the election timeout, because it has been silent. If it is the leader, this acts like a closed connection. */
  | { readonly kind: "leaderSilent"; readonly peer: MemberId }
  /** A message to `peer` was dropped. */
  | { readonly kind: "unreachable"; readonly peer: MemberId }
  /** The snapshot that Effects.sendSnapshots requested was received completely, or failed. */
  | { readonly kind: "snapshotSent"; readonly peer: MemberId; readonly outcome: "received" | "failed" };

/** What the caller must do, in the order that the fields state. */
export interface Effects {
  /** Written to the log in one batch. The entries replace everything in the log from the first one's index on. */
  readonly persist: {
    readonly entries: readonly Entry[];
    readonly hardState: HardState | null;
    readonly mustSync: boolean;
    /** The commit index covers a change of members, which is applied only after the host has reported `commitPersisted`. */
    readonly reportsCommit?: true;
    /** Present if the floor changed; null means that it was cleared. The host must pass it as `RaftStart.floor` at the next start. */
    readonly floor?: Floor | null;
  } | null;
  /** A leader's appends and heartbeats: may be sent before its own sync (Raft thesis 10.2.1). */
  readonly sendNow: readonly Message[];
  /** Votes and acknowledgements: sent only once `persist` is durable. */
  readonly sendAfterPersist: readonly Message[];
  /** Committed entries that were not returned before, in order. Durable on a quorum; may be applied at once. */
  readonly apply: readonly Entry[];
  /** Reads may be served when everything up to `index` is applied. */
  readonly reads: readonly { readonly context: number; readonly index: Index }[];
  /** Reads without a leader to confirm them; the caller may try again. */
  readonly readsRefused: readonly number[];
  /** Followers that need compacted entries: stream them the newest checkpoint. */
  readonly sendSnapshots: readonly MemberId[];
  /** Replace the state machine by this received snapshot, then report `snapshotInstalled`. Nothing is applied until then. */
  readonly installSnapshot: SnapshotMeta | null;
  /** Set with `installSnapshot` if the log continues the snapshot and must be kept. That happens only after the state was lost. */
  readonly keepsLog?: boolean;
  /** The leader has a different entry at this committed index. The two logs have diverged, and this member must stop. */
  readonly contradicted?: Index;
  /** Entries of `propose` events that were refused, with the reason. */
  readonly refused: readonly { readonly entry: Proposal; readonly why: ProposalRefusal }[];
  /** The decisions of this step, in their order, for a log or a display. It is absent if there were none. */
  readonly decisions?: readonly Decision[];
  /** Leader, term or role changed. */
  readonly status: RaftStatus | null;
}

export type ProposalRefusal =
  | "noLeader" /** not sent to any member: may be kept and proposed again */
  | "transferring"
  | "uncommittedFull"
  | "changePending"
  | "notReady" /** no commit in this term yet */
  | "tooLarge";

export const ROLES = ["follower", "preCandidate", "candidate", "leader"] as const;
export type Role = (typeof ROLES)[number];

export interface RaftStatus {
  readonly role: Role;
  readonly term: Term;
  /** NO_MEMBER while no leader is known. */
  readonly leader: MemberId;
  readonly commit: Index;
  readonly lastIndex: Index;
}

export type Progress =
  | { readonly kind: "probe"; readonly match: Index; readonly next: Index }
  | { readonly kind: "replicate"; readonly match: Index; readonly next: Index; readonly inflight: number }
  | { readonly kind: "snapshot"; readonly match: Index; readonly pending: Index };

/** Times are ticks; the host's tick is TICK_MS = 5 ms. */
/** The members whose votes decide an election. */
export interface Electorate {
  readonly voters: readonly MemberId[];
  /** The voters after the log's unapplied membership change, if there is one. It is "unknown" if there are several. */
  readonly next?: readonly MemberId[] | "unknown" | undefined;
}

export interface RaftConfig {
  readonly id: MemberId;
  readonly random: Random;
  /** A follower that receives nothing from its leader campaigns after [election, 2 x election). etcd: 1000 ms. */
  readonly electionTicks: number;
  /** etcd: 100 ms. */
  readonly heartbeatTicks: number;
  /** While no leader is known: an unanswered candidate tries again after [retry, 2 x retry). */
  readonly leaderlessRetryTicks: number;
  /** Campaign delay after the leader's connection closed: rank x staggerTicks + random below(jitterTicks). */
  readonly staggerTicks: number;
  readonly jitterTicks: number;
  /** Serve reads from the leader's lease, without a round. Off by default: unsafe under clock drift or pauses. Turns fast failover off. */
  readonly leaseReads: boolean;
  readonly limits: RaftLimits;
  /** Returns the change that an entry makes unless it is refused, or null for none. Without this function, elections during a change are stricter. */
  readonly decodeChange?: (entry: Entry) => MembershipChange | null;
  /**
   * If true, a change of members is applied only after its commit is durable, which the host must report with `commitPersisted`. A host
   * needs that if it retires removed members for good.
   */
  readonly syncsChanges?: boolean;
  /** Called when a rule decides. It must not call back into the core. */
  readonly onRule?: ((rule: ElectionRule) => void) | undefined;
}

export interface RaftLimits {
  /** Data of the entries in one append (at least one entry is sent). */
  readonly appendBytesMax: number;
  readonly inflightAppendsMax: number;
  readonly inflightBytesMax: number;
  /** The initial window, which grows with the link's capacity (pace.ts). Default: `inflightBytesMax`. */
  readonly inflightBytesMin?: number;
  /** Proposed and not yet committed at the leader. */
  readonly uncommittedBytesMax: number;
  /** Returned in `apply` and not applied yet. */
  readonly applyBytesMax: number;
  readonly proposalBytesMax: number;
  readonly pendingReadsMax: number;
}

/** What a restart starts from. */
export interface RaftStart {
  readonly hardState: HardState;
  /** Index, term and membership of the durable checkpoint; index 0 for a new cluster. */
  readonly snapshot: SnapshotMeta;
  /** The log after the snapshot, without gaps. */
  readonly entries: readonly Entry[];
  /**
   * Entries that end with the snapshot's own, without gaps. Followers that lack only some of those after the first get them, and no snapshot. Default:
   * none.
   */
  readonly applied?: readonly Entry[];
  /** A new cluster's first start: the member with the lowest id campaigns at once, the others wait for it. */
  readonly firstStart: boolean;
  /** A restarted process: it asks for pre-votes soon instead of waiting for a full election timeout. Not with lease reads. */
  readonly returning?: boolean;
  /** Set if entries may be missing from the end of the log. */
  readonly floor?: Floor | undefined;
  /** True if there is no state machine, as after the event `stateLost`. `snapshot` then only marks the start of the log. */
  readonly isStateLost?: boolean;
}

export interface Raft {
  /** One event; the same events give the same effects. */
  step(event: RaftEvent): Effects;
  /** All events of one loop turn, in order. Messages and writes are combined: one append per peer, one heartbeat per read round. */
  stepAll(events: readonly RaftEvent[]): Effects;
  status(): RaftStatus;
  /** Ticks until the core next needs a `tick` event; Infinity without a pending deadline. */
  ticksUntilDeadline(): number;
  membership(): Membership;
  /**
   * Returns the members whose votes this member would count as a candidate. The result of `createRaft` always has it. It is optional
   * because programs that implement this interface may be older than the method.
   */
  electorate?(): Electorate;
  /** The leader's view of each peer; empty on other members. */
  progress(): ReadonlyMap<MemberId, Progress & { readonly recentlyActive: boolean }>;
  /** Lowest index still in memory; a follower that needs earlier entries gets a snapshot. */
  firstIndex(): Index;
  /** Term of the entry at `index`, or undefined when the log does not contain it. */
  termAt(index: Index): Term | undefined;
  /** Set until the durable log holds everything that this member may have acknowledged. */
  floor(): Floor | undefined;
}
