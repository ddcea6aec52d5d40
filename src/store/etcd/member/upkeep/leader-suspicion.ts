import { type MemberId, NO_MEMBER } from "../../../../lib/base/index.ts";
import type { Message, RaftEvent, RaftStatus } from "../../../raft/types.ts";
import { LATENESS_FACTOR, LATENESS_HALF_LIFE_MS, SUSPICION_MARGIN_MS_MIN, TURN_LATE_MS } from "../limits.ts";
import type { MemberConfig } from "../options.ts";

/**
 * Tells Raft that the leader is silent, well before the election timeout. Raft then acts as if the leader's connection had closed, so a
 * follower that still hears the leader prevents an election.
 *
 * A heartbeat may be late by a multiple of the worst recent lateness. On a busy machine or a slow link, the election timeout thus comes first.
 */
export class LeaderSuspicion {
  readonly #config: Pick<MemberConfig, "heartbeatMs" | "electionMs">;
  readonly #status: () => RaftStatus;
  /** The last member that has acted as a leader, with the arrival times of its last message and its last heartbeat. */
  #last = { id: NO_MEMBER, heardMs: 0, heartbeatMs: 0 };
  /** The member that was suspected last, until it sends something again. */
  #suspect: { readonly id: MemberId; readonly heardMs: number } | undefined;
  #lateness = { ms: 0, atMs: 0 };

  constructor(config: Pick<MemberConfig, "heartbeatMs" | "electionMs">, status: () => RaftStatus) {
    this.#config = config;
    this.#status = status;
  }

  /** The time at which the leader becomes suspect. It is Infinity unless this member follows one. */
  get dueMs(): number {
    const { role, leader } = this.#status();
    if (role !== "follower" || leader === NO_MEMBER || leader !== this.#last.id) return Number.POSITIVE_INFINITY;
    const { heardMs } = this.#last;
    return heardMs + this.allowedSilenceMs(heardMs);
  }

  /** The silence after which a peer becomes suspect. It is Infinity if the election timeout comes first. */
  allowedSilenceMs(nowMs: number): number {
    const silenceMs = this.#config.heartbeatMs + Math.max(SUSPICION_MARGIN_MS_MIN, LATENESS_FACTOR * this.#latenessAt(nowMs));
    return silenceMs < this.#config.electionMs ? silenceMs : Number.POSITIVE_INFINITY;
  }

  get suspect(): { readonly id: MemberId; readonly heardMs: number } | undefined {
    return this.#suspect;
  }

  onMessage({ kind, from, term }: Message, nowMs: number): void {
    const { heartbeatMs } = this.#config;
    // A suspect that returns was only late. Without this, a leader that is often late would be replaced each time.
    if (from === this.#suspect?.id) {
      this.onLate(nowMs - this.#suspect.heardMs - heartbeatMs, nowMs);
      this.#suspect = undefined;
    }
    const isFromLeader = (kind === "heartbeat" || kind === "append") && term >= this.#status().term;
    if (isFromLeader && from !== this.#last.id) this.#last = { id: from, heardMs: nowMs, heartbeatMs: nowMs };
    if (from !== this.#last.id) return;
    this.#last.heardMs = nowMs;
    if (kind !== "heartbeat") return;
    this.onLate(nowMs - this.#last.heartbeatMs - heartbeatMs, nowMs);
    this.#last.heartbeatMs = nowMs;
  }

  /** Records a delay of the leader or of this process. One of an election timeout or more is an outage, and says nothing about the load. */
  onLate(ms: number, nowMs: number): void {
    if (ms < this.#config.electionMs && ms > this.#latenessAt(nowMs)) this.#lateness = { ms, atMs: nowMs };
  }

  /** Adds the suspicion to the events of a turn if it is due, and then returns true. */
  check(events: RaftEvent[], nowMs: number): boolean {
    const overdueMs = nowMs - this.dueMs;
    if (overdueMs < 0) return false;
    // This process has stalled, so the leader's messages may be waiting in a socket. The silence is counted again from now.
    if (overdueMs > TURN_LATE_MS) {
      this.onLate(overdueMs, nowMs);
      this.#last.heardMs = nowMs;
      return false;
    }
    this.#suspect = { id: this.#last.id, heardMs: this.#last.heardMs };
    events.push({ kind: "leaderSilent", peer: this.#last.id });
    return true;
  }

  #latenessAt(nowMs: number): number {
    const { ms, atMs } = this.#lateness;
    return ms / 2 ** (Math.max(0, nowMs - atMs) / LATENESS_HALF_LIFE_MS);
  }
}
