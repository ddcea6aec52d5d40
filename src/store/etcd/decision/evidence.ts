import type { ClusterId, MemberId } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import type { DataLoss, PeerStatus } from "./standing.js";

// This file defines the inputs from which `decideStart` determines whether a member can start without losing data or splitting its
// cluster: the flags, the contents of the data directory and the replies of peers. As in etcd, a member's data consists of its Raft
// log (the WAL) and its applied state, which is the database that results from applying the log.
//
// A member's IDs have two local sources: they are derived from its flags (`StartupFlags`), or read from its data directory
// (`DirectoryFacts`). `Identity` is the result of choosing the IDs to use.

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
   * Identifies the set of initial members by a single number: the cluster ID that is derived from --initial-cluster. It is set only
   * for a member that was restored from a backup, and is compared with the flags at startup to detect a changed configuration.
   */
  readonly founders?: ClusterId;
  /** `trimast rejoin` adds the member as a learner and sets this. The member then promotes itself to a voter once it has caught up. */
  readonly wantsVote?: boolean;
}

/** The IDs that were chosen for this startup, and the member list to use if this is the member's first startup. */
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
  readonly what: string;
  /** The peer URLs of the other members at the time when the marker was written. */
  readonly urls: readonly string[];
}

/** The facts about the data directory that can be read cheaply, without loading the whole WAL or the applied state. */
export interface DirectoryFacts {
  /** The member that the directory belongs to. The IDs are read from the file that stores Raft's term and vote, or else from the WAL. */
  readonly owner: MemberAndClusterId | undefined;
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
   * The clusters that have replaced this member's cluster. A replacement is omitted if the directory records that the old cluster keeps
   * running despite it, for example because the replacement was only a disaster recovery drill.
   */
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
       * They are queried before --force-new-cluster is allowed, because they may still form a quorum, which makes the flag unsafe.
       */
      readonly logged?: readonly Member[];
      /** The IDs of the members whose removal is committed in the WAL. --force-new-cluster does not warn about losing their data. */
      readonly gone?: readonly MemberId[];
      /**
       * Whether the member has lost data that it acknowledged, from either the WAL or the applied state: "none", "possible" or
       * "proven". Undefined if the member cannot start from this directory at all.
       */
      readonly loss: DataLoss | undefined;
      /** True if the WAL has a membership change that is not known to be committed. */
      readonly hasUncommittedConfChange: boolean;
      /** True if the WAL may have lost entries. Unlike `loss`, this stays false if only the applied state is missing. */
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
  /** The peer's status, which includes how long its cluster has had a quorum and whether the peer has lost data. */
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
export type ResponsesByTopic = { readonly [T in QueryTopic]: ReadonlyMap<string, PeerResponses[T] | undefined> };

/** Everything that is known so far. `decideStart` either decides, or requests more evidence and is then called again. */
export interface Evidence {
  readonly flags: StartupFlags;
  readonly directory: DirectoryFacts;
  readonly machineRecord: MachineRecord | undefined;
  /** The result of scanning the data directory. The scan is costly, so this is absent until `decideStart` requests it. */
  readonly survey?: DirectoryScan;
  /** The other members on this machine. This too is absent until `decideStart` requests it. */
  readonly siblings?: readonly Sibling[];
  readonly replies: ResponsesByTopic;
  /** False once the timeout for waiting for peers has expired. */
  readonly mayWait: boolean;
}
