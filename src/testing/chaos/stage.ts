import type { Services, Stage } from "../../faults/chaos/index.ts";
import type { ClientObserver } from "../../faults/findings/index.ts";
import type { ClusterMasters } from "./masters.ts";

const CONDITION_POLL_MS = 100;
const LEASE_POLL_MS = 500;

export interface StageOptions {
  readonly masters: ClusterMasters;
  readonly services: Services;
  readonly observer: ClientObserver;
  /** This is aborted when the command has exited, which also ends each `wait`. */
  readonly signal: AbortSignal;
  readonly wait: (ms: number) => Promise<void>;
  /** Returns the time up to which the observer has the journals. */
  readonly readUntilMs: () => number;
  /** This holds a description of each wait in progress. */
  readonly waits: Set<() => string>;
}

/** Connects the long faults to real masters and their journals. */
export const createStage = ({ masters, services, observer, signal, wait, readUntilMs, waits }: StageOptions): Stage => ({
  services,
  observer,
  nowMs: Date.now,
  isOver: () => signal.aborted,
  waitUntil: async (condition, limitMs, describe) => {
    const startMs = Date.now();
    const isDone = (): boolean => readUntilMs() >= startMs && (condition() || Date.now() - startMs >= limitMs);
    if (describe !== undefined) waits.add(describe);
    while (!signal.aborted && !isDone()) await wait(CONDITION_POLL_MS);
    if (describe !== undefined) waits.delete(describe);
  },
  stopMaster: (name) => masters.kill(name, "SIGTERM"),
  disturbMaster: (name, part) => masters.disturb(name, part),
  readRevision: () => masters.readRevision(),
  setFault: (id, fault) => masters.setClientFault(id, fault),
  endFault: (id) => masters.endClientFault(id),
});

/** Shows the observer which leases still exist, until the command has exited. */
export async function pollLeases({ masters, observer, signal, wait }: StageOptions): Promise<void> {
  while (!signal.aborted) {
    const requestedMs = Date.now();
    const state = observer.needsStoreState ? await masters.readStoreState() : undefined;
    if (state !== undefined) observer.addStoreState(state, requestedMs);
    await wait(LEASE_POLL_MS);
  }
}
