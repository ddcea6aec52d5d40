import { type MemberId, NO_MEMBER, unreachable } from "../../lib/base/index.ts";
import { inLease, onLeaderGone, onTimeoutNow, onVoteAnswer, onVoteRequest, reportRefusal } from "./election.ts";
import { onFloorIndexResponse } from "./floor.ts";
import { onAppend, onHeartbeat, onSnapshot } from "./follower.ts";
import { FLOOR_CONTEXT_MIN, TERM_MAX } from "./limits.ts";
import type { Peer } from "./progress.ts";
import { onForwarded } from "./proposals.ts";
import { refuseForwarded, takeRead } from "./reads.ts";
import { onAppendAccepted, onAppendRejected, onHeartbeatAnswer } from "./replication.ts";
import { becomeFollower } from "./roles.ts";
import type { Leading, State } from "./state.ts";
import type { Message } from "./types.ts";

/** Messages are input: late, repeated or wrong ones are ignored, never asserted. */
export function receive(s: State, m: Message): void {
  if (m.to !== s.id || m.from === NO_MEMBER || m.term > TERM_MAX) return;
  // The only message with our own id as its sender is a snapshot: the host passes it when the data is complete.
  if (m.from === s.id && m.kind !== "snapshot") return;
  if (m.term < s.term) return answerStale(s, m);
  if (m.kind === "vote" && m.term > s.term && inLease(s, m))
    return reportRefusal(s, m, s.leader === NO_MEMBER ? "justStarted" : "hasLeader", s.leader);
  if (m.term > s.term && raisesTerm(m)) becomeFollower(s, { term: m.term, leader: fromLeader(m) ? m.from : NO_MEMBER });
  dispatch(s, m);
}

/** A pre-vote names a term that no member has entered yet, so it does not raise ours. */
function raisesTerm(m: Message): boolean {
  if (m.kind === "vote") return !m.preVote;
  return m.kind !== "voteAnswer" || !m.preVote || !m.granted;
}

const fromLeader = (m: Message): boolean => m.kind === "append" || m.kind === "heartbeat" || m.kind === "snapshot";

/** Sends our term to a deposed leader or an outdated candidate, which would otherwise wait for an answer for ever. */
function answerStale(s: State, m: Message): void {
  switch (m.kind) {
    case "append":
    case "heartbeat":
      return s.out.send({ kind: "heartbeatAnswer", from: s.id, to: m.from, term: s.term, round: 0 });
    case "vote":
      reportRefusal(s, m, "staleTerm");
      return s.out.send({ kind: "voteAnswer", from: s.id, to: m.from, term: s.term, preVote: m.preVote, granted: false });
    case "readIndex":
      return refuseForwarded(s, m.from, m.context);
    default:
      return;
  }
}

function dispatch(s: State, m: Message): void {
  switch (m.kind) {
    case "vote":
      return onVoteRequest(s, m);
    case "voteAnswer":
      return onVoteAnswer(s, m);
    case "append":
      return onAppend(s, m);
    case "heartbeat":
      return m.isLast === true ? onLeaderGone(s, m.from, "leaderSteppedDown") : onHeartbeat(s, m);
    case "snapshot":
      return onSnapshot(s, m);
    case "timeoutNow":
      return onTimeoutNow(s, m.from);
    case "readIndexAnswer":
      if (m.from !== s.leader) return;
      if (s.forwardedReads.delete(m.context)) s.out.read(m.context, m.index);
      else if (m.context >= FLOOR_CONTEXT_MIN && m.context === s.floorRequest.context) onFloorIndexResponse(s, m);
      return;
    case "readIndexRefused":
      if (s.forwardedReads.delete(m.context)) s.out.refuseRead(m.context);
      return;
    case "readIndex":
      if (s.role.kind === "leader") takeRead(s, s.role, { from: m.from, context: m.context });
      else refuseForwarded(s, m.from, m.context);
      return;
    case "propose":
      if (s.role.kind === "leader") onForwarded(s, s.role, m.entries);
      return;
    case "appendAccepted":
    case "appendRejected":
    case "heartbeatAnswer":
      if (s.role.kind === "leader") answerToLeader(s, s.role, m, s.role.peers.get(m.from));
      return;
    default:
      return unreachable(m);
  }
}

type Answer = Extract<Message, { kind: "appendAccepted" | "appendRejected" | "heartbeatAnswer" }>;

function answerToLeader(s: State, leading: Leading, m: Answer, peer: Peer | undefined): void {
  if (peer === undefined) return;
  switch (m.kind) {
    case "appendAccepted":
      return onAppendAccepted(s, leading, peer, m.match);
    case "appendRejected":
      return onAppendRejected(s, leading, peer, m);
    case "heartbeatAnswer":
      return onHeartbeatAnswer(s, leading, peer, m.round);
  }
}

export function onTransfer(s: State, { to, isEager = false }: { readonly to: MemberId; readonly isEager?: boolean }): void {
  if (s.role.kind !== "leader" || to === s.id || !s.membership.voters.includes(to)) return;
  if (s.role.transfer?.to === to) return;
  s.out.report({ kind: "transferBegan", term: s.term, peer: to });
  s.role.transfer = { to, endsAt: s.now + s.config.electionTicks, sent: false, isEager };
}
