import type { Index, MemberId } from "../../../src/lib/base/index.ts";
import { parseLogFields } from "../../../src/lib/host/index.ts";
import { createNodeLog } from "../../../src/lib/host/node/index.ts";
import type { Decision, Effects, Raft, RaftEvent } from "../../../src/store/raft/index.ts";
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
  readonly #members = new Set<MemberId>();
  /** Holds "voter candidate term" for each request for a vote that was delivered. */
  readonly #requests = new Set<string>();
  #steps = 0;
  /** These count what was compared. */
  readonly counts = { refusals: 0, lostTerms: 0 };

  get discards(): number {
    return this.#discards.length;
  }

  /** Runs one step of a member, and observes it. */
  step(id: MemberId, raft: Raft, events: readonly RaftEvent[]): Effects {
    const { commit, lastIndex } = raft.status();
    const mayDiscard = events.some((event) => event.kind === "receive" && ["append", "snapshot"].includes(event.message.kind));
    const before = range(commit + 1, mayDiscard ? lastIndex : 0).map((index) => ({ index, term: raft.termAt(index as Index) }));
    const lastTerm = raft.termAt(lastIndex) ?? 0;
    const effects = raft.stepAll(events);
    this.#members.add(id);
    const requests = events.flatMap((event) => (event.kind === "receive" && event.message.kind === "vote" ? event.message : []));
    for (const { from, term, preVote } of requests) if (!preVote) this.#requests.add(`${id} ${from} ${term}`);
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
    // If the log has changed in this step, it is not visible from outside which log a request has met.
    const isLogSame = raft.status().lastIndex === lastIndex && (raft.termAt(lastIndex) ?? 0) === lastTerm;
    for (const refusal of decisions.filter((decision) => decision.kind === "voteRefused")) {
      const logs = requests.filter(
        ({ from, term, preVote }) => from === refusal.candidate && term === refusal.term && preVote === refusal.preVote,
      );
      const holds: Record<typeof refusal.reason, boolean | undefined> = {
        olderLog: isLogSame ? logs.some((log) => log.lastTerm < lastTerm) : undefined,
        shorterLog: isLogSame ? logs.some((log) => log.lastTerm === lastTerm && log.lastIndex < lastIndex) : undefined,
        alreadyVoted:
          refusal.other !== refusal.candidate && (refusal.other === id || this.#requests.has(`${id} ${refusal.other} ${refusal.term}`)),
        hasLeader: this.#winners.values().some((winner) => winner === refusal.other),
        staleTerm: raft.status().term > refusal.term,
        justStarted: undefined,
      };
      this.#checkRefusal(id, refusal, logs.length > 0 && holds[refusal.reason]);
    }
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

  #checkRefusal(id: MemberId, { candidate, term, reason }: Extract<Decision, { kind: "voteRefused" }>, holds: boolean | undefined): void {
    if (holds === false) throw new Violation(`${nameOf(id)} refused ${nameOf(candidate)} in term ${term} as ${reason}, which is not true`);
    if (holds) this.counts.refusals++;
  }

  /** No term that had a winner may be told as lost, also if the events of the first winner, or of all but one member, are missing. */
  #checkLostTerms(events: readonly QuorumEvent[], members: readonly { readonly name: string }[]): void {
    const [first] = [...this.#winners.values()].map(nameOf);
    for (const isKept of [(name: string) => name !== first, (name: string) => name === first])
      for (const { term, text } of tellStory(
        events.filter(({ member }) => isKept(member)),
        members,
      ))
        if (text.startsWith("nobody won") && this.#winners.has(term)) throw new Violation(`the story says wrongly: ${text}`);
  }

  restarted(id: MemberId): void {
    this.#histories.delete(id);
  }

  checkEnd(): void {
    const events = mergeEvents(this.#lines.map((line) => parseEventFields(parseLogFields(line.trimEnd())) as QuorumEvent));
    const elections = listElections(events);
    const members = [...this.#members].map((id) => ({ name: nameOf(id) }));
    const story = tellStory(events, members);
    this.#checkLostTerms(events, members);
    this.counts.lostTerms = story.filter(({ text }) => text.startsWith("nobody won")).length;
    const campaigns = story.filter(({ id, kind }) => kind === "campaign" && !id.startsWith("lost"));
    expectSame("as many campaigns", campaigns.length, events.filter(({ kind }) => kind === "campaign").length);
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
