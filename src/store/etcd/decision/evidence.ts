import type { ClusterId, MemberId } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import type { Loss, Standing } from "./standing.js";

export interface Ids {
  readonly id: MemberId;
  readonly clusterId: ClusterId;
}

/** The contents of identity.json. Every release takes the ids from it, so earlier ones start a restored directory too. */
export interface StoredIds extends Ids {
  /** Set for a restored member: the cluster id that its configuration gives a new cluster. */
  readonly founders?: ClusterId;
  /** Set by `rejoin`: the learner promotes itself when it has caught up. */
  readonly wantsVote?: boolean;
}

/** A member's identity, and the members that it knows at its first start. */
export interface Identity extends Ids {
  readonly members: readonly Member[];
  /** True if it is one of the members that the cluster is born with. */
  readonly founder: boolean;
  readonly isRestored: boolean;
}

/** The flags or the configuration. They may be years out of date, and the ids are those that they would give a new cluster. */
export interface Flags extends Ids {
  readonly members: readonly Member[];
  readonly peerUrls: readonly string[];
  readonly initialState: "new" | "existing";
  /** Existing data identifies the member, whatever the flags say. */
  readonly identityFromData: boolean;
  readonly forceNewCluster: boolean;
  /** Trimast's own commands refuse a force that has acted already. With etcd's flags it is a warning. */
  readonly refusesSpentForce: boolean;
}

/** A stored verdict that a successor has replaced this member's cluster. */
export interface ReplacedMark {
  /** The successor's id, in hexadecimal. */
  readonly id: string;
  readonly what: string;
  /** The peer URLs of the other members at that time. */
  readonly urls: readonly string[];
}

/** These facts come from the directory's small files, without loading the log or the state. */
export interface Directory {
  /** The member that the promise record or the log names. */
  readonly owner: Ids | undefined;
  readonly identityFile: StoredIds | "absent" | "damaged";
  /** There is something of a log or a state, sound or not. */
  readonly hasData: boolean;
  readonly hasLog: boolean;
  /** The log belongs on another disk, which may not be mounted. */
  readonly hasLogDisk: boolean;
  readonly isRemoved: boolean;
  /** A peer has seen this member with another directory, before this one was begun. */
  readonly wasEmptied: boolean;
  readonly hasForceActed: boolean;
  /** Marks that the operator or another member has overruled are left out. */
  readonly replacedBy: readonly ReplacedMark[];
}

/** What reading the log and the state shows. "blank": an interrupted first start has left nothing that counts. */
export type Surveyed =
  | { readonly kind: "blank" }
  | {
      readonly kind: "used";
      /** Undefined without a sound state. */
      readonly members: readonly Member[] | undefined;
      /** The members that the log names after the checkpoint, and the founders if there is no state. Force queries them too, because they may complete a quorum. */
      readonly logged?: readonly Member[];
      /** The members whose removal is committed in the log. Force does not warn of losing their writes. */
      readonly gone?: readonly MemberId[];
      /** Undefined if the member would refuse to open. */
      readonly loss: Loss | undefined;
      /** The log has a membership change that is not known to be committed. */
      readonly isChanging: boolean;
      /** The log may have had entries that are gone. */
      readonly lacksEntries: boolean;
    };

/** The machine's record that this member has had a log. It lies outside the directory. Ids are hexadecimal, and absent if it is damaged. */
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

/** The members that a peer knows. All releases answer this on their peer ports. */
export interface MemberList {
  readonly clusterId: ClusterId;
  readonly memberId: MemberId;
  readonly members: readonly Member[];
}

/** What each question to a peer's address can yield. */
export interface Answers {
  readonly members: MemberList;
  /** The list after a linearizable read. Only a peer whose cluster has a quorum answers, and its list is current. */
  readonly quorum: MemberList;
  readonly standing: Standing;
  /** The version of an etcd that listens there. */
  readonly etcd: string;
}
export type Topic = keyof Answers;
export interface Question {
  readonly topic: Topic;
  readonly url: string;
}

/** The replies so far, by topic and URL. Undefined is silence, which is no evidence of anything. */
export type Replies = { readonly [T in Topic]: ReadonlyMap<string, Answers[T] | undefined> };

export interface Evidence {
  readonly flags: Flags;
  readonly directory: Directory;
  readonly record: MachineRecord | undefined;
  /** These two are costly, so they are absent until a decision needs them. */
  readonly survey?: Surveyed;
  readonly siblings?: readonly Sibling[];
  readonly replies: Replies;
  /** False once the start has waited as long as it may. */
  readonly mayWait: boolean;
}
