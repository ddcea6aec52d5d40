import { type MemberId, NO_MEMBER } from "../../../../lib/base/index.js";
import type { Log } from "../../../../lib/host/index.js";
import type { Raft } from "../../../raft/types.js";
import type { EtcdCode } from "../../api/index.js";
import { SWEEP_MS } from "../limits.js";
import type { LogWriter } from "../log-writer.js";
import type { ClockPort, LeadershipPort, ReadPort, StatePort } from "../ports.js";
import type { MemberTimeouts } from "../timeouts.js";

// Decides whether a running member of the etcd-compatible store is healthy or sick. A sick member may serve clients worse than its
// peers do. Two limits apply, and both are derived from the election timeout:
// - `sickMs` is how long the leader may be silent, and how long a linearizable read may take.
// - `diskStallMs` is how long a write to the Raft log may take.
// A member that has recently exceeded half of either limit is "slow", which is an early warning. To measure its read latency, the
// member issues linearizable reads of its own, which are called probes.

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

/** The single definition of health, used by readiness checks, load balancing, etcd's require-leader option and `trimast status`. */
export interface MemberHealth {
  /** This is undefined while the member is healthy. */
  readonly sickness: Sickness | undefined;
  /** True if a recent log write exceeded half of `diskStallMs`, or a recent probe or process pause exceeded half of `sickMs`. */
  readonly isSlow?: boolean;
  /** Calls `run` after each change of `sickness`, until `stop` is called. */
  onChange(run: () => void): { stop(): void };
}

/** The parts of the member that `Health` uses. */
export interface HealthPort extends ClockPort, LeadershipPort, ReadPort, Pick<StatePort, "state"> {
  readonly times: MemberTimeouts;
  readonly raft: Pick<Raft, "status" | "membership" | "floor">;
  /** The error with which the member rejects clients, or undefined while it serves them. */
  readonly outOfService: EtcdCode | undefined;
  /** True while requests are pending or a snapshot is arriving. */
  readonly isBusy: boolean;
}

/** A member counts as slow for this many times `sickMs` after its last slow operation. */
const SLOW_MEMORY_FACTOR = 2;

/** An internal linearizable read. It completes only if the leader is reachable and has a majority, and this member keeps up. */
interface Probe {
  /** The time from which the probe's duration is measured. An election can move it forward. */
  startMs: number;
}

/** Derives this member's health from the arrival of Raft messages, the duration of log writes, and the duration of probes. */
export class Health implements MemberHealth {
  readonly #member: HealthPort;
  readonly #writer: Pick<LogWriter, "writingMs">;
  readonly #log: Log;
  readonly #observers = new Set<() => void>();
  readonly #lastMessageMs = new Map<MemberId, number>();
  #sickness: Sickness | undefined;
  /** The total time for which this process was paused, for example by a blocked event loop. Peers do not count as silent during it. */
  #totalPauseMs = 0;
  #lastCheckMs: number;
  /** When this member last heard from the leader or, if it is the leader, from a majority. */
  #lastContactMs: number;
  #leader = NO_MEMBER;
  #appliedIndex = 0;
  /** Pending probes, oldest first. The request timeout bounds their number. */
  readonly #probes = new Set<Probe>();
  /** Set when the member loses contact with the leader or lags behind it, and cleared when a probe completes within `sickMs`. */
  #needsSuccessfulProbe = false;
  #lastProbeDurationMs = 0;
  #hasCaughtUp = false;
  #isSlow = false;
  #lastSlowWriteMs = Number.NEGATIVE_INFINITY;
  #lastSlowReadOrPauseMs = Number.NEGATIVE_INFINITY;
  #lastElectionMs = 0;
  readonly #slownessObservers = new Set<() => void>();

  constructor(member: HealthPort, writer: Pick<LogWriter, "writingMs">, log: Log) {
    this.#member = member;
    this.#writer = writer;
    this.#log = log;
    this.#lastCheckMs = member.nowMs();
    this.#lastContactMs = this.#lastCheckMs;
  }

