import type { ClusterId, MemberId } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import type { Loss, Standing } from "./standing.js";

// The inputs ("evidence") from which `decideStart` determines whether a member may start without losing data or
// splitting its cluster: the flags, the data directory and the replies of peers. "Force" means --force-new-cluster. A
// successor is a cluster that force or `trimast recover` created from this one.

export interface MemberAndClusterId {
  readonly id: MemberId;
  readonly clusterId: ClusterId;
}

/** The contents of identity.json. Every release takes the ids from it, so earlier ones start a restored directory too. */
export interface StoredIds extends MemberAndClusterId {
  /** Set for a restored member. It is the cluster ID that the member's configuration would give a new cluster. */
  readonly founders?: ClusterId;
  /** Set by `rejoin`: the learner promotes itself when it has caught up. */
  readonly wantsVote?: boolean;
}

/** A member's identity, and the members that it knows at its first start. */
export interface Identity extends MemberAndClusterId {
  readonly members: readonly Member[];
  /** True for the cluster's initial members. */
  readonly founder: boolean;
  readonly isRestored: boolean;
}

/** The flags or the configuration. They may be years out of date, and the ids are those that they would give a new cluster. */
export interface Flags extends MemberAndClusterId {
  readonly members: readonly Member[];
  readonly peerUrls: readonly string[];
  readonly initialState: "new" | "existing";
  /** If true, existing data identifies the member, regardless of the flags. */
  readonly identityFromData: boolean;
  readonly forceNewCluster: boolean;
  /**
   * Trimast's own commands refuse a force flag that has already taken effect (is "spent"). With etcd's flags, that only
   * causes a warning.
   */
  readonly refusesSpentForce: boolean;
}

/** A stored verdict that a successor has replaced this member's cluster. */
export interface ReplacedMark {
  /** The successor's id, in hexadecimal. */
  readonly id: string;
  /** The reason, as it appears in the error message. */
  readonly what: string;
  /** The peer URLs of the other members at that time. */
  readonly urls: readonly string[];
}

/** These facts come from the directory's small files, without loading the log or the state. */
export interface DirectoryFacts {
  /** The member that the directory belongs to, according to its file with the Raft term and vote, or to its log. */
  readonly owner: MemberAndClusterId | undefined;
  readonly identityFile: StoredIds | "absent" | "damaged";
  /** True if any part of a log or a state exists, even a damaged one. */
  readonly hasData: boolean;
  readonly hasLog: boolean;
  /** True if the log is configured to be on a separate disk, which may not be mounted. */
  readonly hasLogDisk: boolean;
  readonly isRemoved: boolean;
  /** True if a peer saw this member with another directory before this one was created. */
  readonly wasEmptied: boolean;
  /** True if --force-new-cluster has already taken effect in this directory. */
  readonly hasForceActed: boolean;
  /** Marks that the operator or another member has overruled are left out. */
  readonly replacedBy: readonly ReplacedMark[];
}

/** The result of reading the log and the state. "blank" means that an interrupted first start has left no relevant data. */
export type SurveyResult =
  | { readonly kind: "blank" }
  | {
      readonly kind: "used";
      /** Undefined if there is no intact state. */
      readonly members: readonly Member[] | undefined;
      /** The members that the log names after the checkpoint, and the founders if there is no state. Force queries them too, because they may complete a quorum. */
      readonly logged?: readonly Member[];
      /** The members whose removal is committed in the log. Force does not warn of losing their writes. */
      readonly gone?: readonly MemberId[];
      /** Undefined if the member would refuse to open. */
      readonly loss: Loss | undefined;
      /** True if the log has a membership change that is not known to be committed. */
      readonly isChanging: boolean;
      /** True if the log may have lost entries. */
      readonly lacksEntries: boolean;
    };

/** The machine's record that this member has had a log, kept outside the data directory. IDs are hexadecimal, and absent if the record is damaged. */
export interface MachineRecord {
  readonly id?: string;
  readonly clusterId?: string;
}

/** Another member that has its log in the same cluster directory. */
export interface Sibling {
  readonly directory: string;
  readonly clusterId: bigint;
  readonly hasIdentityFile: boolean;
}

/** The members that a peer knows. All releases serve this list on their peer ports. */
export interface MemberList {
  readonly clusterId: ClusterId;
  readonly memberId: MemberId;
  readonly members: readonly Member[];
}

/** The response type of each query to a peer. */
export interface PeerResponses {
  readonly members: MemberList;
  /** The member list after a linearizable read, which is therefore current. Only a peer whose cluster has a quorum responds. */
  readonly quorum: MemberList;
  readonly standing: Standing;
  /** The etcd version, if etcd listens at the address. */
  readonly etcd: string;
}
export type QueryTopic = keyof PeerResponses;

/** A query to the peer at `url`. */
export interface PeerQuery {
  readonly topic: QueryTopic;
  readonly url: string;
}

/** The replies so far, by topic and URL. Undefined means that the peer did not respond, which is no evidence of anything. */
export type Replies = { readonly [T in QueryTopic]: ReadonlyMap<string, PeerResponses[T] | undefined> };

export interface Evidence {
  readonly flags: Flags;
  readonly directory: DirectoryFacts;
  readonly record: MachineRecord | undefined;
  /** These two are costly, so they are absent until a decision needs them. */
  readonly survey?: SurveyResult;
  readonly siblings?: readonly Sibling[];
  readonly replies: Replies;
  /** False once the start has reached its time limit for waiting. */
  readonly mayWait: boolean;
}
