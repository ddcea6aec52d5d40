import type { MemberId } from "../../lib/base/index.js";
import type { Electorate, Objection } from "./types.js";

// Counts votes and acknowledgements for Raft. In addition to standard Raft, a voter that may have lost log entries
// attaches an objection to its vote if the candidate could be missing them. The objection is "loss" if the voter
// certainly lost entries, and "doubt" if its last write merely looks torn.

export const majority = (voters: number): number => Math.floor(voters / 2) + 1;

/** The largest value that a majority of voters has reached; 0 without voters. Sorts `values` in place. */
export function reachedByMajority(values: number[]): number {
  values.sort((a, b) => b - a);
  return values[majority(values.length) - 1] ?? 0;
}

/** A vote is granted (true), refused (false), or granted subject to an objection. */
export type Ballot = boolean | Objection;
export type Outcome = "won" | "lost" | "pending";

/**
 * Decides an election. `next` holds the voters after a membership change that is not applied here, but may have been
 * applied elsewhere. During such a change, the usual rule is only safe if a majority of the current voters has lost no
 * entries, because that majority overlaps every majority of `next`. Otherwise the candidate must also win among the
 * `next` voters.
 */
export function decideElection({ voters, next }: Electorate, votes: ReadonlyMap<MemberId, Ballot>): Outcome {
  if (next === undefined) return tallyVotes(voters, votes);
  const lossesThatBreakMajority = voters.length - majority(voters.length) + 1;
  const currentOutcome = tallyVotes(voters, votes, lossesThatBreakMajority);
  // `next` is "unknown" if several changes are unapplied, so that its votes cannot be counted.
  if (currentOutcome === "won" || next === "unknown") return currentOutcome;
  const outcomes = [tallyVotes(voters, votes), tallyVotes(next, votes)];
  if (outcomes.every((outcome) => outcome === "won")) return "won";
  return outcomes.includes("lost") ? currentOutcome : "pending";
}

/**
 * A candidate wins with a majority of votes without objection. It also wins if all voters grant their votes and fewer
 * than `lossesMax` object with a proven loss. That is safe because a committed entry was stored on a majority, so at
 * least one voter still has it and has checked the candidate's log. This assumes that a write that looks torn was never
 * acknowledged. With no voters, the election is lost.
 */
export function tallyVotes(
  voters: readonly MemberId[],
  votes: ReadonlyMap<MemberId, Ballot>,
  lossesMax = majority(voters.length),
): Outcome {
  if (voters.length === 0) return "lost";
  const count = (ballot: Ballot | undefined): number => voters.filter((id) => votes.get(id) === ballot).length;
  const needed = majority(voters.length);
  if (count(true) >= needed) return "won";
  const mayBeUnanimous = count(false) === 0 && count("loss") < lossesMax;
  // A voter that has not responded yet has no ballot (undefined).
  if (count(undefined) === 0) return mayBeUnanimous ? "won" : "lost";
  return mayBeUnanimous || count(true) + count(undefined) >= needed ? "pending" : "lost";
}
