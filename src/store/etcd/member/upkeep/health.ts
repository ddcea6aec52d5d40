import { type MemberId, NO_MEMBER } from "../../../../lib/base/index.js";
import type { Log } from "../../../../lib/host/index.js";
import type { Raft } from "../../../raft/types.js";
import type { EtcdCode } from "../../api/index.js";
import { SWEEP_MS } from "../limits.js";
import type { LogWriter } from "../log-writer.js";
import type { ClockPort, LeadershipPort, ReadPort, StatePort } from "../ports.js";
import type { MemberTimeouts } from "../timeouts.js";

/** The reason why a running member may serve worse than its peers. */
export type Sickness =
  /** The member has not heard from a leader or, if it is the leader, from a majority. */
  | "noLeader"
  /** The member hears a leader, but linearizable reads are too slow, because of a slow or one-way link or missing entries. */
  | "behind"
  /** A write to the log does not complete. */
  | "diskStalled"
  /** The member is fetching its state or its log from its peers. */
  | "repairing"
  /** The member's data differs from that of the majority. */
  | "dataDiffers";

/** The single definition of health, used by readiness, the cluster's load balancer, `require-leader` and `status`. */
export interface MemberHealth {
  readonly sickness: Sickness | undefined;
  /** True if a log write, a linearizable read or a stall of the process recently exceeded half of the limit for being unhealthy. */
  readonly isSlow?: boolean;
  /** Called after each change of `sickness`, until `stop` is called. */
  onChange(run: () => void): { stop(): void };
}

export interface HealthPort extends ClockPort, LeadershipPort, ReadPort, Pick<StatePort, "state"> {
  readonly times: MemberTimeouts;
  readonly raft: Pick<Raft, "status" | "membership" | "floor">;
  /** The error with which the member refuses clients, or undefined while it serves them. */
  readonly outOfService: EtcdCode | undefined;
  /** True while requests are pending or a snapshot is arriving. */
  readonly isBusy: boolean;
}

/** A member counts as slow for this many times `sickMs` after its last slow operation. */
const SLOW_MEMORY_FACTOR = 2;

/** An internal linearizable read. It tests the link to the leader in both directions, the leader's majority, the disk and apply. */
interface Probe {
  sinceMs: number;
}

/**
 * Decides whether this member is healthy, from the messages of its peers, the duration of log writes, and probes.
 * `sickness` is the reason why it is unhealthy ("sick"), and `sickMs` is how long silence or a probe may last before that.
 */
export class Health implements MemberHealth {
  readonly #member: HealthPort;
  readonly #writer: Pick<LogWriter, "writingMs">;
  readonly #log: Log;
  readonly #observers = new Set<() => void>();
  readonly #heardMs = new Map<MemberId, number>();
  #sickness: Sickness | undefined;
  /** Time for which this process was stalled, which must not count as silence of its peers. */
  #totalStallMs = 0;
  #checkedMs: number;
  #lastContactMs: number;
  #leader = NO_MEMBER;
  #appliedIndex = 0;
  /** Pending probes, oldest first. The request timeout bounds their number. */
  readonly #probes = new Set<Probe>();
  /** Set when the member becomes unhealthy, and cleared when a probe completes in time. */
  #needsSuccessfulProbe = false;
  #lastProbeMs = 0;
  #hasCaughtUp = false;
  #isSlow = false;
  #lastSlowWriteMs = Number.NEGATIVE_INFINITY;
  #lastSlowReadMs = Number.NEGATIVE_INFINITY;
  #lastElectionMs = 0;
  readonly #slownessObservers = new Set<() => void>();

  constructor(member: HealthPort, writer: Pick<LogWriter, "writingMs">, log: Log) {
    this.#member = member;
    this.#writer = writer;
    this.#log = log;
    this.#checkedMs = member.nowMs();
    this.#lastContactMs = this.#checkedMs;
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
  /** The duration of the last probe, or the age of the oldest pending one if that is longer. */
  get slowProbeMs(): number {
    return Math.max(this.#lastProbeMs, this.#oldestProbeMs);
  }
  get #oldestProbeMs(): number {
    const [oldest] = this.#probes;
    return oldest === undefined ? 0 : this.#nowMs() - oldest.sinceMs;
  }
  /** True if another member may serve better. A stalled disk alone does not show that, because all disks may be equally slow. */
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

  /** Called for each Raft message that arrives. */
  heard(from: MemberId): void {
    this.#heardMs.set(from, this.#nowMs());
  }

  /** Called every SWEEP_MS. A call that comes much later shows that the process was stalled. */
  check(): void {
    const stallMs = this.#member.nowMs() - this.#checkedMs - SWEEP_MS;
    this.#checkedMs = this.#member.nowMs();
    if (stallMs > SWEEP_MS) this.#totalStallMs += stallMs;
    this.#updateLeaderContact();
    this.#startProbe();
    this.#updateSlowness(stallMs);
    // Skip the diagnosis after a stall: messages and write completions from that time have not been processed yet.
    if (stallMs <= SWEEP_MS) this.#setUnhealthyReason(this.#diagnose());
  }

  /** A clock that stands still while the process is stalled. */
  #nowMs(): number {
    return this.#member.nowMs() - this.#totalStallMs;
  }

