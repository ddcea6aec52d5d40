import { check, index, type MemberId, NO_BYTES, NO_MEMBER, type Term, term } from "../../lib/base/index.ts";
import type { LeaderLossReason, VoteRefusalReason } from "./decisions.ts";
import { floorObjection, hasWholeTerm } from "./floor.ts";
import { ELECTION_BACKOFF_MAX } from "./limits.ts";
import { changed } from "./membership.ts";
import { newPeer, type Peer } from "./progress.ts";
import { type Ballot, decideElection, type Outcome, tallyVotes } from "./quorum.ts";
import { advanceCommit } from "./replication.ts";
import { becomeFollower, leaderProtected, resetRandomizedElectionTimeout, retryDelay, setLeader } from "./roles.ts";
import { isAlone, isVoter, type State } from "./state.ts";
import type { Electorate, Message } from "./types.ts";

/** Paper 5.2 and 5.4.1 with pre-vote (thesis 9.6): a candidate first asks whether it could win, and raises its term only if so. */

type VoteRequest = Extract<Message, { kind: "vote" }>;
type VoteAnswer = Extract<Message, { kind: "voteAnswer" }>;

export function electorateOf({ membership, log, config }: State): Electorate {
  const { voters } = membership;
  const at = log.lastMembershipIn(log.applied, log.last);
  if (at === 0) return { voters };
  const [entry] = log.range(at, at);
  const isOnlyChange = log.lastMembershipIn(log.applied, index(at - 1)) === 0;
  const change = isOnlyChange && entry !== undefined ? config.decodeChange?.(entry) : undefined;
  if (change === undefined) return { voters, next: "unknown" };
  return { voters, next: change === null ? voters : changed(membership, change).voters };
}

/** A learner whose promotion is in the log takes part in elections: it may have the only complete log, or the deciding vote. */
function participants(s: State): readonly MemberId[] {
  const { voters, next = "unknown" } = electorateOf(s);
  return next === "unknown" ? voters : [...voters, ...s.membership.learners.filter((id) => next.includes(id))];
}

export function mayCampaign(s: State): boolean {
  if (!participants(s).includes(s.id) || s.isStateLost || s.isDiskStalled) return false;
  // The snapshot's log is not durable yet, so a vote request could claim entries that a crash would lose.
  if (s.installing !== null) return false;
  // A committed membership change is not applied here yet: votes would be counted in an outdated membership.
  return s.log.lastMembershipIn(s.log.applied, s.log.committed) === 0;
}

/** Called when the election timeout expires, the leader's connection closed, or an election got no answer. */
export function startCampaign(s: State): void {
  if (s.leader !== NO_MEMBER) s.out.report({ kind: "leaderLost", term: s.term, leader: s.leader, reason: "timeout" });
  if (s.role.kind === "candidate") s.lostElections = Math.min(s.lostElections + 1, ELECTION_BACKOFF_MAX);
  if (mayCampaign(s)) return askPreVotes(s);
  becomeFollower(s, { term: s.term, leader: NO_MEMBER });
  // The pending change will be applied soon, so retry. A learner waits for its next timeout.
  if (isVoter(s, s.id)) s.campaignAt = s.now + retryDelay(s, 0);
}

function askPreVotes(s: State): void {
  const { role } = s;
  const election = role.kind === "candidate" ? role.votes : role.kind === "preCandidate" ? role.election : undefined;
  becomeFollower(s, { term: s.term, leader: NO_MEMBER });
  s.role = { kind: "preCandidate", votes: ownVote(s), election };
  s.campaignAt = s.now + retryDelay(s, 0);
  reportCampaign(s, { term: s.term + 1, preVote: true, isTransfer: false });
  if (countVotes(s)) return;
  for (const to of participants(s)) if (to !== s.id) s.out.send(voteRequest(s, to, { preVote: true, transfer: false }));
}

