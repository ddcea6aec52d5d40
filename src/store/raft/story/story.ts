import { keyOf, type QuorumEvent } from "./events.ts";
import { describeEvent, describeOnce, describeRefusal, listNames } from "./sentences.ts";

type Refusal = Extract<QuorumEvent, { kind: "voteRefused" }>;

export interface Election {
  readonly term: number;
  readonly winner: string;
  readonly atMs: number;
  /** These are the votes that decided it. They are unknown unless the winner's own events are available. */
  readonly voters: readonly string[] | undefined;
  /** These votes were refused in this term, by members that did not know its winner yet. */
  readonly refusals: readonly Refusal[];
}

export interface StoryLine {
  /** This stays the same while the line's count rises, or while it gains details. */
  readonly id: string;
  readonly atMs: number;
  readonly term: number;
  readonly kind: QuorumEvent["kind"];
  readonly text: string;
}

/** Returns the terms that are known to have had a leader, oldest first. Each member's events must be in their order. */
export function listElections(events: readonly QuorumEvent[]): readonly Election[] {
  const elections: Election[] = [];
  for (const [term, ofTerm] of Map.groupBy(events, (event) => event.term)) {
    const won = ofTerm.find((event) => event.kind === "won");
    const known = ofTerm.filter((event) => event.kind === "leaderKnown");
    const [first] = known.toSorted((a, b) => a.atMs - b.atMs);
    const winner = won?.member ?? first?.leader;
    if (winner === undefined) continue;
    const isEarly = (refusal: Refusal): boolean => {
      const learned = known.find(({ member }) => member === refusal.member);
      return learned !== undefined && ofTerm.indexOf(refusal) < ofTerm.indexOf(learned);
    };
    const refusals = ofTerm.filter((event) => event.kind === "voteRefused").filter(isEarly);
    elections.push({ term, winner, atMs: won?.atMs ?? first?.atMs ?? 0, voters: won?.voters, refusals });
  }
  return elections.sort((a, b) => a.term - b.term);
}

function describeElection({ term, winner, atMs, voters, refusals }: Election, events: readonly QuorumEvent[]): string {
  const knownVoters = events.flatMap((event) =>
    event.kind === "voteGranted" && event.term === term && !event.preVote && event.candidate === winner ? event.member : [],
  );
  const others =
    knownVoters.length === 0 ? "its voters are" : `${listNames([...new Set(knownVoters)])} voted for it, and further votes are`;
  const outcome = voters
    ? describeOnce({ kind: "won", member: winner, term, atMs, voters })
    : `${winner} won term ${term}; ${others} unknown`;
  // A voter may first refuse the later winner, while it still hears the former leader.
  const clauses = refusals.map((one) => `${one.member} had ${one.candidate === winner ? "at first " : ""}refused ${describeRefusal(one)}`);
  return [outcome, ...new Set(clauses)].join("; ");
}

/** Events with the same topic get one line, such as a member's pre-vote and its election, or one change as each member applies it. */
function topicOf(event: QuorumEvent): string | undefined {
  switch (event.kind) {
    case "won":
    case "leaderKnown":
    case "voteGranted":
      return undefined;
    case "leaderLost":
      return event.reason === "newerTerm" ? undefined : `${event.atMs} ${keyOf(event)}`;
    case "campaign":
      return `campaign ${event.member} ${event.term}`;
    case "membersChanged":
      return `${event.change} ${event.peer} ${event.term}`;
    default:
      return `${event.atMs} ${keyOf(event)}`;
  }
}

/** Tells the events of all members in the order of their times. Each election is one sentence, with its votes and refusals. */
export function tellStory(events: readonly QuorumEvent[]): readonly StoryLine[] {
  const elections = listElections(events);
  const told = new Set<QuorumEvent>(elections.flatMap(({ refusals }) => refusals));
  const lines = new Map<string, StoryLine>();
  for (const event of events.toSorted((a, b) => a.atMs - b.atMs)) {
    const id = told.has(event) ? undefined : topicOf(event);
    if (id !== undefined && !lines.has(id))
      lines.set(id, { id, atMs: event.atMs, term: event.term, kind: event.kind, text: describeEvent(event) });
  }
  // A campaign that came to nothing would otherwise have no end in the story.
  for (const event of events) {
    if (event.kind !== "leaderKnown" || event.leader === event.member) continue;
    const { member, leader, term, atMs, kind } = event;
    const hasCampaigned = (lines.get(`campaign ${member} ${term}`)?.atMs ?? Number.POSITIVE_INFINITY) <= atMs;
    const id = `follows ${member} ${term}`;
    if (hasCampaigned && !lines.has(id))
      lines.set(id, { id, atMs, term, kind, text: `${member} gave up, and follows ${leader}, the leader of term ${term}` });
  }
  for (const election of elections) {
    const { term, atMs } = election;
    lines.set(`won ${term}`, { id: `won ${term}`, atMs, term, kind: "won", text: describeElection(election, events) });
  }
  const rankOf = ({ kind }: StoryLine): number => ["won", "leaderKnown", "discarded"].indexOf(kind);
  return [...lines.values()].sort((a, b) => a.atMs - b.atMs || rankOf(a) - rankOf(b));
}
