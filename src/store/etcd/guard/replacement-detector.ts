import { hexId } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import {
  classifyLoss,
  decodePeerStatus,
  encodeNextVoters,
  encodePeerStatus,
  formatPeerNames,
  includesMember,
  isFromOwnCluster,
  isSuccessorOf,
  type PeerMemberList,
  type PeerStatus,
  provesOldClusterAlive,
} from "../decision/index.js";
import type { StoreMember } from "../member/index.js";
import type { GuardDepsWithIdentity } from "./dependencies.js";
import { writeMarker } from "./markers.js";
import { PEER_STATUS_TIMEOUT_MS, type PeerQueryClient } from "./peer-client.js";
import { replacedError } from "./startup-errors.js";

// After a loss of quorum, an operator can create a successor: a new cluster that replaces the old one. If members of the old cluster
// then come back, both clusters could accept writes. This module runs in every member, and prevents or reports such a split brain.

/** `trimast status` shows a rival cluster for this long after the last contact with it. */
const RIVAL_EXPIRY_MS = 10_000;
const RIVALS_MAX = 16;

/** A rival is a second cluster that is running at the same time as this one. */
export interface RivalCluster {
  /**
   * - "successor": it was created to replace this cluster.
   * - "predecessor": this cluster was created to replace it.
   * - "founding": it was bootstrapped separately with the same cluster ID, for example by members that had lost their disks.
   */
  readonly kind: "successor" | "predecessor" | "founding";
  /** The name of one of that cluster's members. */
  readonly at: string;
}

const CHOOSE_ONE_CLUSTER_FIX = "unless this is a drill, stop the masters of one cluster, and add them to the other";
const RIVAL_MESSAGES = {
  successor: { what: "a cluster that was created from this one is also running", fix: CHOOSE_ONE_CLUSTER_FIX },
  predecessor: { what: "the cluster that this one replaces is still running", fix: CHOOSE_ONE_CLUSTER_FIX },
  founding: {
    what: "it was bootstrapped twice, and both clusters have accepted writes",
    fix: "find the members that started with an empty directory, and stop them. Then mount their disks, or add them as new members",
  },
} as const satisfies Record<RivalCluster["kind"], { readonly what: string; readonly fix: string }>;

/** A cluster that was created from this one by --force-new-cluster or by `trimast recover`. */
interface SuccessorCluster {
  readonly id: string;
  /** The name of one of that cluster's members. */
  readonly memberName: string;
  readonly createdBy: "force" | "recover";
  /** The time since the successor was created. It is undefined if the successor runs a version that does not report it. */
  readonly ageMs: number | undefined;
}

interface ReplacementDetectorDeps {
  readonly member: StoreMember;
  readonly peerClient: PeerQueryClient;
  /** The successors that this member had already overruled (decided to ignore) before it restarted. */
  readonly overruledSuccessorIds: readonly string[];
}

/**
 * Detects that --force-new-cluster or `trimast recover` has created a successor to this cluster, and then stops this member. The
 * exception is a cluster that has had a quorum since before the successor existed, because a disaster recovery drill must not stop
 * production. Such a cluster overrules the successor: it keeps running, and ignores that successor from then on.
 *
 * A successor from --force-new-cluster is detected in the peer handshake, and one from `trimast recover` in a peer's status report.
 */
export class ReplacementDetector {
  /** This promise rejects with a `StartRefused` error when this member must stop. It never resolves. */
  readonly replaced: Promise<never>;
  /** The dependencies of the guard, which is the set of checks that keep a member from running with the wrong data or cluster. */
  readonly #guardDeps: GuardDepsWithIdentity;
  readonly #member: StoreMember;
  readonly #peerClient: PeerQueryClient;
  readonly #overruledSuccessorIds: Set<string>;
  /** The decisions that are pending or have stopped this member, by the successor's ID. */
  readonly #decisions = new Map<string, Promise<void>>();
  readonly #rivalsByKey = new Map<string, RivalCluster & { readonly lastSeenMs: number }>();
  #rejectReplaced: (error: unknown) => void = () => {};
  #hasSeenForcedSuccessor = false;

