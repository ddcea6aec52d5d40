import { hexId } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import {
  classifyLoss,
  decodeStanding,
  encodeNextVoters,
  encodeStanding,
  formatPeerNames,
  includesMember,
  isFromOwnCluster,
  isSuccessorOf,
  type PeerMemberList,
  provesOldClusterAlive,
  type Standing,
} from "../decision/index.js";
import type { StoreMember } from "../member/index.js";
import { writeMark } from "./marks.js";
import { type PeerQueryClient, STANDING_TIMEOUT_MS } from "./peer-client.js";
import type { IdentifiedGuardParts } from "./ports.js";
import { replacedError } from "./refusals.js";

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
  readonly at: string;
  readonly madeBy: "force" | "recover";
  readonly ageMs: number | undefined;
}

/**
 * Detects that --force-new-cluster or `trimast recover` has created a successor to this cluster, and then stops this
 * member. The exception is a cluster that has had a quorum since before the successor existed: a recovery drill must
 * not stop production. Forced successors are detected in peer handshakes, and recovered ones from peers' status
 * reports.
 */
export class Succession {
  /** Rejects with StartRefused when this member must stop. */
  readonly replaced: Promise<never>;
  readonly #guardParts: IdentifiedGuardParts;
  readonly #member: StoreMember;
  readonly #asker: PeerQueryClient;
  readonly #overruled: Set<string>;
  /** The decisions that are pending or have stopped this member, by the successor's ID. */
  readonly #decisions = new Map<string, Promise<void>>();
  readonly #rivals = new Map<string, CompetingCluster & { readonly heardMs: number }>();
  #stop: (error: unknown) => void = () => {};
  #hasSeenForcedSuccessor = false;

  constructor(
    start: IdentifiedGuardParts,
    parts: { readonly member: StoreMember; readonly asker: PeerQueryClient; readonly overruled: readonly string[] },
  ) {
    this.#guardParts = start;
    this.#member = parts.member;
    this.#asker = parts.asker;
    this.#overruled = new Set(parts.overruled);
    this.replaced = new Promise((_, reject) => {
      this.#stop = reject;
    });
    this.replaced.catch(() => {});
  }

