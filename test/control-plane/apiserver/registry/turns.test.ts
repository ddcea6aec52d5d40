import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { WriteQueues } from "../../../../src/control-plane/apiserver/registry/write-queues.ts";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";

let at: SecureApi;
beforeAll(async () => {
  at = await openSecureApi();
});
afterAll(() => at.stop());

test("many patches of one object at once all count, and cost a few attempts each", async () => {
  const maps = at.as("root", ["system:masters"]).resource(RESOURCES.configMaps, "default");
  await maps.create({ metadata: { name: "busy" } });
  const keys = Array.from({ length: 60 }, (_, i) => `k${i}`);
  const txn = vi.spyOn(at.etcd, "txn");
  await Promise.all(keys.map((key) => maps.patch("busy", "merge", { data: { [key]: "1" } })));
  expect(Object.keys((await maps.get("busy")).data ?? {}).sort()).toEqual(keys.toSorted());
  // Without the per-object write queue, conflicts would lead to 1,830 transactions.
  expect(txn.mock.calls.length).toBeLessThan(keys.length * 5);
});

test("a turn that is not ended does not hold up the next for ever", async () => {
  const turns = new WriteQueues(createNodeClock());
  await turns.waitForTurn("a");
  const end = await turns.waitForTurn("a");
  expect(turns.hasQueue("a")).toBe(true);
  end();
  expect(turns.hasQueue("a")).toBe(false);
});
