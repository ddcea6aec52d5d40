import { afterEach, describe, expect, test, vi } from "vitest";
import type { CronJob, Job, Pod } from "../../../src/kube/api/index.ts";
import { leaseId, utf8 } from "../../../src/lib/base/index.ts";
import { putRequest, rangeRequest } from "../../../src/store/etcd/api/index.ts";
import { parseStages, RESOURCES, startCluster, type VirtualCluster, type VirtualOptions } from "../../../src/testing/cluster/index.ts";

const running: VirtualCluster[] = [];
async function cluster(options: Omit<VirtualOptions, "time"> = {}): Promise<VirtualCluster> {
  const started = await startCluster({ ...options, time: "virtual" });
  running.push(started);
  return started;
}
afterEach(async () => {
  for (const c of running.splice(0)) await c.stop();
});

const containers = [{ name: "c", image: "i" }];
const podSpec = { restartPolicy: "Never", containers };
const jobs = (c: VirtualCluster) => c.client.resource<Job>(RESOURCES.jobs, "default");
const job = (name: string, spec: object) => ({ metadata: { name }, ...{ spec: { template: { spec: podSpec }, ...spec } } });
async function everyMinute(c: VirtualCluster): Promise<void> {
  const spec = { schedule: "* * * * *", successfulJobsHistoryLimit: 100, jobTemplate: { spec: { template: { spec: podSpec } } } };
  await c.client.resource<CronJob>(RESOURCES.cronJobs, "default").create({ metadata: { name: "tick" }, ...{ spec } });
}

const failing = parseStages(
  `apiVersion: trimast.dev/v1alpha1
kind: Stage
metadata: { name: fails }
spec:
  selector: { matchLabels: { fate: fails } }
  from: Running
  delay: 1s
  next: { exited: { code: 1 } }`,
  "stages.yaml",
);
const secondsBetween = (times: readonly number[]): readonly number[] => times.slice(1).map((time, i) => (time - (times[i] ?? 0)) / 1_000);

describe("in virtual time", () => {
  test("a cron job runs sixty times in an hour", async () => {
    const c = await cluster({ loops: true, nodes: 1 });
    await everyMinute(c);
    await c.advance("1h5s");
    const { items } = await jobs(c).list();
    const starts = items.map(({ status }) => Date.parse(status?.startTime ?? "")).sort((a, b) => a - b);
    expect(new Date(starts[0] ?? 0)).toEqual(new Date("2026-01-01T00:01:00Z"));
    expect(secondsBetween(starts)).toEqual(Array(59).fill(60));
    expect(items.every(({ status }) => status?.succeeded === 1)).toBe(true);
  });

  test("a job's back-off doubles", async () => {
    const c = await cluster({ loops: true, nodes: 1, stages: failing });
    const template = { metadata: { labels: { fate: "fails" } }, spec: podSpec };
    await jobs(c).create(job("fails", { backoffLimit: 4, template }));
    await c.until(async () => (await jobs(c).get("fails")).status?.conditions?.some(({ type }) => type === "Failed"), "10m");
    const { items } = await c.client.resource<Pod>(RESOURCES.pods, "default").list();
    const created = items.map(({ metadata }) => Date.parse(metadata.creationTimestamp ?? "")).sort((a, b) => a - b);
    // Each runs for a second before it fails, and times are whole seconds.
    const waits = secondsBetween(created).map((seconds) => Math.round(seconds / 10) * 10);
    expect(waits).toEqual([10, 20, 40, 80]);
  });

  test("a finished job is there until its ttl is over", async () => {
    const c = await cluster({ loops: true, nodes: 1 });
    await jobs(c).create(job("once", { ttlSecondsAfterFinished: 600 }));
    const finished = await c.until(async () => (await jobs(c).get("once")).status?.completionTime, "1m");
    await c.until(async () => (await jobs(c).list()).items.length === 0, "1h");
    const livedMs = c.now().getTime() - Date.parse(finished);
    expect(livedMs).toBeGreaterThanOrEqual(600_000);
    expect(livedMs).toBeLessThan(602_000);
  });

  test("a lease of the store ends, and its keys with it", async () => {
    const c = await cluster();
    const key = utf8("/session");
    const { id } = await c.etcd.leaseGrant({}, { id: leaseId(0n), ttl: 60 });
    await c.etcd.put({}, putRequest({ key, value: utf8("here"), lease: id }));
    const isThere = async () => (await c.etcd.range({}, rangeRequest({ key }))).kvs.length === 1;
    await c.advance("59s");
    expect(await isThere()).toBe(true);
    await c.eventually(async () => expect(await isThere()).toBe(false), "5s");
  });

  test("the same seed writes the same history, another seed another one", async () => {
    const run = async (seed: number): Promise<string> => {
      const c = await cluster({ seed, loops: true, nodes: 2 });
      await everyMinute(c);
      await c.advance("3m");
      return c.trace();
    };
    const first = await run(7);
    expect(await run(7)).toBe(first);
    expect(await run(8)).not.toBe(first);
  });

  test("nothing moves unless the test waits", async () => {
    const c = await cluster({ startsAt: new Date("2030-06-01T12:00:00Z") });
    const before = c.now();
    expect(before.getUTCFullYear()).toBe(2030);
    await new Promise((resolve) => setTimeout(resolve, 50));
    expect(c.now()).toEqual(before);
    await c.advance("1h30m");
    expect(c.now().getTime() - before.getTime()).toBe(5_400_000);
  });

  test("a program under test may have its own fake timers", async () => {
    const c = await cluster({ loops: true });
    const before = c.now().getTime();
    vi.useFakeTimers();
    try {
      await c.advance("1m");
      expect(c.now().getTime() - before).toBe(60_000);
    } finally {
      vi.useRealTimers();
    }
  });

  test("a clone goes on at its original's time", async () => {
    const a = await cluster({ loops: true });
    await a.advance("1h");
    const b = await a.clone();
    running.push(b);
    expect(b.now().getTime() - a.now().getTime()).toBeLessThan(1_000);
    await b.advance("1h");
    expect(b.now().getTime() - a.now().getTime()).toBeGreaterThanOrEqual(3_600_000);
  });

  test("an answer from outside of the process takes no time", async () => {
    const c = await cluster({ loops: true, nodes: 1 });
    const pods = c.client.resource<Pod>(RESOURCES.pods, "default");
    await c.until(async () => c.client.resource(RESOURCES.serviceAccounts, "default").get("default"), "1m");
    await pods.create({ metadata: { name: "p" }, ...{ spec: { containers } } });
    await c.until(async () => (await pods.get("p")).status?.phase === "Running", "1m");
    const before = c.now();
    expect(await c.client.text({ method: "GET", path: "/api/v1/namespaces/default/pods/p/log" })).toMatch(/nothing runs here/);
    expect(c.now()).toEqual(before);
  });

  test("what does not become true fails with the last look, and when", async () => {
    const c = await cluster();
    const began = c.now().getTime();
    await expect(c.eventually(() => expect(1).toBe(2), "10m")).rejects.toThrow(
      "not within 600 s of the cluster's time: expected 1 to be 2",
    );
    expect(c.now().getTime() - began).toBe(600_000);
    await expect(c.until(() => false, "1s")).rejects.toThrow("the probe returned false");
  });
  test.each(["soon", "", "1 hour", -1, Number.NaN, Number.POSITIVE_INFINITY])("%j is refused as a time", async (time) => {
    const c = await cluster();
    await expect(c.advance(time)).rejects.toThrow("use milliseconds, or a string such as");
  });
});
