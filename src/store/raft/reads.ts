import type { MemberId } from "../../lib/base/index.ts";
import { FLOOR_CONTEXT_MIN } from "./limits.ts";
import { reachedByMajority } from "./quorum.ts";
import { isAlone, type Leading, type PendingRead, type ReadRound, type State } from "./state.ts";

/**
 * Linearizable reads without a log entry (thesis 6.4): the leader notes its commit index, proves with one round of heartbeats that it
 * still leads after the read began, and answers with the noted index. Reads share rounds, but a read may only join a round
 * whose heartbeats are not sent yet: an answer to an earlier one could be older than the read.
 */

/** Handles a read that this member's host asked for. */
export function askRead(s: State, context: number): void {
  if (s.role.kind === "leader") return takeRead(s, s.role, { from: s.id, context });
  if (s.leader === 0n) return s.out.refuseRead(context);
  if (s.forwardedReads.size >= s.config.limits.pendingReadsMax) dropOldestForwarded(s);
  s.forwardedReads.add(context);
  s.out.send({ kind: "readIndex", from: s.id, to: s.leader, term: s.term, context });
}

/** The request or its answer may be lost. The oldest one most likely is, so refuse it rather than let its caller wait. */
function dropOldestForwarded(s: State): void {
  for (const oldest of s.forwardedReads) {
    s.forwardedReads.delete(oldest);
    return s.out.refuseRead(oldest);
  }
}

export function takeRead(s: State, leading: Leading, read: PendingRead): void {
  const { reads } = leading;
  if (reads.count >= s.config.limits.pendingReadsMax) return refuse(s, read);
  reads.count++;
  const ready = s.log.committed >= leading.opened || s.faults.readBeforeOwnCommit === true;
  if (!ready) reads.parked.push(read);
  else if (s.faults.readJoinsSentRound === true && reads.rounds.length > 0) reads.rounds[0]?.reads.push(read);
  else reads.waiting.push(read);
}

/** Called at the term's first commit: from now on the commit index covers everything that earlier leaders acknowledged. */
export function unparkReads(leading: Leading): void {
  const { reads } = leading;
  if (reads.parked.length === 0) return;
  reads.waiting = reads.waiting.concat(reads.parked.splice(0));
}

/** Opens a round for the waiting reads; returns true when its heartbeats must be sent now. */
export function openRound(s: State, leading: Leading): boolean {
  const { reads } = leading;
  if (reads.waiting.length > 0 && leaseHolds(s, leading))
    answer(s, leading, { round: 0, index: s.log.committed, sentAt: s.now, reads: reads.waiting.splice(0) });
  // With lease reads every timed heartbeat is a round, because its answers extend the lease. The same holds while a removed leader resigns:
  // the answers show which members know of the commit.
  const timed = (s.config.leaseReads || leading.leaving > 0) && leading.heartbeatDue;
  if (reads.waiting.length === 0 && !timed) return false;
  s.round++;
  reads.rounds.push({ round: s.round, index: s.log.committed, sentAt: s.now, reads: reads.waiting });
  reads.waiting = [];
  if (!isAlone(s)) return true;
  confirmRounds(s, leading);
  return false;
}

function leaseHolds(s: State, leading: Leading): boolean {
  return s.config.leaseReads && !leading.leaseVoid && s.now < leading.leaseUntil;
}

/** Answers all rounds that a majority has confirmed. */
export function confirmRounds(s: State, leading: Leading): void {
  const { rounds } = leading.reads;
  if (rounds.length === 0) return;
  const answered = s.membership.voters.map((id) => (id === s.id ? s.round : (leading.peers.get(id)?.round ?? 0)));
  const confirmed = reachedByMajority(answered);
  let done = 0;
  for (const round of rounds) {
    if (round.round > confirmed) break;
    done++;
    // Voters refuse other candidates for an election timeout after they received the heartbeat, which is never before it was sent.
    leading.leaseUntil = round.sentAt + s.config.electionTicks - s.config.heartbeatTicks;
    answer(s, leading, round);
  }
  rounds.splice(0, done);
}

function answer(s: State, leading: Leading, round: ReadRound): void {
  leading.reads.count -= round.reads.length;
  for (const read of round.reads) {
    if (read.from === s.id) s.out.read(read.context, round.index);
    else answerForwarded(s, read, round);
  }
}

function answerForwarded(s: State, { from, context }: PendingRead, round: ReadRound): void {
  const message = { kind: "readIndexAnswer", from: s.id, to: from, term: s.term, context, index: round.index } as const;
  s.out.send(context >= FLOOR_CONTEXT_MIN ? { ...message, lastIndex: s.log.last } : message);
}

function refuse(s: State, read: PendingRead): void {
  if (read.from === s.id) s.out.refuseRead(read.context);
  else refuseForwarded(s, read.from, read.context);
}

export function refuseForwarded(s: State, to: MemberId, context: number): void {
  s.out.send({ kind: "readIndexRefused", from: s.id, to, term: s.term, context });
}

/** The leader stepped down, so the next leader has to confirm these reads. */
export function refuseLeaderReads(s: State, leading: Leading): void {
  const { parked, waiting, rounds } = leading.reads;
  for (const read of parked) refuse(s, read);
  for (const read of waiting) refuse(s, read);
  for (const round of rounds) for (const read of round.reads) refuse(s, read);
}

/** The leader that these reads were forwarded to has changed: its answer may come late or never. */
export function refuseForwardedReads(s: State): void {
  for (const context of s.forwardedReads) s.out.refuseRead(context);
  s.forwardedReads.clear();
}
