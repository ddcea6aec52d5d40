import type { Member } from "../api/index.js";
import type { Identity, MemberAndClusterId, PeerQuery, ReplacedMarker, Sibling } from "./evidence.js";
import type { StartRule } from "./rules.js";

// These types are the results of `decideStart`, which determines whether a member may start. It can allow startup, reject
// it, or request more evidence first. In a rejection, `rule` identifies the safety rule that was violated.

/** The peer whose reply caused the rejection. */
interface ReportingPeer {
  readonly name: string;
  readonly url: string;
}

type RejectionDetails =
  | { readonly rule: "removed" }
  /** The identity file is corrupt, and there is no Raft data to take the IDs from. */
  | { readonly rule: "identityUnknown" }
  /** The flags differ from those with which the member was restored. */
  | { readonly rule: "otherConfiguration"; readonly stored: MemberAndClusterId }
  | { readonly rule: "etcdAmongMembers"; readonly at: ReportingPeer; readonly version: string }
  /** The member has run before, but its data is gone. `says` is the source of that information. */
  | { readonly rule: "ranBefore"; readonly id: MemberAndClusterId["id"]; readonly says: "machine" | "restore" | "peer" | "directory" }
  | { readonly rule: "otherClusterExists"; readonly at: ReportingPeer | Sibling; readonly clusterId: bigint }
  /** No peer lists an unstarted member at this address. Unless `lists` is "current", an unreachable peer may have the entry. */
  | { readonly rule: "notAdded"; readonly lists: "none" | "stale" | "current" }
  /** The member's WAL is missing, and it is not safe to create a new one. */
  | { readonly rule: "logAbsent"; readonly id: MemberAndClusterId["id"] }
  /** The data directory predates a restore, while that of another member on this host was restored. */
  | { readonly rule: "olderDirectory"; readonly own: MemberAndClusterId; readonly sibling: Sibling }
  /** --force-new-cluster has already taken effect once. */
  | { readonly rule: "forceSpent" }
  /**
   * --force-new-cluster was requested, but the peers in `names` have a quorum or can regain one. "goesOnWithout" means
   * that they have a quorum and no longer list this member.
   */
  | { readonly rule: "quorumNotLost"; readonly finding: "goesOnWithout" | "canElect" | "hasLeader"; readonly names: string }
  /** A forced or recovered cluster has replaced this member's cluster. */
  | { readonly rule: "replaced"; readonly mark: ReplacedMarker };

/** The reason why a member does not start. `StartGuard` turns it into an error message. */
export type StartRejection = RejectionDetails & { readonly rule: StartRule };

/** A side effect of the decision. The caller applies it before it opens the member or reports the rejection. */
export type Effect =
  | { readonly kind: "storeIdentity"; readonly ids: MemberAndClusterId }
  /** Records that --force-new-cluster has been used, so that later starts ignore the flag. */
  | { readonly kind: "spendForce" }
  /** Records that this member keeps running, like the peer named `by`, although the cluster `id` was created to replace theirs. */
  | { readonly kind: "overrule"; readonly id: string; readonly by: string }
  /** Warns that --force-new-cluster has no effect on an empty data directory. */
  | { readonly kind: "warnOfIdleForce" }
  /** Warns that writes held only by the `removed` members are lost. `silent` lists those that did not respond. */
  | { readonly kind: "warnOfLoss"; readonly removed: readonly Member[]; readonly silent: readonly Member[] };

/** Requests that the caller send these queries to peers, and call `decideStart` again with the replies. */
export interface QueryPeers {
  readonly kind: "ask";
  readonly queries: readonly PeerQuery[];
}

/** A request for more evidence. After "wait", the peers' replies are discarded and the peers are queried again. */
export type EvidenceRequest =
  | QueryPeers
  /** Requests a scan of the member's log and state. */
  | { readonly kind: "survey"; readonly identity: Identity }
  /** Requests the cluster IDs in the data directories of the other members on this host (the siblings). */
  | { readonly kind: "readSiblings" }
  | { readonly kind: "wait"; readonly rule: "notAdded" | "logAbsent" };

export interface RejectDecision {
  readonly kind: "refuse";
  readonly refusal: StartRejection;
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

export type Decision = EvidenceRequest | RejectDecision | StartDecision;
/** The result of one check: a request for more evidence, a rejection, or undefined if the check has passed. */
export type CheckResult = EvidenceRequest | RejectDecision | undefined;

export const rejectStart = (refusal: StartRejection, ...effects: readonly Effect[]): RejectDecision => ({
  kind: "refuse",
  refusal,
  effects,
});
