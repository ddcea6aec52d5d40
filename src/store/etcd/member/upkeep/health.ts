import { type MemberId, majority, NO_MEMBER } from "../../../../lib/base/index.ts";
import type { Log } from "../../../../lib/host/index.ts";
import type { Raft } from "../../../raft/types.ts";
import type { EtcdCode } from "../../api/index.ts";
import { SWEEP_MS, TICK_MS } from "../limits.ts";
import type { LogWriter } from "../log-writer.ts";
import type { MemberDeps } from "../options.ts";
import type { ClockPort, LeadershipPort, ReadPort, StatePort } from "../ports.ts";
import type { RaftHistory } from "../raft-history.ts";
import type { MemberTimeouts } from "../timeouts.ts";
import type { LeaderSuspicion } from "./leader-suspicion.ts";
import { SlownessDetector } from "./slowness.ts";

// Decides whether a running member of the store is healthy or sick (unable to serve), so that clients can avoid a sick member.
//
// A timer calls `Health.check`, which looks for three symptoms:
// - Lost contact: the leader has been silent for `sickMs` (two election timeouts). The leader itself must hear from a majority.
//   A member that has left the cluster does not wait that long, because no leader will contact it again.
// - An overdue probe: the member tests itself with linearizable reads, called probes, and one has been pending for `sickMs`.
// - A stalled disk: a write to the Raft log has been pending for `diskStallMs` (one election timeout).
//
// The first two symptoms mark the member as out of sync, because its data may be stale. So does a stalled disk while committed entries
// wait to be applied. The member then stays sick, even after the symptom is gone, until a probe completes within `sickMs`.
//
// A member is also sick while its data is being repaired, or differs from that of its peers.

/** The reason why a member is sick. */
export type Sickness =
  /** The member has not heard from a leader or, if it is the leader, from a majority. */
  | "noLeader"
  /** The leader's messages arrive, but linearizable reads are too slow: the network is slow or one-way, or the member's log lags. */
  | "behind"
  /** A write to the log does not complete. */
  | "diskStalled"
  /** The member is fetching its state or its log from its peers. */
  | "repairing"
  /** The member's data differs from that of the majority. */
  | "dataDiffers";

/** Signs of a failover that come before any sickness. They are no proof, so they only cause checks of the other members. */
export interface Suspicion {
  /** This member led, and has not heard from a majority for an unusually long time. */
  readonly isCutOff?: boolean;
  /** The name of a leader that this member has recently suspected, and has not heard since. */
  readonly silentLeader?: string;
}

/** The single definition of health, used by readiness checks, load balancing, etcd's require-leader option and `trimast status`. */
export interface MemberHealth {
  /** This is undefined while the member is healthy. */
  readonly sickness: Sickness | undefined;
  /** An early warning of sickness. It is true if a recent log write, probe or process pause took more than half of its time limit. */
  readonly isSlow?: boolean;
  /** This is always undefined without early suspicion. */
  readonly suspicion?: Suspicion | undefined;
  /** Calls `run` after each change of `sickness` or `suspicion`, until `stop` is called. */
  onChange(run: () => void): { stop(): void };
}

/** The parts of the member that `Health` uses. */
export interface HealthPort extends ClockPort, LeadershipPort, ReadPort, Pick<StatePort, "state"> {
  readonly times: MemberTimeouts;
  readonly parts: Pick<MemberDeps, "host">;
  readonly raft: Pick<Raft, "status" | "membership" | "floor">;
  /** The error with which the member rejects clients, or undefined while it serves them. */
  readonly outOfService: EtcdCode | undefined;
  /** True while requests are pending or a snapshot is arriving. */
  readonly isBusy: boolean;
  readonly leaderSuspicion?: Pick<LeaderSuspicion, "allowedSilenceMs" | "suspect"> | undefined;
  readonly history: Pick<RaftHistory, "nameOf">;
}

/** An internal linearizable read. It completes only if the leader is reachable and has a majority, and this member keeps up. */
interface Probe {
  /** The time from which the probe's age is measured. It is moved forward during an election, which is not this member's fault. */
  startMs: number;
}

