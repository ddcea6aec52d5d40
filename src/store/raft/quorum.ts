import type { MemberId } from "../../lib/base/index.js";
import type { Electorate, Objection } from "./types.js";

// Counts votes and acknowledgements for Raft. Beyond standard Raft, a voter that may have lost log entries grants its
// vote with an objection if the candidate could lack them: "loss" if it certainly lost entries, and "doubt" if its last
// write merely looks torn.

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
 * Decides an election. `next` holds the voters after a membership change that is not applied here but may be in force
 * elsewhere. Only a majority of the current voters is sure to overlap with a majority of those, so if half of an even
 * number have lost entries, the candidate must win among the next voters too.
 */
export function decideElection({ voters, next }: Electorate, votes: ReadonlyMap<MemberId, Ballot>): Outcome {
  if (next === undefined) return tallyVotes(voters, votes);
  const currentOutcome = tallyVotes(voters, votes, voters.length - majority(voters.length) + 1);
  if (currentOutcome === "won" || next === "unknown") return currentOutcome;
  const outcomes = [tallyVotes(voters, votes), tallyVotes(next, votes)];
  if (outcomes.every((outcome) => outcome === "won")) return "won";
  return outcomes.includes("lost") ? currentOutcome : "pending";
}

/**
 * A majority of votes without objection wins. So do the votes of all voters, if fewer than `lossesMax` of them object with a proven loss:
 * a committed entry was on a majority, so one of its holders still has it and found the candidate's log complete. This assumes that a tail
 * that looks torn really is. Without voters the election is lost: an empty membership has no leader.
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
  if (count(undefined) === 0) return mayBeUnanimous ? "won" : "lost";
  return mayBeUnanimous || count(true) + count(undefined) >= needed ? "pending" : "lost";
}
