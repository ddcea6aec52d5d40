import { hexId, type MemberId } from "../../../../lib/base/index.js";
import { CallKind } from "../../../../lib/wire/gen/trimast-peer.js";
import type { Raft } from "../../../raft/types.js";
import { ETCD_ERRORS } from "../../api/index.js";
import { DISK_STALL_ELECTION_TIMEOUTS_MAX, ROUND_TRIP_SPEEDUP_MIN, SEARCH_INTERVAL_ELECTION_TIMEOUTS, SLOW_CHECKS_MIN } from "../limits.js";
import type { Loop } from "../loop.js";
import type { MemberDeps } from "../options.js";
import type { LeadershipPort, StatePort } from "../ports.js";
import type { Health } from "./health.js";
import { majorityRoundTripMs, type RoundTripDeps } from "./round-trips.js";

export interface LeaderTransferDeps extends RoundTripDeps, LeadershipPort, Pick<StatePort, "state"> {
  /** The member's logger (`host.log`) and its configuration, in which `electionMs` is the election timeout. */
  readonly parts: Pick<MemberDeps, "host" | "config">;
  readonly raft: Pick<Raft, "membership" | "progress" | "status">;
  /** With `isEager`, the transferee is told to campaign once it has been sent the whole log, even before it acknowledges it. */
  transferLeadership(to: MemberId, how?: { readonly isEager: boolean }): void;
}

/**
 * Transfers leadership away from a leader with a stalled disk or slow links. Such a leader still sends heartbeats, so no follower would
 * replace it.
 */
export class LeaderTransferMonitor {
  readonly #member: LeaderTransferDeps;
  readonly #health: Pick<Health, "isDiskStalled" | "slowProbeMs">;
  readonly #loop: Pick<Loop, "enqueue">;
  #isDiskStalled = false;
  #stalledSinceMs = 0;
  #isAskingCandidates = false;
  /** The number of consecutive checks in which this leader's health probes (linearizable reads) were slow. */
  #slowChecks = 0;
  #nextSearchMs = 0;

  constructor(member: LeaderTransferDeps, health: Pick<Health, "isDiskStalled" | "slowProbeMs">, loop: Pick<Loop, "enqueue">) {
    this.#member = member;
    this.#health = health;
    this.#loop = loop;
  }

  /** Returns the voter with the most complete log among the recently active voters to which replication works normally. */
  pickTransferee(): MemberId | undefined {
    return this.#listCandidates()[0];
  }
  #listCandidates(): readonly MemberId[] {
    const { raft } = this.#member;
    const { voters } = raft.membership();
    const candidates = [...raft.progress()].filter(([id, p]) => voters.includes(id) && p.recentlyActive && p.kind === "replicate");
    return candidates.sort(([, a], [, b]) => b.match - a.match).map(([id]) => id);
  }

  /** Called periodically. */
  check(): void {
    const member = this.#member;
    const isStalled = this.#health.isDiskStalled;
    if (isStalled !== this.#isDiskStalled) this.#loop.enqueue({ kind: "diskStalled", isStalled });
    if (!this.#isDiskStalled) this.#stalledSinceMs = member.nowMs();
    this.#isDiskStalled = isStalled;
    const isSlow = member.isLeader && !isStalled && this.#health.slowProbeMs > member.parts.config.electionMs / 2;
    this.#slowChecks = isSlow ? this.#slowChecks + 1 : 0;
    if (this.#slowChecks >= SLOW_CHECKS_MIN && member.nowMs() >= this.#nextSearchMs) void this.#searchBetterConnectedVoter();
    // If the commit index is ahead of what this stalled leader has applied, entries were committed without its disk, so the other
    // members' disks must be working.
    if (member.isLeader && isStalled && member.raft.status().commit > member.state.appliedIndex) void this.#transferToFasterDisk();
  }

  /**
   * Transfers leadership to a voter with a healthy disk. If all disks are slow, this member remains the leader, because an election
   * needs several fsyncs within its timeout and might never complete. After a very long stall it transfers its leadership regardless.
   */
  async #transferToFasterDisk(): Promise<void> {
    const member = this.#member;
    const isStalledTooLong = member.nowMs() - this.#stalledSinceMs > DISK_STALL_ELECTION_TIMEOUTS_MAX * member.parts.config.electionMs;
    if (isStalledTooLong) return this.#transferTo(this.pickTransferee(), "the leader's disk is stalled");
    if (this.#isAskingCandidates) return;
    this.#isAskingCandidates = true;
    let isChosen = false;
    const considerVoter = async (id: MemberId): Promise<void> => {
      const response = await member.peers.call(id, { kind: CallKind.MAJORITY_ROUND_TRIP });
      // This call serves as a health check here, and the round-trip time that it measures is ignored. A voter with a slow disk responds
      // with the error "unhealthy". Any other error is accepted, because early Trimast versions do not know this call.
      const isHealthy = response !== "unreachable" && response.error !== ETCD_ERRORS.unhealthy.text;
      if (!isHealthy || isChosen || !member.isLeader || !this.#health.isDiskStalled) return;
      isChosen = true;
      this.#transferTo(id, "the leader's disk is stalled");
    };
    await Promise.all(this.#listCandidates().map(considerVoter));
    this.#isAskingCandidates = false;
  }

  /**
   * Transfers leadership to the first voter whose round trip to a majority is at least `ROUND_TRIP_SPEEDUP_MIN` times as fast as this
   * leader's. This member remains the leader if there is no such voter, or if its own round trip takes at most half an election timeout.
   */
  async #searchBetterConnectedVoter(): Promise<void> {
    const member = this.#member;
    const { term } = member.status;
    this.#nextSearchMs = member.nowMs() + SEARCH_INTERVAL_ELECTION_TIMEOUTS * member.parts.config.electionMs;
    let isChosen = false;
    const ownRoundTrip = majorityRoundTripMs(member);
    const considerVoter = async (id: MemberId): Promise<void> => {
      const [response, ownRoundTripMs] = await Promise.all([member.peers.call(id, { kind: CallKind.MAJORITY_ROUND_TRIP }), ownRoundTrip]);
      if (response === "unreachable" || response.error !== "" || ownRoundTripMs <= member.parts.config.electionMs / 2) return;
      const isCurrent = member.isLeader && member.status.term === term && !isChosen;
      if (!isCurrent || response.roundTripMs * ROUND_TRIP_SPEEDUP_MIN > ownRoundTripMs) return;
      isChosen = true;
      this.#transferTo(id, "the links are slow");
    };
    await Promise.all(member.raft.membership().voters.flatMap((id) => (id === member.id ? [] : [considerVoter(id)])));
  }

  #transferTo(transferee: MemberId | undefined, why: string): void {
    if (transferee === undefined) return;
    this.#member.parts.host.log.warn("handing over the leadership", { to: hexId(transferee), why });
    this.#member.transferLeadership(transferee, { isEager: true });
  }
}
