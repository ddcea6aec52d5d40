import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES, resource } from "../../../../src/kube/api/index.ts";
import type { ApiObject, RestClient } from "../../../../src/kube/client/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";

/** A write that changes nothing writes nothing: no revision, no event, nothing for controllers to do. */

const BOXES = resource("ex.dev", "v1", "boxes", "Box", true);
const openAPIV3Schema = {
  type: "object",
  properties: {
    spec: {
      type: "object",
      properties: {
        text: { type: "string" },
        size: { type: "integer", default: 3 },
        list: { type: "array", items: { type: "string" } },
        map: { type: "object", additionalProperties: { type: "string" } },
        nothing: { type: "string", nullable: true },
        number: { type: "integer", default: 7 },
      },
    },
  },
};
const DEFINITION = {
  metadata: { name: "boxes.ex.dev" },
  spec: {
    group: "ex.dev",
    scope: "Namespaced",
    names: { plural: "boxes", kind: "Box" },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }],
  },
};
let at: SecureApi;
let client: RestClient;
beforeAll(async () => {
  at = await openSecureApi();
  client = at.as("root", ["system:masters"]);
  await client.resource(RESOURCES.customResourceDefinitions).create(DEFINITION as never);
  await until("boxes are served", () => client.resource(BOXES, "default").listAll());
});
afterAll(() => at.stop());

const backwards = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(backwards);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .reverse()
      .map(([key, inner]) => [key, backwards(inner)]),
  );
};

const REPLICAS = { selector: { matchLabels: { a: "1", b: "2" } }, template: { metadata: { labels: { b: "2", a: "1" } } } };
test.each([
  { type: RESOURCES.secrets, object: { stringData: { z: "1", a: "2" } } },
  { type: RESOURCES.configMaps, object: { data: { z: "1", a: "2" } } },
  { type: RESOURCES.services, object: { spec: { ports: [{ port: 80 }], selector: { z: "1", a: "2" } } } },
  {
    type: RESOURCES.deployments,
    object: { spec: { ...REPLICAS, template: { ...REPLICAS.template, spec: { containers: [{ name: "c", image: "i" }] } } } },
  },
  {
    type: RESOURCES.persistentVolumeClaims,
    object: { spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } },
  },
  { type: BOXES, object: { spec: { text: "a", map: { z: "1", a: "2" } } } },
])("$type.resource: what was read, written back in any order of keys", async ({ type, object }) => {
  const objects = client.resource<ApiObject>(type, "default");
  const created = await objects.create({ metadata: { name: "same", labels: { z: "1", a: "2" } }, ...object } as never);
  const { apiVersion, kind } = { apiVersion: type.group === "" ? type.version : `${type.group}/${type.version}`, kind: type.kind };
  const written = await objects.update({ ...created, apiVersion, kind } as never);
  expect(written.metadata.resourceVersion).toBe(created.metadata.resourceVersion);
  const again = await objects.update(backwards({ ...created, apiVersion, kind }) as never);
  expect(again.metadata.resourceVersion).toBe(created.metadata.resourceVersion);
  const changed = await objects.patch("same", "merge", { metadata: { labels: { a: "3" } } });
  expect(changed.metadata.resourceVersion).not.toBe(created.metadata.resourceVersion);
});

test("an object that is stored in another version than new ones is written anew: so clients migrate them", async () => {
  const crates = resource("ex.dev", "v1", "crates", "Crate", true);
  const definitions = client.resource<ApiObject>(RESOURCES.customResourceDefinitions);
  const versions = (storage: string) =>
    ["v1", "v2"].map((name) => ({ name, served: true, storage: name === storage, schema: { openAPIV3Schema } }));
  const spec = { ...DEFINITION.spec, names: { plural: "crates", kind: "Crate" }, versions: versions("v1") };
  await definitions.create({ metadata: { name: "crates.ex.dev" }, spec } as never);
  const objects = client.resource<ApiObject>(crates, "default");
  await until("crates are served", () => objects.listAll());
  const old = await objects.create({ metadata: { name: "old" }, spec: { text: "a" } } as never);
  await definitions.patch("crates.ex.dev", "merge", { spec: { versions: versions("v2") } });
  const written = await until("it is written", async () => {
    const now = await objects.update(old);
    return now.metadata.resourceVersion === old.metadata.resourceVersion ? undefined : now;
  });
  expect((await objects.update(written)).metadata.resourceVersion).toBe(written.metadata.resourceVersion);
});

const apply = (name: string, spec: unknown) => {
  const body = { apiVersion: "ex.dev/v1", kind: "Box", metadata: { name }, spec };
  const path = `/apis/ex.dev/v1/namespaces/default/boxes/${name}`;
  const contentType = "application/apply-patch+yaml";
  return client.json<ApiObject & { spec: object }>({ method: "PATCH", path, query: { fieldManager: "test" }, body, contentType });
};
test("an apply that says the same twice", async () => {
  const first = await apply("twice", { text: "a" });
  expect((await apply("twice", { text: "a" })).metadata.resourceVersion).toBe(first.metadata.resourceVersion);
});

test("nulls that the schema does not allow are refused in an apply, and dropped from what is created", async () => {
  for (const [spec, text] of [
    [{ text: null }, 'spec.text: Invalid value: "null": spec.text in body must be of type string: "null"'],
    [{ list: null }, 'spec.list: Invalid value: "null": spec.list in body must be of type array: "null"'],
    [null, 'spec: Invalid value: "null": spec in body must be of type object: "null"'],
  ] as const)
    await expect(apply("refused", spec)).rejects.toThrow(text);
  expect((await apply("allowed", { nothing: null, number: null })).spec).toMatchObject({ nothing: null, number: 7 });
  const created = await client.resource<ApiObject & { spec: object }>(BOXES, "default").create({
    metadata: { name: "created" },
    spec: { text: null, size: 1 },
  } as never);
  expect(created.spec).toEqual({ size: 1, number: 7 });
});

test("objects that the server makes have an owner, so that an apply that changes them is a conflict", async () => {
  const body = {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "ClusterRoleBinding",
    metadata: { name: "cluster-admin" },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" },
    subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "ann" }],
  };
  const path = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/cluster-admin";
  const contentType = "application/apply-patch+yaml";
  const applied = client.json({ method: "PATCH", path, query: { fieldManager: "test" }, body, contentType });
  await expect(applied).rejects.toThrow('conflict with "kube-apiserver"');
});