  get rivals(): readonly CompetingCluster[] {
    return [...this.#rivals.values()].filter((rival) => this.#isRecent(rival)).map(({ kind, at }) => ({ kind, at }));
  }
  get hasPendingDecision(): boolean {
    return this.#decisions.size > 0;
  }
  /** Resolves when all decisions so far allow this member to keep running. */
  async waitForDecisions(): Promise<void> {
    await Promise.all(this.#decisions.values());
  }

  /** Acts on a forced successor that was seen in a peer handshake. Returns true if this process has ever seen one. */
  pollForce(): boolean {
    const { successor } = this.#member.incarnation;
    if (successor === undefined) return this.#hasSeenForcedSuccessor;
    const at = this.#member.state.members.get(successor.member)?.name || hexId(successor.member);
    this.#hasSeenForcedSuccessor = true;
    this.#decideOnSuccessor({ id: hexId(successor.id), at, madeBy: "force", ageMs: successor.ageMs });
    return true;
  }

  /** Serves a peer's request for this member's status report. */
  async serveStanding(request: Uint8Array): Promise<Uint8Array> {
    const [own, theirs] = [await this.buildStanding(), decodeStanding(request)];
    if (theirs !== undefined) this.#processStanding(theirs, own);
    return encodeStanding({ ...own, overruled: [...this.#overruled] });
  }

  /** Exchanges status reports with a peer that does not belong to this cluster, or no longer does. */
  async exchangeStandings(peer: PeerMemberList): Promise<Standing | undefined> {
    const { machine, identity } = this.#guardParts;
    const own = await this.buildStanding().catch(() => undefined);
    const theirs = own && (await this.#asker.fetchStanding(peer.url, own));
    if (own !== undefined && theirs !== undefined) this.#processStanding(theirs, own);
    if (theirs?.recovery === undefined && machine.isRecoveredId(peer.clusterId, identity.clusterId))
      this.#decideOnSuccessor({ id: hexId(peer.clusterId), at: formatPeerNames([peer]), madeBy: "recover", ageMs: undefined });
    return theirs;
  }

  async buildStanding(): Promise<Standing> {
    const member = this.#member;
    const { machine, identity, wording, host } = this.#guardParts;
    const record = await machine.readRecovery(member);
    const quorumAgeMs = member.quorum.ageMs;
    return {
      name: wording.name,
      clusterId: hexId(identity.clusterId),
      memberIds: member.state.members.list().map(({ id }) => hexId(id)),
      quorumAgeMs,
      loss: classifyLoss(member.hasState, member.raft.floor()),
      overruled: [...this.#overruled],
      // A clock that was set back cannot make the cluster younger than its quorum.
      recovery: record && { ancestors: record.ancestors, ageMs: Math.max(quorumAgeMs, host.clock.wallMs() - record.beganWallMs) },
      nextVoters: encodeNextVoters(member.raft.electorate()),
      isRestored: identity.isRestored,
    };
  }

  report(rival: CompetingCluster): void {
    for (const [key, existing] of this.#rivals) if (!this.#isRecent(existing)) this.#rivals.delete(key);
    const key = `${rival.kind} ${rival.at}`;
    if (!this.#rivals.has(key)) {
      if (this.#rivals.size >= COMPETITORS_MAX) return;
      const { what, fix } = SPLIT_MESSAGES[rival.kind];
      this.#guardParts.host.log.error(`the cluster may be split: ${what}`, { at: rival.at, fix });
    }
    this.#rivals.set(key, { ...rival, heardMs: this.#member.nowMs() });
  }

  #isRecent({ heardMs }: { readonly heardMs: number }): boolean {
    return this.#member.nowMs() - heardMs <= COMPETITOR_EXPIRY_MS;
  }

  #processStanding(theirs: Standing, own: Standing): void {
    const { incarnations = [] } = this.#member.incarnation.describeTo(this.#member.id);
    // Report the peer as a predecessor only if this cluster descends from it. A leftover cluster from a recovery drill
    // ignores this one too, but must not be given the load balancer's address.
    const isAncestor = theirs.recovery === undefined || own.recovery?.ancestors.includes(theirs.clusterId) === true;
    const ownIds = [...(isAncestor ? [own.clusterId] : []), ...incarnations.map(({ id = 0n }) => hexId(id))];
    if (ownIds.some((id) => theirs.overruled.includes(id))) this.report({ kind: "predecessor", at: theirs.name });
    // Without an applied state this member cannot tell whether its own cluster was recovered, so it must not decide.
    if (isSuccessorOf(theirs, own) && this.#member.hasState && this.#guardParts.machine.trustsRecoveries())
      this.#decideOnSuccessor({ id: theirs.clusterId, at: theirs.name, madeBy: "recover", ageMs: theirs.recovery?.ageMs });
  }

  #decideOnSuccessor(successorCluster: SuccessorCluster): void {
    const { id, ageMs: successorAgeMs } = successorCluster;
    if (this.#decisions.has(id) || this.#member.stopped) return;
    const own = { quorumAgeMs: this.#member.quorum.ageMs, successorAgeMs, hasOverruled: this.#overruled.has(id) };
    if (provesOldClusterAlive(own)) {
      void this.#keepRunningDespite(successorCluster);
      return;
    }
    const decision = this.#consultOwnCluster(successorCluster).then(() => {
      this.#decisions.delete(id);
    });
    this.#decisions.set(id, decision);
    decision.catch(this.#stop);
  }

  /**
   * Queries the other members of this cluster, and stops this member unless one of them proves that the cluster has
   * kept its quorum. It uses one-off requests, because a member that has just started has no Raft connections yet.
   */
  async #consultOwnCluster(successorCluster: SuccessorCluster): Promise<void> {
    const [start, member, heardMs] = [this.#guardParts, this.#member, this.#member.nowMs()];
    const { id, ageMs } = successorCluster;
    const urls = member.state.members.list().flatMap((m) => (m.id === member.id ? [] : m.peerUrls));
    const confirmsOldCluster = async (url: string): Promise<boolean> => {
      const peer = await this.#asker.fetchStanding(url);
      const successorAgeMs = ageMs === undefined ? undefined : ageMs + member.nowMs() - heardMs;
      return (
        isFromOwnCluster(start.identity, peer) &&
        provesOldClusterAlive({ ...peer, successorAgeMs, hasOverruled: peer.overruled.includes(id) })
      );
    };
    const mayKeepRunning = (
      await Promise.all([...urls.map(confirmsOldCluster), ageMs !== undefined && this.#isLedByEarlierRelease()])
    ).includes(true);
    if (member.stopped) return;
    if (mayKeepRunning) return this.#keepRunningDespite(successorCluster);
    const what = describeReplacement(successorCluster, start.wording.name);
    start.onRule?.("replaced");
    if (ageMs !== undefined) await writeMark(start.host, `replaced-${id}`, [what, ...urls]);
    throw replacedError(start.wording, id, what);
  }

  /**
   * Whether a majority runs a version before 0.5.0 and has a leader. Those versions do not stop for a successor, so
   * stopping this member would only block their rolling upgrade.
   */
  async #isLedByEarlierRelease(): Promise<boolean> {
    const { identity } = this.#guardParts;
    const asker = this.#asker;
    const voters = this.#member.state.members.list().filter(({ isLearner }) => !isLearner);
    const isEarlierReleaseWithLeader = async (url: string): Promise<boolean> => {
      // Current versions serve the status report before the member list, so a peer that serves only the list runs an older version.
      if (
        (await asker.fetchMemberList(url, "members", STANDING_TIMEOUT_MS)) === undefined ||
        (await asker.fetchStanding(url)) !== undefined
      )
        return false;
      const quorumList = await asker.fetchMemberList(url, "quorum");
      return quorumList?.clusterId === identity.clusterId && includesMember(quorumList, identity.id);
    };
    const atAnyUrl = async ({ peerUrls }: Member): Promise<boolean> =>
      (await Promise.all(peerUrls.map(isEarlierReleaseWithLeader))).includes(true);
    const answers = await Promise.all(voters.filter(({ id }) => id !== identity.id).map(atAnyUrl));
    return answers.filter(Boolean).length > voters.length / 2;
  }

  /**
   * Keeps this member running in spite of the successor. If the successor's age is unknown, the decision is a guess and
   * is not persisted.
   */
  async #keepRunningDespite({ id, at, ageMs }: SuccessorCluster): Promise<void> {
    this.report({ kind: "successor", at });
    if (ageMs === undefined || this.#overruled.has(id)) return;
    this.#overruled.add(id);
    this.#guardParts.onRule?.("keptQuorum");
    await writeMark(this.#guardParts.host, `overruled-${id}`, [`this cluster keeps running alongside that of ${at}`]);
  }
}

const describeReplacement = ({ madeBy, at }: SuccessorCluster, name: string): string =>
  madeBy === "force"
    ? `${at} went on without ${name}: --force-new-cluster was used`
    : `the cluster was recovered without ${name}, and goes on at ${at}`;
