import { processState, signal as sendSignal } from "../../cluster/directory/index.ts";
import { type ClusterView, endClientFault, listClientFaults, pause } from "../../cluster/members/index.ts";
import type { FaultView } from "../../faults/table/index.ts";
import { getProcessRef, type ProcessRef } from "../../lib/host/process/index.ts";
import { OperationError } from "../base/index.ts";
import { observeLocalCluster } from "../observe/index.ts";

// Some faults of `trimast fault` kill the client or the Raft leader right after one of the client's writes is
// committed. The masters hold back the response to that write and count it as a hit. This module waits for the hit and
// performs the kill.

/** How often the masters are polled for a hit. */
const HIT_POLL_MS = 50;

/** A client's process. It includes the start time, so that a later process with the same pid is never killed. */
export type TargetProcess = ProcessRef;

/** Looks up the start time of process `pid`. Returns undefined if no such process exists, or if `pid` is below 2. */
export function findTargetProcess(pid: number): TargetProcess | undefined {
  const target = pid > 1 ? getProcessRef(pid) : undefined;
  return target === undefined || processState(target) === "gone" ? undefined : target;
}

export function killTargetProcess(target: TargetProcess): void {
  if (!sendSignal(target, "SIGKILL"))
    throw new OperationError("wrongValue", `process ${target.pid} has already exited, or belongs to another user`);
}

interface HitWaitOptions {
  readonly view: ClusterView;
  readonly dataDir: string;
  /** The fault that was injected. */
  readonly fault: FaultView;
  readonly signal: AbortSignal;
}

/**
 * Runs `action` once the fault has intercepted a write, and always removes the fault afterwards. Returns undefined if
 * the signal aborts first.
 */
export async function runOnFaultHit<T>(
  { view, dataDir, fault, signal: interrupted }: HitWaitOptions,
  action: () => Promise<T>,
): Promise<T | undefined> {
  try {
    for (; !interrupted.aborted; await pause(HIT_POLL_MS)) {
      const current = listClientFaults(await observeLocalCluster(dataDir)).find(({ id }) => id === fault.id);
      if (current === undefined)
        throw new OperationError("notReady", `the fault ended before ${fault.user} made a matching write`, { fix: "trimast clients" });
      if (current.hits !== 0) return await action();
    }
    return undefined;
  } finally {
    await endClientFault(view, fault.id);
  }
}
