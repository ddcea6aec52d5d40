import type { MemberFrame, QuorumFrame } from "../../server/feed/index.ts";

// Formats the state of the masters (control-plane processes) from the latest update that the dashboard's server has sent.

/** Returns a master's state in one word, as `trimast status` shows it. */
export function getDisplayState(member: MemberFrame): string {
  // A "sick" master is running but cannot serve.
  if (member.now?.isSick) return "sick";
  // A master on another machine may be running although the dashboard's server cannot reach it.
  return member.isElsewhere && member.state === "unreachable" ? "unknown" : member.state;
}

export const remoteMasterNames = ({ members }: QuorumFrame): readonly string[] =>
  members.filter((member) => member.isElsewhere).map((member) => member.name);

/**
 * Summarizes whether writes work and how many more masters may fail. The health of masters on other machines is not
 * known here, so if there are any, the summary only says how many masters are connected.
 */
export function summarizeQuorum(quorum: QuorumFrame): {
  readonly text: string;
  readonly count: string;
  readonly tone: "good" | "warn" | "bad";
} {
  const { leader, up, voters, canLose, members } = quorum;
  const count = `${up} of ${voters} masters`;
  const hasRemoteMasters = remoteMasterNames(quorum).length > 0;
  if (leader === null) return { count, text: `${count}, ${hasRemoteMasters ? "quorum unknown from here" : "no quorum"}`, tone: "bad" };
  const tone = up < voters || members.some((member) => member.now?.isSick) ? "warn" : "good";
  if (hasRemoteMasters) return { count, text: `${count} connected, health unknown from here`, tone };
  return { count, text: `${count}, ${canLose === 0 ? "the next failure stops writes" : `can lose ${canLose}`}`, tone };
}
