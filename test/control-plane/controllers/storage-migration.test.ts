// Tier change: it is too slow for the quick tier.
import { expect, onTestFinished, test } from "vitest";
import { parseEncryption } from "../../../src/control-plane/apiserver/index.ts";
import { PAGE_OBJECTS } from "../../../src/control-plane/controllers/storageversionmigration/limits.ts";
import { finishedCrdStatus, nextStep } from "../../../src/control-plane/controllers/storageversionmigration/plan.ts";
import { storageVersionMigrator } from "../../../src/control-plane/controllers/storageversionmigration/reconcile.ts";
import { Rewriter } from "../../../src/control-plane/controllers/storageversionmigration/rewriter.ts";
import { type CustomResourceDefinition, RESOURCES, resource, type StorageVersionMigration } from "../../../src/kube/api/index.ts";
import type { ListOptions, RestClient } from "../../../src/kube/client/index.ts";
import { expired, failure } from "../../../src/kube/meta/index.ts";
import { utf8 } from "../../../src/lib/base/index.ts";
import { rangeRequest } from "../../../src/store/etcd/api/index.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";
import { stored } from "../../kit/stored.ts";
import { until } from "../../kit/until.ts";
import { OneLoop } from "./one-loop.ts";
import { runAsOwnAccounts } from "./own-accounts.ts";
import type { Thing } from "./world.ts";

async function open(options: Parameters<typeof openSecureApi>[0] = {}) {
  const api = await openSecureApi(options);
  onTestFinished(() => api.stop());
  const admin = api.as("root", ["system:masters"]);
  const migrations = admin.resource<StorageVersionMigration>(RESOURCES.storageVersionMigrations);
  const conditions = async () => ((await migrations.get("m")).status?.conditions ?? []).map((c) => `${c.type}=${c.status}: ${c.message}`);
  return {
    api,
    admin,
    migrations,
    conditions,
    migrate: (group: string, name: string) => migrations.create({ metadata: { name: "m" }, spec: { resource: { group, resource: name } } }),
    ended: () => until("the migration has ended", async () => (await conditions()).includes("Running=False: Migration completed")),
  };
}
async function storedTexts({ etcd }: SecureApi, prefix: string): Promise<readonly string[]> {
  const { kvs } = await etcd.range({}, rangeRequest({ key: utf8(`${prefix}/`), rangeEnd: utf8(`${prefix}0`) }));
  return kvs.map(({ value }) => Buffer.from(value).toString("latin1"));
}

const TREES = resource("garden.dev", "v1", "trees", "Tree", false);
const versions = (storage: string) =>
  ["v1", "v2"].map((name) => ({ name, served: true, storage: name === storage, schema: { openAPIV3Schema: { type: "object" } } }));
/** Stores so many trees as v1, and then makes v2 the storage version. */
async function plantTrees(admin: RestClient, count: number) {
  const crds = admin.resource<CustomResourceDefinition>(RESOURCES.customResourceDefinitions);
  const spec = { group: TREES.group, scope: "Cluster", names: { plural: "trees", kind: "Tree" }, versions: versions("v1") };
  await crds.create({ metadata: { name: "trees.garden.dev" }, spec });
  await until("trees are served", () => admin.resource(TREES).list());
  for (let i = 0; i < count; i++) await admin.resource(TREES).create({ metadata: { name: `t${i}` } });
  await crds.patch("trees.garden.dev", "merge", { spec: { versions: versions("v2") } });
  return async () => (await crds.get("trees.garden.dev")).status.storedVersions;
}

test("a new leader resumes a migration of several pages, and then all objects are stored in the CRD's new version", async () => {
  const { api, admin, migrations, conditions, migrate, ended } = await open();
  const count = PAGE_OBJECTS + 20;
  const storedVersions = await plantTrees(admin, count);
  const inV2 = async () => (await storedTexts(api, "/registry/garden.dev/trees")).filter((text) => text.includes("garden.dev/v2")).length;
  await migrate("garden.dev", "trees");
  const first = await OneLoop.start(admin, storageVersionMigrator);
  // The steps are the start, the resource version and the first page.
  for (let step = 0; step < 3; step++) {
    const { metadata } = await migrations.get("m");
    await until("the cache is current", () => first.sees(RESOURCES.storageVersionMigrations, metadata));
    await first.turn();
  }
  await first.stop();
  expect(await conditions()).toEqual([`Running=True: The migration is running, 20/${count} objects not yet migrated`]);
  expect([await inV2(), await storedVersions()]).toEqual([PAGE_OBJECTS, ["v1", "v2"]]);

  runAsOwnAccounts(api, [storageVersionMigrator]);
  await ended();
  expect(await conditions()).toContain("Succeeded=True: Migration completed");
  expect([await inV2(), await storedVersions()]).toEqual([count, ["v2"]]);
});

