import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { type ApiObject, RESOURCES, startCluster } from "../../../src/testing/cluster/index.ts";

type Deployment = ApiObject & { readonly status?: { readonly readyReplicas?: number } };

test("a deployment becomes ready", async () => {
  await using cluster = await startCluster({ loops: true, nodes: 2 });
  const labels = { app: "web" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "nginx" }] } };
  const deployments = cluster.client.resource<Deployment>(RESOURCES.deployments, "default");
  await deployments.create({ metadata: { name: "web" }, spec: { replicas: 2, selector: { matchLabels: labels }, template } });
  await expect.poll(async () => (await deployments.get("web")).status?.readyReplicas, { timeout: 60_000 }).toBe(2);
});

test("a report is written at half past", async () => {
  await using cluster = await startCluster({ time: "virtual", loops: true, nodes: 1 });
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "report" }] } };
  const spec = { schedule: "30 * * * *", jobTemplate: { spec: { template } } };
  await cluster.client.resource(RESOURCES.cronJobs, "default").create({ metadata: { name: "report" }, ...{ spec } });
  const jobs = cluster.client.resource(RESOURCES.jobs, "default");
  await cluster.eventually(async () => expect((await jobs.list()).items).toHaveLength(1), "1h");
  expect(cluster.now().toISOString()).toMatch(/^2026-01-01T00:30:00/);
});

/** From its first line to the first bracket that stands alone. */
const partOf = (file: string, begin: string): string => {
  const text = readFileSync(file, "utf8");
  const at = text.indexOf(`\n${begin}`);
  return at < 0 ? "" : text.slice(at, text.indexOf("\n}", at));
};
test.each([
  ['test("a deployment becomes ready"', "test/testing/cluster/examples.test.ts", "docs/libraries/testing.md"],
  ['test("a report is written at half past"', "test/testing/cluster/examples.test.ts", "docs/libraries/testing.md"],
  ["function operate(", "test/operator/small.test.ts", "docs/libraries/client.md"],
])("the manual shows %s word for word", (begin, file, page) => {
  expect(partOf(file, begin)).not.toBe("");
  expect(partOf(page, begin)).toBe(partOf(file, begin));
});
