import { beforeEach, expect, test } from "vitest";
import { bootstrap, builtInApiServices, keptObjects, rightsObjects } from "../../../../src/control-plane/apiserver/bootstrap/bootstrap.ts";
import { keyOf, type NewObject, Registry, storedObject, type Target } from "../../../../src/control-plane/apiserver/registry/index.ts";
import { builtinRows, ResourceTable } from "../../../../src/control-plane/apiserver/resources/index.ts";
import { ObjectStore } from "../../../../src/control-plane/apiserver/storage/index.ts";
import type { Api } from "../../../../src/control-plane/apiserver/verbs/index.ts";
import type { KubeObject } from "../../../../src/kube/meta/index.ts";
import { SILENT } from "../../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { ModelApi } from "../../../conformance/model-api.ts";
import { writer } from "../registry/writer.ts";

/** A new cluster gets its first objects in few writes, which check nothing. */

const table = new ResourceTable(builtinRows);
const facts = { advertise: { ip: "192.0.2.1", port: 6443, scope: "shared" }, trust: {} } as const;
const clock = createNodeClock();
let store: ObjectStore;
let registry: Registry;
beforeEach(() => {
  store = new ObjectStore(ModelApi.open(), clock);
  registry = new Registry(store);
});
const allStored = async () => (await store.page("/registry/", { limit: 0 })).items;
const configMap = (name: string): NewObject => {
  const row = table.row("", "configmaps");
  if (row === undefined) throw new Error("no config maps");
  const target: Target = { row, version: row.versions[0] as never, namespace: "default", name, part: undefined };
  return { target, object: { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data: {} } };
};

test("objects that are created together share a revision", async () => {
  expect(await registry.createAll([configMap("a"), configMap("b")], writer)).toBe(true);
  const stored = await allStored();
  expect(stored.map(({ key }) => key)).toEqual(["/registry/configmaps/default/a", "/registry/configmaps/default/b"]);
  expect(new Set(stored.map(({ revision }) => revision)).size).toBe(1);
});

test("none is created if one of them is there", async () => {
  await registry.createAll([configMap("b")], writer);
  expect(await registry.createAll([configMap("a"), configMap("b")], writer)).toBe(false);
  expect((await allStored()).map(({ key }) => key)).toEqual(["/registry/configmaps/default/b"]);
  expect(store.handover.take("/registry/configmaps/default/a", new Uint8Array())).toBeUndefined();
});

/** What differs between two objects that were made from the same. */
const OWN = ["uid", "creationTimestamp", "lastTransitionTime", "managedFields", "resourceVersion"];
const bare = (object: KubeObject): KubeObject =>
  JSON.parse(JSON.stringify(object, (key, value) => (OWN.includes(key) ? undefined : value)));

test("a checked creation would make the same of the objects of a release", async () => {
  const api = { table, registry, clock, log: SILENT, cacher: { get: () => undefined } } as unknown as Api;
  await bootstrap(api, facts);
  const stored = new Map((await allStored()).map((one) => [one.key, one]));
  const checked = new Registry(new ObjectStore(ModelApi.open(), clock));
  const ofRelease = [...keptObjects(facts), ...rightsObjects(), ...builtInApiServices(table)].filter(
    ({ kind }) => !["Service", "Endpoints", "EndpointSlice"].includes(kind),
  );
  expect(ofRelease.length).toBeGreaterThan(170);
  for (const object of ofRelease) {
    const row = table.byKind(object.apiVersion.includes("/") ? (object.apiVersion.split("/")[0] as string) : "", object.kind);
    if (row === undefined) throw new Error(`no resource for ${object.kind}`);
    const { name = "", namespace = "" } = object.metadata;
    const target: Target = { row, version: row.versions[0] as never, namespace, name, part: undefined };
    const found = stored.get(keyOf(target));
    if (found === undefined) throw new Error(`${keyOf(target)} is missing`);
    const here = bare(storedObject(target, found));
    const again = await checked.write(target, { on: "nothing", merge: () => structuredClone(here) }, writer);
    expect(bare(again.object)).toEqual(here);
  }
});
