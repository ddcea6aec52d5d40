import { keyOf, type QuorumEvent } from "./events.ts";
import { listLostTerms } from "./lost-terms.ts";
import { describeEvent, describeOnce, describeRefusal, describeRefusalReason, listNames } from "./sentences.ts";

type Refusal = Extract<QuorumEvent, { kind: "voteRefused" }>;

export interface Election {
  readonly term: number;
  readonly winner: string;
  readonly atMs: number;
  /** These are the votes that decided it. They are unknown unless the winner's own events are available. */
  readonly voters: readonly string[] | undefined;
  /** These votes and pre-votes were refused during this election. */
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
  const leadersKnown = events.filter((event) => event.kind === "leaderKnown");
  const places = new Map(events.map((event, i) => [event, i]));
  const isBefore = (a: QuorumEvent, b: QuorumEvent): boolean =>
    a.member === b.member ? (places.get(a) ?? 0) < (places.get(b) ?? 0) : a.atMs < b.atMs;
  const findNextTerm = (name: string, after: QuorumEvent): number | undefined =>
    leadersKnown.find((known) => known.member === name && isBefore(after, known))?.term;
  // A failed pre-vote leaves its term to a later election. It is of another incident if either side has followed the old leader since.
  const isOfElection = (refusal: Refusal): boolean =>
    refusal.reason !== "hasLeader" &&
    findNextTerm(refusal.member, refusal) === refusal.term &&
    (findNextTerm(refusal.candidate, refusal) ?? refusal.term) >= refusal.term;
  for (const [term, ofTerm] of Map.groupBy(events, (event) => event.term)) {
    const won = ofTerm.find((event) => event.kind === "won");
    const known = ofTerm.filter((event) => event.kind === "leaderKnown");
    const [first] = known.toSorted((a, b) => a.atMs - b.atMs);
    const winner = won?.member ?? first?.leader;
    if (winner === undefined) continue;
    const refusals = ofTerm.filter((event) => event.kind === "voteRefused").filter(isOfElection);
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
  const pairs = Map.groupBy(refusals, ({ member, candidate }) => `${member} ${candidate}`);
  return [outcome, ...pairs.values().flatMap((ofPair) => describeRefusals(ofPair, winner))].join("; ");
}

/** Returns one clause for all that one voter has refused one candidate. */
function describeRefusals(refusals: readonly Refusal[], winner: string): readonly string[] {
  const [first] = refusals;
  if (first === undefined) return [];
  const start = `${first.member} had ${first.candidate === winner ? "at first " : ""}refused`;
  const reasons = [...new Set(refusals.map(describeRefusalReason))];
  if (reasons.length === 1) return [`${start} ${describeRefusal(first)}`];
  return [`${start} ${first.candidate} because ${reasons.join(", and later because ")}`];
}

/** A candidate without responses starts a pre-vote for the next term, and can still win the current one. */
function describeLine(event: QuorumEvent, elections: readonly Election[]): string {
  const isPending = ({ term, winner, atMs }: Election): boolean => term === event.term - 1 && winner === event.member && atMs >= event.atMs;
  const isEarly = event.kind === "campaign" && event.preVote && elections.some(isPending);
  return `${describeEvent(event)}${isEarly ? `; the votes for term ${event.term - 1} had not reached it yet` : ""}`;
}

/** A campaign that came to nothing would otherwise have no end in the story. */
function listWithdrawals(events: readonly QuorumEvent[]): readonly StoryLine[] {
  const campaigning = new Set<string>();
  return events.flatMap((event) => {
    if (event.kind === "campaign") campaigning.add(event.member);
    if (event.kind !== "leaderKnown" || !campaigning.delete(event.member) || event.leader === event.member) return [];
    const { member, leader, term, atMs, kind } = event;
    return {
      id: `${atMs} ${keyOf(event)}`,
      atMs,
      term,
      kind,
      text: `${member} gave up, and follows ${leader}, the leader of term ${term}`,
    };
  });
}

/** Events with the same topic get one line, such as one change of members as each member applies it. */
function topicOf(event: QuorumEvent): string | undefined {
  switch (event.kind) {
    case "won":
    case "leaderKnown":
    case "voteGranted":
      return undefined;
    case "leaderLost":
      return event.reason === "newerTerm" ? undefined : `${event.atMs} ${keyOf(event)}`;
    case "membersChanged":
      return `${event.change} ${event.peer} ${event.term}`;
    default:
      return `${event.atMs} ${keyOf(event)}`;
  }
}

/**
 * Tells the events of all members in the order of their times. Each election is one sentence, with its votes and refusals. `members` must
 * include those that have reported nothing, because one of them may have won a term.
 */
export function tellStory(events: readonly QuorumEvent[], members: readonly { readonly name: string }[]): readonly StoryLine[] {
  const elections = listElections(events);
  const told = new Set<QuorumEvent>(elections.flatMap(({ refusals }) => refusals));
  const lines = new Map<string, StoryLine>();
  const names = members.map(({ name }) => name);
  // These come first, so that each stays before the campaign that ends its term.
  for (const lost of listLostTerms(events, names, new Set(elections.map(({ term }) => term))))
    lines.set(`lost ${lost.term}`, { id: `lost ${lost.term}`, kind: "campaign", ...lost });
  for (const event of events.toSorted((a, b) => a.atMs - b.atMs)) {
    const id = told.has(event) ? undefined : topicOf(event);
    if (id !== undefined && !lines.has(id))
      lines.set(id, { id, atMs: event.atMs, term: event.term, kind: event.kind, text: describeLine(event, elections) });
  }
  for (const line of listWithdrawals(events)) lines.set(line.id, line);
  for (const election of elections) {
    const { term, atMs } = election;
    lines.set(`won ${term}`, { id: `won ${term}`, atMs, term, kind: "won", text: describeElection(election, events) });
  }
  const rankOf = ({ kind }: StoryLine): number => ["won", "leaderKnown", "discarded"].indexOf(kind);
  return [...lines.values()].sort((a, b) => a.atMs - b.atMs || rankOf(a) - rankOf(b));
}