  get sickness(): Sickness | undefined {
    return this.#sickness;
  }
  get isSlow(): boolean {
    return this.#isSlow;
  }
  get hasSlowDisk(): boolean {
    return this.#isRecent(this.#lastSlowWriteMs);
  }
  /**
   * True if the member has caught up since its start and is not known to lag again. It can be wrong after the process was
   * paused, and is kept only for programs that were written for Trimast 0.5.0.
   */
  get isCurrent(): boolean {
    return this.#hasCaughtUp && !this.#needsSuccessfulProbe;
  }
  get isDiskStalled(): boolean {
    return this.#writer.writingMs() > this.#member.times.diskStallMs;
  }
  /** The current read latency: the duration of the last probe, or the age of the oldest pending probe if that is longer. */
  get slowProbeMs(): number {
    return Math.max(this.#lastProbeDurationMs, this.#oldestProbeAgeMs);
  }
  get #oldestProbeAgeMs(): number {
    const [oldest] = this.#probes;
    return oldest === undefined ? 0 : this.#nowMs() - oldest.startMs;
  }
  /**
   * True if clients may be served better by another member. That is the case for every sickness except "diskStalled": all disks may
   * be equally slow, so a stalled disk counts only if this member has also lost contact with the leader or lags behind it.
   */
  get isLeftBehind(): boolean {
    return this.#sickness === "diskStalled" ? this.#needsSuccessfulProbe : this.#sickness !== undefined;
  }

