// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES, startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { type Selection, sumOf } from "../../kit/samples.ts";
import { until } from "../../kit/until.ts";

/** What the common dashboards and alerts for Kubernetes ask for moves when a workload does. */

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ loops: true, nodes: 1 });
});
afterAll(() => cluster.stop());

async function sum(...selection: Selection): Promise<number> {
  const value = sumOf(await cluster.client.text({ method: "GET", path: "/metrics" }), selection);
  if (value === undefined) throw new Error(`no ${selection[0]}`);
  return value;
}

const GROWING: readonly Selection[] = [
  ["apiserver_request_total", 'verb="POST"', 'resource="deployments"'],
  ["apiserver_request_sli_duration_seconds_count", 'verb="POST"', 'resource="deployments"'],
  ["workqueue_adds_total", 'name="deployment"'],
  ["workqueue_queue_duration_seconds_count", 'name="replicaset"'],
  ["workqueue_work_duration_seconds_count", 'name="replicaset"'],
  ["rest_client_requests_total", 'method="POST"', 'code="201"'],
  ["rest_client_request_duration_seconds_count", 'verb="POST"'],
  ["scheduler_schedule_attempts_total", 'result="scheduled"'],
  ["scheduler_scheduling_algorithm_duration_seconds_count"],
  ["scheduler_scheduling_attempt_duration_seconds_count", 'result="scheduled"'],
  ["scheduler_pod_scheduling_sli_duration_seconds_count"],
];

test("a deployment moves the counters of the API, the controllers and the scheduler", async () => {
  const labels = { app: "web" };
  await until("pods may be created", () => cluster.client.resource(RESOURCES.serviceAccounts, "default").get("default"));
  const before = await Promise.all(GROWING.map(([name, ...of]) => sum(name, ...of).catch(() => 0)));
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "i" }] } };
  const spec = { replicas: 2, selector: { matchLabels: labels }, template };
  await cluster.client.resource(RESOURCES.deployments, "default").create({ metadata: { name: "web" }, spec } as never);
  for (const [i, [name, ...of]] of GROWING.entries()) await until(`${name} grows`, async () => (await sum(name, ...of)) > (before[i] ?? 0));
});

test("a pod that fits nowhere is counted where it waits", async () => {
  const containers = [{ name: "c", image: "i", resources: { requests: { cpu: "1000" } } }];
  await cluster.client.resource(RESOURCES.pods, "default").create({ metadata: { name: "huge" }, spec: { containers } } as never);
  await until("it waits", async () => (await sum("scheduler_pending_pods", 'queue="unschedulable"')) === 1);
  expect(await sum("scheduler_cache_size", 'type="nodes"')).toBe(1);
  expect(await sum("scheduler_schedule_attempts_total", 'result="unschedulable"')).toBeGreaterThan(0);
});

test("the version is told, and what is not there yet counts as nothing", async () => {
  expect(await sum("kubernetes_build_info", 'major="1"', 'git_version="v1.37')).toBe(1);
  expect(await sum("apiserver_client_certificate_expiration_seconds_count")).toBe(0);
  expect(await sum("scheduler_preemption_attempts_total")).toBe(0);
});
