import { advise, type ClusterKind } from "../settings/index.ts";
import { DEADLOCK_CONFIRM_MS } from "./limits.ts";
import { isElectionOverdue, isUnreachableRemote } from "./quorum.ts";
import type { ClusterProblem, ClusterView } from "./view.ts";

// An election is deadlocked if the running members cannot elect a leader among themselves, for example because some of
// them have lost data. Members report this in their status, with the voters that they wait for, and `trimast status`
// prints it with a fix.

/** Returns the report that waits for the fewest voters, because its member is in contact with the most peers. */
function selectDeadlockReport({ quorum, members }: ClusterView) {
  const reports = quorum.leader === null ? members.flatMap(({ status }) => status?.deadlock ?? []) : [];
  return reports.sort((a, b) => a.waitsFor.length - b.waitsFor.length)[0];
}

/** Returns a check for successive views, which tells a command that waits for a leader when to give up. */
export function createDeadlockCheck(nowMs = () => performance.now()): (view: ClusterView) => boolean {
  let sinceMs: number | undefined;
  return (view) => {
    const isReported = isElectionOverdue(view) && selectDeadlockReport(view) !== undefined;
    sinceMs = isReported ? (sinceMs ?? nowMs()) : undefined;
    return sinceMs !== undefined && nowMs() - sinceMs >= DEADLOCK_CONFIRM_MS;
  };
}

/**
 * Returns the deadlock as a problem with a suggested fix, or an empty list. The commands in the fix depend on how the cluster was
 * started (`kind`), and `advise` looks them up. A "master" is the control-plane process that contains a member.
 */
export function findDeadlockProblems(view: ClusterView, kind: ClusterKind): readonly ClusterProblem[] {
  const deadlock = selectDeadlockReport(view);
  if (deadlock === undefined) return [];
  const { why, waitsFor } = deadlock;
  // The unreachable members may be the majority, and may have a leader.
  const mayHaveRemoteLeader = view.members.some((m) => waitsFor.includes(m.name) && isUnreachableRemote(m));
  const what = `no leader can be elected${mayHaveRemoteLeader ? " here" : ""}: ${why}`;
  if (waitsFor.length > 0) {
    const areDown = waitsFor.every((name) => view.members.some((m) => m.name === name && m.state === "down"));
    if (areDown) return [{ what, fix: advise("mastersDown", kind) }];
    const paused = waitsFor.filter((name) => view.members.some((m) => m.name === name && m.state === "paused"));
    if (paused.length > 0) return [{ what, fix: `trimast resume ${paused.join(" ")}` }];
    const silent = waitsFor.filter((name) => !view.members.some((m) => m.name === name && m.process !== undefined));
    return [{ what, fix: `${silent.length > 0 ? `start ${silent.join(", ")}, or ` : ""}restore the connection` }];
  }
  const fix = `continue with the master that has the newest data, losing the writes that it is missing: ${advise("majorityLost", kind)}`;
  return [{ what, fix }];
}
