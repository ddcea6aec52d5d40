import { hexId, type MemberId, majority, NO_MEMBER } from "../../../../lib/base/index.ts";
import { type Answer, CallKind } from "../../../../lib/wire/gen/trimast-peer.ts";
import type { Peers } from "../../peer/index.ts";
import type { MemberDeps } from "../options.ts";
import type { ClockPort, LeadershipPort, StatePort } from "../ports.ts";
import type { MemberTimeouts } from "../timeouts.ts";

/** Explains why the cluster cannot elect a leader. Both lists hold names of voters, and at least one is not empty. */
export interface Deadlock {
  /** The voters that do not respond. Starting them ends the deadlock. */
  readonly silent: readonly string[];
  /**
   * The voters that respond, but may have lost Raft log entries or their database. If all voters respond and the deadlock persists, the
   * operator must use --force-new-cluster or restore a backup.
   */
  readonly incomplete: readonly string[];
}

export function describeDeadlock({ silent, incomplete }: Deadlock): string {
  const dataLossNote = `data may be missing on ${incomplete.join(", ")}`;
  if (silent.length === 0) return `all members answer, but ${dataLossNote}`;
  return `waiting for ${silent.join(", ")}${incomplete.length === 0 ? "" : `, because ${dataLossNote}`}`;
}

/** The local store member, as far as the monitor uses it. The base types supply its clock, its Raft status and its applied state. */
export interface QuorumMonitorDeps extends ClockPort, LeadershipPort, Pick<StatePort, "state"> {
  /** The member's own dependencies, of which the monitor needs the logger and the configuration. */
  readonly parts: Pick<MemberDeps, "host" | "config">;
  readonly peers: Pick<Peers, "call" | "views">;
  readonly times: MemberTimeouts;
  /** Set while this member fetches its lost database or Raft log from its peers. */
  readonly repairing: string | undefined;
  readonly stopped: boolean;
}

/**
 * Monitors the cluster's quorum from one member's point of view. A known leader counts as proof of a quorum. Nothing is persisted.
 *
 * While there is no leader, the monitor queries the other voters, and logs why none can be elected (a `Deadlock`).
 *
 * While there is a leader, the monitor measures the quorum's age: how long the cluster has had a quorum without interruption.
 * The age matters after a disaster recovery. Suppose that an operator believes m1 and m2 to be dead, and forces a new cluster on m3.
 * When m1 and m2 learn of that cluster, they normally shut down. But if their quorum is older than the new cluster, they were serving
 * all along, so they keep running.
 */
export class QuorumMonitor {
  readonly #member: QuorumMonitorDeps;
  /** When a leader was last known. Initially this is the member's start time. */
  #leaderSeenAtMs: number;
  #quorumSinceMs: number | undefined;
  #nextDiagnosisMs = 0;
  #deadlock: Deadlock | undefined;
  /** The last term in which the peers were queried for the quorum's age. */
  #ageQueriedInTerm = 0;

  constructor(member: QuorumMonitorDeps) {
    this.#member = member;
    this.#leaderSeenAtMs = member.nowMs();
  }

  get deadlock(): Deadlock | undefined {
    return this.#hasLeader ? undefined : this.#deadlock;
  }

  /** How long the cluster is known to have had a quorum, or 0 if it has none. */
  get ageMs(): number {
    const nowMs = this.#member.nowMs();
    if (this.#quorumSinceMs === undefined || this.#isQuorumLost(nowMs)) return 0;
    return nowMs - this.#quorumSinceMs;
  }

  get #hasLeader(): boolean {
    return this.#member.status.leader !== NO_MEMBER;
  }

