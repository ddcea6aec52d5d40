import type { ClusterId, MemberId } from "../../../lib/base/index.ts";
import type { Member } from "../api/index.ts";
import type { DataLoss, PeerStatus } from "./peer-status.ts";

// This file defines the inputs from which `decideStart` determines whether a member can start without losing data or splitting its
// cluster: the flags, the contents of the data directory and the replies of peers. As in etcd, a member's data consists of its Raft
// log (the WAL) and its applied state, which is the database that results from applying the log.
//
// The member ID and the cluster ID can come from several sources, which may disagree: the flags, the Raft data, the file identity.json,
// and a record that the machine keeps outside the data directory. Each source is therefore a separate field.

/** Everything that is known so far. `decideStart` either decides, or requests more evidence and is then called again. */
export interface Evidence {
  readonly flags: StartupFlags;
  readonly directory: DirectoryFacts;
  readonly machineRecord: MachineRecord | undefined;
  /** Scanning the data directory is costly, so this is absent until `decideStart` requests it. */
  readonly scan?: DirectoryScan;
  /** The other members on this machine. This too is absent until `decideStart` requests it. */
  readonly siblings?: readonly Sibling[];
  readonly replies: RepliesByTopic;
  /** False once the timeout for waiting for peers has expired. */
  readonly mayWaitForPeers: boolean;
}

export interface MemberAndClusterId {
  readonly id: MemberId;
  readonly clusterId: ClusterId;
}

/** The contents of identity.json in the data directory. A restore writes the IDs there, where every version of Trimast can read them. */
export interface StoredIds extends MemberAndClusterId {
  /**
   * Set only by a restore from a backup: the cluster ID that was derived from --initial-cluster at that time. If the flags yield
   * another ID at startup, they have changed since the restore.
   */
  readonly restoreFlagsClusterId?: ClusterId;
  /** `trimast rejoin` adds the member as a learner and sets this. The member then promotes itself to a voter once it has caught up. */
  readonly wantsVote?: boolean;
}

/** The IDs with which the member starts, and the member list to use if this is its first startup. */
export interface Identity extends MemberAndClusterId {
  readonly members: readonly Member[];
  /** True if the member is one of those that bootstrap the cluster, and its IDs are derived from the flags. */
  readonly isInitialMember: boolean;
  /** True if the member's data directory was created by restoring a backup. */
  readonly isRestored: boolean;
}

/** The member's flags or configuration, which may be long out of date. The IDs are derived from them, as for a new cluster. */
export interface StartupFlags extends MemberAndClusterId {
  readonly members: readonly Member[];
  readonly peerUrls: readonly string[];
  readonly initialState: "new" | "existing";
  /** If true, IDs that are stored in the data directory take precedence over those that are derived from the flags. */
  readonly identityFromData: boolean;
  readonly forceNewCluster: boolean;
  /** If true, it is an error to pass --force-new-cluster again after it has taken effect. If false, that only causes a warning. */
  readonly rejectsRepeatedForce: boolean;
}

/** A persisted record that this member's cluster was replaced by a new one, through --force-new-cluster or `trimast recover`. */
export interface ReplacedMarker {
  /** The ID of the new cluster, in hexadecimal. */
  readonly id: string;
  /** A sentence that says how the cluster was replaced. It becomes part of the error that prevents the member from starting. */
  readonly reason: string;
  /** The peer URLs of the other members at the time when the marker was written. */
  readonly peerUrls: readonly string[];
}

/** The facts about the data directory that can be read cheaply, without loading the whole WAL or the applied state. */
export interface DirectoryFacts {
  /** The IDs in the file that stores Raft's term and vote, or else those in the WAL. */
  readonly idsInRaftData: MemberAndClusterId | undefined;
  readonly identityFile: StoredIds | "absent" | "damaged";
  /** True if any part of a WAL or an applied state exists, even a damaged one. */
  readonly hasData: boolean;
  readonly hasWal: boolean;
  /** True if the WAL is configured to be on a separate disk, which may not be mounted. */
  readonly hasSeparateWalDisk: boolean;
  /** True if the directory records that the member was removed from its cluster. */
  readonly isRemoved: boolean;
  /** True if a peer has reported that this member previously ran with a different data directory, whose data is therefore lost. */
  readonly wasWiped: boolean;
  /** True if --force-new-cluster has already taken effect in this directory. */
  readonly wasForceNewClusterApplied: boolean;
  /**
   * The clusters that have replaced this member's cluster. A replacement is omitted if the directory also records a decision to ignore
   * it, for example because it was only a disaster recovery drill.
   */
  readonly replacedBy: readonly ReplacedMarker[];
}

/** The result of loading the WAL and the applied state. "blank" means that there are only leftovers of an interrupted first startup. */
export type DirectoryScan = { readonly kind: "blank" } | UsedDirectoryScan;

export interface UsedDirectoryScan {
  readonly kind: "used";
  /** The member list in the applied state. Undefined if that state is missing or damaged. */
  readonly members: readonly Member[] | undefined;
  /** The members that appear in WAL entries that are not applied yet, plus the initial members if there is no applied state. */
  readonly unappliedMembers?: readonly Member[];
  /** The members whose removal is committed in the WAL. */
  readonly removedMemberIds?: readonly MemberId[];
  /** Whether acknowledged data is missing from the WAL or the applied state. Undefined if the directory is too damaged to start from. */
  readonly loss: DataLoss | undefined;
  /** True if the WAL has a membership change that is not known to be committed. */
  readonly hasUncommittedConfChange: boolean;
  /** True if the WAL may have lost entries. A missing applied state does not count. */
  readonly mayHaveLostEntries: boolean;
}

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

/** The queries that a starting member can send to a peer. Each key is the topic of a query, and its type is the reply. */
export interface PeerReplies {
  /** The peer's local member list, which may be out of date. */
  readonly localMembers: MemberList;
  /** The current member list. Only a peer whose cluster has a quorum replies. */
  readonly linearizableMembers: MemberList;
  readonly status: PeerStatus;
  /** There is a reply only if the process at the peer's address is etcd itself rather than Trimast. */
  readonly etcdVersion: string;
}

export type QueryTopic = keyof PeerReplies;
export type MemberListTopic = "localMembers" | "linearizableMembers";

/** A query to the peer at `url`. */
export interface PeerQuery {
  readonly topic: QueryTopic;
  readonly url: string;
}

/** The replies so far, by topic and URL. Undefined means that the peer did not respond, which is no evidence of anything. */
export type RepliesByTopic = { readonly [T in QueryTopic]: ReadonlyMap<string, PeerReplies[T] | undefined> };
