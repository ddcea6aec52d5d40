import { type MemberId, NO_MEMBER } from "../../../../lib/base/index.js";
import type { Log } from "../../../../lib/host/index.js";
import type { Raft } from "../../../raft/types.js";
import type { EtcdCode } from "../../api/index.js";
import { SWEEP_MS } from "../limits.js";
import type { LogWriter } from "../log-writer.js";
import type { ClockPort, LeadershipPort, ReadPort, StatePort } from "../ports.js";
import type { Times } from "../times.js";

/** Why a member that runs cannot serve as the others may. */
export type Sickness =
  /** It has not heard from a leader; or, as the leader, from a majority. */
  | "noLeader"
  /** It hears a leader, but a linearizable read does not end in time: a slow or one-way link, or entries that are still missing. */
  | "behind"
  /** A write of its log does not end. */
  | "diskStalled"
  /** It is getting its state or its log back from the others. */
  | "repairing"
  | "dataDiffers";

/** The one notion of health: readiness, the shared address, `require-leader` and `status` all go by it. */
export interface MemberHealth {
  readonly sickness: Sickness | undefined;
  /** Called after each change of `sickness`, until `stop` is called. */
  onChange(run: () => void): { stop(): void };
}

export interface HealthPort extends ClockPort, LeadershipPort, ReadPort, Pick<StatePort, "state"> {
  readonly times: Times;
  readonly raft: Pick<Raft, "status" | "membership" | "floor">;
  readonly outOfService: EtcdCode | undefined;
  /** Requests wait, or a snapshot is arriving. */
  readonly isBusy: boolean;
}

/** A linearizable read of the member's own. It passes the link to the leader both ways, the leader's majority, the disk and the apply. */
interface Probe {
  sinceMs: number;
}

export class Health implements MemberHealth {
  readonly #member: HealthPort;
  readonly #writer: Pick<LogWriter, "writingMs">;
  readonly #log: Log;
  readonly #observers = new Set<() => void>();
  readonly #heardMs = new Map<MemberId, number>();
  #sickness: Sickness | undefined;
  /** Time for which this process did not run. Its peers were not silent then. */
  #stoodMs = 0;
  #checkedMs: number;
  #contactMs: number;
  #leader = NO_MEMBER;
  #appliedIndex = 0;
  /** Oldest first. Each ends with the request timeout at the latest, which bounds their number. */
  readonly #probes = new Set<Probe>();
  /** Set from a sickness until a probe has ended in time. */
  #needsProof = false;
  #lastProbeMs = 0;
  #hasCaughtUp = false;

  constructor(member: HealthPort, writer: Pick<LogWriter, "writingMs">, log: Log) {
    this.#member = member;
    this.#writer = writer;
    this.#log = log;
    this.#checkedMs = member.nowMs();
    this.#contactMs = this.#checkedMs;
  }

  get sickness(): Sickness | undefined {
    return this.#sickness;
  }
  /** True if it has caught up since its start, and is not known to be behind again. A pause goes unnoticed, so only programs of 0.5.0 read this. */
  get isCurrent(): boolean {
    return this.#hasCaughtUp && !this.#needsProof;
  }
  get isDiskStalled(): boolean {
    return this.#writer.writingMs() > this.#member.times.diskStallMs;
  }
  /** How long the last probe took, or the present one has taken if that is longer. */
  get slowProbeMs(): number {
    return Math.max(this.#lastProbeMs, this.#oldestProbeMs);
  }
  get #oldestProbeMs(): number {
    const [oldest] = this.#probes;
    return oldest === undefined ? 0 : this.#nowMs() - oldest.sinceMs;
  }
  /** Another member may serve better. A stalled disk alone does not say so: all disks may be as slow. */
  get isLeftBehind(): boolean {
    return this.#sickness === "diskStalled" ? this.#needsProof : this.#sickness !== undefined;
  }