/** Derives this member's health from the arrival of Raft messages, the duration of log writes, and the duration of probes. */
export class Health implements MemberHealth {
  readonly #member: HealthPort;
  readonly #writer: Pick<LogWriter, "writingMs">;
  readonly #log: Log;
  readonly #slowness: SlownessDetector;
  readonly #observers = new Set<() => void>();
  #sickness: Sickness | undefined;
  #suspicion: Suspicion | undefined;

  #lastCheckMs: number;
  #leaderAtLastCheck = NO_MEMBER;
  #appliedIndexAtLastCheck = 0;
  /** The total time for which this process was paused, for example by a blocked event loop. Peers do not count as silent during it. */
  #totalPauseMs = 0;

  readonly #lastMessageMs = new Map<MemberId, number>();
  /** When this member last heard from the leader or, if it is the leader, from a majority. */
  #lastContactMs: number;

  /** The oldest probe comes first. The set stays small, because a probe fails after the request timeout. */
  readonly #pendingProbes = new Set<Probe>();
  #lastProbeDurationMs = 0;
  /** True from the first sign that the member's data may be stale until a probe completes in time. */
  #isOutOfSync = false;

  constructor(member: HealthPort, writer: Pick<LogWriter, "writingMs">, log: Log) {
    this.#member = member;
    this.#writer = writer;
    this.#log = log;
    this.#slowness = new SlownessDetector(member, () => this.#nowMs());
    this.#lastCheckMs = member.nowMs();
    this.#lastContactMs = this.#lastCheckMs;
  }