  #updateSlowness(stallMs: number): void {
    const { sickMs, diskStallMs } = this.#member.times;
    if (this.#writer.writingMs() > diskStallMs / 2) this.#lastSlowWriteMs = this.#nowMs();
    // Reads that were slow under an earlier leader, or while there was none, say nothing about this member.
    const readMs = Math.min(this.#oldestProbeMs, this.#nowMs() - this.#lastElectionMs);
    if (Math.max(stallMs, readMs) > sickMs / 2) this.#lastSlowReadMs = this.#nowMs();
    const isSlow = this.hasSlowDisk || (this.#lastSlowReadMs > this.#lastElectionMs && this.#isRecent(this.#lastSlowReadMs));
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
    const heardMs = isLeader ? this.#majorityHeardMs() : (this.#heardMs.get(status.leader) ?? 0);
    this.#lastContactMs = Math.min(now, Math.max(this.#lastContactMs, heardMs));
    // An election is not this member's fault, so the next leader gets some time to respond.
    const isElection = status.leader !== this.#leader || status.leader === NO_MEMBER;
    const { sickMs, readRetryMs } = this.#member.times;
    if (isElection) for (const probe of this.#probes) probe.sinceMs = Math.max(probe.sinceMs, now - sickMs + readRetryMs);
    if (isElection) this.#lastElectionMs = now;
    this.#leader = status.leader;
  }

  #majorityHeardMs(): number {
    const { id, raft } = this.#member;
    const times = raft.membership().voters.map((voter) => (voter === id ? this.#nowMs() : (this.#heardMs.get(voter) ?? 0)));
    return times.sort((a, b) => b - a)[Math.floor(times.length / 2)] ?? 0;
  }

  /** A healthy member sends no probes while it is idle, because its clients miss nothing then. */
  #startProbe(): void {
    const member = this.#member;
    const { appliedIndex } = member.state;
    const isApplying = appliedIndex !== this.#appliedIndex || member.raft.status().commit > appliedIndex;
    this.#appliedIndex = appliedIndex;
    // While entries arrive, a new probe starts even if one is pending, so that growing lag is noticed sooner. The same
    // holds while the leader is silent: a probe that was sent before the link became slow would not reveal the problem.
    const isLeaderSilent = this.#sickness === undefined && this.#leader !== NO_MEMBER && this.#nowMs() - this.#lastContactMs > SWEEP_MS;
    const isProbeNeeded = this.#probes.size > 0 ? isLeaderSilent : this.#needsSuccessfulProbe || member.isBusy;
    if (!isApplying && !isProbeNeeded) return;
    const probe = { sinceMs: this.#nowMs() };
    this.#probes.add(probe);
    // `readable` starts the linearizable read, and `tell` registers its callbacks.
    member.readable({}).tell({
      done: () => {
        this.#probes.delete(probe);
        this.#hasCaughtUp = true;
        this.#lastProbeMs = this.#nowMs() - probe.sinceMs;
        if (!this.#needsSuccessfulProbe || this.#lastProbeMs > member.times.sickMs) return;
        this.#needsSuccessfulProbe = false;
        this.#lastContactMs = this.#nowMs();
        this.#setUnhealthyReason(this.#diagnose());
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
    const isLate = this.#oldestProbeMs >= times.sickMs;
    const { isDiskStalled } = this;
    this.#needsSuccessfulProbe ||= isSilent || isLate || (isDiskStalled && raft.status().commit > state.appliedIndex);
    if (outOfService === "corrupt") return "dataDiffers";
    // Raft sets a proven `floor` while this member lacks log entries that it is known to have lost.
    if (outOfService !== undefined || raft.floor()?.isProven === true) return "repairing";
    if (isDiskStalled) return "diskStalled";
    if (isSilent) return "noLeader";
    if (!this.#needsSuccessfulProbe) return undefined;
    // A probe is in flight. Keep the previous reason until it completes or is late.
    return isLate ? "behind" : (this.#sickness ?? "behind");
  }

  #setUnhealthyReason(sickness: Sickness | undefined): void {
    if (sickness === this.#sickness) return;
    if (sickness === undefined) this.#log.info("member is healthy again", { was: this.#sickness ?? "" });
    else this.#log.warn("member is sick", { why: sickness });
    this.#sickness = sickness;
    for (const run of [...this.#observers]) run();
  }
}