  onChange(run: () => void): { stop(): void } {
    this.#observers.add(run);
    return { stop: () => this.#observers.delete(run) };
  }

  /** A raft message has arrived. */
  heard(from: MemberId): void {
    this.#heardMs.set(from, this.#nowMs());
  }

  /** Called every SWEEP_MS. */
  check(): void {
    const stoodMs = this.#member.nowMs() - this.#checkedMs - SWEEP_MS;
    this.#checkedMs = this.#member.nowMs();
    if (stoodMs > SWEEP_MS) this.#stoodMs += stoodMs;
    this.#followLeader();
    this.#startProbe();
    // What arrived while this process stood still, and a write that ended meanwhile, have not been seen yet.
    if (stoodMs <= SWEEP_MS) this.#set(this.#diagnose());
  }

  #nowMs(): number {
    return this.#member.nowMs() - this.#stoodMs;
  }

  #followLeader(): void {
    const { status, isLeader } = this.#member;
    const now = this.#nowMs();
    const heardMs = isLeader ? this.#majorityHeardMs() : (this.#heardMs.get(status.leader) ?? 0);
    this.#contactMs = Math.min(now, Math.max(this.#contactMs, heardMs));
    // An election is not this member's fault: the next leader gets some time to answer.
    const isElection = status.leader !== this.#leader || status.leader === NO_MEMBER;
    const { sickMs, readRetryMs } = this.#member.times;
    if (isElection) for (const probe of this.#probes) probe.sinceMs = Math.max(probe.sinceMs, now - sickMs + readRetryMs);
    this.#leader = status.leader;
  }

  #majorityHeardMs(): number {
    const { id, raft } = this.#member;
    const times = raft.membership().voters.map((voter) => (voter === id ? this.#nowMs() : (this.#heardMs.get(voter) ?? 0)));
    return times.sort((a, b) => b - a)[Math.floor(times.length / 2)] ?? 0;
  }

  /** An idle member that is healthy sends none: its clients miss nothing. */
  #startProbe(): void {
    const member = this.#member;
    const { appliedIndex } = member.state;
    const isMoving = appliedIndex !== this.#appliedIndex || member.raft.status().commit > appliedIndex;
    this.#appliedIndex = appliedIndex;
    // Probes overlap while entries arrive: a member that falls further behind would otherwise be found a whole probe later.
    // They also overlap while the leader is silent: the pending probe may have left before the link became slow, and then ends in time.
    const isInDoubt = this.#sickness === undefined && this.#leader !== NO_MEMBER && this.#nowMs() - this.#contactMs > SWEEP_MS;
    const isWanted = this.#probes.size > 0 ? isInDoubt : this.#needsProof || member.isBusy;
    if (!isMoving && !isWanted) return;
    const probe = { sinceMs: this.#nowMs() };
    this.#probes.add(probe);
    member.readable({}).tell({
      done: () => {
        this.#probes.delete(probe);
        this.#hasCaughtUp = true;
        this.#lastProbeMs = this.#nowMs() - probe.sinceMs;
        if (!this.#needsProof || this.#lastProbeMs > member.times.sickMs) return;
        this.#needsProof = false;
        this.#contactMs = this.#nowMs();
        this.#set(this.#diagnose());
      },
      failed: () => void this.#probes.delete(probe),
    });
  }

  #diagnose(): Sickness | undefined {
    const { outOfService, raft, state, times } = this.#member;
    const now = this.#nowMs();
    const isSilent = now - this.#contactMs >= times.sickMs;
    const isLate = this.#oldestProbeMs >= times.sickMs;
    const { isDiskStalled } = this;
    this.#needsProof ||= isSilent || isLate || (isDiskStalled && raft.status().commit > state.appliedIndex);
    if (outOfService === "corrupt") return "dataDiffers";
    if (outOfService !== undefined || raft.floor()?.isProven === true) return "repairing";
    if (isDiskStalled) return "diskStalled";
    if (isSilent) return "noLeader";
    if (!this.#needsProof) return undefined;
    // The proof is under way: the reason stays until it is there, or late.
    return isLate ? "behind" : (this.#sickness ?? "behind");
  }

  #set(sickness: Sickness | undefined): void {
    if (sickness === this.#sickness) return;
    if (sickness === undefined) this.#log.info("member is healthy again", { was: this.#sickness ?? "" });
    else this.#log.warn("member is sick", { why: sickness });
    this.#sickness = sickness;
    for (const run of [...this.#observers]) run();
  }
}
