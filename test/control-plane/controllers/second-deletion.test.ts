// A controller deletes a finished Job, and a client's request for the same Job arrives just before.
import { afterAll, beforeAll, expect, test } from "vitest";
import { cronJobRow } from "../../../src/control-plane/controllers/cronjob/reconcile.ts";
import type { ControllerDefinition } from "../../../src/control-plane/controllers/framework/types.ts";
import { ownerReference } from "../../../src/control-plane/controllers/shared/claim.ts";
import { deleteDependent } from "../../../src/control-plane/controllers/shared/delete-dependent.ts";
import { ttlAfterFinishedRow } from "../../../src/control-plane/controllers/ttlafterfinished/reconcile.ts";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { isConflict, type Resource } from "../../../src/kube/client/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";
import { Cache } from "./decisions/scripted.ts";

let api: SecureApi;
beforeAll(async () => {
  api = await openSecureApi();
});
afterAll(() => api.stop());

const clientOf = (resource: Resource) => api.as("admin", ["system:masters"]).resource(resource, "default");
const jobs = () => clientOf(RESOURCES.jobs);
const LONG_AGO = "2020-01-01T00:00:00Z";
const spec = { ttlSecondsAfterFinished: 0, template: { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "app" }] } } };

/** The Job has its CronJob's name, so that both controllers use the same key. */
async function createFailedJob() {
  const cronSpec = { schedule: "@yearly", suspend: true, failedJobsHistoryLimit: 0, jobTemplate: { spec } };
  const cron = await clientOf(RESOURCES.cronJobs).create({ metadata: { generateName: "app-" }, spec: cronSpec });
  const { name } = cron.metadata;
  const created = await jobs().create({ metadata: { name, ownerReferences: [ownerReference(cron)] }, spec });
  const conditions = ["FailureTarget", "Failed"].map((type) => ({ type, status: "True", lastTransitionTime: LONG_AGO }));
  return { name, cron, job: await jobs().updateStatus({ ...created, status: { startTime: LONG_AGO, conditions } } as never) };
}

const REQUESTS = {
  "orphans its pods": (name: string) => jobs().delete(name, { propagationPolicy: "Orphan" }),
  "deletes it in the foreground": (name: string) => jobs().delete(name, { propagationPolicy: "Foreground" }),
  "removes its owner": (name: string) => jobs().patch(name, "merge", { metadata: { ownerReferences: null } }),
  "labels it": (name: string) => jobs().patch(name, "merge", { metadata: { labels: { a: "b" } } }),
  "does nothing": async () => {},
};

test.each<{ row: ControllerDefinition; request: keyof typeof REQUESTS; left: string[] | "gone" }>([
  { row: cronJobRow, request: "orphans its pods", left: ["orphan"] },
  { row: cronJobRow, request: "deletes it in the foreground", left: ["foregroundDeletion"] },
  { row: cronJobRow, request: "removes its owner", left: [] },
  { row: cronJobRow, request: "labels it", left: "gone" },
  { row: ttlAfterFinishedRow, request: "orphans its pods", left: ["orphan"] },
  { row: ttlAfterFinishedRow, request: "does nothing", left: ["foregroundDeletion"] },
])("$row.name: if a client $request, the Job's finalizers are $left", async ({ row, request, left }) => {
  const { name, cron, job } = await createFailedJob();
  const of = ({ kind }: Resource): Cache => {
    const cache = new Cache();
    cache.lister.set(kind === "Job" ? job : cron, `default/${name}`);
    return cache;
  };
  const resource = (kind: Resource) =>
    Object.assign(clientOf(kind), {
      delete: (_: string, options: object) => REQUESTS[request](name).then(() => jobs().delete(name, options)),
    });
  const controller = row.create({ client: { resource }, informers: { of }, clock: createNodeClock(), events: { event() {} } } as never);
  await controller.reconcile(`default/${name}`).catch((error) => expect(error).toSatisfy(isConflict));
  const stored = (await jobs().list()).items.find(({ metadata }) => metadata.name === name);
  expect(stored === undefined ? "gone" : (stored.metadata.finalizers ?? [])).toEqual(left);
});

test("a dependent that is known to be deleted keeps its policy", async () => {
  const { name } = await createFailedJob();
  await REQUESTS["orphans its pods"](name);
  expect(await deleteDependent(jobs(), await jobs().get(name), "Foreground")).toBe(false);
  expect((await jobs().get(name)).metadata.finalizers).toEqual(["orphan"]);
});