/** The member's vote for itself must be durable before the requests leave, so they wait for the sync. */
export function campaign(s: State, options: { readonly transfer: boolean }): void {
  becomeFollower(s, { term: term(s.term + 1), leader: NO_MEMBER });
  castVote(s, s.id);
  s.role = { kind: "candidate", votes: ownVote(s) };
  s.campaignAt = s.now + retryDelay(s, s.lostElections);
  reportCampaign(s, { term: s.term, preVote: false, isTransfer: options.transfer });
  if (countVotes(s)) return;
  for (const to of participants(s)) {
    if (to !== s.id) s.out.sendAfterPersist(voteRequest(s, to, { preVote: false, transfer: options.transfer }));
  }
}

function reportCampaign(s: State, request: { readonly term: number; readonly preVote: boolean; readonly isTransfer: boolean }): void {
  s.out.report({ kind: "campaign", ...request, lastTerm: s.log.lastTerm, lastIndex: s.log.last });
}

export function reportRefusal(s: State, m: VoteRequest, reason: VoteRefusalReason, other: MemberId = NO_MEMBER): void {
  s.out.report({ kind: "voteRefused", term: m.term, preVote: m.preVote, candidate: m.from, reason, ...(other !== NO_MEMBER && { other }) });
}

function reportBallot(s: State, m: VoteRequest, ballot: Ballot, { isFree }: { readonly isFree: boolean }): void {
  if (ballot !== false)
    s.out.report({ kind: "voteGranted", term: m.term, preVote: m.preVote, candidate: m.from, hasObjection: ballot !== true });
  else if (isFree) reportRefusal(s, m, m.lastTerm < s.log.lastTerm ? "olderLog" : "shorterLog");
  else if (s.leader !== NO_MEMBER) reportRefusal(s, m, "hasLeader", s.leader);
  else reportRefusal(s, m, "alreadyVoted", s.vote);
}

/** A candidate below its floor cannot vouch for its own log: it needs a majority of the others. */
function ownVote(s: State): Map<MemberId, Ballot> {
  const objection = s.faults.ownVoteIgnoresFloor === true ? undefined : floorObjection(s, { term: s.log.lastTerm, index: s.log.last });
  return new Map([[s.id, objection ?? true]]);
}

function voteRequest(s: State, to: MemberId, options: { readonly preVote: boolean; readonly transfer: boolean }): Message {
  const asked = options.preVote ? term(s.term + 1) : s.term;
  const request = { kind: "vote", from: s.id, to, term: asked, ...options, lastIndex: s.log.last, lastTerm: s.log.lastTerm } as const;
  return hasWholeTerm(s) ? { ...request, hasWholeTerm: true } : request;
}

function castVote(s: State, candidate: MemberId): void {
  check(s.vote === NO_MEMBER || s.vote === candidate, `a second vote in term ${s.term}`);
  s.vote = candidate;
}

function judgeLog(s: State, m: VoteRequest): Ballot {
  const candidate = { term: m.lastTerm, index: m.lastIndex, hasWholeTerm: m.hasWholeTerm };
  if (s.log.isUpToDate(m) || s.faults.grantAnyLog === true) return floorObjection(s, candidate) ?? true;
  if (!s.isStateLost) return false;
  // This log is better, but the member cannot lead without a state. A plain refusal would leave a cluster of two leaderless forever.
  s.config.onRule?.("objectionWithoutState");
  return "loss";
}

export function onVoteRequest(s: State, m: VoteRequest): void {
  const free = s.vote === m.from || (s.vote === NO_MEMBER && s.leader === NO_MEMBER) || (m.preVote && m.term > s.term);
  const ballot = free && judgeLog(s, m);
  reportBallot(s, m, ballot, { isFree: free });
  if (m.preVote) return answerPreVote(s, m, ballot);
  // A vote with an objection may count, so it also uses up this term's vote.
  if (ballot === true || (ballot !== false && s.faults.objectionKeepsVote !== true)) castVote(s, m.from);
  if (typeof ballot === "string") s.config.onRule?.("objectionSpendsVote");
  // A member that has voted leaves the next attempt to the candidates. With objections, a single rival can spoil an election.
  if (ballot !== false) resetRandomizedElectionTimeout(s);
  else if (s.leader === NO_MEMBER && s.role.kind === "follower" && s.vote === NO_MEMBER) {
    // The candidate raised our term but cannot win our vote: a member with a more complete log must campaign soon.
    s.campaignAt = Math.min(s.campaignAt, s.now + retryDelay(s, 0));
  } else if (s.role.kind === "candidate" && m.from < s.id && s.log.isUpToDate(m)) {
    // The vote may be split. On high-latency links random timeouts collide half of the time, so the lower ID gets the next attempt alone.
    s.campaignAt = Math.max(s.campaignAt, s.now + 2 * retryDelay(s, s.lostElections));
  }
  // The vote must survive a crash, so the answer waits for the sync.
  s.out.sendAfterPersist(voteAnswer(s, m, s.term, ballot));
}

