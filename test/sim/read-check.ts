import type { MemberId } from "../../src/lib/base/index.js";
import type { Effects, RaftEvent } from "../../src/store/raft/types.js";

/** Follows one leader's term. A read needs a majority of voters that have responded to a heartbeat which was sent after the read began. */
export class ReadCheck {
  readonly #id: MemberId;
  #sentRound = 0;
  readonly #confirmedRounds = new Map<MemberId, number>();
  /** This has the last round before each open read, by its sender and context. Both can repeat, and the oldest is answered first. */
  readonly #openReads = new Map<string, number[]>();

  constructor(id: MemberId) {
    this.#id = id;
  }

  /** Returns false if the step answers a read too early. The voters can change within a step, so any of the given sets may confirm it. */
  accepts(events: readonly RaftEvent[], { reads, sendNow }: Effects, voterSets: readonly (readonly MemberId[])[]): boolean {
    for (const event of events) this.#record(event);
    const answered = reads.map(({ context }) => `${this.#id} ${context}`);
    for (const m of sendNow) {
      if (m.kind === "heartbeat") this.#sentRound = Math.max(this.#sentRound, m.round);
      if (m.kind === "readIndexAnswer") answered.push(`${m.to} ${m.context}`);
    }
    return answered.every((read) => {
      const roundBefore = this.#openReads.get(read)?.shift() ?? 0;
      const confirms = (voter: MemberId): boolean => voter === this.#id || (this.#confirmedRounds.get(voter) ?? 0) > roundBefore;
      return voterSets.some((voters) => 2 * voters.filter(confirms).length > voters.length);
    });
  }

  #record(event: RaftEvent): void {
    const open = (read: string): void => void this.#openReads.set(read, [...(this.#openReads.get(read) ?? []), this.#sentRound]);
    if (event.kind === "readIndex") open(`${this.#id} ${event.context}`);
    const m = event.kind === "receive" ? event.message : undefined;
    if (m?.kind === "readIndex") open(`${m.from} ${m.context}`);
    if (m?.kind === "heartbeatAnswer") this.#confirmedRounds.set(m.from, Math.max(this.#confirmedRounds.get(m.from) ?? 0, m.round));
  }
}
