import { processState, signal } from "../../cluster/directory/index.js";
import { type ClusterView, clientFaultsIn, endClientFault, pause } from "../../cluster/members/index.js";
import type { FaultView } from "../../faults/table/index.js";
import { type ProcessRef, refOf } from "../../lib/host/process/index.js";
import { OperationError } from "../base/index.js";
import { observe } from "../observe/index.js";

// Some faults of `trimast fault` kill the client or the Raft leader right after a write of the client was stored. The
// masters hold back that write's response (a "hit"), and this module waits for the hit and performs the kill.

/** How often the masters are polled for a hit. */
const HIT_POLL_MS = 50;

/** A client's process. It includes the start time, so that a later process with the same pid is never killed. */
export type Victim = ProcessRef;

export function findVictim(pid: number): Victim | undefined {
  const victim = pid > 1 ? refOf(pid) : undefined;
  return victim === undefined || processState(victim) === "gone" ? undefined : victim;
}

export function killVictim(victim: Victim): void {
  if (!signal(victim, "SIGKILL"))
    throw new OperationError("wrongValue", `process ${victim.pid} has already exited, or belongs to another user`);
}

interface HitWaitOptions {
  readonly view: ClusterView;
  readonly dataDir: string;
  /** The fault that was injected. */
  readonly set: FaultView;
  readonly signal: AbortSignal;
}

/** Runs `action` when the fault has hit a write, and always ends the fault. Returns undefined if the signal aborts first. */
export async function runOnFaultHit<T>(
  { view, dataDir, set, signal: interrupted }: HitWaitOptions,
  action: () => Promise<T>,
): Promise<T | undefined> {
  try {
    for (; !interrupted.aborted; await pause(HIT_POLL_MS)) {
      const current = clientFaultsIn(await observe(dataDir)).find(({ id }) => id === set.id);
      if (current === undefined)
        throw new OperationError("notReady", `the fault ended before ${set.user} stored such a write`, { fix: "trimast clients" });
      if (current.hits !== 0) return await action();
    }
    return undefined;
  } finally {
    await endClientFault(view, set.id);
  }
}
