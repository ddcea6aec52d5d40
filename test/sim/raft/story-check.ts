import type { Index, MemberId } from "../../../src/lib/base/index.ts";
import { parseLogFields } from "../../../src/lib/host/index.ts";
import { createNodeLog } from "../../../src/lib/host/node/index.ts";
import type { Effects, Raft, RaftEvent } from "../../../src/store/raft/index.ts";
import {
  describeEvent,
  EventHistory,
  listElections,
  mergeEvents,
  nameDecision,
  parseEventFields,
  type QuorumEvent,
  tellStory,
  toEventFields,
} from "../../../src/store/raft/story/index.ts";
import { Violation } from "./checkers.ts";

const nameOf = (id: MemberId): string => `m${id}`;
const range = (first: number, last: number): number[] => Array.from({ length: Math.max(0, last - first + 1) }, (_, i) => first + i);

function expectSame(what: string, told: unknown, seen: unknown): void {
  const [a, b] = [JSON.stringify(told), JSON.stringify(seen)];
  if (a !== b) throw new Violation(`the story has ${what} ${a}, but the simulator has seen ${b}`);
}

/**
 * Compares the story with what the simulator sees from outside: roles, delivered votes and the members' logs. The events take the way of
 * those of a master that is down, through the lines of its log.
 */
export class StoryCheck {
  readonly #histories = new Map<MemberId, EventHistory>();
  readonly #lines: string[] = [];
  readonly #log = createNodeLog({ write: (line) => this.#lines.push(line), wallMs: () => 0 });
  /** Maps "candidate term" to each voter's first response, in the order of their delivery. */
  readonly #ballots = new Map<string, Map<MemberId, boolean>>();
  readonly #winners = new Map<number, MemberId>();
  readonly #discards: string[] = [];
  #steps = 0;

  get discards(): number {
    return this.#discards.length;
  }

  /** Runs one step of a member, and observes it. */
  step(id: MemberId, raft: Raft, events: readonly RaftEvent[]): Effects {
    const { commit, lastIndex } = raft.status();
    const mayDiscard = events.some((event) => event.kind === "receive" && ["append", "snapshot"].includes(event.message.kind));
    const before = range(commit + 1, mayDiscard ? lastIndex : 0).map((index) => ({ index, term: raft.termAt(index as Index) }));
    const effects = raft.stepAll(events);
    const atMs = ++this.#steps;
    for (const event of events) {
      if (event.kind !== "receive" || event.message.kind !== "voteAnswer" || event.message.preVote) continue;
      const { from, term, granted, objection } = event.message;
      this.#ballots.getOrInsert(`${id} ${term}`, new Map()).getOrInsert(from, granted || objection !== undefined);
    }
    if (effects.status?.role === "leader") this.#winners.set(effects.status.term, id);
    // A member may win and be deposed within one step, and then only its first entry shows that it has led.
    for (const { kind, term } of effects.persist?.entries ?? [])
      if (kind === "empty" && !this.#winners.has(term)) this.#winners.set(term, id);

    const decisions = effects.decisions ?? [];
    const gone = before.filter(({ index, term }) => raft.termAt(index as Index) !== term).map(({ index }) => index);
    if (decisions.length + gone.length === 0) return effects;
    const discarded = decisions.filter((decision) => decision.kind === "discarded");
    const told = [...new Set(discarded.flatMap((one) => range(one.firstIndex, Math.min(one.lastIndex, lastIndex))))].sort((a, b) => a - b);
    // Entries below a snapshot are compacted, whether or not they were committed in the same step.
    const isVisible = (index: number): boolean => index >= raft.firstIndex() - (effects.installSnapshot === null ? 0 : 1);
    expectSame(`as discarded by ${nameOf(id)}`, told.filter(isVisible), gone.filter(isVisible));
    for (const { firstIndex, lastIndex: last } of discarded) this.#discards.push(`${nameOf(id)} ${firstIndex}-${last}`);

    const history = this.#histories.getOrInsertComputed(id, () => new EventHistory());
    for (const decision of decisions)
      for (const event of history.add({ ...nameDecision(decision, nameOf), member: nameOf(id), atMs }))
        this.#log.info(describeEvent(event), toEventFields(event));
    return effects;
  }

  restarted(id: MemberId): void {
    this.#histories.delete(id);
  }

  checkEnd(): void {
    const events = mergeEvents(this.#lines.map((line) => parseEventFields(parseLogFields(line.trimEnd())) as QuorumEvent));
    const elections = listElections(events);
    const story = tellStory(events);
    const seenWinners = [...this.#winners].sort(([a], [b]) => a - b).map(([term, id]) => [term, nameOf(id)]);
    expectSame(
      "the winners",
      elections.map(({ term, winner }) => [term, winner]),
      seenWinners,
    );
    for (const { term, winner, voters = [] } of elections) {
      const id = this.#winners.get(term);
      const granted = [...(this.#ballots.get(`${id} ${term}`) ?? [])].flatMap(([voter, isGranted]) => (isGranted ? nameOf(voter) : []));
      // Votes that arrive after the deciding one have not elected anyone.
      expectSame(`as the voters of term ${term}`, voters, [winner, ...granted.slice(0, voters.length - 1)].sort());
      const line = story.find((one) => one.kind === "won" && one.term === term)?.text.split(";")[0] ?? "";
      expectSame(`in the sentence of term ${term}`, line.match(/m\d/g), voters.length === 1 ? [winner] : [winner, ...voters]);
    }
    const discards = events.flatMap((event) =>
      event.kind === "discarded" ? Array<string>(event.count ?? 1).fill(`${event.member} ${event.firstIndex}-${event.lastIndex}`) : [],
    );
    expectSame("the discarded entries", discards.sort(), this.#discards.toSorted());
  }
}
