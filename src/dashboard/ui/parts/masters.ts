import type { MemberFrame, QuorumFrame } from "../../server/feed/index.js";

// Formats the state of the masters (control-plane processes, each with one store member) for the dashboard. The input
// is the server's latest status update.

/** Returns a master's state in one word, as `trimast status` shows it. */
export function getDisplayState({ state, isElsewhere, now }: MemberFrame): string {
  if (now?.isSick) return "sick";
  return isElsewhere && state === "unreachable" ? "unknown" : state;
}

export const remoteMasterNames = ({ members }: QuorumFrame): readonly string[] =>
  members.filter((member) => member.isElsewhere).map((member) => member.name);

/**
 * Summarizes whether writes work and how many more masters may fail. The health of masters on other machines is not
 * known here, so the summary is weaker if there are any.
 */
export function summarizeQuorum(frame: QuorumFrame): {
  readonly text: string;
  readonly count: string;
  readonly tone: "good" | "warn" | "bad";
} {
  const { leader, up, voters, canLose, members } = frame;
  const count = `${up} of ${voters} masters`;
  const isPartial = remoteMasterNames(frame).length > 0;
  if (leader === null) return { count, text: `${count}, ${isPartial ? "quorum unknown from here" : "no quorum"}`, tone: "bad" };
  const tone = up < voters || members.some((member) => member.now?.isSick) ? "warn" : "good";
  if (isPartial) return { count, text: `${count} connected, health unknown from here`, tone };
  return { count, text: `${count}, ${canLose === 0 ? "the next failure stops writes" : `can lose ${canLose}`}`, tone };
}
