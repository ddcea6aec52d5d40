import { onTestFinished } from "vitest";
import { FAULT_KINDS, type FaultKind, getFaultDefinition, type Side } from "../../src/faults/table/index.ts";
import { type ClusterOptions, startCluster, type VirtualCluster } from "../../src/testing/cluster/index.ts";

export async function virtualCluster(options: ClusterOptions = {}): Promise<VirtualCluster> {
  const cluster = await startCluster({ time: "virtual", ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

/** Lists the fault kinds of one side, except connection faults, which outages.test.ts covers. */
export const kindsOf = (side: Side): readonly FaultKind[] =>
  FAULT_KINDS.filter((kind) => getFaultDefinition(kind)[side] !== undefined && getFaultDefinition(kind).injectionPoint !== "connection");

/** Tracks a call without awaiting it: `state` is "waiting", "done" or the error message. */
export function outcomeOf(call: Promise<unknown>): { state: string } {
  const outcome = { state: "waiting" };
  call.then(
    () => Object.assign(outcome, { state: "done" }),
    (error: Error) => Object.assign(outcome, { state: error.message }),
  );
  return outcome;
}
