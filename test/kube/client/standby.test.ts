// Tier change: it is too slow for the quick tier.
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { type ApiObject, InformerFactory, type RestClient } from "../../../src/kube/client/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock, createNodeRandom } from "../../../src/lib/host/node/index.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";
import { until } from "../../kit/until.ts";

/** Informers of a standby in the apiserver's process, whose events are not decoded while it rests. */

let at: SecureApi;
let client: RestClient;
beforeAll(async () => {
  at = await openSecureApi();
  client = at.as("root", ["system:masters"]);
});
afterAll(() => at.stop());

const versionsOf = (objects: readonly ApiObject[]): readonly string[] =>
  objects.map(({ metadata }) => `${metadata.name}@${metadata.resourceVersion}`).sort();

test.each([
  ["in a namespace", RESOURCES.configMaps, "default", {}],
  ["of the cluster", RESOURCES.runtimeClasses, "", { handler: "runc" }],
] as const)("after its rest a standby has the objects %s that the server has", async (_, kind, namespace, more) => {
  const objects = client.resource(kind, namespace);
  const toggle = (name: string) => objects.create({ metadata: { name }, ...more } as never).catch(() => objects.delete(name));
  const names = fc.array(fc.constantFrom(..."abcd"), { maxLength: 10 });
  await fc.assert(
    fc.property(names, names, async (before, during) => {
      for (const name of before) await toggle(name);
      const parts = { client, clock: createNodeClock(), random: createNodeRandom(), log: SILENT };
      const [standby, awake] = [new InformerFactory(parts), new InformerFactory(parts)];
      const [resting, following] = [standby.of(kind), awake.of(kind)];
      standby.rest();
      for (const informers of [standby, awake]) informers.start();
      await Promise.all([standby.synced(), awake.synced()]);
      for (const name of during) await toggle(name);
      const all = versionsOf((await client.resource(kind).listAll()).items);
      await until("all changes were sent", () => versionsOf(following.lister.list()).join() === all.join());
      await standby.wake();
      const seen = versionsOf(resting.lister.list());
      await Promise.all([standby.stop(), awake.stop()]);
      expect(seen).toEqual(all);
    }),
    { numRuns: 30 },
  );
});
