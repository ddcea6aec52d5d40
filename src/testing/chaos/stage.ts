import type { Nodes, Services, Stage } from "../../faults/chaos/index.ts";
import type { Judges } from "./judges.ts";
import type { ClusterMasters } from "./masters.ts";

const CONDITION_POLL_MS = 100;
const PROBE_INTERVAL_MS = 500;

export interface StageOptions {
  readonly masters: ClusterMasters;
  readonly services: Services;
  readonly nodes: Nodes;
  readonly judges: Judges;
  /** This is aborted when the command has exited, which also ends each `wait`. */
  readonly signal: AbortSignal;
  readonly wait: (ms: number) => Promise<void>;
  /** Returns the time up to which the observer has the journals. */
  readonly readUntilMs: () => number;
  /** This holds a description of each wait in progress. */
  readonly waits: Set<() => string>;
}

/** Connects the long faults to real masters and their journals. */
export const createStage = ({ masters, services, nodes, judges, signal, wait, readUntilMs, waits }: StageOptions): Stage => ({
  services,
  nodes,
  observer: judges.observer,
  tell: judges.add,
  masterCount: masters.names.length,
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

/** Shows the judges whether a quorum serves and which leases still exist, until the run has ended. */
export async function probeQuorum({ masters, judges, signal, wait }: StageOptions): Promise<void> {
  while (!signal.aborted) {
    const startMs = Date.now();
    const state = await masters.readStoreState();
    judges.add({ kind: "probe", state, startMs, endMs: Date.now() });
    await wait(PROBE_INTERVAL_MS);
  }
}
