import type { QuorumEvent } from "./events.ts";

type EventOf<Kind> = Extract<QuorumEvent, { kind: Kind }>;

/** A new leader logs its voters before it contacts them. `Intl.ListFormat` would delay that by 15 to 50 ms, in which it loads its locale. */
export function listNames(names: readonly string[]): string {
  return names.length < 2 ? names.join() : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
}

const LEADER_LOSSES: Readonly<Record<EventOf<"leaderLost">["reason"], (leader: string) => string>> = {
  timeout: (leader) => `timed out: its leader ${leader} had been silent for too long`,
  connectionClosed: (leader) => `saw the connection to its leader ${leader} close`,
  suspected: (leader) => `suspected its leader ${leader}, whose heartbeat was unusually late`,
  leaderSteppedDown: (leader) => `was told by its leader ${leader} that it steps down`,
  newerTerm: (leader) => `left its leader ${leader}, because a newer term has begun`,
};

const STEP_DOWNS: Readonly<Record<EventOf<"steppedDown">["reason"], string>> = {
  noMajority: "a majority no longer responded to it",
  newerTerm: "a newer term has begun",
  removed: "it is no longer a voter",
  stateLost: "its database is damaged",
};

const MEMBER_CHANGES: Readonly<Record<EventOf<"membersChanged">["change"], string>> = {
  addVoter: "joined as a voter",
  addLearner: "became a learner, which gets the log but has no vote",
  promote: "was promoted to a voter",
  remove: "was removed from the cluster",
};

/** Completes the sentence "VOTER refused ...". */
export function describeRefusal({ candidate, reason, other, member }: EventOf<"voteRefused">): string {
  return {
    olderLog: `${candidate}, whose log ends in an older term`,
    shorterLog: `${candidate}, whose log is shorter`,
    alreadyVoted: `${candidate}, having voted for ${other === member ? "itself" : other}`,
    hasLeader: `${candidate}, because ${other === member ? `${member} itself` : other} was still leading`,
    staleTerm: `${candidate}, which was behind by at least a term`,
    justStarted: `${candidate}, because a lease from before its own restart might still hold`,
  }[reason];
}

/** Completes the sentence "VOTER refused CANDIDATE because ...". */
export function describeRefusalReason({ candidate, reason, other, member }: EventOf<"voteRefused">): string {
  return {
    olderLog: `${candidate}'s log ended in an older term`,
    shorterLog: `${candidate}'s log was shorter`,
    alreadyVoted: `it had voted for ${other === member ? "itself" : other}`,
    hasLeader: `${other} was still leading`,
    staleTerm: `${candidate} was behind by at least a term`,
    justStarted: "a lease from before its own restart might still hold",
  }[reason];
}

function describeDiscarded({ firstIndex, lastIndex, lastTerm, bySnapshot }: EventOf<"discarded">): string {
  const count = lastIndex - firstIndex + 1;
  const [entries, place] =
    count === 1
      ? ["1 uncommitted entry", `number ${lastIndex}, of term ${lastTerm}`]
      : [`${count} uncommitted entries`, `${firstIndex} to ${lastIndex}, the last of term ${lastTerm}`];
  if (bySnapshot) return `replaced ${entries} (${place}) by a snapshot; whether that contains them is unknown`;
  return `discarded ${entries} (${place}), because the leader's log has others`;
}

function describeCampaign({ preVote, isTransfer, term, lastIndex, lastTerm }: EventOf<"campaign">): string {
  const request = preVote
    ? `asked whether the others would elect it for term ${term} (a pre-vote)`
    : `became a candidate in term ${term} and asked for votes`;
  return `${request}${isTransfer ? ", as the leader had told it to" : ""}; its log ends with entry ${lastIndex} of term ${lastTerm}`;
}

function describeAct(event: QuorumEvent): string {
  const { term } = event;
  switch (event.kind) {
    case "leaderLost":
      return LEADER_LOSSES[event.reason](event.leader);
    case "campaign":
      return describeCampaign(event);
    case "voteGranted": {
      const objection = event.hasObjection ? ", but only if all agree, because it may have lost entries" : "";
      return `${event.preVote ? "would vote" : "voted"} for ${event.candidate} in term ${term}${objection}`;
    }
    case "voteRefused":
      return `refused its ${event.preVote ? "pre-vote" : "vote"} for term ${term} to ${describeRefusal(event)}`;
    case "won":
      return `won term ${term} with ${event.voters.length === 1 ? "its own vote" : `the votes of ${listNames(event.voters)}`}`;
    case "leaderKnown":
      return `has a leader: ${event.leader} in term ${term}`;
    case "steppedDown":
      return `stepped down as the leader, because ${STEP_DOWNS[event.reason]}`;
    case "transferBegan":
      return `began to hand its leadership over to ${event.peer}`;
    case "transferAbandoned":
      return `remains the leader, because ${event.peer} did not take over in time`;
    case "discarded":
      return describeDiscarded(event);
    case "snapshotSent":
      return `sent a snapshot to ${event.peer}, which the log could not bring up to date`;
    case "snapshotFailed":
      return `could not send a snapshot to ${event.peer}`;
    case "snapshotInstalled":
      return `installed a snapshot that ends with entry ${event.lastIndex}`;
    case "membersChanged":
      return `learned that ${event.peer} ${MEMBER_CHANGES[event.change]}`;
    default:
      // A member of a later release may report further kinds.
      return `reported ${(event as QuorumEvent).kind}`;
  }
}

export const describeCount = ({ count, atMs, lastMs = atMs }: QuorumEvent): string =>
  count === undefined ? "" : ` (${count} times in ${Math.max(1, Math.round((lastMs - atMs) / 1_000))} s)`;

export const describeOnce = (event: QuorumEvent): string => `${event.member} ${describeAct(event)}`;
export const describeEvent = (event: QuorumEvent): string => `${describeOnce(event)}${describeCount(event)}`;
