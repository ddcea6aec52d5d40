import type { Member } from "../api/index.js";
import type { Identity, MemberAndClusterId, PeerQuery, ReplacedMark, Sibling } from "./evidence.js";
import type { StartRule } from "./rules.js";

// The results of `decideStart`, which determines whether a member may start. It can allow the start, refuse it, or
// request more information first. START_RULES in rules.ts explains each `rule`.

/** The peer whose reply caused a refusal. */
interface ReportingPeer {
  readonly name: string;
  readonly url: string;
}

type RefusalDetails =
  | { readonly rule: "removed" }
  | { readonly rule: "identityUnknown" }
  | { readonly rule: "otherConfiguration"; readonly stored: MemberAndClusterId }
  | { readonly rule: "etcdAmongMembers"; readonly at: ReportingPeer; readonly version: string }
  | { readonly rule: "ranBefore"; readonly id: MemberAndClusterId["id"]; readonly says: "machine" | "restore" | "peer" | "directory" }
  | { readonly rule: "otherClusterExists"; readonly at: ReportingPeer | Sibling; readonly clusterId: bigint }
  /** Without a `current` list, the entry may exist on an unreachable member. */
  | { readonly rule: "notAdded"; readonly lists: "none" | "stale" | "current" }
  | { readonly rule: "logAbsent"; readonly id: MemberAndClusterId["id"] }
  | { readonly rule: "olderDirectory"; readonly own: MemberAndClusterId; readonly sibling: Sibling }
  | { readonly rule: "forceSpent" }
  | { readonly rule: "quorumNotLost"; readonly finding: "goesOnWithout" | "canElect" | "hasLeader"; readonly names: string }
  | { readonly rule: "replaced"; readonly mark: ReplacedMark };

/** The reason why a member does not start. `StartGuard` turns it into an error message. */
export type Refusal = RefusalDetails & { readonly rule: StartRule };

/** A change to the directory, or a report, that is carried out before the member opens or the start fails. */
export type Effect =
  | { readonly kind: "storeIdentity"; readonly ids: MemberAndClusterId }
  /** Records that --force-new-cluster has been used, so that later starts ignore the flag. */
  | { readonly kind: "spendForce" }
  /** Records that this member keeps running although the cluster `id` was created to replace its own. */
  | { readonly kind: "overrule"; readonly id: string; readonly by: string }
  | { readonly kind: "warnOfIdleForce" }
  | { readonly kind: "warnOfLoss"; readonly removed: readonly Member[]; readonly silent: readonly Member[] };

export interface QueryPeers {
  readonly kind: "ask";
  readonly questions: readonly PeerQuery[];
}

/** A request for more evidence. After "wait", the peers' replies are discarded and the peers are queried again. */
export type EvidenceRequest =
  | QueryPeers
  /** Requests a scan of the member's log and state. */
  | { readonly kind: "survey"; readonly identity: Identity }
  /** Requests the IDs of the other members in the same cluster directory. */
  | { readonly kind: "readSiblings" }
  | { readonly kind: "wait"; readonly rule: "notAdded" | "logAbsent" };

export interface RefuseDecision {
  readonly kind: "refuse";
  readonly refusal: Refusal;
  readonly effects: readonly Effect[];
}

/**
 * "birth" bootstraps a cluster, "join" starts an empty member of one, "restart" opens existing data, and "force" makes it a single-member
 * cluster.
 */
export interface StartDecision {
  readonly kind: "birth" | "join" | "restart" | "force";
  readonly identity: Identity;
  readonly effects: readonly Effect[];
}

export type Decision = EvidenceRequest | RefuseDecision | StartDecision;
/** A rule returns an inquiry or a refusal, or undefined to let the start go on to the next rule. */
export type CheckResult = EvidenceRequest | RefuseDecision | undefined;

export const refuse = (refusal: Refusal, ...effects: readonly Effect[]): RefuseDecision => ({ kind: "refuse", refusal, effects });
