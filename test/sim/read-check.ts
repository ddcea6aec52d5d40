import type { MemberId } from "../../src/lib/base/index.ts";
import type { Effects, RaftEvent } from "../../src/store/raft/types.ts";

/** This was the state when a read reached the leader. */
interface OpenRead {
  readonly sentRound: number;
  readonly committed: number;
}

/**
 * Follows one leader's term. A read needs a majority of voters that have responded to a heartbeat which was sent after the read began, and
 * its index must cover all that any member had applied by then.
 */
export class ReadCheck {
  readonly #id: MemberId;
  readonly #committed: () => number;
  #sentRound = 0;
  readonly #confirmedRounds = new Map<MemberId, number>();
  /** The keys consist of sender and context. Both can repeat, and the oldest read is answered first. */
  readonly #openReads = new Map<string, OpenRead[]>();

  /** `election` has the events of the step that made this member the leader, because reads may be among them. */
  constructor(id: MemberId, committed: () => number, election: readonly RaftEvent[]) {
    this.#id = id;
    this.#committed = committed;
    for (const event of election) this.#recordRead(event);
  }

  /** The voters can change within a step, so any of the given sets may confirm a read. */
  findViolation(
    events: readonly RaftEvent[],
    { reads, sendNow }: Effects,
    voterSets: readonly (readonly MemberId[])[],
  ): string | undefined {
    for (const event of events) {
      this.#recordRead(event);
      const m = event.kind === "receive" ? event.message : undefined;
      if (m?.kind === "heartbeatAnswer") this.#confirmedRounds.set(m.from, Math.max(this.#confirmedRounds.get(m.from) ?? 0, m.round));
    }
    for (const m of sendNow) if (m.kind === "heartbeat") this.#sentRound = Math.max(this.#sentRound, m.round);
    const answers = [...reads.map((read) => ({ ...read, to: this.#id })), ...sendNow.filter((m) => m.kind === "readIndexAnswer")];
    for (const { to, context, index } of answers) {
      const read = this.#openReads.get(`${to} ${context}`)?.shift();
      if (read === undefined) return "answers a read that was not requested";
      const confirms = (voter: MemberId): boolean => voter === this.#id || (this.#confirmedRounds.get(voter) ?? 0) > read.sentRound;
      if (!voterSets.some((voters) => 2 * voters.filter(confirms).length > voters.length))
        return "answers a read that no majority of voters has confirmed";
      if (index < read.committed) return `answers a read with index ${index}, though ${read.committed} was committed before it began`;
    }
    return undefined;
  }

  #recordRead(event: RaftEvent): void {
    const open = (key: string): void =>
      void this.#openReads.set(key, [...(this.#openReads.get(key) ?? []), { sentRound: this.#sentRound, committed: this.#committed() }]);
    if (event.kind === "readIndex") open(`${this.#id} ${event.context}`);
    if (event.kind === "receive" && event.message.kind === "readIndex") open(`${event.message.from} ${event.message.context}`);
  }
}
