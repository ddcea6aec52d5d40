import type { MemberTimeouts } from "../timeouts.ts";

// A store member counts as unhealthy if it is out of touch with the leader for `sickMs`, and its disk counts as stalled if a write takes
// `diskStallMs`. This module gives an earlier warning: the member is slow if a recent delay has exceeded half of the respective limit.

/** After its last slow operation, a member still counts as slow for `sickMs` multiplied by this factor. */
const SLOW_MEMORY_FACTOR = 2;

interface Delays {
  /** How long the current write to the Raft log has been running. */
  readonly pendingWriteMs: number;
  /** How long the oldest pending health probe, which is a linearizable read, has been running. */
  readonly pendingReadMs: number;
  /** How long the process was paused since the last update. */
  readonly pauseMs: number;
}

export class SlownessDetector {
  readonly #member: { readonly times: MemberTimeouts };
  readonly #nowMs: () => number;
  readonly #observers = new Set<() => void>();
  #isSlow = false;
  #lastSlowWriteMs = Number.NEGATIVE_INFINITY;
  #lastSlowReadOrPauseMs = Number.NEGATIVE_INFINITY;
  #lastElectionMs = 0;

  constructor(member: { readonly times: MemberTimeouts }, nowMs: () => number) {
    this.#member = member;
    this.#nowMs = nowMs;
  }

  get isSlow(): boolean {
    return this.#isSlow;
  }

  get hasSlowDisk(): boolean {
    return this.#isRecent(this.#lastSlowWriteMs);
  }

  /** Calls `run` after each change of `isSlow`, until `stop` is called. */
  onChange(run: () => void): { stop(): void } {
    this.#observers.add(run);
    return { stop: () => this.#observers.delete(run) };
  }

  /** Reads that were slow under an earlier leader, or while there was none, say nothing about this member, and are ignored. */
  recordElection(atMs: number): void {
    this.#lastElectionMs = atMs;
  }

  update({ pendingWriteMs, pendingReadMs, pauseMs }: Delays): void {
    const { sickMs, diskStallMs } = this.#member.times;
    if (pendingWriteMs > diskStallMs / 2) this.#lastSlowWriteMs = this.#nowMs();
    const readMsSinceElection = Math.min(pendingReadMs, this.#nowMs() - this.#lastElectionMs);
    if (Math.max(pauseMs, readMsSinceElection) > sickMs / 2) this.#lastSlowReadOrPauseMs = this.#nowMs();

    const hasSlowReads = this.#lastSlowReadOrPauseMs > this.#lastElectionMs && this.#isRecent(this.#lastSlowReadOrPauseMs);
    const isSlow = this.hasSlowDisk || hasSlowReads;
    if (isSlow === this.#isSlow) return;
    this.#isSlow = isSlow;
    for (const run of [...this.#observers]) run();
  }

  /** Slowness is remembered for a while, because an overloaded member looks fast between two slow operations. */
  #isRecent(atMs: number): boolean {
    return this.#nowMs() - atMs < SLOW_MEMORY_FACTOR * this.#member.times.sickMs;
  }
}
