// Tier change: it is too slow for the quick tier.
import { afterAll, expect, test } from "vitest";
import { nodeLifecycleRow } from "../../../src/control-plane/controllers/nodelifecycle/reconcile.ts";
import { RESOURCES, startCluster } from "../../../src/testing/cluster/index.ts";
import { OneLoop } from "./one-loop.ts";
import type { Thing } from "./world.ts";

const cluster = await startCluster({ loops: [] });
afterAll(() => cluster.stop());
const nodes = cluster.client.resource<Thing>(RESOURCES.nodes);
const leases = cluster.client.resource<Thing>(RESOURCES.leases, "kube-node-lease");

/** Lets two minutes pass in which the controller's cache shows no heartbeat, and returns the status of each node's condition Ready. */
async function readinessAfterSilence(meanwhile: () => Promise<unknown>): Promise<readonly (string | undefined)[]> {
  const loop = await OneLoop.start(cluster.client, nodeLifecycleRow);
  try {
    await loop.turn();
    await loop.freeze(RESOURCES.leases);
    await meanwhile();
    loop.clock.advance(120_000);
    loop.lookAgain("a", "b");
    await loop.turn();
  } finally {
    await loop.stop();
  }
  return (await nodes.list()).items.map(({ status }) => status?.conditions?.find(({ type }) => type === "Ready")?.status);
}

test("no node is marked as silent while the cache of Leases lags behind the server", async () => {
  for (const name of ["a", "b"]) {
    await nodes.create({ metadata: { name }, status: { conditions: [{ type: "Ready", status: "True" }] } });
    await leases.create({ metadata: { name }, spec: { holderIdentity: name } });
  }
  const renew = () => leases.patch("a", "merge", { spec: { renewTime: "2026-01-01T00:00:00.000000Z" } });
  expect(await readinessAfterSilence(renew)).toEqual(["True", "True"]);
  expect(await readinessAfterSilence(async () => {})).toEqual(["Unknown", "Unknown"]);
});
