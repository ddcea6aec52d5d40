import { hexId, type MemberId, NO_MEMBER } from "../../../lib/base/index.ts";
import type { Member } from "../api/index.ts";
import {
  collectMemberLists,
  collectPeerUrls,
  type DisconnectedVotersInput,
  decideOnDisconnectedVoters,
  formatPeerNames,
  hasStarted,
  includesMember,
  isRemovalProven,
  NO_REPLIES,
  type PeerMemberList,
  queriesForUrls,
  StartRefused,
} from "../decision/index.ts";
import type { StoreMember } from "../member/index.ts";
import type { GuardDepsWithIdentity } from "./dependencies.ts";
import type { PeerQueryClient } from "./peer-client.ts";
import type { ReplacementDetector } from "./replacement-detector.ts";
import type { StoppableTimers } from "./stoppable-timers.ts";

// A voter that is not connected to this member is usually just down. But the cluster may also have moved on without this member, which
// must then stop to avoid a split brain. That can happen in three ways:
//
// 1. The cluster was replaced: an operator created a new one with --force-new-cluster or `trimast recover`.
// 2. This member missed a restore: the other voters were restored from a backup, and now have another cluster ID.
// 3. This member was removed.
//
// The monitor learns of these from the handshakes of Raft connections, whose outcomes are in `member.peers.views()`, and from
// `peerClient`, which queries a peer without a Raft connection.

/** How long unresponsive peers may delay this member's startup. The periodic checks after startup use a longer timeout. */
const START_CHECK_TIMEOUT_MS = 2_000;
/** How often the startup check tests whether the first connection attempt to every peer has finished. */
const FIRST_DIALS_POLL_MS = 10;
const CHECK_EVERY_MS = 2_000;
const REMOVAL_CHECK_EVERY_MS = 1_000;
/**
 * After a peer has reported that this member was removed, the member stops if this many consecutive checks find no leader. An ordinary
 * election finishes sooner.
 */
const LEADERLESS_CHECKS_MAX = 5;

export interface PeerMonitorDeps {
  readonly member: StoreMember;
  /**
   * Handles a replaced cluster. If `detectForceNewCluster` or `exchangeStatus` finds a replacement, the detector decides in the
   * background whether this member must stop. If so, `waitForDecisions` rejects.
   */
  readonly replacementDetector: ReplacementDetector;
  readonly peerClient: PeerQueryClient;
  readonly timers: StoppableTimers;
}

interface CheckOptions {
  readonly isStarting: boolean;
  readonly memberListTimeoutMs?: number;
}

/**
 * Finds out why voters are not connected to this member, at startup and then periodically. If this member must stop, the check throws
 * `StartRefused`, even after startup.
 */
export class PeerMonitor {
  readonly #guardDeps: GuardDepsWithIdentity;
  readonly #deps: PeerMonitorDeps;
  /** Addresses and cluster IDs that have already been logged. */
  readonly #loggedPeers = new Set<string>();
  /** The peers whose handshake with this member had ended in a rejection at the previous check. */
  #previousPeersWithRejection: readonly MemberId[] = [];

  constructor(guardDeps: GuardDepsWithIdentity, deps: PeerMonitorDeps) {
    this.#guardDeps = guardDeps;
    this.#deps = deps;
  }

  /** Runs before clients are served. Rejects with StartRefused. */
  async checkAtStart(): Promise<void> {
    const { member, timers } = this.#deps;
    const deadlineMs = member.nowMs() + START_CHECK_TIMEOUT_MS;
    // Wait for the first handshakes, in which peers report a --force-new-cluster or this member's removal.
    const isFirstDialPending = (): boolean => member.peers.views().some(({ state, dials }) => state === "dialling" && dials === 1);
    while (isFirstDialPending() && member.nowMs() < deadlineMs) await timers.wait(FIRST_DIALS_POLL_MS);
    await this.#check({ isStarting: true, memberListTimeoutMs: Math.max(deadlineMs - member.nowMs(), FIRST_DIALS_POLL_MS) });
  }

