import type { MemberId } from "../../../../lib/base/index.ts";
import { CallKind } from "../../../../lib/wire/gen/trimast-peer.ts";
import type { Raft } from "../../../raft/types.ts";
import { ETCD_ERRORS } from "../../api/index.ts";
import { DISK_STALL_ELECTION_TIMEOUTS_MAX, ROUND_TRIP_SPEEDUP_MIN, SEARCH_INTERVAL_ELECTION_TIMEOUTS, SLOW_CHECKS_MIN } from "../limits.ts";
import type { Loop } from "../loop.ts";
import type { MemberDeps } from "../options.ts";
import type { LeadershipPort, StatePort } from "../ports.ts";
import type { Health } from "./health.ts";
import { majorityRoundTripMs, type RoundTripDeps } from "./round-trips.ts";

export interface LeaderTransferDeps extends RoundTripDeps, LeadershipPort, Pick<StatePort, "state"> {
  readonly parts: Pick<MemberDeps, "host" | "config">;
  readonly raft: Pick<Raft, "membership" | "progress" | "status">;
  readonly history: { nameOf(id: MemberId): string };
  /** With `isEager`, the transferee is told to campaign once it has been sent the whole log, even before it acknowledges it. */
  transferLeadership(to: MemberId, how?: { readonly isEager: boolean }): void;
}

/**
 * Transfers leadership away from a leader that slows down the cluster. Such a leader still sends heartbeats, so no follower would
 * replace it. There are two cases:
 * - The leader's disk is stalled. The leader searches for a voter with a healthy disk.
 * - The leader's network links are slow. The leader searches for a voter that reaches a majority much faster.
 *
 * Both searches send voters the peer call MAJORITY_ROUND_TRIP. A voter responds with its own round-trip time to a majority, or with the
 * error "unhealthy" if its disk is slow.
 */
export class LeaderTransferMonitor {
  readonly #member: LeaderTransferDeps;
  readonly #health: Pick<Health, "isDiskStalled" | "slowProbeMs">;
  readonly #loop: Pick<Loop, "enqueue">;
  #wasDiskStalled = false;
  #stalledSinceMs = 0;
  #isSearchingHealthyDisk = false;
  /** The number of consecutive checks in which this leader's health probes (linearizable reads) were slow. */
  #slowChecks = 0;
  /** The earliest time for the next search for a better connected voter. */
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
    const { isDiskStalled } = this.#health;
    this.#trackDiskStall(isDiskStalled);

    const areLinksSlow = member.isLeader && !isDiskStalled && this.#isSlow(this.#health.slowProbeMs);
    this.#slowChecks = areLinksSlow ? this.#slowChecks + 1 : 0;
    if (this.#slowChecks >= SLOW_CHECKS_MIN && member.nowMs() >= this.#nextSearchMs) void this.#transferToBetterConnectedVoter();

    if (member.isLeader && isDiskStalled) void this.#transferToHealthyDisk();
  }

  /** Notifies Raft when a stall begins or ends, and records when it began. */
  #trackDiskStall(isStalled: boolean): void {
    if (isStalled !== this.#wasDiskStalled) this.#loop.enqueue({ kind: "diskStalled", isStalled });
    if (isStalled && !this.#wasDiskStalled) this.#stalledSinceMs = this.#member.nowMs();
    this.#wasDiskStalled = isStalled;
  }

  #isSlow(latencyMs: number): boolean {
    return latencyMs > this.#member.parts.config.electionMs / 2;
  }

  /**
   * This leader applies an entry only once its own disk has it. If the commit index is 12 while the stalled leader has applied 10, the
   * followers must have formed a majority for 11 and 12, so their disks work.
   */
  #areOtherDisksWorking(): boolean {
    return this.#member.raft.status().commit > this.#member.state.appliedIndex;
  }

  /**
   * Transfers leadership to a voter with a healthy disk. If all disks are slow, this member remains the leader, because an election
   * needs several fsyncs within its timeout and might never complete.
   */
  async #transferToHealthyDisk(): Promise<void> {
    const member = this.#member;
    const isStalledTooLong = member.nowMs() - this.#stalledSinceMs > DISK_STALL_ELECTION_TIMEOUTS_MAX * member.parts.config.electionMs;
    const areOthersWorking = this.#areOtherDisksWorking();
    // After a very long stall, any voter of a working majority will do.
    if (isStalledTooLong && areOthersWorking) return this.#transferTo(this.pickTransferee(), "the leader's disk is stalled");
    if (!isStalledTooLong && !areOthersWorking) return;

    if (this.#isSearchingHealthyDisk) return;
    this.#isSearchingHealthyDisk = true;
    let hasTransferred = false;
    const considerVoter = async (id: MemberId): Promise<void> => {
      if (!(await (areOthersWorking ? this.#hasHealthyDisk(id) : this.#canWinWithoutLeader(id)))) return;

      // On a slow link, each response may arrive between two stalls. This member then still lags behind its followers.
      const isStillNeeded = !hasTransferred && member.isLeader && (this.#health.isDiskStalled || this.#areOtherDisksWorking());
      if (!isStillNeeded) return;
      hasTransferred = true;
      this.#transferTo(id, "the leader's disk is stalled");
    };
    await Promise.all(this.#listCandidates().map(considerVoter));
    this.#isSearchingHealthyDisk = false;
  }

  /** Only the "unhealthy" error matters here. Other errors do not disqualify the voter, as early Trimast versions do not know the call. */
  async #hasHealthyDisk(id: MemberId): Promise<boolean> {
    const response = await this.#member.peers.call(id, { kind: CallKind.MAJORITY_ROUND_TRIP });
    return response !== "unreachable" && response.error !== ETCD_ERRORS.unhealthy.text;
  }

  /** A voter may reach a working majority that this leader cannot see, because one of its links is cut too. */
  async #canWinWithoutLeader(id: MemberId): Promise<boolean> {
    const response = await this.#member.peers.call(id, { kind: CallKind.CONFIRM_FAST_MAJORITY });
    return response !== "unreachable" && response.error === "";
  }

  /** If this leader's round trip to a majority is slow, transfers leadership to the first voter that reports a much faster one. */
  async #transferToBetterConnectedVoter(): Promise<void> {
    const member = this.#member;
    const { term } = member.status;
    this.#nextSearchMs = member.nowMs() + SEARCH_INTERVAL_ELECTION_TIMEOUTS * member.parts.config.electionMs;

    let hasTransferred = false;
    const ownRoundTrip = majorityRoundTripMs(member);
    const considerVoter = async (id: MemberId): Promise<void> => {
      const [response, ownRoundTripMs] = await Promise.all([member.peers.call(id, { kind: CallKind.MAJORITY_ROUND_TRIP }), ownRoundTrip]);
      if (response === "unreachable" || response.error !== "") return;

      const isStillNeeded = !hasTransferred && member.isLeader && member.status.term === term && this.#isSlow(ownRoundTripMs);
      const isGainTooSmall = response.roundTripMs * ROUND_TRIP_SPEEDUP_MIN > ownRoundTripMs;
      if (!isStillNeeded || isGainTooSmall) return;
      hasTransferred = true;
      this.#transferTo(id, "the links are slow");
    };
    const otherVoters = member.raft.membership().voters.filter((id) => id !== member.id);
    await Promise.all(otherVoters.map(considerVoter));
  }

  #transferTo(transferee: MemberId | undefined, why: string): void {
    if (transferee === undefined) return;
    this.#member.parts.host.log.warn("handing over the leadership", { to: this.#member.history.nameOf(transferee), why });
    this.#member.transferLeadership(transferee, { isEager: true });
  }
}
