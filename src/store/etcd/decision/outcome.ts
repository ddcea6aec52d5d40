import type { Member } from "../api/index.js";
import type { Identity, Ids, Question, ReplacedMark, Sibling } from "./evidence.js";
import type { StartRule } from "./rules.js";

// The results of `decideStart`, which determines whether a member may start. It can allow the start, refuse it, or
// request more information first. START_RULES in rules.ts explains each `rule`.

/** The peer whose reply caused a refusal. */
interface Source {
  readonly name: string;
  readonly url: string;
}

type Refusals =
  | { readonly rule: "removed" }
  | { readonly rule: "identityUnknown" }
  | { readonly rule: "otherConfiguration"; readonly stored: Ids }
  | { readonly rule: "etcdAmongMembers"; readonly at: Source; readonly version: string }
  | { readonly rule: "ranBefore"; readonly id: Ids["id"]; readonly says: "machine" | "restore" | "peer" | "directory" }
  | { readonly rule: "otherClusterExists"; readonly at: Source | Sibling; readonly clusterId: bigint }
  /** Without a `current` list, the entry may exist on an unreachable member. */
  | { readonly rule: "notAdded"; readonly lists: "none" | "stale" | "current" }
  | { readonly rule: "logAbsent"; readonly id: Ids["id"] }
  | { readonly rule: "olderDirectory"; readonly own: Ids; readonly sibling: Sibling }
  | { readonly rule: "forceSpent" }
  | { readonly rule: "quorumNotLost"; readonly finding: "goesOnWithout" | "canElect" | "hasLeader"; readonly names: string }
  | { readonly rule: "replaced"; readonly mark: ReplacedMark };

/** The reason why a member does not start. `StartGuard` turns it into an error message. */
export type Refusal = Refusals & { readonly rule: StartRule };

/** A change to the directory, or a report, that is carried out before the member opens or the start fails. */
export type Effect =
  | { readonly kind: "storeIdentity"; readonly ids: Ids }
  /** Records that --force-new-cluster has been used, so that later starts ignore the flag. */
  | { readonly kind: "spendForce" }
  /** Records that this member keeps running although the cluster `id` was created to replace its own. */
  | { readonly kind: "overrule"; readonly id: string; readonly by: string }
  | { readonly kind: "warnOfIdleForce" }
  | { readonly kind: "warnOfLoss"; readonly removed: readonly Member[]; readonly silent: readonly Member[] };

export interface Ask {
  readonly kind: "ask";
  readonly questions: readonly Question[];
}

/** A request for more evidence. After "wait", the peers' replies are discarded and the peers are queried again. */
export type Inquiry =
  | Ask
  /** Requests a scan of the member's log and state. */
  | { readonly kind: "survey"; readonly identity: Identity }
  /** Requests the IDs of the other members in the same cluster directory. */
  | { readonly kind: "readSiblings" }
  | { readonly kind: "wait"; readonly rule: "notAdded" | "logAbsent" };

export interface Refuse {
  readonly kind: "refuse";
  readonly refusal: Refusal;
  readonly effects: readonly Effect[];
}

/**
 * "birth" bootstraps a cluster, "join" starts an empty member of one, "restart" opens existing data, and "force" makes it a single-member
 * cluster.
 */
export interface Go {
  readonly kind: "birth" | "join" | "restart" | "force";
  readonly identity: Identity;
  readonly effects: readonly Effect[];
}

export type Decision = Inquiry | Refuse | Go;
/** A rule returns an inquiry or a refusal, or undefined to let the start go on to the next rule. */
export type Objection = Inquiry | Refuse | undefined;

export const refuse = (refusal: Refusal, ...effects: readonly Effect[]): Refuse => ({ kind: "refuse", refusal, effects });
