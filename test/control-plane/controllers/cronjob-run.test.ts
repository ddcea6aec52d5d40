import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { cronJobRow } from "../../../src/control-plane/controllers/cronjob/reconcile.ts";
import { ttlAfterFinishedRow } from "../../../src/control-plane/controllers/ttlafterfinished/reconcile.ts";
import type { CronJob, Job } from "../../../src/kube/api/index.ts";
import { timeText } from "../../../src/kube/client/index.ts";
import { RESOURCES, startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";
import { OneLoop } from "./one-loop.ts";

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

test("a time does not run again if its job is deleted while the cached status is stale", async () => {
  const jobs = cluster.client.resource(RESOURCES.jobs, "kube-public");
  const spec = { containers: [{ name: "c", image: "none" }], restartPolicy: "Never" };
  await cluster.client.resource(RESOURCES.cronJobs, "kube-public").create({
    metadata: { name: "once" },
    spec: { schedule: "@every 1h", jobTemplate: { spec: { template: { spec } } } },
  } as never);
  const loop = await OneLoop.start(cluster.client, cronJobRow, [RESOURCES.jobs]);
  onTestFinished(() => loop.stop());
  await loop.freeze(RESOURCES.cronJobs);
  loop.clock.advance(1.5 * HOUR_MS);
  await loop.turn();
  const { items } = await jobs.list();
  expect(items).toHaveLength(1);
  for (const { metadata } of items) await jobs.delete(metadata.name, { propagationPolicy: "Background" });
  loop.lookAgain("kube-public/once");
  await loop.turn();
  expect((await jobs.list()).items).toEqual([]);
});

test("a job with a TTL stays until its time is in the status, so that the time does not run again", async () => {
  const jobs = cluster.client.resource<Job>(RESOURCES.jobs, "kube-system");
  const crons = cluster.client.resource<CronJob>(RESOURCES.cronJobs, "kube-system");
  const spec = { ttlSecondsAfterFinished: 0, template: { spec: { containers: [{ name: "c", image: "none" }], restartPolicy: "Never" } } };
  // It is suspended, so no run is due that would write the status in passing.
  const cron = await crons.create({
    metadata: { name: "ttl" },
    spec: { schedule: "* * * * *", suspend: true, jobTemplate: { spec } },
  } as never);

  // This is the state after the controller has created a job and has failed to write the status.
  const minute = Math.floor(Date.now() / 60_000) - 1;
  const time = timeText(minute * 60_000);
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name: "ttl", uid: cron.metadata.uid, controller: true }];
  const metadata = { name: `ttl-${minute}`, annotations: { "batch.kubernetes.io/cronjob-scheduled-timestamp": time }, ownerReferences };
  const job = await jobs.create({ metadata, spec } as never);
  const conditions = ["SuccessCriteriaMet", "Complete"].map((type) => ({ type, status: "True", lastTransitionTime: time }));
  await jobs.updateStatus({ ...job, status: { startTime: time, completionTime: time, succeeded: 1, conditions } } as never);

  const ttlLoop = await OneLoop.start(cluster.client, ttlAfterFinishedRow);
  onTestFinished(() => ttlLoop.stop());
  const isDeleted = async (): Promise<boolean> => {
    ttlLoop.lookAgain(`kube-system/${metadata.name}`);
    await ttlLoop.turn();
    return (await jobs.get(metadata.name)).metadata.deletionTimestamp !== undefined;
  };
  expect(await isDeleted()).toBe(false);

  const cronLoop = await OneLoop.start(cluster.client, cronJobRow);
  onTestFinished(() => cronLoop.stop());
  await cronLoop.turn();
  expect((await crons.get("ttl")).status?.lastScheduleTime).toBe(time);
  await until("the job is deleted", isDeleted);
});
