import type { Member } from "../api/index.ts";
import type { Identity, MemberAndClusterId, PeerQuery, ReplacedMarker, Sibling } from "./evidence.ts";
import type { StartRule } from "./rules.ts";

// These types are the results of `decideStart`, which determines whether a member of the etcd-compatible store can start without losing
// data or splitting its cluster. The function does no I/O. It allows the startup, rejects it, or asks its caller to gather more
// evidence and call it again.

export type Decision = EvidenceRequest | RejectDecision | StartDecision;

/** The result of one check: a request for more evidence, a rejection, or undefined if the check has passed. */
export type CheckResult = EvidenceRequest | RejectDecision | undefined;

/** The member may start. With "force", it turns its existing data into a single-member cluster (--force-new-cluster). */
export interface StartDecision {
  readonly kind: "bootstrap" | "join" | "restart" | "force";
  readonly identity: Identity;
  readonly effects: readonly Effect[];
}

export interface RejectDecision {
  readonly kind: "reject";
  readonly rejection: StartRejection;
  readonly effects: readonly Effect[];
}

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
  /** The member was restored from a backup with different flags than it has now. */
  | { readonly rule: "flagsChangedSinceRestore"; readonly storedIds: MemberAndClusterId }
  /** A peer is an upstream etcd server, whose peer protocol is incompatible with Trimast's. */
  | { readonly rule: "etcdAmongMembers"; readonly foundAt: ReportingPeer; readonly version: string }
  /** The member's data is gone, although a record on this machine, a restore, or a peer's report (new or stored) shows it had some. */
  | {
      readonly rule: "directoryWiped";
      readonly id: MemberAndClusterId["id"];
      readonly evidenceSource: "machineRecord" | "restore" | "peer" | "storedPeerReport";
    }
  /** The member would bootstrap a cluster, but a peer or a sibling (a member on the same host) already belongs to a different one. */
  | { readonly rule: "otherClusterExists"; readonly foundAt: ReportingPeer | Sibling; readonly clusterId: bigint }
  /**
   * The member wants to join, but the peers' member lists have no entry for it, which `member add` would have created.
   * - "none": no peer returned a member list.
   * - "stale": the lists may be out of date, so an unreachable peer may have the entry.
   * - "current": a list came from a linearizable read.
   */
  | { readonly rule: "notAdded"; readonly listFreshness: "none" | "stale" | "current" }
  /** The member's WAL is missing, and it is not safe to create a new one. */
  | { readonly rule: "logAbsent"; readonly id: MemberAndClusterId["id"] }
  /** A sibling was restored from a backup, but this member still has its data from before the restore. */
  | { readonly rule: "predatesRestore"; readonly ownIds: MemberAndClusterId; readonly sibling: Sibling }
  /** --force-new-cluster is still set after it has taken effect. It may be used only once. */
  | { readonly rule: "forceAlreadyUsed" }
  /** --force-new-cluster is set, but the replies of `peerNames`, such as "m2, m3", show that the existing cluster still works. */
  | { readonly rule: "quorumNotLost"; readonly finding: "runsWithoutThisMember" | "canElect" | "hasLeader"; readonly peerNames: string }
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
  | { readonly kind: "markForceUsed" }
  /**
   * A successor is a cluster that was created to replace this member's cluster, and normally prevents the startup. The peer `peerName`
   * ignores this successor, for example on an operator's instruction. The effect records that this member ignores it too.
   */
  | { readonly kind: "overruleSuccessor"; readonly successorId: string; readonly peerName: string }
  /** Logs a warning that --force-new-cluster has no effect, because the data directory is empty. */
  | { readonly kind: "warnForceHasNoEffect" }
  /** Logs a warning that --force-new-cluster removes members, so that writes which only they had are lost. */
  | { readonly kind: "warnOfLoss"; readonly removed: readonly Member[]; readonly unreachable: readonly Member[] };

/** Requests that the caller send these queries to peers, and call `decideStart` again with the replies. */
export interface QueryPeers {
  readonly kind: "queryPeers";
  readonly queries: readonly PeerQuery[];
}

/** A request for more evidence. */
export type EvidenceRequest =
  | QueryPeers
  /** Requests a scan of the member's WAL and applied state. */
  | { readonly kind: "scanDirectory"; readonly identity: Identity }
  /** Requests the cluster IDs from the siblings' data directories. */
  | { readonly kind: "readSiblings" }
  /** Requests that the caller wait, discard the peers' replies and try again, because `rule` may be satisfied later. */
  | { readonly kind: "wait"; readonly rule: "notAdded" | "logAbsent" };

export const isEvidenceRequest = (decision: Decision): decision is EvidenceRequest => !("effects" in decision);

export const rejectStart = (rejection: StartRejection, ...effects: readonly Effect[]): RejectDecision => ({
  kind: "reject",
  rejection,
  effects,
});
