import type { RunningMaster } from "trimast";
import type { Raft } from "trimast/raft";

export const traced = (raft: Raft, trace: unknown[]): Raft => ({
  step: (event) => {
    trace.push(event);
    return raft.step(event);
  },
  stepAll: (events) => raft.stepAll(events),
  status: () => raft.status(),
  ticksUntilDeadline: () => raft.ticksUntilDeadline(),
  membership: () => raft.membership(),
  progress: () => raft.progress(),
  firstIndex: () => raft.firstIndex(),
  termAt: (index) => raft.termAt(index),
  floor: () => raft.floor(),
});

export async function runHooks({ member: { parts } }: RunningMaster): Promise<boolean | undefined> {
  await parts.beforeBirth?.();
  return parts.mayReplaceLog?.({ isLoss: false, peers: [] });
}
