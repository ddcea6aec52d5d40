import type { ClusterId, MemberId } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import type { DataLoss, PeerStatus } from "./standing.js";

// The inputs from which `decideStart` determines whether a member can start without losing data or splitting its
// cluster: the flags, the contents of the data directory and the replies of peers.

export interface MemberAndClusterId {
  readonly id: MemberId;
  readonly clusterId: ClusterId;
}

/** The contents of identity.json. All versions read the IDs from this file, so older versions can start from a restored directory too. */
export interface StoredIds extends MemberAndClusterId {
  /**
   * Set only for a restored member: the cluster ID that its --initial-cluster would produce. It is used to detect a
   * changed configuration.
   */
  readonly founders?: ClusterId;
  /** Set by `trimast rejoin`. If true, the learner promotes itself to a voter once it has caught up. */
  readonly wantsVote?: boolean;
}

/** A member's IDs, and the member list that it uses at its first startup. */
export interface Identity extends MemberAndClusterId {
  readonly members: readonly Member[];
  /** True for the cluster's initial members. */
  readonly isInitialMember: boolean;
  readonly isRestored: boolean;
}

/** The member's flags or configuration, which may be long out of date. The IDs are derived from them, as for a new cluster. */
export interface StartupFlags extends MemberAndClusterId {
  readonly members: readonly Member[];
  readonly peerUrls: readonly string[];
  readonly initialState: "new" | "existing";
  /** If true, existing data identifies the member, regardless of the flags. */
  readonly identityFromData: boolean;
  readonly forceNewCluster: boolean;
  /** If true, it is an error to pass --force-new-cluster again after it has taken effect. The etcd-compatible command line only warns. */
  readonly rejectsRepeatedForce: boolean;
}

/** A persisted record that this member's cluster was replaced by a new one, through --force-new-cluster or `trimast recover`. */
export interface ReplacedMarker {
  /** The ID of the new cluster, in hexadecimal. */
  readonly id: string;
  /** The reason, as it appears in the error message. */
  readonly what: string;
  /** The peer URLs of the other members at that time. */
  readonly urls: readonly string[];
}

/** These facts come from the directory's small files, without loading the log or the state. */
export interface DirectoryFacts {
  /** The member that the directory belongs to, according to the term-and-vote file or else the WAL. */
  readonly owner: MemberAndClusterId | undefined;
  readonly identityFile: StoredIds | "absent" | "damaged";
  /** True if any part of a WAL or an applied state exists, even a damaged one. */
  readonly hasData: boolean;
  readonly hasWal: boolean;
  /** True if the log is configured to be on a separate disk, which may not be mounted. */
  readonly hasSeparateWalDisk: boolean;
  /** True if the directory records that the member was removed from its cluster. */
  readonly isRemoved: boolean;
  /** True if a peer has reported that this member had another data directory before this one. */
  readonly wasWiped: boolean;
  /** True if --force-new-cluster has already taken effect in this directory. */
  readonly wasForceNewClusterApplied: boolean;
  /** The clusters that have replaced this member's cluster, except those that it has been told to ignore. */
  readonly replacedBy: readonly ReplacedMarker[];
}

/** The result of loading the WAL and the applied state. "blank" means that there are only leftovers of an interrupted first startup. */
export type DirectoryScan =
  | { readonly kind: "blank" }
  | {
      readonly kind: "used";
      /** The member list in the applied state. Undefined if that state is missing or damaged. */
      readonly members: readonly Member[] | undefined;
      /**
       * The members in WAL entries that are not applied yet, plus the initial members if there is no state. They are
       * queried before --force-new-cluster is allowed, because they may complete a quorum.
       */
      readonly logged?: readonly Member[];
      /** The members whose removal is committed in the WAL. They are left out of the data loss warning of --force-new-cluster. */
      readonly gone?: readonly MemberId[];
      /** Whether the member has lost entries that it acknowledged. Undefined if the directory cannot be opened at all. */
      readonly loss: DataLoss | undefined;
      /** True if the log has a membership change that is not known to be committed. */
      readonly hasUncommittedConfChange: boolean;
      /** True if the log may have lost entries. */
      readonly mayHaveLostEntries: boolean;
    };

/** The machine's record that this member has had a log, kept outside the data directory. IDs are hexadecimal, and absent if the record is damaged. */
export interface MachineRecord {
  readonly id?: string;
  readonly clusterId?: string;
}

/** Another member of the cluster whose data directory is on the same machine. */
export interface Sibling {
  readonly directory: string;
  readonly clusterId: bigint;
  readonly hasIdentityFile: boolean;
}

/** A peer's view of the cluster membership. All versions serve this list on their peer ports. */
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
  /** The peer's status report. */
  readonly standing: PeerStatus;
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
  readonly flags: StartupFlags;
  readonly directory: DirectoryFacts;
  readonly machineRecord: MachineRecord | undefined;
  /** The directory scan (`survey`) and the siblings are costly to read, so they are absent until a decision requests them. */
  readonly survey?: DirectoryScan;
  readonly siblings?: readonly Sibling[];
  readonly replies: Replies;
  /** False once the timeout for waiting for peers has expired. */
  readonly mayWait: boolean;
}