  /** Resolves when the member has stopped. Rejects with StartRefused. */
  async keepChecking(): Promise<void> {
    for (;;) {
      await this.#deps.timers.wait(CHECK_EVERY_MS);
      if (this.#deps.member.stopped) return;
      this.#reportSecondBootstrap();
      await this.#check({ isStarting: false });
    }
  }

  /**
   * Called after a peer or the log has reported this member's removal. The removal is proven once so many voters report it that the rest
   * cannot form a quorum, for example two out of three. Neither of the first reports is enough:
   * - A peer that was started with --force-new-cluster removes all others from its own member list.
   * - If only this member knows that its removal is committed, the others still need its vote. So it stays until one of them has answered.
   *
   * Resolves only when the member should stop:
   * - with true if the removal is proven;
   * - with false if the removal is unproven, but the member has had no leader for a while, or has stopped anyway.
   */
  async awaitRemoval(): Promise<boolean> {
    const { member, replacementDetector, timers } = this.#deps;
    const { host, messageContext } = this.#guardDeps;
    let hasLoggedWait = false;
    let leaderlessChecks = 0;
    while (leaderlessChecks < LEADERLESS_CHECKS_MAX) {
      if (member.stopped) return false;
      const hasSeenForceNewCluster = replacementDetector.detectForceNewCluster();
      const reports = this.#collectRemovalReports();
      if (isRemovalProven(reports)) return true;

      // After a --force-new-cluster, it is the replacement detector that decides whether the member stops.
      if (!hasSeenForceNewCluster) {
        const isInOwnLog = member.state.members.wasRemoved(member.id);
        const mustStay = isInOwnLog ? reports.removedBy.length === 0 : member.status.leader !== NO_MEMBER;
        leaderlessChecks = mustStay ? 0 : leaderlessChecks + 1;
        if (mustStay && !hasLoggedWait) {
          hasLoggedWait = true;
          if (isInOwnLog) host.log.info("this member is removed, and stops once the others have confirmed that they know it", {});
          else this.#logPossibleSplit();
        }
      }
      await timers.wait(REMOVAL_CHECK_EVERY_MS);
    }

    const why = `a peer has removed ${messageContext.name}, and there is no leader`;
    host.log.warn(`stopping: ${why}. No majority confirms the removal, so the next start checks again`, {});
    return false;
  }

  #logPossibleSplit(): void {
    const { log } = this.#guardDeps.host;
    log.error("a peer has removed this member, but the other members have not: the cluster may be split, keep this data directory", {
      fix: "stop the master that was started with --force-new-cluster, and add it to this cluster again",
    });
  }

