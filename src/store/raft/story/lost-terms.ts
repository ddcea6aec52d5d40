import { listMentioned, type QuorumEvent } from "./events.ts";
import { listNames } from "./sentences.ts";

/** Describes a term that has ended without a reported winner. */
export interface LostTerm {
  readonly term: number;
  /** This is when a later term began. */
  readonly atMs: number;
  readonly text: string;
}

const isBallot = (event: QuorumEvent): boolean => "preVote" in event && !event.preVote;
/** A pre-vote names a term that has not begun, and a refusal may name one that the voter does not enter. */
const provesTerm = (event: QuorumEvent): boolean => event.kind === "leaderKnown" || (isBallot(event) && event.kind !== "voteRefused");

/** Maps each member to the one that it is known to have voted for. */
function collectVotes(ofTerm: readonly QuorumEvent[]): ReadonlyMap<string, string> {
  const votes = new Map<string, string>();
  for (const event of ofTerm) {
    if (event.kind === "campaign") votes.set(event.member, event.member);
    if (event.kind === "voteGranted") votes.set(event.member, event.candidate);
  }
  return votes;
}

function describeVotes(votes: ReadonlyMap<string, string>): string {
  const groups = Map.groupBy([...votes.keys()].sort(), (voter) => (votes.get(voter) === voter ? undefined : votes.get(voter)));
  const clauses = [...groups].map(([candidate, voters]) =>
    candidate === undefined
      ? `${listNames(voters)} ${voters.length === 1 ? "" : "each "}voted for itself`
      : `${listNames(voters)} voted for ${candidate}`,
  );
  return clauses.join("; ");
}

/** Skips the terms in `wonTerms`. An extra name in `members` can only change a result from "no winner" to "unknown". */
export function listLostTerms(
  events: readonly QuorumEvent[],
  members: readonly string[],
  wonTerms: ReadonlySet<number>,
): readonly LostTerm[] {
  const roster = [...new Set([...members, ...events.flatMap(listMentioned)])].sort();
  const proofs = events.filter(provesTerm).sort((a, b) => a.atMs - b.atMs);
  const ballots = events.filter((event) => isBallot(event) && !wonTerms.has(event.term));
  return [...Map.groupBy(ballots, ({ term }) => term)].flatMap(([term, ofTerm]) => {
    const later = proofs.filter((event) => event.term > term);
    if (later[0] === undefined) return [];
    const votes = collectVotes(ofTerm);
    const mayHaveWon = (name: string): boolean => {
      const isOwn = ({ member }: QuorumEvent): boolean => member === name;
      // A member whose events span the term would have reported its victory.
      if (later.some(isOwn) && proofs.some((event) => isOwn(event) && event.term <= term)) return false;
      const possibleVoters = roster.filter((voter) => (votes.get(voter) ?? name) === name);
      return possibleVoters.includes(name) && 2 * possibleVoters.length > roster.length;
    };
    const suspects = roster.filter(mayHaveWon);
    const outcome = suspects.length === 0 ? `nobody won term ${term}` : `whether ${suspects.join(" or ")} won term ${term} is unknown`;
    const isUncontested = suspects.length === 0 && new Set(votes.values()).size === 1;
    const why = votes.size === 0 ? "" : `: ${describeVotes(votes)}${isUncontested ? ", but too few votes arrived in time" : ""}`;
    return { term, atMs: later[0].atMs, text: `${outcome}${why}` };
  });
}
