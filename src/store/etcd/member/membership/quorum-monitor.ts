import { hexId, type MemberId, NO_MEMBER } from "../../../../lib/base/index.js";
import { type Answer, CallKind } from "../../../../lib/wire/gen/trimast-peer.js";
import type { Peers } from "../../peer/index.js";
import type { MemberDeps } from "../options.js";
import type { ClockPort, LeadershipPort, StatePort } from "../ports.js";
import type { MemberTimeouts } from "../timeouts.js";

/** Explains why no leader is elected. Both lists hold names of voters, and at least one is not empty. */
export interface Deadlock {
  /** Voters that do not respond. Starting them ends the deadlock. */
  readonly silent: readonly string[];
  /**
   * Voters that respond, but may have lost log entries or their state. If all voters respond, only --force-new-cluster
   * or a backup helps.
   */
  readonly incomplete: readonly string[];
}

export function describeDeadlock({ silent, incomplete }: Deadlock): string {
  const dataLossNote = `data may be missing on ${incomplete.join(", ")}`;
  if (silent.length === 0) return `all members answer, but ${dataLossNote}`;
  return `waiting for ${silent.join(", ")}${incomplete.length === 0 ? "" : `, because ${dataLossNote}`}`;
}

export interface QuorumMonitorDeps extends ClockPort, LeadershipPort, Pick<StatePort, "state"> {
  readonly parts: Pick<MemberDeps, "host" | "config">;
  readonly peers: Pick<Peers, "call" | "views">;
  readonly times: MemberTimeouts;
  /** The part of its data ("state" or "log") that this member must still fetch from its peers, if any. */
  readonly repairing: string | undefined;
  readonly stopped: boolean;
}

/**
 * Tracks how long the cluster has had a quorum. That decides whether it must stop if --force-new-cluster or a recovery
 * creates a second cluster from it. While there is no leader, this class also queries the voters and logs the reason.
 * Nothing is persisted.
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
  /** How long the cluster is known to have had a quorum, or 0 if it has none. An election does not interrupt this period. */
  get ageMs(): number {
    const nowMs = this.#member.nowMs();
    return this.#quorumSinceMs === undefined || nowMs - this.#leaderSeenAtMs > this.#member.times.quorumBreakMs
      ? 0
      : nowMs - this.#quorumSinceMs;
  }
  get #hasLeader(): boolean {
    return this.#member.status.leader !== NO_MEMBER;
  }

  /** Called periodically. */
  check(): void {
    const { times, status } = this.#member;
    const nowMs = this.#member.nowMs();
    const { quorumBreakMs: quorumLostAfterMs, sickMs: unhealthyAfterMs } = times;
    if (nowMs - this.#leaderSeenAtMs > quorumLostAfterMs) this.#quorumSinceMs = undefined;
    if (!this.#hasLeader) {
      if (nowMs - this.#leaderSeenAtMs >= unhealthyAfterMs && nowMs >= this.#nextDiagnosisMs) void this.#diagnose();
      return;
    }
    const isNewQuorumOrTerm = this.#quorumSinceMs === undefined || this.#ageQueriedInTerm !== status.term;
    this.#leaderSeenAtMs = nowMs;
    this.#quorumSinceMs ??= nowMs;
    this.#deadlock = undefined;
    this.#ageQueriedInTerm = status.term;
    if (isNewQuorumOrTerm) for (const id of this.#otherVoters()) void this.#adoptPeerQuorumAge(id);
  }

  /** Adopts a peer's quorum age, so that the age survives a rolling restart. */
  async #adoptPeerQuorumAge(from: MemberId): Promise<void> {
    const ageMs = (await this.#queryPeer(from))?.quorumAgeMs ?? 0;
    if (this.#quorumSinceMs !== undefined) this.#quorumSinceMs = Math.min(this.#quorumSinceMs, this.#member.nowMs() - ageMs);
  }

  async #diagnose(): Promise<void> {
    const member = this.#member;
    const leaderSeenAtMs = this.#leaderSeenAtMs;
    this.#nextDiagnosisMs = Number.POSITIVE_INFINITY;
    const others = await Promise.all(
      this.#otherVoters().map(async (id) => ({ name: this.#memberName(id), answer: await this.#queryPeer(id) })),
    );
    this.#nextDiagnosisMs = member.nowMs() + member.parts.config.electionMs;
    if (member.stopped || this.#hasLeader || leaderSeenAtMs !== this.#leaderSeenAtMs) return;
    // Peers reject a removed member, so it would wrongly report them as unreachable.
    if (member.state.members.wasRemoved(member.id)) return;
    const silent = others.flatMap(({ name, answer: response }) => (response === undefined ? [name] : []));
    const incomplete = others.flatMap(({ name, answer: response }) => (response?.isRepairing ? [name] : []));
    if (member.repairing !== undefined) incomplete.push(member.parts.config.name);
    // If all voters respond and most have complete data, the election is merely slow.
    const isBlocked = silent.length > 0 || (others.length > 0 && 2 * incomplete.length >= others.length + 1);
    this.#report(isBlocked ? { silent: silent.sort(), incomplete: incomplete.sort() } : undefined);
  }

  #report(deadlock: Deadlock | undefined): void {
    const previousDescription = this.#deadlock && describeDeadlock(this.#deadlock);
    this.#deadlock = deadlock;
    if (deadlock === undefined || describeDeadlock(deadlock) === previousDescription) return;
    // `trimast explain` prints the documentation of an error code.
    const lastResort = "restore a backup or go on with one member (trimast explain TE0401), which loses the writes that it lacks";
    const fix = deadlock.silent.length > 0 ? `start them, or repair the network. If they are lost for good, ${lastResort}` : lastResort;
    const fields = { waitsFor: deadlock.silent.join(), fix };
    this.#member.parts.host.log.warn(`no leader can be elected: ${describeDeadlock(deadlock)}`, fields);
  }

  /** Versions before 0.5.0 respond with an error, which leaves the fields at their default values. */
  async #queryPeer(id: MemberId): Promise<Answer | undefined> {
    const response = await this.#member.peers.call(id, { kind: CallKind.QUORUM });
    return response === "unreachable" ? undefined : response;
  }

  /** A member without an applied state has no member list, so its configured peers are used instead. */
  #otherVoters(): readonly MemberId[] {
    const { state, peers, id: self } = this.#member;
    const { voters } = state.members.raftMembership();
    return voters.length === 0 ? peers.views().map(({ id }) => id) : voters.filter((id) => id !== self);
  }

  #memberName(id: MemberId): string {
    const { state, parts } = this.#member;
    // `seeds` are the members that the configuration lists.
    return (state.members.get(id) ?? parts.config.seeds.find((seed) => seed.id === id))?.name || hexId(id);
  }
}