  get sickness(): Sickness | undefined {
    return this.#sickness;
  }
  get suspicion(): Suspicion | undefined {
    return this.#suspicion;
  }
  get isSlow(): boolean {
    return this.#slowness.isSlow;
  }
  get hasSlowDisk(): boolean {
    return this.#slowness.hasSlowDisk;
  }
  /** True once the member has applied its own removal. A removed leader stays until it has handed over its leadership. */
  get hasLeftCluster(): boolean {
    const { id, isLeader, state } = this.#member;
    return state.members.wasRemoved(id) && !isLeader;
  }
  get isDiskStalled(): boolean {
    return this.#writer.writingMs() > this.#member.times.diskStallMs;
  }
  /** The current latency of probes, including a pending one. The leader uses it to notice that its links are slow. */
  get slowProbeMs(): number {
    return Math.max(this.#lastProbeDurationMs, this.#oldestProbeAgeMs);
  }
  get #oldestProbeAgeMs(): number {
    const [oldest] = this.#pendingProbes;
    return oldest === undefined ? 0 : this.#nowMs() - oldest.startMs;
  }
  /** True if the member's sickness is a reason for clients to switch members. Requests with etcd's require-leader option then fail here. */
  get isLeftBehind(): boolean {
    // A stalled disk alone is not enough, because all members' disks may be equally slow.
    if (this.#sickness === "diskStalled") return this.#isOutOfSync;
    return this.#sickness !== undefined;
  }

  onChange(run: () => void): { stop(): void } {
    this.#observers.add(run);
    return { stop: () => this.#observers.delete(run) };
  }

  /** Calls `run` after each change of `isSlow`, until `stop` is called. */
  onSlownessChange(run: () => void): { stop(): void } {
    return this.#slowness.onChange(run);
  }

  /** Records that a Raft message has arrived from a peer. */
  heard(from: MemberId): void {
    this.#lastMessageMs.set(from, this.#nowMs());
    // A false suspicion must end before another master's readiness check, which needs this leader, can succeed.
    if (this.#suspicion !== undefined) this.updateSuspicion();
  }

  updateSuspicion(): void {
    const suspicion = this.#findSuspicion();
    if (suspicion?.isCutOff === this.#suspicion?.isCutOff && suspicion?.silentLeader === this.#suspicion?.silentLeader) return;
    this.#suspicion = suspicion;
    for (const run of [...this.#observers]) run();
  }

  #findSuspicion(): Suspicion | undefined {
    const { leaderSuspicion, isLeader, times, history } = this.#member;
    if (leaderSuspicion === undefined) return undefined;
    const nowMs = this.#member.nowMs();
    // A leader without a majority steps down after an election timeout, and is still cut off afterwards.
    if (isLeader || this.#suspicion?.isCutOff) {
      this.#updateLastContact();
      const silenceMs = this.#nowMs() - this.#lastContactMs;
      if (silenceMs >= Math.min(leaderSuspicion.allowedSilenceMs(nowMs), times.sickMs)) return { isCutOff: true };
    }
    const { suspect } = leaderSuspicion;
    return suspect !== undefined && nowMs - suspect.heardMs < times.sickMs ? { silentLeader: history.nameOf(suspect.id) } : undefined;
  }

  /** Updates the health. The member's timer calls this every SWEEP_MS, so a much later call shows that the process was paused. */
  check(): void {
    const pauseMs = this.#member.nowMs() - this.#lastCheckMs - SWEEP_MS;
    this.#lastCheckMs = this.#member.nowMs();
    const wasPaused = pauseMs > SWEEP_MS;
    if (wasPaused) this.#totalPauseMs += pauseMs;

    this.#updateLastContact();
    this.#excuseElectionDelay();
    const isProbeDue = this.#isProbeDue();
    this.#appliedIndexAtLastCheck = this.#member.state.appliedIndex;
    if (isProbeDue) this.#startProbe();

    this.#slowness.update({ pendingWriteMs: this.#writer.writingMs(), pendingReadMs: this.#oldestProbeAgeMs, pauseMs });
    // Skip the diagnosis after a pause: messages and write completions from that time have not been processed yet.
    if (wasPaused) return;
    this.#setSickness(this.#diagnose());
    this.updateSuspicion();
    this.#scheduleSuspicion();
  }

  /** A leader with waiting clients does not leave its suspicion to the next check. An idle one does, so that it wakes no more often. */
  #scheduleSuspicion(): void {
    const { leaderSuspicion, isLeader, isBusy, parts } = this.#member;
    if (leaderSuspicion === undefined || !isLeader || !isBusy) return;
    const leftMs = this.#lastContactMs + leaderSuspicion.allowedSilenceMs(this.#member.nowMs()) - this.#nowMs();
    if (leftMs > 0 && leftMs < SWEEP_MS) parts.host.clock.after(leftMs + TICK_MS, () => this.updateSuspicion());
  }

  /** A clock that stands still while the process is paused. */
  #nowMs(): number {
    return this.#member.nowMs() - this.#totalPauseMs;
  }

  #updateLastContact(): void {
    const { status, isLeader } = this.#member;
    const now = this.#nowMs();
    const heardMs = isLeader ? this.#majorityHeardMs() : (this.#lastMessageMs.get(status.leader) ?? 0);
    this.#lastContactMs = Math.min(now, Math.max(this.#lastContactMs, heardMs));
  }

  /** Returns when this member last had contact with a majority. With five voters, that is the third most recent message time. */
  #majorityHeardMs(): number {
    const { id, raft } = this.#member;
    const { voters } = raft.membership();
    const newestFirst = voters.map((voter) => (voter === id ? this.#nowMs() : (this.#lastMessageMs.get(voter) ?? 0))).sort((a, b) => b - a);
    return newestFirst[majority(voters.length) - 1] ?? 0;
  }

  /** Probes cannot complete during an election. This keeps that delay from making the member sick or slow. */
  #excuseElectionDelay(): void {
    const { status, times } = this.#member;
    const isElection = status.leader !== this.#leaderAtLastCheck || status.leader === NO_MEMBER;
    this.#leaderAtLastCheck = status.leader;
    if (!isElection) return;

    // Cap the age of each pending probe, so that it has time for one retry under the new leader. For example, if a probe is overdue
    // after 2 s and is retried every 0.5 s, its age is capped at 1.5 s.
    const now = this.#nowMs();
    const probeAgeMsMax = times.sickMs - times.readRetryMs;
    const earliestStartMs = now - probeAgeMsMax;
    for (const probe of this.#pendingProbes) probe.startMs = Math.max(probe.startMs, earliestStartMs);
    this.#slowness.recordElection(now);
  }

  #isProbeDue(): boolean {
    // While entries are being applied, probe at every check, so that growing lag is noticed early.
    const isApplying = this.#member.state.appliedIndex !== this.#appliedIndexAtLastCheck || this.#hasUnappliedEntries();
    if (isApplying) return true;

    // An idle member that is in sync does not probe, so that an idle cluster does no extra work.
    if (this.#pendingProbes.size === 0) return this.#isOutOfSync || this.#member.isBusy;

    // One pending probe is normally enough. But a silent leader may mean that the network has just become slow. The pending probe may
    // have been sent too early to reveal that, so a healthy member starts another one.
    const isLeaderSilent = this.#leaderAtLastCheck !== NO_MEMBER && this.#nowMs() - this.#lastContactMs > SWEEP_MS;
    const isHealthy = this.#sickness === undefined;
    return isHealthy && isLeaderSilent;
  }

  #hasUnappliedEntries(): boolean {
    return this.#member.raft.status().commit > this.#member.state.appliedIndex;
  }

  #startProbe(): void {
    const probe = { startMs: this.#nowMs() };
    this.#pendingProbes.add(probe);
    // A probe reads no key. It only waits until a read would be linearizable (Raft's ReadIndex). `tell` is like a promise's `then`.
    const readIndexWait = this.#member.readable({});
    readIndexWait.tell({ done: () => this.#onProbeCompleted(probe), failed: () => void this.#pendingProbes.delete(probe) });
  }

  #onProbeCompleted(probe: Probe): void {
    this.#pendingProbes.delete(probe);
    this.#lastProbeDurationMs = this.#nowMs() - probe.startMs;

    const hasRecovered = this.#isOutOfSync && this.#lastProbeDurationMs <= this.#member.times.sickMs;
    if (!hasRecovered) return;
    this.#isOutOfSync = false;
    this.#lastContactMs = this.#nowMs();
    this.#setSickness(this.#diagnose());
  }

  /** Records whether the member has fallen out of sync, and returns the most serious sickness that applies. */
  #diagnose(): Sickness | undefined {
    const { outOfService, raft, times } = this.#member;
    const hasLostContact = this.hasLeftCluster || this.#nowMs() - this.#lastContactMs >= times.sickMs;
    const isProbeOverdue = this.#oldestProbeAgeMs >= times.sickMs;
    const { isDiskStalled } = this;
    const isApplyBlockedByDisk = isDiskStalled && this.#hasUnappliedEntries();
    this.#isOutOfSync ||= hasLostContact || isProbeOverdue || isApplyBlockedByDisk;

    if (outOfService === "corrupt") return "dataDiffers";
    if (outOfService !== undefined) return "repairing";
    // After damage to the log, Raft records the position up to which the log must be refilled (its floor). The damage may be only a torn
    // final write, which is harmless. It counts here only if acknowledged entries are proven to be lost.
    const hasLostLogEntries = raft.floor()?.isProven === true;
    if (hasLostLogEntries) return "repairing";
    if (isDiskStalled) return "diskStalled";
    if (hasLostContact) return "noLeader";
    if (isProbeOverdue) return "behind";
    // The symptoms are gone, but the member keeps its sickness until a probe completes in time.
    if (this.#isOutOfSync) return this.#sickness ?? "behind";
    return undefined;
  }

  #setSickness(sickness: Sickness | undefined): void {
    if (sickness === this.#sickness) return;
    if (sickness === undefined) this.#log.info("member is healthy again", { was: this.#sickness ?? "" });
    else this.#log.warn("member is sick", { why: sickness });
    this.#sickness = sickness;
    for (const run of [...this.#observers]) run();
  }
}