test("Secrets are encrypted with the new key", async () => {
  const keyed = (...names: readonly string[]) => {
    const keys = names.map((name) => ({ name, secret: Buffer.alloc(32, name).toString("base64") }));
    const resources = [{ resources: ["secrets"], providers: [{ aescbc: { keys } }] }];
    return parseEncryption(JSON.stringify({ apiVersion: "apiserver.config.k8s.io/v1", kind: "EncryptionConfiguration", resources }), "f");
  };
  const { api, admin, migrate, ended } = await open({ encryption: keyed("old") });
  const keysInUse = async () => (await storedTexts(api, "/registry/secrets/default")).map((text) => text.split(":")[4]);
  for (const name of ["a", "b"]) await admin.resource(RESOURCES.secrets, "default").create({ metadata: { name }, stringData: { k: "v" } });
  await api.api.use.encryption(keyed("new", "old"));
  expect(await keysInUse()).toEqual(["old", "old"]);
  runAsOwnAccounts(api, [storageVersionMigrator]);
  await migrate("", "secrets");
  await ended();
  expect(await keysInUse()).toEqual(["new", "new"]);
});

test("a migration fails if admission refuses a write, and the CRD keeps its stored versions", async () => {
  const { api, admin, conditions, migrate, ended } = await open();
  const storedVersions = await plantTrees(admin, 2);
  const resourceRules = [{ apiGroups: [TREES.group], apiVersions: ["*"], operations: ["UPDATE"], resources: ["trees"] }];
  const policy = { matchConstraints: { resourceRules }, validations: [{ expression: "false", message: "frozen" }] };
  await admin.resource<Thing>(RESOURCES.validatingAdmissionPolicies).create({ metadata: { name: "p" }, spec: policy });
  await admin
    .resource<Thing>(RESOURCES.validatingAdmissionPolicyBindings)
    .create({ metadata: { name: "p" }, spec: { policyName: "p", validationActions: ["Deny"] } });
  const isRefused = () =>
    admin
      .resource(TREES)
      .patch("t0", "merge", {}, { dryRun: true })
      .then(
        () => false,
        () => true,
      );
  await until("the policy applies", isRefused);
  runAsOwnAccounts(api, [storageVersionMigrator]);
  await migrate("garden.dev", "trees");
  await ended();
  expect((await conditions()).at(-1)).toMatch(/^Failed=True: 2\/2 not yet migrated\. migration encountered unhandled error: .*frozen$/);
  expect(await storedVersions()).toEqual(["v1", "v2"]);
});

test("a page is repeated after an overload, and an expired list goes on with the token that the API offers", async () => {
  const requests: string[] = [];
  const object = (name: string, resourceVersion: string) => ({ metadata: { name, resourceVersion } });
  const list = async ({ continue: token = "start" }: ListOptions) => {
    requests.push(`list ${token}`);
    if (token === "old") throw expired("too old", { continue: "fresh" });
    return token === "start"
      ? { items: [object("a", "5"), object("newer", "11")], continue: "old" }
      : { items: [object("b", "10")], continue: "" };
  };
  const patch = async (name: string) => {
    if (requests.push(`patch ${name}`) === 2) throw failure("TooManyRequests", "busy");
  };
  const client = { metadata: () => ({ list }), resource: () => ({ unread: { patch } }) } as unknown as RestClient;
  const rewriter = new Rewriter(client, { uid: "u", resourceVersion: "10" });
  const results: string[] = [];
  for (let page = 0; page < 4; page++) results.push((await rewriter.rewritePage(TREES)).kind);
  expect(results).toEqual(["transient", "more", "more", "done"]);
  expect(requests).toEqual(["list start", "patch a", "list start", "patch a", "list old", "list fresh", "patch b"]);
});

const migration = (name: string, ...types: readonly string[]) =>
  stored<StorageVersionMigration>({ metadata: { name }, status: { conditions: types.map((type) => ({ type, status: "True" })) } });
test.each([
  { migrations: [migration("b"), migration("a", "Failed"), migration("c")], step: "start b" },
  { migrations: [migration("a"), migration("b", "Running")], step: "rewrite b" },
  { migrations: [migration("a"), migration("b", "Running", "Succeeded")], step: "finish b" },
])("the migrations of a resource run one at a time: $step", ({ migrations, step }) => {
  const next = nextStep(migrations);
  expect(`${next?.kind} ${next?.migration.metadata.name}`).toBe(step);
});

test("a CRD that changed during the migration keeps its stored versions", () => {
  const started = { type: "StorageMigrating", status: "True", message: "Migration m is running", observedGeneration: 2 };
  const crd = (generation: number) =>
    stored<CustomResourceDefinition>({
      metadata: { generation },
      spec: { versions: [{ name: "v2", storage: true }] },
      status: { conditions: [started] },
    });
  expect(finishedCrdStatus(crd(2), migration("m", "Succeeded"), "now")).toHaveProperty("storedVersions", ["v2"]);
  expect(finishedCrdStatus(crd(3), migration("m", "Succeeded"), "now")).not.toHaveProperty("storedVersions");
  expect(finishedCrdStatus(crd(2), migration("other", "Succeeded"), "now")).toBeUndefined();
});