  /** A short time without a leader, as in an ordinary election, does not count as a loss of the quorum. */
  #isQuorumLost(nowMs: number): boolean {
    return nowMs - this.#leaderSeenAtMs > this.#member.times.quorumBreakMs;
  }

  /** Called periodically. */
  check(): void {
    const nowMs = this.#member.nowMs();
    if (this.#isQuorumLost(nowMs)) this.#quorumSinceMs = undefined;

    if (this.#hasLeader) this.#onLeaderSeen(nowMs);
    else if (this.#isDiagnosisDue(nowMs)) void this.#diagnose();
  }

  #onLeaderSeen(nowMs: number): void {
    const { term } = this.#member.status;
    const isNewQuorumOrTerm = this.#quorumSinceMs === undefined || this.#ageQueriedInTerm !== term;
    this.#leaderSeenAtMs = nowMs;
    this.#quorumSinceMs ??= nowMs;
    this.#deadlock = undefined;
    this.#ageQueriedInTerm = term;
    if (isNewQuorumOrTerm) for (const id of this.#otherVoters()) void this.#adoptPeerQuorumAge(id);
  }

  /** Adopts a peer's quorum age if it is greater. A restarted member counts from 0, so a rolling restart would otherwise reset the age. */
  async #adoptPeerQuorumAge(from: MemberId): Promise<void> {
    const ageMs = (await this.#queryPeer(from))?.quorumAgeMs ?? 0;
    if (this.#quorumSinceMs !== undefined) this.#quorumSinceMs = Math.min(this.#quorumSinceMs, this.#member.nowMs() - ageMs);
  }

  #isDiagnosisDue(nowMs: number): boolean {
    // After a leader fails, the other members normally elect a new one within `sickMs`.
    const isElectionOverdue = nowMs - this.#leaderSeenAtMs >= this.#member.times.sickMs;
    return isElectionOverdue && nowMs >= this.#nextDiagnosisMs;
  }

  async #diagnose(): Promise<void> {
    const member = this.#member;
    const leaderSeenAtMs = this.#leaderSeenAtMs;
    // Prevent a second diagnosis from starting while this one waits for responses.
    this.#nextDiagnosisMs = Number.POSITIVE_INFINITY;
    const others = await Promise.all(
      this.#otherVoters().map(async (id) => ({ name: this.#memberName(id), response: await this.#queryPeer(id) })),
    );
    this.#nextDiagnosisMs = member.nowMs() + member.parts.config.electionMs;

    const wasLeaderSeenMeanwhile = this.#hasLeader || leaderSeenAtMs !== this.#leaderSeenAtMs;
    if (member.stopped || wasLeaderSeenMeanwhile) return;
    // If this member was removed from the cluster, its peers reject its calls, and it would wrongly report them as unreachable.
    if (member.state.members.wasRemoved(member.id)) return;

    const silent = others.flatMap(({ name, response }) => (response === undefined ? [name] : []));
    const incomplete = others.flatMap(({ name, response }) => (response?.isRepairing ? [name] : []));
    if (member.repairing !== undefined) incomplete.push(member.parts.config.name);

    const voterCount = others.length + 1;
    const hasIntactMajority = voterCount - incomplete.length >= majority(voterCount);
    // There is no deadlock if all voters respond and a majority has all its data. A sole voter has no other voter to wait for.
    const isElectionMerelySlow = silent.length === 0 && (voterCount === 1 || hasIntactMajority);
    this.#report(isElectionMerelySlow ? undefined : { silent: silent.sort(), incomplete: incomplete.sort() }, voterCount);
  }

  #report(deadlock: Deadlock | undefined, voterCount: number): void {
    const previousDescription = this.#deadlock && describeDeadlock(this.#deadlock);
    this.#deadlock = deadlock;
    if (deadlock === undefined || describeDeadlock(deadlock) === previousDescription) return;
    if (deadlock.silent.length >= majority(voterCount))
      return this.#member.parts.host.log.warn(
        `this member reaches no majority, which may have a leader without it: ${describeDeadlock(deadlock)}`,
        {
          waitsFor: deadlock.silent.join(),
          fix: "start them, or repair the network. If they are permanently lost, see trimast explain TE0401",
        },
      );
    // `trimast explain` prints the documentation of an error code, and TE0401 is "no quorum".
    const lastResort =
      "restore a backup, or continue with a single member (see trimast explain TE0401). Writes missing from that backup or member are lost";
    const fix = deadlock.silent.length > 0 ? `start them, or repair the network. If they are permanently lost, ${lastResort}` : lastResort;
    const fields = { waitsFor: deadlock.silent.join(), fix };
    this.#member.parts.host.log.warn(`no leader can be elected: ${describeDeadlock(deadlock)}`, fields);
  }

  /** Requests a peer's quorum age and repair status, and returns undefined if the peer is unreachable. */
  async #queryPeer(id: MemberId): Promise<Answer | undefined> {
    const response = await this.#member.peers.call(id, { kind: CallKind.QUORUM });
    return response === "unreachable" ? undefined : response;
  }

  /** A member that has not applied any data yet has no member list, so all peers that its transport knows are used instead. */
  #otherVoters(): readonly MemberId[] {
    const { state, peers, id: self } = this.#member;
    const { voters } = state.members.raftMembership();
    return voters.length === 0 ? peers.views().map(({ id }) => id) : voters.filter((id) => id !== self);
  }

  #memberName(id: MemberId): string {
    const { state, parts } = this.#member;
    // The applied member list may not have the member yet, so fall back to the peers in the configuration (`seeds`).
    const member = state.members.get(id) ?? parts.config.seeds.find((seed) => seed.id === id);
    return member?.name || hexId(id);
  }
}