  onChange(run: () => void): { stop(): void } {
    this.#observers.add(run);
    return { stop: () => this.#observers.delete(run) };
  }

  /** Calls `run` after each change of `isSlow`, until `stop` is called. */
  onSlownessChange(run: () => void): { stop(): void } {
    this.#slownessObservers.add(run);
    return { stop: () => this.#slownessObservers.delete(run) };
  }

  /** Records that a Raft message has arrived from a peer. */
  heard(from: MemberId): void {
    this.#lastMessageMs.set(from, this.#nowMs());
  }

  /** Updates the health. The member's timer calls this every SWEEP_MS, so a much later call shows that the process was paused. */
  check(): void {
    const pauseMs = this.#member.nowMs() - this.#lastCheckMs - SWEEP_MS;
    this.#lastCheckMs = this.#member.nowMs();
    const wasPaused = pauseMs > SWEEP_MS;
    if (wasPaused) this.#totalPauseMs += pauseMs;
    this.#updateLeaderContact();
    this.#startProbe();
    this.#updateSlowness(pauseMs);
    // Skip the diagnosis after a pause: messages and write completions from that time have not been processed yet.
    if (!wasPaused) this.#setSickness(this.#diagnose());
  }

  /** A clock that stands still while the process is paused. */
  #nowMs(): number {
    return this.#member.nowMs() - this.#totalPauseMs;
  }

  #updateSlowness(pauseMs: number): void {
    const { sickMs, diskStallMs } = this.#member.times;
    if (this.#writer.writingMs() > diskStallMs / 2) this.#lastSlowWriteMs = this.#nowMs();
    // Reads that were slow under an earlier leader, or while there was none, say nothing about this member.
    const readMs = Math.min(this.#oldestProbeAgeMs, this.#nowMs() - this.#lastElectionMs);
    if (Math.max(pauseMs, readMs) > sickMs / 2) this.#lastSlowReadOrPauseMs = this.#nowMs();
    const isSlow = this.hasSlowDisk || (this.#lastSlowReadOrPauseMs > this.#lastElectionMs && this.#isRecent(this.#lastSlowReadOrPauseMs));
    if (isSlow === this.#isSlow) return;
    this.#isSlow = isSlow;
    for (const run of [...this.#slownessObservers]) run();
  }

  /** Slowness is remembered for a while, because an overloaded member looks fast between two slow operations. */
  #isRecent(atMs: number): boolean {
    return this.#nowMs() - atMs < SLOW_MEMORY_FACTOR * this.#member.times.sickMs;
  }

  #updateLeaderContact(): void {
    const { status, isLeader } = this.#member;
    const now = this.#nowMs();
    const heardMs = isLeader ? this.#majorityHeardMs() : (this.#lastMessageMs.get(status.leader) ?? 0);
    this.#lastContactMs = Math.min(now, Math.max(this.#lastContactMs, heardMs));
    const isElection = status.leader !== this.#leader || status.leader === NO_MEMBER;
    const { sickMs, readRetryMs } = this.#member.times;
    if (isElection) {
      // A delay caused by an election must not make this member sick. Limit the age of each pending probe, so that it has at least
      // `readRetryMs` left, the interval at which a read is resent to the leader, before it reaches `sickMs`.
      const earliestStartMs = now - sickMs + readRetryMs;
      for (const probe of this.#probes) probe.startMs = Math.max(probe.startMs, earliestStartMs);
      this.#lastElectionMs = now;
    }
    this.#leader = status.leader;
  }

  /** Returns when this member last had contact with a majority: the oldest last-message time among the most recently heard majority. */
  #majorityHeardMs(): number {
    const { id, raft } = this.#member;
    const times = raft.membership().voters.map((voter) => (voter === id ? this.#nowMs() : (this.#lastMessageMs.get(voter) ?? 0)));
    return times.sort((a, b) => b - a)[Math.floor(times.length / 2)] ?? 0;
  }

  /** A healthy member starts no probes while it has no requests and no entries to apply, so that an idle cluster does no extra work. */
  #startProbe(): void {
    const member = this.#member;
    const { appliedIndex } = member.state;
    const isApplying = appliedIndex !== this.#appliedIndex || member.raft.status().commit > appliedIndex;
    this.#appliedIndex = appliedIndex;
    // Normally only one probe is pending. More are started while entries are being applied, so that growing lag is noticed sooner,
    // and while the leader is silent, because a probe that was sent before the network became slow would not reveal the problem.
    const isLeaderSilent = this.#sickness === undefined && this.#leader !== NO_MEMBER && this.#nowMs() - this.#lastContactMs > SWEEP_MS;
    const isProbeNeeded = this.#probes.size > 0 ? isLeaderSilent : this.#needsSuccessfulProbe || member.isBusy;
    if (!isApplying && !isProbeNeeded) return;
    const probe = { startMs: this.#nowMs() };
    this.#probes.add(probe);
    // `readable` performs a ReadIndex request and waits until that index is applied. The probe needs no call options.
    const linearizableRead = member.readable({});
    // `tell` registers callbacks for the outcome, like `then` on a promise.
    linearizableRead.tell({
      done: () => {
        this.#probes.delete(probe);
        this.#hasCaughtUp = true;
        this.#lastProbeDurationMs = this.#nowMs() - probe.startMs;
        if (!this.#needsSuccessfulProbe || this.#lastProbeDurationMs > member.times.sickMs) return;
        this.#needsSuccessfulProbe = false;
        this.#lastContactMs = this.#nowMs();
        this.#setSickness(this.#diagnose());
      },
      failed: () => {
        this.#probes.delete(probe);
      },
    });
  }

  #diagnose(): Sickness | undefined {
    const { outOfService, raft, state, times } = this.#member;
    const now = this.#nowMs();
    const isSilent = now - this.#lastContactMs >= times.sickMs;
    const isLate = this.#oldestProbeAgeMs >= times.sickMs;
    const { isDiskStalled } = this;
    this.#needsSuccessfulProbe ||= isSilent || isLate || (isDiskStalled && raft.status().commit > state.appliedIndex);
    if (outOfService === "corrupt") return "dataDiffers";
    if (outOfService !== undefined) return "repairing";
    // Raft has a `floor` if the end of this member's log was lost: it is the log position up to which the member must catch up again.
    // A torn final write was never acknowledged, so losing it is harmless. `isProven` is true if the loss cannot be such a write.
    const hasLostEntries = raft.floor()?.isProven === true;
    if (hasLostEntries) return "repairing";
    if (isDiskStalled) return "diskStalled";
    if (isSilent) return "noLeader";
    if (!this.#needsSuccessfulProbe) return undefined;
    // The member stays sick until a probe completes in time. Keep the previous reason, unless a probe has already exceeded `sickMs`.
    return isLate ? "behind" : (this.#sickness ?? "behind");
  }

  #setSickness(sickness: Sickness | undefined): void {
    if (sickness === this.#sickness) return;
    if (sickness === undefined) this.#log.info("member is healthy again", { was: this.#sickness ?? "" });
    else this.#log.warn("member is sick", { why: sickness });
    this.#sickness = sickness;
    for (const run of [...this.#observers]) run();
  }
}
