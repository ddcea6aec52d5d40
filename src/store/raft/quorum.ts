import type { MemberId } from "../../lib/base/index.ts";
import { majority } from "../../lib/base/index.ts";
import type { Electorate, Objection } from "./types.ts";

// Counts votes and acknowledgements for Raft.
//
// Standard Raft assumes that a member never loses log entries. Here a member whose log was damaged may still vote. But if the
// candidate could be missing the entries that the voter has lost, the vote carries an objection, and counts only if the election is
// unanimous. There are two kinds of objection:
// - "loss": the voter has certainly lost entries.
// - "doubt": the voter's last write is incomplete. That is probably a torn write from a crash, which was never acknowledged.

export { majority };

/** The largest value that a majority of voters has reached; 0 without voters. Sorts `values` in place. */
export function reachedByMajority(values: number[]): number {
  values.sort((a, b) => b - a);
  return values[majority(values.length) - 1] ?? 0;
}

/** A vote is granted (true), rejected (false), or granted with an objection. */
export type Ballot = boolean | Objection;
export type Outcome = "won" | "lost" | "pending";

/**
 * Decides an election. `voters` are the voting members in the candidate's current configuration.
 *
 * `next` is set if the candidate's log has a membership change that it has not applied yet, and holds the voters after that change.
 * Other members may already have applied the change, and committed entries with a majority of `next`. The candidate then has two ways
 * to win:
 * - It wins among `voters`, and a majority of them has not reported a "loss". That majority overlaps every majority of `next`, so at
 *   least one voter has checked the candidate's log against those entries.
 * - It wins both among `voters` and among `next`.
 */
export function decideElection({ voters, next }: Electorate, votes: ReadonlyMap<MemberId, Ballot>): Outcome {
  if (next === undefined) return tallyVotes(voters, votes);
  const lossesThatBreakMajority = voters.length - majority(voters.length) + 1;
  const currentOutcome = tallyVotes(voters, votes, lossesThatBreakMajority);
  // `next` is "unknown" if the log has several unapplied changes. Only the first way to win is then available.
  if (currentOutcome === "won" || next === "unknown") return currentOutcome;
  const outcomes = [tallyVotes(voters, votes), tallyVotes(next, votes)];
  if (outcomes.every((outcome) => outcome === "won")) return "won";
  // If the second way to win has failed, the result depends on the first, which is either lost or still pending.
  return outcomes.includes("lost") ? currentOutcome : "pending";
}

/**
 * Counts the votes of one set of voters. The candidate wins in either of two cases:
 * - A majority has granted its votes without objection, as in standard Raft.
 * - All voters have granted their votes, and the number of "loss" objections is less than `lossesMax` (an exclusive limit).
 *
 * The second case is safe because every committed entry was stored on a majority. If fewer voters than that have lost entries, at
 * least one still has the entry, and has checked the candidate's log against it. "doubt" objections are not counted as losses, on the
 * assumption that the incomplete write was never acknowledged.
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