  constructor(guardDeps: GuardDepsWithIdentity, deps: ReplacementDetectorDeps) {
    this.#guardDeps = guardDeps;
    this.#member = deps.member;
    this.#peerClient = deps.peerClient;
    this.#overruledSuccessorIds = new Set(deps.overruledSuccessorIds);
    this.replaced = new Promise((_, reject) => {
      this.#rejectReplaced = reject;
    });
    this.replaced.catch(() => {});
  }

  /** The rival clusters that were seen recently, for `trimast status`. */
  get rivals(): readonly RivalCluster[] {
    return [...this.#rivalsByKey.values()].filter((rival) => this.#isRecent(rival)).map(({ kind, at }) => ({ kind, at }));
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

  /** Serves a peer's request for this member's status report. */
  async serveStatus(request: Uint8Array): Promise<Uint8Array> {
    const [ownStatus, peerStatus] = [await this.buildStatus(), decodePeerStatus(request)];
    if (peerStatus !== undefined) this.#processPeerStatus(peerStatus, ownStatus);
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
    if (peerStatus?.recovery === undefined && hostRecords.isRecoveredId(peer.clusterId, identity.clusterId))
      this.#decideOnSuccessor({ id: hexId(peer.clusterId), memberName: formatPeerNames([peer]), createdBy: "recover", ageMs: undefined });
    return peerStatus;
  }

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
      // Report whether this member has lost data: either its key-value state, or log entries that it had acknowledged. `raft.floor()`
      // is defined while such entries may be missing.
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

  /** Records a rival cluster, and logs an error unless it was already seen recently. */
  recordRival(rival: RivalCluster): void {
    for (const [key, existing] of this.#rivalsByKey) if (!this.#isRecent(existing)) this.#rivalsByKey.delete(key);
    const key = `${rival.kind} ${rival.at}`;
    if (!this.#rivalsByKey.has(key)) {
      if (this.#rivalsByKey.size >= RIVALS_MAX) return;
      const { what, fix } = RIVAL_MESSAGES[rival.kind];
      this.#guardDeps.host.log.error(`the cluster may be split: ${what}`, { at: rival.at, fix });
    }
    this.#rivalsByKey.set(key, { ...rival, lastSeenMs: this.#member.nowMs() });
  }

  #isRecent({ lastSeenMs }: { readonly lastSeenMs: number }): boolean {
    return this.#member.nowMs() - lastSeenMs <= RIVAL_EXPIRY_MS;
  }

  #processPeerStatus(peerStatus: PeerStatus, ownStatus: PeerStatus): void {
    // --force-new-cluster keeps the cluster ID. Each use of it instead begins an incarnation of the cluster, with an ID of its own.
    // `describeTo` builds the handshake data for a given member. The list of incarnations in it is the same for every member.
    const { incarnations = [] } = this.#member.incarnation.describeTo(this.#member.id);
    // A peer that has overruled this cluster belongs to a predecessor that is still running. Its `overruled` list names this cluster by
    // an incarnation ID after --force-new-cluster, and by the cluster ID after `trimast recover`.
    //
    // A cluster that is left over from a recovery drill may also have overruled this cluster's ID, although it is no predecessor.
    // Mistaking it for one would be harmful, because this cluster does not claim the Kubernetes API's virtual IP while a predecessor is
    // running. The cluster ID therefore counts only if the peer's cluster was never recovered, or is a known ancestor of this one.
    const mayBeAncestor = peerStatus.recovery === undefined || ownStatus.recovery?.ancestors.includes(peerStatus.clusterId) === true;
    const ownIds = [...(mayBeAncestor ? [ownStatus.clusterId] : []), ...incarnations.map(({ id = 0n }) => hexId(id))];
    if (ownIds.some((id) => peerStatus.overruled.includes(id))) this.recordRival({ kind: "predecessor", at: peerStatus.name });
    // A member that has lost its key-value state cannot tell whether its own cluster was recovered, so it must not decide.
    // `trustsRecoveries` is false if peers are not authenticated with the cluster's CA, or if this cluster is still being created.
    if (isSuccessorOf(peerStatus, ownStatus) && this.#member.hasState && this.#guardDeps.hostRecords.trustsRecoveries())
      this.#decideOnSuccessor({
        id: peerStatus.clusterId,
        memberName: peerStatus.name,
        createdBy: "recover",
        ageMs: peerStatus.recovery?.ageMs,
      });
  }

  #decideOnSuccessor(successorCluster: SuccessorCluster): void {
    const { id, ageMs: successorAgeMs } = successorCluster;
    if (this.#decisions.has(id) || this.#member.stopped) return;
    const ownEvidence = { quorumAgeMs: this.#member.quorum.ageMs, successorAgeMs, hasOverruled: this.#overruledSuccessorIds.has(id) };
    if (provesOldClusterAlive(ownEvidence)) {
      void this.#overruleSuccessor(successorCluster);
      return;
    }
    const decision = this.#consultOwnCluster(successorCluster).then(() => {
      this.#decisions.delete(id);
    });
    this.#decisions.set(id, decision);
    decision.catch(this.#rejectReplaced);
  }

  /**
   * Queries the other members of this cluster, and stops this member unless one of them proves that the cluster has
   * kept its quorum. It uses one-off requests, because a member that has just started has no Raft connections yet.
   */
  async #consultOwnCluster(successorCluster: SuccessorCluster): Promise<void> {
    const [guardDeps, member, startedAtMs] = [this.#guardDeps, this.#member, this.#member.nowMs()];
    const { id, ageMs } = successorCluster;
    const urls = member.state.members.list().flatMap((m) => (m.id === member.id ? [] : m.peerUrls));
    const confirmsOldCluster = async (url: string): Promise<boolean> => {
      const peer = await this.#peerClient.fetchStatus(url);
      const successorAgeMs = ageMs === undefined ? undefined : ageMs + member.nowMs() - startedAtMs;
      return (
        isFromOwnCluster(guardDeps.identity, peer) &&
        provesOldClusterAlive({ ...peer, successorAgeMs, hasOverruled: peer.overruled.includes(id) })
      );
    };
    const mayKeepRunning = (
      await Promise.all([...urls.map(confirmsOldCluster), ageMs !== undefined && this.#majorityRunsOlderVersion()])
    ).includes(true);
    if (member.stopped) return;
    if (mayKeepRunning) return this.#overruleSuccessor(successorCluster);
    const what = describeReplacement(successorCluster, guardDeps.messageContext.name);
    // `onRule` lets tests observe which decision was made.
    guardDeps.onRule?.("replaced");
    // The marker file prevents this member from starting again. It is not written if the successor's age is unknown, because the
    // decision is then a guess.
    if (ageMs !== undefined) await writeMarker(guardDeps.host, `replaced-${id}`, [what, ...urls]);
    throw replacedError(guardDeps.messageContext, id, what);
  }

  /**
   * Whether a majority runs a version before 0.5.0 and has a leader. Those versions do not stop for a successor, so
   * stopping this member would only block their rolling upgrade.
   */
  async #majorityRunsOlderVersion(): Promise<boolean> {
    const { identity } = this.#guardDeps;
    const peerClient = this.#peerClient;
    const voters = this.#member.state.members.list().filter(({ isLearner }) => !isLearner);
    const isOlderVersionWithLeader = async (url: string): Promise<boolean> => {
      // A current version begins to serve its status report no later than its member list. A peer that serves the list but no report
      // therefore runs an older version.
      if (
        (await peerClient.fetchMemberList(url, "members", PEER_STATUS_TIMEOUT_MS)) === undefined ||
        (await peerClient.fetchStatus(url)) !== undefined
      )
        return false;
      // With "quorum", the peer returns its member list only if its cluster has a leader.
      const quorumList = await peerClient.fetchMemberList(url, "quorum");
      return quorumList?.clusterId === identity.clusterId && includesMember(quorumList, identity.id);
    };
    const checkVoter = async ({ peerUrls }: Member): Promise<boolean> =>
      (await Promise.all(peerUrls.map(isOlderVersionWithLeader))).includes(true);
    const results = await Promise.all(voters.filter(({ id }) => id !== identity.id).map(checkVoter));
    return results.filter(Boolean).length > voters.length / 2;
  }

  /**
   * Overrules the successor, so that this member keeps running. A marker file preserves the decision across restarts, unless the
   * successor's age is unknown, in which case the decision is only a guess.
   */
  async #overruleSuccessor({ id, memberName, ageMs }: SuccessorCluster): Promise<void> {
    this.recordRival({ kind: "successor", at: memberName });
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
