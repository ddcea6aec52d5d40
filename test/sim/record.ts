import { check, equalBytes, type Index, type MemberId } from "../../src/lib/base/index.ts";
import { reaches } from "../../src/store/raft/index.ts";
import type { Effects, Entry, Raft, RaftConfig, RaftEvent, RaftStart } from "../../src/store/raft/types.ts";
import { ReadCheck } from "./read-check.ts";

/** What a world must never see; the message names the rule. */
export class Violation extends Error {
  override readonly name = "Violation";
}

/** A vote with an objection may count too. `votes`: of this process, by term. */
function checkOneVote(id: MemberId, votes: Map<number, MemberId>, { sendAfterPersist }: Effects): void {
  for (const m of sendAfterPersist) {
    if (m.kind !== "voteAnswer" || (!m.granted && m.objection === undefined)) continue;
    if ((votes.get(m.term) ?? m.to) !== m.to) throw new Violation(`member ${id} votes twice in term ${m.term}`);
    votes.set(m.term, m.to);
  }
}

/** Everything that any member's consensus did, watched from outside: the checkers of Raft's own promises. */
export class RaftRecord {
  /** Committed entries as first seen, by index. */
  readonly committed = new Map<number, Entry>();
  /** When each of them was first applied. */
  readonly committedMs = new Map<number, number>();
  /** Told after each step of any member. */
  onStep: ((id: MemberId, events: readonly RaftEvent[]) => void) | undefined;
  nowMs: () => number = () => 0;
  /** The highest entry that each member has applied in any of its lives: it had that entry on its disk. */
  readonly #applied = new Map<MemberId, Entry>();
  readonly #leaders = new Map<number, MemberId>();
  #highest = 0;
  newestLeaderTerm = 0;

  get highest(): number {
    return this.#highest;
  }

  /** `createRaft` whose instances report here. */
  wrap(createRaft: (config: RaftConfig, start: RaftStart) => Required<Raft>): (config: RaftConfig, start: RaftStart) => Required<Raft> {
    return (config, start) => {
      const raft = createRaft(config, start);
      const votes = new Map<number, MemberId>();
      let reads: ReadCheck | undefined;
      const stepAll = (events: readonly RaftEvent[]): Effects => {
        const { voters } = raft.membership();
        const effects = raft.stepAll(events);
        const wrongRead = reads?.findViolation(events, effects, [voters, raft.membership().voters]);
        if (wrongRead !== undefined) throw new Violation(`member ${config.id} ${wrongRead}`);
        if (effects.status !== null)
          reads =
            effects.status.role === "leader" && !config.leaseReads ? new ReadCheck(config.id, () => this.#highest, events) : undefined;
        this.#checkVotes(config.id, events, effects);
        this.#seen(config.id, raft, effects);
        checkOneVote(config.id, votes, effects);
        this.onStep?.(config.id, events);
        return effects;
      };
      return { ...raft, stepAll, step: (event) => stepAll([event]) };
    };
  }

  /** A vote without objection says that the candidate has every committed entry that the voter ever had. */
  #checkVotes(id: MemberId, events: readonly RaftEvent[], { sendAfterPersist }: Effects): void {
    const had = this.#applied.get(id);
    for (const answer of sendAfterPersist) {
      if (answer.kind !== "voteAnswer" || !answer.granted || had === undefined) continue;
      for (const event of events) {
        const m = event.kind === "receive" ? event.message : undefined;
        if (m?.kind !== "vote" || m.preVote || m.from !== answer.to || m.term !== answer.term) continue;
        if (!reaches({ term: m.lastTerm, index: m.lastIndex }, had))
          throw new Violation(`member ${id} votes for ${m.from}, which lacks committed entry ${had.index} of term ${had.term}`);
      }
    }
  }

  #seen(id: MemberId, raft: Raft, effects: Effects): void {
    const last = effects.apply.at(-1);
    if (last !== undefined && last.index > (this.#applied.get(id)?.index ?? 0)) this.#applied.set(id, last);
    for (const entry of effects.apply) this.#committedEntry(entry);
    const status = raft.status();
    if (status.role !== "leader") return;
    const before = this.#leaders.get(status.term);
    if (before !== undefined && before !== id) throw new Violation(`two leaders in term ${status.term}: ${before} and ${id}`);
    if (before === id) return;
    this.#leaders.set(status.term, id);
    this.newestLeaderTerm = Math.max(this.newestLeaderTerm, status.term);
    this.#leaderIsComplete(raft, status.term);
  }

  #committedEntry(entry: Entry): void {
    const known = this.committed.get(entry.index);
    if (known === undefined) {
      this.committed.set(entry.index, entry);
      this.committedMs.set(entry.index, this.nowMs());
      this.#highest = Math.max(this.#highest, entry.index);
    } else if (known.term !== entry.term || !equalBytes(known.data, entry.data)) {
      throw new Violation(`two different entries committed at index ${entry.index}: terms ${known.term} and ${entry.term}`);
    }
  }

  /** A new leader holds every entry that anybody saw committed in an earlier term. */
  #leaderIsComplete(raft: Raft, term: number): void {
    for (let i = raft.firstIndex() as number; i <= this.#highest; i++) {
      const known = this.committed.get(i);
      if (known === undefined || known.term >= term) continue;
      const held = raft.termAt(i as Index);
      if (held !== known.term)
        throw new Violation(`the leader of term ${term} lacks committed entry ${i} of term ${known.term} (holds ${held})`);
    }
  }

  /** Committed entries from `from` on, without a gap. */
  log(from: number): readonly Entry[] {
    const entries: Entry[] = [];
    for (let i = from; i <= this.#highest; i++) {
      const entry = this.committed.get(i);
      check(entry !== undefined, `nobody was seen applying index ${i}`);
      entries.push(entry);
    }
    return entries;
  }
}
