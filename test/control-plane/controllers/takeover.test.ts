// What a new leader waits for before it starts its controllers.
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { type ControllersOptions, runControllers } from "../../../src/control-plane/controllers/framework/manager.ts";
import type { ControllerDefinition } from "../../../src/control-plane/controllers/framework/types.ts";
import { resourceQuotaRow } from "../../../src/control-plane/controllers/resourcequota/reconcile.ts";
import { type ApiObject, Informer, InformerFactory } from "../../../src/kube/client/index.ts";
import { ResourceClient } from "../../../src/kube/client/resource-client.ts";
import { StatusError } from "../../../src/kube/meta/index.ts";
import { createNodeLog, createNodeRandom } from "../../../src/lib/host/node/index.ts";
import { RESOURCES, startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { until } from "../../kit/until.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster();
});
afterEach(() => vi.restoreAllMocks());
afterAll(() => cluster.stop());

function run(row: ControllerDefinition, more: Partial<ControllersOptions> = {}) {
  const host = { clock: new MovableClock(), random: createNodeRandom(), log: createNodeLog({ level: "error" }) };
  const running = runControllers([row], { ...host, client: () => cluster.client, identity: "test", ...more });
  onTestFinished(() => running.stop());
  return running;
}

test.each([
  { code: 503, waits: true },
  { code: 500, waits: false },
  { code: 404, waits: false },
])("a new leader waits for a stale cache whose watch fails with $code: $waits", async ({ code, waits }) => {
  const name = `missed-${code}`;
  const secrets = cluster.client.resource<ApiObject>(RESOURCES.secrets, "default");
  const watch = vi.spyOn(ResourceClient.prototype, "watchTogether").mockRejectedValue(new StatusError({ code, message: "no" } as never));
  let [rounds, revision] = [0, 0];
  const sendBookmarks = async (): Promise<number> => {
    revision ||= Number((await secrets.create({ metadata: { name } })).metadata.resourceVersion);
    if (++rounds === 3) watch.mockRestore();
    return revision;
  };
  const isCached = await new Promise((resolve) => {
    const create: ControllerDefinition["create"] = ({ informers }) => {
      resolve(informers.of(RESOURCES.secrets).lister.named("default", name) !== undefined);
      return { watches: [], reconcile: async () => undefined };
    };
    run({ name: "reader", account: "reader", workers: 1, reads: [RESOURCES.secrets], create }, { sendBookmarks });
  });
  expect(isCached).toBe(waits);
});

test("the quota controller does not share the informers of counted kinds, and stops them with their CRD or with itself", async () => {
  const definitions = cluster.client.resource(RESOURCES.customResourceDefinitions);
  const quotas = cluster.client.resource(RESOURCES.resourceQuotas, "default");
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }];
  const spec = { group: "garden.dev", scope: "Namespaced", names: { plural: "trees", kind: "Tree" }, versions };
  await definitions.create({ metadata: { name: "trees.garden.dev" }, spec } as never);
  await quotas.create({ metadata: { name: "q" }, spec: { hard: { configmaps: "9" } } } as never);
  const shared = vi.spyOn(InformerFactory.prototype, "of");
  const spies = { start: vi.spyOn(Informer.prototype, "start"), stop: vi.spyOn(Informer.prototype, "stop") };
  const kindsOf = (call: keyof typeof spies) => (spies[call].mock.contexts as Informer<ApiObject>[]).map(({ of }) => of.resource);
  let limit = 0;
  const recountUntil = (call: keyof typeof spies) =>
    until(`the ${call} of the informer`, async () => {
      await quotas.patch("q", "merge", { spec: { hard: { "count/trees.garden.dev": String(++limit) } } });
      return kindsOf(call).includes("trees");
    });
  const running = run(resourceQuotaRow);
  await recountUntil("start");
  expect(shared.mock.calls.map(([of]) => of.resource)).not.toContain("trees");
  await definitions.delete("trees.garden.dev");
  await recountUntil("stop");
  await running.stop();
  expect(kindsOf("stop")).toContain("configmaps");
});
