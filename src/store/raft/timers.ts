import { index } from "../../lib/base/index.ts";
import { startCampaign } from "./election.ts";
import { reachedByMajority } from "./quorum.ts";
import { stepDown } from "./roles.ts";
import { type Leading, mayApply, type State } from "./state.ts";

/**
 * Time is a count of ticks and a few deadlines. A step first advances the clock, then handles its messages, and checks the deadlines last.
 * So messages that waited while this process was paused count as received now. Each deadline fires at most once, however many ticks passed:
 * a pause is one timeout, not many elections.
 */
export function runTimers(s: State): void {
  if (s.role.kind === "leader") runLeaderTimers(s, s.role);
  else if (s.now >= s.campaignAt) startCampaign(s);
}

function runLeaderTimers(s: State, leading: Leading): void {
  if (s.now >= leading.quorumCheckAt && !hasQuorum(s, leading)) return giveUp(s, leading);
  if (leading.transfer !== null && s.now >= leading.transfer.endsAt) {
    s.out.report({ kind: "transferAbandoned", term: s.term, peer: leading.transfer.to });
    leading.transfer = null;
  }
  if (s.now < leading.heartbeatAt) return;
  leading.heartbeatAt = s.now + s.config.heartbeatTicks;
  leading.heartbeatDue = true;
  s.commitWriteDue = true;
}

/** Steps down with a final heartbeat. Followers may still hear this member, and would otherwise only now begin their election timeouts. */
function giveUp(s: State, leading: Leading): void {
  const last = { kind: "heartbeat", from: s.id, term: s.term, commit: index(0), round: 0, isLast: true } as const;
  if (leading.termDurable) for (const to of leading.peers.keys()) s.out.send({ ...last, to });
  stepDown(s, "noMajority");
}

/**
 * If no majority answered within an election timeout, another member may already lead: after a partition, or after a pause of this process.
 */
function hasQuorum(s: State, leading: Leading): boolean {
  const heardAt = s.membership.voters.map((id) => (id === s.id ? s.now : (leading.peers.get(id)?.heardAt ?? Number.NEGATIVE_INFINITY)));
  const contactAt = reachedByMajority(heardAt);
  leading.quorumCheckAt = contactAt + s.config.electionTicks;
  return leading.quorumCheckAt > s.now;
}

export function ticksUntilDeadline(s: State): number {
  return Math.max(0, deadline(s) - s.now);
}

function deadline(s: State): number {
  const { limits } = s.config;
  if (mayApply(s) && s.log.hasDeliverable(limits.applyBytesMax)) return s.now;
  if (s.role.kind !== "leader") return s.campaignAt;
  const { heartbeatAt, quorumCheckAt, transfer, peers } = s.role;
  // Without peers no heartbeat is due; only a changed commit index is still to be written.
  if (peers.size === 0) return s.log.committed === s.written.commit ? Number.POSITIVE_INFINITY : heartbeatAt;
  return Math.min(heartbeatAt, quorumCheckAt, transfer?.endsAt ?? Number.POSITIVE_INFINITY);
}
