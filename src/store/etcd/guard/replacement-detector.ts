import { hexId } from "../../../lib/base/index.ts";
import {
  classifyLoss,
  decodePeerStatus,
  encodeNextVoters,
  encodePeerStatus,
  formatPeerNames,
  isFromOwnCluster,
  isSuccessorOf,
  type PeerMemberList,
  type PeerStatus,
  provesOldClusterAlive,
} from "../decision/index.ts";
import type { StoreMember } from "../member/index.ts";
import type { GuardDepsWithIdentity } from "./dependencies.ts";
import { writeMarker } from "./markers.ts";
import type { PeerQueryClient } from "./peer-client.ts";
import { RivalClusters } from "./rival-clusters.ts";
import { replacedError } from "./startup-errors.ts";

// After a loss of quorum, an operator can create a successor: a new cluster that replaces the old one. If members of the old cluster
// then come back, both clusters could accept writes. This module runs in every member, and prevents or reports such a split brain.
//
// An old member that learns of a successor normally stops. But a disaster recovery drill must not stop production. So if the old cluster
// has had a quorum since before the successor existed, the member overrules the successor, which means that the member keeps running.
// For example, m1 was forced into a new cluster 5 minutes ago. If m2 and m3 have had a quorum for an hour, they keep running. If they
// regained their quorum only a minute ago, they stop.
//
// How a member learns of a successor depends on the command that created the successor:
// - --force-new-cluster keeps the cluster ID, but appends a random ID to the cluster's list of incarnations (generations). Members
//   exchange that list in the handshake of a peer connection.
// - `trimast recover` assigns a new cluster ID, and stores a recovery record with the IDs of the replaced clusters (`ancestors`). Members
//   exchange that record in status reports (`PeerStatus`), which this module sends and serves outside of Raft.

interface SuccessorCluster {
  /** The incarnation ID after --force-new-cluster, or the cluster ID after `trimast recover`. */
  readonly id: string;
  /** The name of one of that cluster's members. */
  readonly memberName: string;
  readonly createdBy: "force" | "recover";
  /**
   * The time since the successor was created. A recovery by release 0.4.0 did not record it. A decision without the age is only a guess, and
   * is not saved. Any other decision is saved as a marker file in the member's directory, so that it survives a restart.
   */
  readonly ageMs: number | undefined;
}

interface ReplacementDetectorDeps {
  readonly member: StoreMember;
  readonly peerClient: PeerQueryClient;
  /** The successors that this member had already overruled before it restarted. */
  readonly overruledSuccessorIds: readonly string[];
}

/** Detects a successor to this member's cluster, and decides whether the member stops or overrules it. */
export class ReplacementDetector {
  /** This promise rejects with a `StartRefused` error when this member must stop. It never resolves. */
  readonly replaced: Promise<never>;
  /** The other clusters that are running alongside this one. They are logged, and shown by `trimast status`. */
  readonly rivalClusters: RivalClusters;
  /** Includes this member's IDs (`identity`), access to its recovery record (`hostRecords`), and a hook for tests (`onRule`). */
  readonly #guardDeps: GuardDepsWithIdentity;
  readonly #member: StoreMember;
  readonly #peerClient: PeerQueryClient;
  readonly #overruledSuccessorIds: Set<string>;
  /** The decisions that are pending or have stopped this member, by the successor's ID. */
  readonly #decisions = new Map<string, Promise<void>>();
  #rejectReplaced: (error: unknown) => void = () => {};
  #hasSeenForcedSuccessor = false;

  constructor(guardDeps: GuardDepsWithIdentity, deps: ReplacementDetectorDeps) {
    this.#guardDeps = guardDeps;
    this.#member = deps.member;
    this.#peerClient = deps.peerClient;
    this.rivalClusters = new RivalClusters(guardDeps.host.log, () => deps.member.nowMs());
    this.#overruledSuccessorIds = new Set(deps.overruledSuccessorIds);
    this.replaced = new Promise((_, reject) => {
      this.#rejectReplaced = reject;
    });
    this.replaced.catch(() => {});
  }

  get hasPendingDecision(): boolean {
    return this.#decisions.size > 0;
  }

