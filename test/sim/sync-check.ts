import type { MemberId } from "../../src/lib/base/index.ts";
import type { MemberDeps, StoreMember } from "../../src/store/etcd/member/index.ts";
import type { Entry, Message, Raft, RaftEvent } from "../../src/store/raft/types.ts";
import type { Wal } from "../../src/store/wal/index.ts";
import { delegate } from "./bug-hooks.ts";
import { Violation } from "./record.ts";

/**
 * Fails when a vote or an acknowledgement counts before the log has synced it. Otherwise only a crash in that moment would show it.
 * The second copy of a vote, in the hard state file, is left to `log-writer.test.ts`.
 */
export class SyncCheck {
  /** Raft has given these entries to the log, each while it was in `term`, and they are not durable yet. */
  readonly #unsynced: { readonly entry: Entry; readonly term: number }[] = [];
  #durable: { readonly term: number; readonly vote: bigint } | undefined;

  watchRaft(createRaft: MemberDeps["createRaft"]): MemberDeps["createRaft"] {
    return (config, start) => {
      const raft = createRaft(config, start);
      this.#durable = start.hardState;
      const stepAll = (events: readonly RaftEvent[]) => {
        const [{ commit }, { voters }] = [raft.status(), raft.membership()];
        const effects = raft.stepAll(events);
        for (const entry of effects.persist?.entries ?? []) this.#unsynced.push({ entry, term: raft.status().term });
        if (raft.status().commit > commit && this.#commitsEarly(raft, config.id, voters))
          throw new Violation(`leader ${config.id} counts its own copy of entry ${raft.status().commit} before its sync`);
        return effects;
      };
      return { ...raft, stepAll, step: (event) => stepAll([event]) };
    };
  }

  watchWal(wal: Wal): Wal {
    return delegate(wal, {
      append: (batch) =>
        observe(wal.append(batch), () => {
          if (!batch.sync) return;
          this.#durable = batch.hardState ?? this.#durable;
          this.#unsynced.splice(0, this.#unsynced.findLastIndex(({ entry }) => entry === batch.entries.at(-1)) + 1);
        }),
      reset: (start, hardState) =>
        observe(wal.reset(start, hardState), () => {
          this.#durable = hardState;
        }),
    });
  }

  watchSends({ peers }: StoreMember, fail: (violation: Violation) => void): void {
    const send = peers.send.bind(peers);
    peers.send = (messages) => {
      const early = messages.find((message) => this.#isEarly(message));
      if (early !== undefined) fail(new Violation(`member ${early.from} sends ${early.kind} in term ${early.term} before its sync`));
      send(messages);
    };
  }

  /** A leader may commit an entry that it has not synced, if the other voters are a majority. The voters can change within a step. */
  #commitsEarly(raft: Raft, self: MemberId, votersBefore: readonly MemberId[]): boolean {
    const { role, commit, term } = raft.status();
    if (role !== "leader" || !this.#unsynced.some(({ entry }) => entry.index === commit && entry.term === term)) return false;
    const progress = raft.progress();
    const hasEntry = (id: MemberId): boolean => id !== self && (progress.get(id)?.match ?? 0) >= commit;
    return [votersBefore, raft.membership().voters].every((voters) => 2 * voters.filter(hasEntry).length <= voters.length);
  }

  #isEarly(m: Message): boolean {
    const { term = 0, vote } = this.#durable ?? {};
    const lacksVoteFor = (candidate: bigint): boolean => term < m.term || (term === m.term && vote !== candidate);
    switch (m.kind) {
      case "appendAccepted":
        return term < m.term || this.#unsynced.some((each) => each.term <= m.term && each.entry.index <= m.match);
      case "vote":
        return !m.preVote && lacksVoteFor(m.from);
      case "voteAnswer":
        return !m.preVote && (m.granted || m.objection !== undefined) && lacksVoteFor(m.to);
      default:
        return false;
    }
  }
}

/** Returns the same promise, because a chained one would change the order of events, and with it every seed's history. */
function observe(write: Promise<void>, onDone: () => void): Promise<void> {
  write.then(onDone, () => {});
  return write;
}
