import { check, type MemberId, NO_MEMBER, type Term } from "../../lib/base/index.ts";
import type { StepDownReason } from "./decisions.ts";
import { refuseForwardedReads, refuseLeaderReads } from "./reads.ts";
import type { State } from "./state.ts";

/** Changes of term, leader and election timeout that all roles share. */

const FOLLOWER = { kind: "follower" } as const;

export function becomeFollower(s: State, options: { readonly term: Term; readonly leader: MemberId }): void {
  check(options.term >= s.term, `term ${options.term} after ${s.term}`);
  const raised = options.term > s.term;
  if (raised) {
    if (s.role.kind === "leader") s.out.report({ kind: "steppedDown", term: options.term, reason: "newerTerm" });
    else if (s.leader !== NO_MEMBER && s.leader !== options.leader)
      s.out.report({ kind: "leaderLost", term: options.term, leader: s.leader, reason: "newerTerm" });
    // `setLeader` reports only another leader, but the same one may have won this term too.
    if (s.leader !== NO_MEMBER && s.leader === options.leader) s.out.report({ kind: "leaderKnown", term: options.term, leader: s.leader });
    s.term = options.term;
    s.vote = NO_MEMBER;
  }
  const before = s.role;
  s.role = FOLLOWER;
  if (before.kind === "leader") {
    s.logEndAtStepDown = { term: s.log.lastTerm, index: s.log.last };
    refuseLeaderReads(s, before);
  }
  setLeader(s, options.leader);
  // A new term's leader may have a different log, even if it is the same member.
  if (raised || before.kind !== "follower") s.verified = s.log.committed;
  resetRandomizedElectionTimeout(s);
}

/** Ends this member's leadership within its term. */
export function stepDown(s: State, reason: StepDownReason): void {
  if (s.role.kind === "leader") s.out.report({ kind: "steppedDown", term: s.term, reason });
  becomeFollower(s, { term: s.term, leader: NO_MEMBER });
}

export function setLeader(s: State, leader: MemberId): void {
  if (s.leader === leader) return;
  refuseForwardedReads(s);
  s.leader = leader;
  s.verified = s.log.committed;
  if (leader === NO_MEMBER) return;
  s.lostElections = 0;
  s.out.report({ kind: "leaderKnown", term: s.term, leader });
}

/** Draws a new election timeout in [electionTicks, 2 x electionTicks), so that two members rarely time out together (paper 5.2). */
export function resetRandomizedElectionTimeout(s: State): void {
  s.electionTimeoutTicks = s.config.electionTicks + s.config.random.below(s.config.electionTicks);
  s.campaignAt = s.now + s.electionTimeoutTicks;
}

/** Called on each message from the leader: restarts the election timeout and the leader's lease. */
export function heardLeader(s: State): void {
  s.heardAt = s.now;
  s.campaignAt = s.now + s.electionTimeoutTicks;
}

/**
 * While this holds, no other candidate gets our vote: a member that only lost its own link must not depose a working leader (thesis 6.4.1,
 * 9.6).
 */
export function leaderProtected(s: State): boolean {
  if (s.role.kind === "leader") return true;
  if (s.now < s.noVotesBefore) return true;
  return s.leader !== NO_MEMBER && s.now - s.heardAt < s.config.electionTicks;
}

/**
 * Short while there is no leader, but long enough for an election to end. With lease reads it is a full election timeout, because an unreachable leader may still be serving reads.
 */
export function retryDelay(s: State, doublings: number): number {
  const { electionTicks, leaderlessRetryTicks, random } = s.config;
  const base = s.config.leaseReads
    ? electionTicks
    : Math.min(electionTicks, Math.max(leaderlessRetryTicks, 2 * s.roundTripTicks) * 2 ** doublings);
  return base + random.below(base);
}

/** Accepts `from` as this term's leader. Returns false if the term already has another one. */
export function follow(s: State, from: MemberId): boolean {
  switch (s.role.kind) {
    case "leader":
      return false;
    case "preCandidate":
    case "candidate":
      becomeFollower(s, { term: s.term, leader: from });
      break;
    case "follower":
      if (s.leader === NO_MEMBER) setLeader(s, from);
      else if (s.leader !== from) return false;
  }
  heardLeader(s);
  return true;
}
