import type { MemberFrame, QuorumFrame } from "../../server/feed/index.js";

// Formats the state of the masters (control-plane processes, each with one store member) for the dashboard. The input is the
// latest status update ("frame") from the dashboard's server. A master is remote (`isElsewhere`) if it runs on another machine
// than that server.

/** Returns a master's state in one word, as `trimast status` shows it. */
export function getDisplayState({ state, isElsewhere: isRemote, now: liveStatus }: MemberFrame): string {
  // A "sick" master is running but cannot serve.
  if (liveStatus?.isSick) return "sick";
  return isRemote && state === "unreachable" ? "unknown" : state;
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
  const { leader, up: upCount, voters, canLose: faultTolerance, members } = quorum;
  const count = `${upCount} of ${voters} masters`;
  const hasRemoteMasters = remoteMasterNames(quorum).length > 0;
  if (leader === null) return { count, text: `${count}, ${hasRemoteMasters ? "quorum unknown from here" : "no quorum"}`, tone: "bad" };
  const tone = upCount < voters || members.some((member) => member.now?.isSick) ? "warn" : "good";
  if (hasRemoteMasters) return { count, text: `${count} connected, health unknown from here`, tone };
  return { count, text: `${count}, ${faultTolerance === 0 ? "the next failure stops writes" : `can lose ${faultTolerance}`}`, tone };
}
