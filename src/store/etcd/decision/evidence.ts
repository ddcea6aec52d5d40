import type { ClusterId, MemberId } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import type { DataLoss, PeerStatus } from "./standing.js";

// The inputs from which `decideStart` determines whether a member can start without losing data or splitting its
// cluster: the flags, the contents of the data directory and the replies of peers. As in etcd, a member's data consists of its Raft
// log (the WAL) and its applied state, which is the database that results from applying the log.

export interface MemberAndClusterId {
  readonly id: MemberId;
  readonly clusterId: ClusterId;
}

/**
 * The contents of identity.json in the data directory. Every version of Trimast reads the IDs from this file, so older versions can
 * start from a restored directory too.
 */
export interface StoredIds extends MemberAndClusterId {
  /**
   * The cluster ID that is derived from the founding members, which --initial-cluster lists. It is set only for a member that was
   * restored from a backup, and is compared with the flags at startup to detect a changed configuration.
   */
  readonly founders?: ClusterId;
  /** Set by `trimast rejoin`. If true, the learner promotes itself to a voter once it has caught up. */
  readonly wantsVote?: boolean;
}

/** The IDs that a member starts with, chosen from its flags and its data, and the member list that it uses at its first startup. */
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
  /** A sentence that says how the cluster was replaced. It becomes part of the error that prevents the member from starting. */
  readonly what: string;
  /** The peer URLs of the other members at the time when the marker was written. */
  readonly urls: readonly string[];
}

/** These facts come from the directory's small files, without loading the log or the state. */
export interface DirectoryFacts {
  /** The member that the directory belongs to, according to the file with Raft's term and vote, or else the WAL. */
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
  /** The clusters that have replaced this member's cluster, except those that an operator or the member itself chose to ignore. */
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
       * The members that appear in WAL entries that are not applied yet, plus the initial members if there is no applied state.
       * They are queried before --force-new-cluster is allowed, because the cluster may still have a quorum with them.
       */
      readonly logged?: readonly Member[];
      /** The IDs of removed members, according to the committed WAL entries. The data loss warning of --force-new-cluster omits them. */
      readonly gone?: readonly MemberId[];
      /**
       * Whether the member has lost data that it acknowledged, from either the WAL or the applied state: "none", "possible" or
       * "proven". Undefined if the member cannot start from this directory at all.
       */
      readonly loss: DataLoss | undefined;
      /** True if the log has a membership change that is not known to be committed. */
      readonly hasUncommittedConfChange: boolean;
      /** True if the WAL may have lost entries. Unlike `loss`, this is not affected by a missing applied state alone. */
      readonly mayHaveLostEntries: boolean;
    };

/**
 * A record that this member has run on this machine before. It is kept outside the data directory, so that an emptied directory is not
 * mistaken for a new member. The IDs are hexadecimal, and are absent if the record is damaged.
 */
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

/** A peer's view of the cluster membership. All versions of Trimast serve this list on their peer ports. */
export interface MemberList {
  readonly clusterId: ClusterId;
  readonly memberId: MemberId;
  readonly members: readonly Member[];
}

/** The queries that a starting member can send to a peer. Each key is the topic of a query, and its type is the response. */
export interface PeerResponses {
  /** The peer's local member list, which may be out of date. */
  readonly members: MemberList;
  /** The member list after a linearizable read, which is therefore current. Only a peer whose cluster has a quorum responds. */
  readonly quorum: MemberList;
  /** The peer's status report, which includes how long its cluster has had a quorum and whether the peer has lost data. */
  readonly standing: PeerStatus;
  /** The etcd version, if the process at the peer's address is etcd itself rather than Trimast. */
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

/** Everything that is known so far. `decideStart` either decides, or requests more evidence and is then called again. */
export interface Evidence {
  readonly flags: StartupFlags;
  readonly directory: DirectoryFacts;
  readonly machineRecord: MachineRecord | undefined;
  /** The result of scanning the data directory. The scan is costly, so this is absent until `decideStart` requests it. */
  readonly survey?: DirectoryScan;
  /** Also absent until `decideStart` requests it. */
  readonly siblings?: readonly Sibling[];
  readonly replies: Replies;
  /** False once the timeout for waiting for peers has expired. */
  readonly mayWait: boolean;
}
