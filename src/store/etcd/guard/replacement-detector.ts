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

/** A competing cluster is still reported for this long after the last contact with it. */
const COMPETITOR_EXPIRY_MS = 10_000;
const COMPETITORS_MAX = 16;

/** A second cluster that runs alongside this one: its successor, its predecessor, or a second bootstrap with the same ID ("founding"). */
export interface CompetingCluster {
  readonly kind: "successor" | "predecessor" | "founding";
  /** The name of one of that cluster's members. */
  readonly at: string;
}

const CHOOSE_ONE_CLUSTER_FIX = "unless this is a drill, stop the masters of one cluster, and add them to the other";
const SPLIT_MESSAGES = {
  successor: { what: "a cluster that was created from this one is also running", fix: CHOOSE_ONE_CLUSTER_FIX },
  predecessor: { what: "the cluster that this one replaces is still running", fix: CHOOSE_ONE_CLUSTER_FIX },
  founding: {
    what: "it was bootstrapped twice, and both clusters have accepted writes",
    fix: "find the members that started with an empty directory, and stop them. Then mount their disks, or add them as new members",
  },
} as const satisfies Record<CompetingCluster["kind"], { readonly what: string; readonly fix: string }>;

/** A cluster that was created from this one by --force-new-cluster or by `trimast recover`. */
interface SuccessorCluster {
  readonly id: string;
  /** The name of one of that cluster's members. */
  readonly memberName: string;
  readonly createdBy: "force" | "recover";
  readonly ageMs: number | undefined;
}

/**
 * Detects that --force-new-cluster or `trimast recover` has created a successor to this cluster, and then stops this
 * member. The exception is a cluster that has had a quorum since before the successor existed: a recovery drill must
 * not stop production. Forced successors are detected in peer handshakes, and recovered ones from peers' status
 * reports.
 */
export class ReplacementDetector {
  /** Rejects with StartRefused when this member must stop. */
  readonly replaced: Promise<never>;
  readonly #guardDeps: GuardDepsWithIdentity;
  readonly #member: StoreMember;
  readonly #peerClient: PeerQueryClient;
  readonly #ignoredSuccessorIds: Set<string>;
  /** The decisions that are pending or have stopped this member, by the successor's ID. */
  readonly #decisions = new Map<string, Promise<void>>();
  readonly #competingClusters = new Map<string, CompetingCluster & { readonly heardMs: number }>();
  #rejectReplaced: (error: unknown) => void = () => {};
  #hasSeenForcedSuccessor = false;

  constructor(
    guardDeps: GuardDepsWithIdentity,
    deps: { readonly member: StoreMember; readonly asker: PeerQueryClient; readonly overruled: readonly string[] },
  ) {
    this.#guardDeps = guardDeps;
    this.#member = deps.member;
    this.#peerClient = deps.asker;
    this.#ignoredSuccessorIds = new Set(deps.overruled);
    this.replaced = new Promise((_, reject) => {
      this.#rejectReplaced = reject;
    });
    this.replaced.catch(() => {});
  }