  #disconnectedVoters(): readonly Member[] {
    const { member } = this.#deps;
    const connectedIds = new Set(member.peers.views().flatMap((view) => (view.up ? [view.id] : [])));
    return this.#voters().filter(({ id }) => id !== member.id && !connectedIds.has(id));
  }

  #voters(): readonly Member[] {
    return this.#deps.member.state.members.list().filter(({ isLearner }) => !isLearner);
  }

  #collectRemovalReports(): Pick<DisconnectedVotersInput, "voters" | "removedBy"> {
    const voters = this.#voters();
    const views = this.#deps.member.peers.views();
    const reportsRemoval = (id: MemberId): boolean => views.some((view) => view.id === id && view.saysRemoved);
    return { voters, removedBy: voters.map(({ id }) => id).filter(reportsRemoval) };
  }

  async #check({ isStarting, memberListTimeoutMs }: CheckOptions): Promise<void> {
    const { member, replacementDetector, peerClient } = this.#deps;
    const { identity } = this.#guardDeps;
    const disconnected = this.#disconnectedVoters();
    let replies = await peerClient.queryAll(NO_REPLIES, queriesForUrls(collectPeerUrls(disconnected), "localMembers"), memberListTimeoutMs);

    // First, have the detector look for a replacement. A --force-new-cluster shows in the handshakes.
    replacementDetector.detectForceNewCluster();
    // A `trimast recover` shows in the status of a voter that has left this cluster. Each reply also identifies the voter that sent it.
    const voterReplies = collectMemberLists(replies, "localMembers", disconnected);
    const departedVoters = voterReplies.filter((reply) => reply.clusterId !== identity.clusterId || !includesMember(reply, identity.id));
    await Promise.all(departedVoters.map((voter) => replacementDetector.exchangeStatus(voter)));

    // Second, look for a missed restore or a removal. Each round either reaches a decision, or fetches more replies for the next round.
    for (;;) {
      // Check the handshakes again, because more may have arrived. One handshake can report both a --force-new-cluster and the removal
      // that it caused. An await between the next two lines could make that removal look like an ordinary one.
      const hasSeenForceNewCluster = replacementDetector.detectForceNewCluster();
      const removalReports = this.#collectRemovalReports();
      await replacementDetector.waitForDecisions();

      // Stopping this member loses no data if it has never acknowledged a client's write, or if all its data is also in a backup.
      const { hasNoClientWrites } = member.handshakeRejections;
      const hasNoUniqueData = hasNoClientWrites || this.#isFreshlyRestored();
      // A peer that was forced under release 0.4.0 or earlier has no lineage to announce, and reports only that it has removed this member.
      // So at startup, even an unproven removal stops this member, provided that the reporting peer has a leader.
      const checksUnprovenRemoval = isStarting && !hasSeenForceNewCluster;
      const decision = decideOnDisconnectedVoters({ ...removalReports, identity, hasNoUniqueData, checksUnprovenRemoval, replies });
      if (decision.kind === "keepRunning") return this.#logPeersOfOtherClusters(decision.otherClusterVoters);
      if (decision.kind === "queryPeers") {
        replies = await peerClient.queryAll(replies, decision.queries);
        continue;
      }

      this.#guardDeps.onRule?.(decision.rule);
      if (decision.rule === "removedByPeers") throw this.#removedByPeersError(decision.removingPeers);
      throw this.#otherClusterError(decision.otherClusterVoters, decision.peerWithLeader);
    }
  }

  /** Returns true if the data comes from a backup, and this member has not yet run in the restored cluster. */
  #isFreshlyRestored(): boolean {
    const { identity } = this.#guardDeps;
    return identity.isRestored && !hasStarted(this.#deps.member.state.members.get(identity.id));
  }

  #removedByPeersError(removingPeers: readonly PeerMemberList[]): StartRefused {
    const { name, rejoinFix } = this.#guardDeps.messageContext;
    return new StartRefused({
      reason: "otherCluster",
      what: `${formatPeerNames(removingPeers)} went on without ${name}: it was removed, or --force-new-cluster was used there`,
      fix: `${rejoinFix}. If --force-new-cluster was used by mistake, stop ${formatPeerNames(removingPeers)} and start this master again`,
    });
  }

  #otherClusterError(otherClusterVoters: readonly PeerMemberList[], peerWithLeader: PeerMemberList): StartRefused {
    const { identity, messageContext } = this.#guardDeps;
    const peersCluster = `${formatPeerNames(otherClusterVoters)}: cluster ${hexId(peerWithLeader.clusterId)}`;
    const clusters = `${peersCluster}; ${messageContext.dataDir}: cluster ${hexId(identity.clusterId)}`;
    if (this.#isFreshlyRestored()) {
      const what = `this master was restored, and the other masters belong to a different cluster (${clusters})`;
      const fix = `stop them and restore the same backup there, with the same flags; or, to keep their data instead: ${messageContext.rejoinFix}`;
      return new StartRefused({ reason: "otherCluster", what, fix });
    }
    const what = `this master's data is from before a restore, or it bootstrapped a separate cluster by mistake (${clusters})`;
    return new StartRefused({ reason: "otherCluster", what, fix: messageContext.rejoinFix });
  }

  #logPeersOfOtherClusters(otherClusterVoters: readonly PeerMemberList[]): void {
    const { identity, flags, messageContext, host } = this.#guardDeps;
    for (const { name, url, clusterId, members } of otherClusterVoters) {
      const key = `${url} ${clusterId}`;
      if (this.#loggedPeers.has(key)) continue;
      this.#loggedPeers.add(key);

      // The advice depends on which side probably has the wrong data.
      const startedInOtherCluster = members.filter(hasStarted);
      const isThisMember = ({ peerUrls }: Member): boolean => peerUrls.some((peerUrl) => flags.peerUrls.includes(peerUrl));
      const otherClusterRanWithoutThisMember = startedInOtherCluster.length > 0 && !startedInOtherCluster.some(isThisMember);
      // If this member was restored from a backup, the likelier explanation is that the peer has missed the restore.
      const isOwnDataSuspect = otherClusterRanWithoutThisMember && !identity.isRestored;
      const fix = isOwnDataSuspect
        ? `if the peer's cluster is the correct one, ${messageContext.dataDir} contains a separately bootstrapped cluster, or data from before a restore. Stop this master, then: ${messageContext.rejoinFix}`
        : "if that peer has data from before a restore, or bootstrapped a cluster by mistake, stop it and add it to this cluster again";
      const clusters = { "its-cluster": hexId(clusterId), "our-cluster": hexId(identity.clusterId) };
      host.log.error("a peer belongs to another cluster", { peer: name, url, ...clusters, fix });
    }
  }

  /**
   * Warns the operator if the cluster was founded twice: members with empty data directories have bootstrapped a second cluster with
   * the same ID. Handshakes between the two clusters then keep being rejected.
   */
  #reportSecondBootstrap(): void {
    const { member, replacementDetector } = this.#deps;
    const rejectedByThisMember = member.peers.views().flatMap(({ id, isDenied }) => (isDenied ? [id] : []));
    const rejectingThisMember = member.handshakeRejections.peersFromOtherBootstrap;
    const peersWithRejection = [...new Set([...rejectedByThisMember, ...rejectingThisMember])];
    // One rejection is not enough: a lone peer with a wiped or stale directory is rejected too, but then stops immediately.
    const peersWithRepeatedRejection = peersWithRejection.filter((id) => this.#previousPeersWithRejection.includes(id));
    for (const id of peersWithRepeatedRejection) {
      const peerName = member.state.members.get(id)?.name || hexId(id);
      // This logs an error, and makes `trimast status` show the peer's cluster.
      replacementDetector.rivalClusters.record({ kind: "founding", at: peerName });
    }
    this.#previousPeersWithRejection = peersWithRejection;
  }
}