/**
 * A pre-vote is not binding, so the answer waits for no sync. After granting one, this member delays its own campaign to let the other go
 * first. If it refuses and has voted for no other, it goes itself: a late candidate may have deposed the leader with a log that cannot win.
 */
function answerPreVote(s: State, m: VoteRequest, ballot: Ballot): void {
  const granted = ballot === true;
  if (granted && s.role.kind !== "leader" && s.leader === NO_MEMBER) s.campaignAt = Math.max(s.campaignAt, s.now + retryDelay(s, 0));
  const isIdle = s.role.kind === "follower" && s.leader === NO_MEMBER && s.vote === NO_MEMBER;
  if (ballot === false && isIdle) s.campaignAt = Math.min(s.campaignAt, s.now + retryDelay(s, 0));
  s.out.send(voteAnswer(s, m, granted ? m.term : s.term, ballot));
}

/**
 * A refusal carries the voter's commit index. Without it, two members could block each other for ever: one knows that its own removal is
 * committed, so it does not campaign, but it refuses a candidate that has the removal in its log and does not know that it is committed.
 */
function voteAnswer(s: State, m: VoteRequest, answerTerm: Term, ballot: Ballot): Message {
  const granted = ballot === true;
  const answer = { kind: "voteAnswer", from: s.id, to: m.from, term: answerTerm, preVote: m.preVote, granted } as const;
  if (granted) return answer;
  const commit = s.log.committed;
  const refusal = { ...answer, commit, commitTerm: s.log.termAt(commit) ?? term(0) };
  return ballot === false ? refusal : { ...refusal, objection: ballot };
}

function learnCommit(s: State, { commit, commitTerm }: VoteAnswer): void {
  if (commit === undefined || commit <= s.log.committed || commit > s.log.last) return;
  if (s.log.termAt(commit) === commitTerm) s.log.commitTo(commit);
}

/** A granted pre-vote carries the term that was asked for, which is one above ours. */
export function onVoteAnswer(s: State, m: VoteAnswer): void {
  const { role } = s;
  if (role.kind !== "preCandidate" && role.kind !== "candidate") return;
  if (role.kind === "preCandidate" && !m.preVote) return onLateVote(s, role.election, m);
  if (role.kind === "candidate" && m.preVote) return;
  if (m.preVote && m.granted && m.term !== s.term + 1) return;
  if (!m.granted) learnCommit(s, m);
  if (!role.votes.has(m.from)) role.votes.set(m.from, m.granted || (m.objection ?? false));
  countVotes(s);
}

/** Votes for this term still count during the pre-vote for the next one, so that a slow link or disk does not cost a term. */
function onLateVote(s: State, votes: Map<MemberId, Ballot> | undefined, m: VoteAnswer): void {
  if (votes === undefined || votes.has(m.from)) return;
  votes.set(m.from, m.granted || (m.objection ?? false));
  if (outcomeOf(s, votes) !== "won") return;
  s.role = { kind: "candidate", votes };
  becomeLeader(s);
}

/** Returns true once the election is decided. */
function countVotes(s: State): boolean {
  const { role } = s;
  if (role.kind !== "preCandidate" && role.kind !== "candidate") return true;
  const outcome = outcomeOf(s, role.votes);
  if (outcome === "pending") return false;
  if (outcome === "lost") lose(s);
  else if (role.kind === "preCandidate") campaign(s, { transfer: false });
  else becomeLeader(s);
  return true;
}

