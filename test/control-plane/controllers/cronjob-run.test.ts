import { afterAll, beforeAll, expect, test } from "vitest";
import { cronJobRow } from "../../../src/control-plane/controllers/cronjob/reconcile.js";
import type { CronJob } from "../../../src/kube/api/index.js";
import { RESOURCES, startCluster, type TestCluster } from "../../../src/testing/cluster/index.js";
import { until } from "../../kit/until.js";
import { OneLoop } from "./one-loop.js";

const HOUR_MS = 3_600_000;
let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(() => cluster.stop());

test("a changed schedule starts no job for a time before the change, and one for the next time", async () => {
  const crons = cluster.client.resource<CronJob>(RESOURCES.cronJobs, "default");
  const spec = { containers: [{ name: "c", image: "none" }], restartPolicy: "Never" };
  const made = await crons.create({
    metadata: { name: "c" },
    spec: { schedule: "0 0 29 2 *", jobTemplate: { spec: { template: { spec } } } },
  } as never);
  const loop = await OneLoop.start(cluster.client, cronJobRow);
  const jobs = async (): Promise<number> => {
    loop.lookAgain("default/c");
    await loop.turn();
    return (await cluster.client.resource(RESOURCES.jobs, "default").list()).items.length;
  };
  loop.clock.advance(HOUR_MS);
  const changed = await crons.update({ ...made, spec: { ...made.spec, schedule: "*/10 * * * *" } } as never);
  await until("the change is seen", () => loop.sees(RESOURCES.cronJobs, changed.metadata));
  expect(await jobs()).toBe(0);
  loop.clock.advance(HOUR_MS / 6);
  expect(await jobs()).toBe(1);
  await loop.stop();
});
