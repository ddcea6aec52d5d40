// The controller of a Job stops pods while its cache lacks the last change of one pod.
import { afterAll, beforeAll, expect, test } from "vitest";
import { jobRow } from "../../../src/control-plane/controllers/job/reconcile.ts";
import { TRACKING } from "../../../src/control-plane/controllers/job/tracking.ts";
import { type Job, type Pod, RESOURCES } from "../../../src/kube/api/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";
import { Cache } from "./decisions/scripted.ts";

let api: SecureApi;
beforeAll(async () => {
  api = await openSecureApi();
  await api
    .as("admin", ["system:masters"])
    .resource(RESOURCES.serviceAccounts, "default")
    .create({ metadata: { name: "worker" } });
});
afterAll(() => api.stop());

const OTHER = "example.com/other";
const spec = { restartPolicy: "Never", serviceAccountName: "worker", containers: [{ name: "c", image: "app" }] };

async function jobWithTwoPods(jobSpec: object = { suspend: true }) {
  const client = api.as("admin", ["system:masters"]);
  const [jobs, pods] = [client.resource<Job>(RESOURCES.jobs, "default"), client.resource<Pod>(RESOURCES.pods, "default")];
  const job = await jobs.create({ metadata: { generateName: "job-" }, spec: { completions: 2, ...jobSpec, template: { spec } } });
  const { name, uid } = job.metadata;
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name, uid, controller: true }];
  const names = [`${name}-changed`, `${name}-idle`] as const;
  const metadata = { labels: job.spec.template.metadata?.labels, ownerReferences, finalizers: [OTHER, TRACKING] };
  for (const each of names) await pods.create({ metadata: { ...metadata, name: each }, spec });

  const caches = { Job: new Cache(), Pod: new Cache() };
  const controller = jobRow.create({
    client,
    clock: createNodeClock(),
    informers: { of: ({ kind }: { kind: keyof typeof caches }) => caches[kind] },
    events: { event() {} },
  } as never);
  for (const watch of controller.watches) watch.start(Object.assign(() => {}, { after() {} }));
  const readPods = () => Promise.all(names.map((each) => pods.get(each)));
  return {
    async refreshCaches() {
      for (const object of [await jobs.get(name), ...(await readPods())]) {
        const [{ lister, handlers }, key] = [caches[object.kind as keyof typeof caches], `default/${object.metadata.name}`];
        const old = lister.get(key);
        lister.set(object, key);
        if (old !== undefined) handlers.update?.(old, object);
      }
    },
    reconcile: () => controller.reconcile(`default/${name}`),
    setStatus: async (status: object, pod: 0 | 1 = 0) => pods.updateStatus({ ...(await pods.get(names[pod])), status }),
    setFinalizers: (finalizers: string[]) => pods.patch(names[0], "merge", { metadata: { finalizers } }),
    deletePod: () => pods.delete(names[0]),
    recreatePod: () => pods.create({ metadata: { ...metadata, name: names[0] }, spec }),
    status: async () => (await jobs.get(name)).status,
    pods: async () =>
      (await readPods()).map(({ metadata }) => [metadata.deletionTimestamp ? "deleted" : "kept", ...(metadata.finalizers ?? [])]),
  };
}
const STOPPED = ["deleted", OTHER];

test.each(["Succeeded", "Failed"])("a pod that has %s unseen is kept and counted, and the other pod is stopped", async (phase) => {
  const job = await jobWithTwoPods();
  await job.refreshCaches();
  await job.setStatus({ phase });
  await expect(job.reconcile()).rejects.toThrow();
  expect(await job.pods()).toEqual([["kept", OTHER, TRACKING], STOPPED]);
  // One pass lists the pod in the status, and the next one counts it.
  for (let pass = 0; pass < 2; pass++) await job.refreshCaches().then(job.reconcile);
  expect(await job.status()).toMatchObject({ [phase.toLowerCase()]: 1 });
  expect(await job.pods()).toEqual([["kept", OTHER], STOPPED]);
});

test.each<[string, (job: Awaited<ReturnType<typeof jobWithTwoPods>>) => Promise<unknown>]>([
  ["started", (job) => job.setStatus({ phase: "Running" })],
  ["lost its phase", (job) => job.setStatus({})],
  ["changed the order of its finalizers", (job) => job.setFinalizers([TRACKING, OTHER])],
])("a pod that has %s unseen is stopped by the retry", async (_, change) => {
  const job = await jobWithTwoPods();
  await job.refreshCaches();
  await change(job);
  await expect(job.reconcile()).rejects.toThrow();
  await job.refreshCaches().then(job.reconcile);
  expect(await job.pods()).toEqual([STOPPED, STOPPED]);
});

test("other writes to a pod do not delay its stop", async () => {
  const job = await jobWithTwoPods();
  await job.refreshCaches();
  await job.setStatus({ phase: "Pending", message: "busy" });
  await job.reconcile();
  expect(await job.pods()).toEqual([STOPPED, STOPPED]);
});

test("a lower parallelism also keeps a pod that has succeeded unseen", async () => {
  const job = await jobWithTwoPods({ parallelism: 0 });
  await job.refreshCaches();
  await job.setStatus({ phase: "Succeeded" });
  await expect(job.reconcile()).rejects.toThrow();
  expect(await job.pods()).toEqual([["kept", OTHER, TRACKING], STOPPED]);
});

test("a pod that is gone is no error", async () => {
  const job = await jobWithTwoPods();
  await job.refreshCaches();
  await job.setFinalizers([]).then(job.deletePod);
  await job.reconcile();
  expect(await job.status()).toMatchObject({ conditions: [{ type: "Suspended" }] });
});

test("a new pod with the same name keeps its finalizer", async () => {
  const job = await jobWithTwoPods();
  await job.refreshCaches();
  await job.setFinalizers([]).then(job.deletePod).then(job.recreatePod);
  await expect(job.reconcile()).rejects.toThrow();
  expect(await job.pods()).toEqual([["kept", OTHER, TRACKING], STOPPED]);
});

test.each([
  ["Succeeded", "Complete"],
  ["Failed", "Failed"],
])("a suspended Job whose pods have %s ends as %s, although it has no start time", async (phase, type) => {
  const job = await jobWithTwoPods({ suspend: true, backoffLimit: 0 });
  await Promise.all(([0, 1] as const).map((pod) => job.setStatus({ phase }, pod)));
  for (let pass = 0; pass < 2; pass++) await job.refreshCaches().then(job.reconcile);
  expect((await job.status())?.conditions?.at(-1)).toMatchObject({ type, status: "True" });
});