  /** Resolves when all decisions so far allow this member to keep running. */
  async waitForDecisions(): Promise<void> {
    await Promise.all(this.#decisions.values());
  }

  /**
   * Checks whether a peer handshake has revealed a successor from --force-new-cluster, and if so begins to decide whether this member
   * must stop. Returns true if this process has ever seen such a successor.
   */
  detectForceNewCluster(): boolean {
    const { successor } = this.#member.incarnation;
    if (successor === undefined) return this.#hasSeenForcedSuccessor;
    const memberName = this.#member.state.members.get(successor.member)?.name || hexId(successor.member);
    this.#hasSeenForcedSuccessor = true;
    this.#decideOnSuccessor({ id: hexId(successor.id), memberName, createdBy: "force", ageMs: successor.ageMs });
    return true;
  }

  /** Serves a peer's request for this member's status report. The request may contain the peer's own report. */
  async serveStatus(request: Uint8Array): Promise<Uint8Array> {
    const ownStatus = await this.buildStatus();
    const peerStatus = decodePeerStatus(request);
    if (peerStatus !== undefined) this.#processPeerStatus(peerStatus, ownStatus);
    // Processing the peer's report may have overruled another successor.
    return encodePeerStatus({ ...ownStatus, overruled: [...this.#overruledSuccessorIds] });
  }

  /** Exchanges status reports with a peer that does not belong to this cluster, or no longer does. */
  async exchangeStatus(peer: PeerMemberList): Promise<PeerStatus | undefined> {
    const { hostRecords, identity } = this.#guardDeps;
    const ownStatus = await this.buildStatus().catch(() => undefined);
    const peerStatus = ownStatus && (await this.#peerClient.fetchStatus(peer.url, ownStatus));
    if (ownStatus !== undefined && peerStatus !== undefined) this.#processPeerStatus(peerStatus, ownStatus);

    // A cluster that Trimast 0.4.0 has recovered does not report the recovery. It is recognized by its cluster ID, which is derived
    // from the old ID, and its age is unknown.
    const hasNoRecoveryRecord = peerStatus?.recovery === undefined;
    if (hasNoRecoveryRecord && hostRecords.isRecoveredId(peer.clusterId, identity.clusterId))
      this.#decideOnSuccessor({ id: hexId(peer.clusterId), memberName: formatPeerNames([peer]), createdBy: "recover", ageMs: undefined });
    return peerStatus;
  }

  /** Builds this member's status report. Other checks use the report too, so not every field concerns successors. */
  async buildStatus(): Promise<PeerStatus> {
    const member = this.#member;
    const { hostRecords, identity, messageContext, host } = this.#guardDeps;
    const recoveryRecord = await hostRecords.readRecovery(member);
    const quorumAgeMs = member.quorum.ageMs;
    return {
      name: messageContext.name,
      clusterId: hexId(identity.clusterId),
      memberIds: member.state.members.list().map(({ id }) => hexId(id)),
      quorumAgeMs,
      // Tells whether this member has lost its key-value data or the end of its Raft log.
      loss: classifyLoss(member.hasState, member.raft.floor()),
      overruled: [...this.#overruledSuccessorIds],
      // The recovered cluster is at least as old as its quorum, even if the wall clock was set back.
      recovery: recoveryRecord && {
        ancestors: recoveryRecord.ancestors,
        ageMs: Math.max(quorumAgeMs, host.clock.wallMs() - recoveryRecord.beganWallMs),
      },
      // During a membership change, these are the voters after the change.
      nextVoters: encodeNextVoters(member.raft.electorate()),
      isRestored: identity.isRestored,
    };
  }

  #processPeerStatus(peerStatus: PeerStatus, ownStatus: PeerStatus): void {
    const { name, clusterId, recovery } = peerStatus;
    // If this cluster is itself a successor, the old cluster may still be running. This one then must not claim the API's virtual IP.
    if (this.#isOverruledByOldCluster(peerStatus, ownStatus)) this.rivalClusters.record({ kind: "predecessor", at: name });

    if (!isSuccessorOf(peerStatus, ownStatus)) return;
    // The recovery record is a key in the store. Without its key-value data, this member cannot read its own record, and so cannot tell
    // which of the two clusters is the newer one.
    const hasKeyValueData = this.#member.hasState;
    if (!hasKeyValueData) return;
    // Reports are not trusted if peers are not authenticated with the cluster's CA, or while this cluster is still being created.
    if (this.#guardDeps.hostRecords.trustsRecoveryReports())
      this.#decideOnSuccessor({ id: clusterId, memberName: name, createdBy: "recover", ageMs: recovery?.ageMs });
  }

  /** Returns true if this cluster has replaced the peer's cluster, but the peer has decided to keep running. */
  #isOverruledByOldCluster(peerStatus: PeerStatus, ownStatus: PeerStatus): boolean {
    // After --force-new-cluster, the peer refers to this cluster by an incarnation ID. Handshakes list those IDs, whatever the receiver.
    const anyReceiver = this.#member.id;
    const ownHandshake = this.#member.incarnation.describeTo(anyReceiver);
    const { incarnations: ownIncarnations = [] } = ownHandshake;
    if (ownIncarnations.some(({ id = 0n }) => peerStatus.overruled.includes(hexId(id)))) return true;

    // After `trimast recover`, the peer refers to this cluster by its cluster ID. Suppose that two drills have recovered B and then C
    // from the production cluster A. Both A and B may overrule C, but only A counts here, because C does not descend from B.
    const wasPeerNeverRecovered = peerStatus.recovery === undefined;
    const isPeerListedAsReplaced = ownStatus.recovery?.ancestors.includes(peerStatus.clusterId) === true;
    const isPeerInOldCluster = wasPeerNeverRecovered || isPeerListedAsReplaced;
    return isPeerInOldCluster && peerStatus.overruled.includes(ownStatus.clusterId);
  }

  #decideOnSuccessor(successorCluster: SuccessorCluster): void {
    const { id, ageMs: successorAgeMs } = successorCluster;
    if (this.#decisions.has(id) || this.#member.stopped) return;

    // This member can decide alone if its quorum is older than the successor, or if it has overruled the successor before.
    const ownEvidence = { quorumAgeMs: this.#member.quorum.ageMs, successorAgeMs, hasOverruled: this.#overruledSuccessorIds.has(id) };
    if (provesOldClusterAlive(ownEvidence)) {
      void this.#overruleSuccessor(successorCluster);
      return;
    }

    // This member may merely have been restarted or disconnected, while the others kept their quorum.
    const decision = this.#consultOwnCluster(successorCluster).then(() => {
      this.#decisions.delete(id);
    });
    this.#decisions.set(id, decision);
    decision.catch(this.#rejectReplaced);
  }

  /**
   * Queries the other members of this cluster. Overrules the successor if they give a reason to keep running, and otherwise throws the
   * error that stops this member. It uses one-off requests, because a member that has just started has no Raft connections yet.
   */
  async #consultOwnCluster(successorCluster: SuccessorCluster): Promise<void> {
    const guardDeps = this.#guardDeps;
    const member = this.#member;
    const startedAtMs = member.nowMs();
    const { id, ageMs } = successorCluster;
    const urls = member.state.members.list().flatMap((m) => (m.id === member.id ? [] : m.peerUrls));
    const provesQuorumWasKept = async (url: string): Promise<boolean> => {
      const peer = await this.#peerClient.fetchStatus(url);
      const successorAgeMs = ageMs === undefined ? undefined : ageMs + member.nowMs() - startedAtMs;
      return (
        isFromOwnCluster(guardDeps.identity, peer) &&
        provesOldClusterAlive({ ...peer, successorAgeMs, hasOverruled: peer.overruled.includes(id) })
      );
    };

    const reasonsToKeepRunning = await Promise.all(urls.map(provesQuorumWasKept));
    if (member.stopped) return;
    if (reasonsToKeepRunning.includes(true)) return this.#overruleSuccessor(successorCluster);

    const reason = describeReplacement(successorCluster, guardDeps.messageContext.name);
    guardDeps.onRule?.("replaced");
    // The marker file prevents this member from starting again.
    if (ageMs !== undefined) await writeMarker(guardDeps.host, `replaced-${id}`, [reason, ...urls]);
    throw replacedError(guardDeps.messageContext, id, reason);
  }

  /** Records that this member keeps running in spite of the successor. */
  async #overruleSuccessor({ id, memberName, ageMs }: SuccessorCluster): Promise<void> {
    this.rivalClusters.record({ kind: "successor", at: memberName });
    if (ageMs === undefined || this.#overruledSuccessorIds.has(id)) return;
    this.#overruledSuccessorIds.add(id);
    this.#guardDeps.onRule?.("keptQuorum");
    await writeMarker(this.#guardDeps.host, `overruled-${id}`, [`this cluster keeps running alongside that of ${memberName}`]);
  }
}

/** Describes why this member (`ownName`) must stop. `memberName` is a member of the successor. */
const describeReplacement = ({ createdBy, memberName }: SuccessorCluster, ownName: string): string =>
  createdBy === "force"
    ? `${memberName} went on without ${ownName}: --force-new-cluster was used`
    : `the cluster was recovered without ${ownName}, and now runs on ${memberName}`;
