import type { Member } from "../api/index.js";
import type { Identity, MemberAndClusterId, PeerQuery, ReplacedMarker, Sibling } from "./evidence.js";
import type { StartRule } from "./rules.js";

// These types are the results of `decideStart`, which determines whether a member of the etcd-compatible store can start without losing
// data or splitting its cluster. The function does no I/O. It allows the startup, rejects it, or asks its caller to gather more
// evidence and call it again.

/** The peer whose reply caused the rejection. */
interface ReportingPeer {
  readonly name: string;
  readonly url: string;
}

/** In each variant, `rule` is the ID of the safety rule that forbids the startup. The other fields are for the error message. */
type RejectionDetails =
  /** The data directory records that the member was removed from its cluster. */
  | { readonly rule: "removed" }
  /** The file with the member and cluster IDs is corrupt, and there is no Raft data to recover the IDs from. */
  | { readonly rule: "identityUnknown" }
  /** The member was restored from a backup with different flags than it has now. `stored` has the IDs from its data directory. */
  | { readonly rule: "otherConfiguration"; readonly stored: MemberAndClusterId }
  /** A peer is an upstream etcd server, whose peer protocol is incompatible with Trimast's. */
  | {
      readonly rule: "etcdAmongMembers";
      /** The peer at which etcd was found. */
      readonly at: ReportingPeer;
      /** The peer's etcd version. */
      readonly version: string;
    }
  /**
   * The member has run before, but its data is gone. `evidenceSource` names the source that says so:
   * - "machine": a record that the host keeps outside the data directory.
   * - "restore": the member was restored from a backup, which always writes data.
   * - "peer": a peer lists the member as started.
   * - "directory": a marker in the data directory, left after a peer reported that the member had data before.
   */
  | {
      readonly rule: "ranBefore";
      readonly id: MemberAndClusterId["id"];
      readonly evidenceSource: "machine" | "restore" | "peer" | "directory";
    }
  /**
   * The member would bootstrap a cluster, but the member in `at` already belongs to a different one. That is either a peer or a sibling
   * (a member whose data directory is on the same host).
   */
  | { readonly rule: "otherClusterExists"; readonly at: ReportingPeer | Sibling; readonly clusterId: bigint }
  /**
   * The member wants to join, but the peers' member lists have no entry for it, which `member add` would have created. `lists` tells
   * how reliable that result is:
   * - "none": no peer returned a member list.
   * - "stale": the lists may be out of date, so an unreachable peer may have the entry.
   * - "current": a list came from a linearizable read.
   */
  | { readonly rule: "notAdded"; readonly lists: "none" | "stale" | "current" }
  /** The member's WAL is missing, and it is not safe to create a new one. */
  | { readonly rule: "logAbsent"; readonly id: MemberAndClusterId["id"] }
  /** A sibling was restored from a backup, but this member still has its data from before the restore. `own` has this member's IDs. */
  | { readonly rule: "olderDirectory"; readonly own: MemberAndClusterId; readonly sibling: Sibling }
  /** --force-new-cluster is still set after it has taken effect. It may be used only once. */
  | { readonly rule: "forceSpent" }
  /**
   * --force-new-cluster is set, but the existing cluster still works. `names` is a comma-separated list of the peers whose replies
   * show this, such as "m2, m3". `finding` is what the replies showed:
   * - "goesOnWithout": they have a quorum, and no longer list this member.
   * - "canElect": enough of them are running to elect a leader.
   * - "hasLeader": they have a leader.
   */
  | { readonly rule: "quorumNotLost"; readonly finding: "goesOnWithout" | "canElect" | "hasLeader"; readonly names: string }
  /**
   * A new cluster, created by --force-new-cluster or `trimast recover`, has replaced this member's cluster. A marker file in the data
   * directory records this.
   */
  | { readonly rule: "replaced"; readonly marker: ReplacedMarker };

/** The reason why a member does not start. `StartGuard` turns it into an error message. */
export type StartRejection = RejectionDetails & { readonly rule: StartRule };

/** A side effect of the decision, which the caller performs before it starts the member or reports the rejection. */
export type Effect =
  /** Saves the member and cluster IDs in the data directory. */
  | { readonly kind: "storeIdentity"; readonly ids: MemberAndClusterId }
  /** Records that --force-new-cluster has been used, so that it does not take effect again if the operator leaves it set. */
  | { readonly kind: "spendForce" }
  /**
   * An operator can overrule the "replaced" rejection on one member, to keep the old cluster running. This effect records the same
   * choice for this member. `id` is the ID of the new cluster to ignore, and `by` is the name of a peer that already ignores it.
   */
  | { readonly kind: "overrule"; readonly id: string; readonly by: string }
  /** Logs a warning that --force-new-cluster has no effect, because the data directory is empty. */
  | { readonly kind: "warnOfIdleForce" }
  /**
   * Logs a warning that --force-new-cluster drops the members in `removed`, so that writes which only they had are lost. `silent` lists
   * the members that did not respond to queries.
   */
  | { readonly kind: "warnOfLoss"; readonly removed: readonly Member[]; readonly silent: readonly Member[] };

/** Requests that the caller send these queries to peers, and call `decideStart` again with the replies. */
export interface QueryPeers {
  readonly kind: "ask";
  readonly queries: readonly PeerQuery[];
}

/** A request for more evidence. */
export type EvidenceRequest =
  | QueryPeers
  /** Requests a scan of the member's WAL and applied state. */
  | { readonly kind: "survey"; readonly identity: Identity }
  /** Requests the cluster IDs from the siblings' data directories. */
  | { readonly kind: "readSiblings" }
  /** Requests that the caller wait, discard the peers' replies and try again, because `rule` may be satisfied later. */
  | { readonly kind: "wait"; readonly rule: "notAdded" | "logAbsent" };

/** The member must not start. `refusal` holds the reason. */
export interface RejectDecision {
  readonly kind: "refuse";
  readonly refusal: StartRejection;
  readonly effects: readonly Effect[];
}

/**
 * The member may start. `kind` tells how:
 * - "birth": it bootstraps a new cluster.
 * - "join": it joins an existing cluster, with an empty data directory.
 * - "restart": it continues from its existing data.
 * - "force": it turns its existing data into a single-member cluster (--force-new-cluster).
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