function outcomeOf(s: State, votes: ReadonlyMap<MemberId, Ballot>): Outcome {
  const { voters } = s.membership;
  const withoutLimit = tallyVotes(voters, votes, Number.POSITIVE_INFINITY);
  const outcome = s.faults.lossesUnlimited === true ? withoutLimit : decideElection(electorateOf(s), votes);
  if (outcome === "won" && tallyVotes(voters, votes, 0) !== "won") s.config.onRule?.("unanimousOverride");
  if (outcome === "lost" && withoutLimit !== "lost") s.config.onRule?.("tooManyLosses");
  return outcome;
}

/** A candidate that has left the next attempt to a rival with a lower ID keeps that delay (see `onVoteRequest`). */
function lose(s: State): void {
  const notBefore = s.role.kind === "candidate" ? s.campaignAt : 0;
  becomeFollower(s, { term: s.term, leader: NO_MEMBER });
  s.campaignAt = Math.max(notBefore, s.now + retryDelay(s, s.lostElections));
}

function becomeLeader(s: State): void {
  const { log } = s;
  check(s.role.kind === "candidate", `a ${s.role.kind} cannot become leader`);
  check(s.vote === s.id, "a leader without its own vote");
  const opened = index(log.last + 1);
  const peers = new Map<MemberId, Peer>();
  for (const id of othersOf(s)) peers.set(id, newPeer(s.config, id, log.last, Number.NEGATIVE_INFINITY));
  s.out.report({ kind: "won", term: s.term, voters: [...s.role.votes].flatMap(([id, ballot]) => (ballot === false ? [] : id)) });
  setLeader(s, s.id);
  s.campaignAt = Number.POSITIVE_INFINITY;
  s.role = {
    kind: "leader",
    peers,
    opened,
    heartbeatAt: s.now + s.config.heartbeatTicks,
    heartbeatDue: false,
    quorumCheckAt: s.now + s.config.electionTicks,
    transfer: null,
    leaseVoid: false,
    leaseUntil: 0,
    pendingChange: log.lastMembershipIn(log.applied, log.last),
    uncommittedBytes: log.bytes(index(log.committed + 1), log.last),
    held: [],
    heldBytes: 0,
    leaving: index(0),
    reads: { parked: [], waiting: [], rounds: [], count: 0 },
    termDurable: !isAlone(s),
  };
  // Append an entry of the new term: older entries may only be committed together with one (figure 8), and reads wait for that commit.
  log.append({ term: s.term, index: opened, kind: "empty", data: NO_BYTES });
  advanceCommit(s, s.role);
}

function othersOf(s: State): readonly MemberId[] {
  const all = [...s.membership.voters, ...s.membership.learners].filter((id) => id !== s.id);
  return all.sort((a, b) => (a < b ? -1 : 1));
}

/**
 * The connection to the leader closed or the host suspects it, so it is probably gone. The leader loses the protection of check-quorum, and the survivors
 * campaign one after the other, by id, so that two do not split the vote. With lease reads nothing is done: the leader may be alive and
 * still serving reads.
 */
export function onLeaderGone(s: State, peer: MemberId, reason: LeaderLossReason): void {
  if (s.config.leaseReads || s.leader !== peer || s.role.kind !== "follower") return;
  s.out.report({ kind: "leaderLost", term: s.term, leader: peer, reason });
  setLeader(s, NO_MEMBER);
  const survivors = s.membership.voters.filter((id) => id !== peer);
  const rank = survivors.indexOf(s.id);
  if (rank < 0) return;
  s.campaignAt = s.now + rank * Math.max(s.config.staggerTicks, 2 * s.roundTripTicks) + s.config.random.below(s.config.jitterTicks);
}

/** The leader asks this member to take over. No pre-vote and no respect for the lease, because the leader itself asks. */
export function onTimeoutNow(s: State, from: MemberId): void {
  if (s.role.kind !== "follower" || s.leader !== from || !mayCampaign(s)) return;
  campaign(s, { transfer: true });
}

/** Returns true if a vote request is to be ignored because a leader is active: a member that only lost its own link must not depose it. */
export function inLease(s: State, m: VoteRequest): boolean {
  return !m.transfer && leaderProtected(s);
}