  /** The competing clusters that were seen recently, for `trimast status`. */
  get rivals(): readonly CompetingCluster[] {
    return [...this.#competingClusters.values()]
      .filter((competitor) => this.#isRecent(competitor))
      .map(({ kind, at: memberName }) => ({ kind, at: memberName }));
  }
  get hasPendingDecision(): boolean {
    return this.#decisions.size > 0;
  }
  /** Resolves when all decisions so far allow this member to keep running. */
  async waitForDecisions(): Promise<void> {
    await Promise.all(this.#decisions.values());
  }

  /** Acts on a forced successor that was seen in a peer handshake. Returns true if this process has ever seen one. */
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
    return encodePeerStatus({ ...ownStatus, overruled: [...this.#ignoredSuccessorIds] });
  }

  /** Exchanges status reports with a peer that does not belong to this cluster, or no longer does. */
  async exchangeStatus(peer: PeerMemberList): Promise<PeerStatus | undefined> {
    const { machine, identity } = this.#guardDeps;
    const ownStatus = await this.buildStatus().catch(() => undefined);
    const peerStatus = ownStatus && (await this.#peerClient.fetchStatus(peer.url, ownStatus));
    if (ownStatus !== undefined && peerStatus !== undefined) this.#processPeerStatus(peerStatus, ownStatus);
    // Version 0.4.0 does not report its recoveries, so they are recognized by the cluster ID, and their age is unknown.
    if (peerStatus?.recovery === undefined && machine.isRecoveredId(peer.clusterId, identity.clusterId))
      this.#decideOnSuccessor({ id: hexId(peer.clusterId), memberName: formatPeerNames([peer]), createdBy: "recover", ageMs: undefined });
    return peerStatus;
  }

  async buildStatus(): Promise<PeerStatus> {
    const member = this.#member;
    const { machine, identity, messageContext, host } = this.#guardDeps;
    const recoveryRecord = await machine.readRecovery(member);
    const quorumAgeMs = member.quorum.ageMs;
    return {
      name: messageContext.name,
      clusterId: hexId(identity.clusterId),
      memberIds: member.state.members.list().map(({ id }) => hexId(id)),
      quorumAgeMs,
      // `raft.floor()` is defined while the log may lack entries that this member has acknowledged.
      loss: classifyLoss(member.hasState, member.raft.floor()),
      overruled: [...this.#ignoredSuccessorIds],
      // A clock that was set back cannot make the cluster younger than its quorum.
      recovery: recoveryRecord && {
        ancestors: recoveryRecord.ancestors,
        ageMs: Math.max(quorumAgeMs, host.clock.wallMs() - recoveryRecord.beganWallMs),
      },
      nextVoters: encodeNextVoters(member.raft.electorate()),
      isRestored: identity.isRestored,
    };
  }

  /** Records a competing cluster, and logs an error unless it was already seen recently. */
  report(competitor: CompetingCluster): void {
    for (const [key, existing] of this.#competingClusters) if (!this.#isRecent(existing)) this.#competingClusters.delete(key);
    const key = `${competitor.kind} ${competitor.at}`;
    if (!this.#competingClusters.has(key)) {
      if (this.#competingClusters.size >= COMPETITORS_MAX) return;
      const { what, fix } = SPLIT_MESSAGES[competitor.kind];
      this.#guardDeps.host.log.error(`the cluster may be split: ${what}`, { at: competitor.at, fix });
    }
    this.#competingClusters.set(key, { ...competitor, heardMs: this.#member.nowMs() });
  }

  #isRecent({ heardMs: lastSeenMs }: { readonly heardMs: number }): boolean {
    return this.#member.nowMs() - lastSeenMs <= COMPETITOR_EXPIRY_MS;
  }

  #processPeerStatus(peerStatus: PeerStatus, ownStatus: PeerStatus): void {
    // Each use of --force-new-cluster has begun an incarnation (a generation) of this cluster, with an ID of its own.
    const { incarnations = [] } = this.#member.incarnation.describeTo(this.#member.id);
    // `peerStatus.overruled` lists the successors that the peer ignores. If this cluster is among them and descends from the
    // peer's, the peer is a predecessor, and this cluster leaves the Kubernetes API's virtual IP to it. Descent is checked
    // because a cluster that is left over from a recovery drill may ignore this one too.
    const isAncestor = peerStatus.recovery === undefined || ownStatus.recovery?.ancestors.includes(peerStatus.clusterId) === true;
    const ownIds = [...(isAncestor ? [ownStatus.clusterId] : []), ...incarnations.map(({ id = 0n }) => hexId(id))];
    if (ownIds.some((id) => peerStatus.overruled.includes(id))) this.report({ kind: "predecessor", at: peerStatus.name });
    // Without an applied state this member cannot tell whether its own cluster was recovered, so it must not decide.
    if (isSuccessorOf(peerStatus, ownStatus) && this.#member.hasState && this.#guardDeps.machine.trustsRecoveries())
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
    const ownReport = { quorumAgeMs: this.#member.quorum.ageMs, successorAgeMs, hasOverruled: this.#ignoredSuccessorIds.has(id) };
    if (provesOldClusterAlive(ownReport)) {
      void this.#keepRunningDespite(successorCluster);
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
    if (mayKeepRunning) return this.#keepRunningDespite(successorCluster);
    const what = describeReplacement(successorCluster, guardDeps.messageContext.name);
    guardDeps.onRule?.("replaced");
    // The marker file prevents later starts. It is not written if the successor's age is unknown, because the decision is then a guess.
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
      // Current versions serve the status report before the member list, so a peer that serves only the list runs an older version.
      if (
        (await peerClient.fetchMemberList(url, "members", PEER_STATUS_TIMEOUT_MS)) === undefined ||
        (await peerClient.fetchStatus(url)) !== undefined
      )
        return false;
      const quorumList = await peerClient.fetchMemberList(url, "quorum");
      return quorumList?.clusterId === identity.clusterId && includesMember(quorumList, identity.id);
    };
    const atAnyUrl = async ({ peerUrls }: Member): Promise<boolean> =>
      (await Promise.all(peerUrls.map(isOlderVersionWithLeader))).includes(true);
    const results = await Promise.all(voters.filter(({ id }) => id !== identity.id).map(atAnyUrl));
    return results.filter(Boolean).length > voters.length / 2;
  }

  /**
   * Keeps this member running in spite of the successor. If the successor's age is unknown, the decision is a guess and
   * is not persisted.
   */
  async #keepRunningDespite({ id, memberName, ageMs }: SuccessorCluster): Promise<void> {
    this.report({ kind: "successor", at: memberName });
    if (ageMs === undefined || this.#ignoredSuccessorIds.has(id)) return;
    this.#ignoredSuccessorIds.add(id);
    this.#guardDeps.onRule?.("keptQuorum");
    await writeMarker(this.#guardDeps.host, `overruled-${id}`, [`this cluster keeps running alongside that of ${memberName}`]);
  }
}

const describeReplacement = ({ createdBy, memberName }: SuccessorCluster, name: string): string =>
  createdBy === "force"
    ? `${memberName} went on without ${name}: --force-new-cluster was used`
    : `the cluster was recovered without ${name}, and goes on at ${memberName}`;
