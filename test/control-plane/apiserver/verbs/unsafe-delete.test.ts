import { afterAll, expect, test } from "vitest";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import { utf8 } from "../../../../src/lib/base/index.ts";
import { putRequest, rangeRequest } from "../../../../src/store/etcd/api/index.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";

const server = await openSecureApi();
afterAll(() => server.stop());
const admin = server.as("admin", ["system:masters"]);
const maps = admin.resource(RESOURCES.configMaps, "default");
const UNSAFE = { ignoreStoreReadErrorWithClusterBreakingPotential: true };

const keyOf = (name: string) => utf8(`/registry/configmaps/default/${name}`);
const store = (name: string, text: string) => server.etcd.put({}, putRequest({ key: keyOf(name), value: utf8(text) }));
const isStored = async (name: string) => (await server.etcd.range({}, rangeRequest({ key: keyOf(name) }))).kvs.length > 0;
const remove = (name: string, options: object = {}, client = admin) =>
  client.json({ method: "DELETE", path: `/api/v1/namespaces/default/configmaps/${name}`, body: { ...UNSAFE, ...options } });

test.each(["{cut off", "k8s\0\x7f", "k8s:enc:aescbc:v1:lost:0123456789abcdef", "?"])(
  "%j is removed, and its kind can be listed again",
  async (text) => {
    await store("broken", text);
    await expect(maps.delete("broken")).rejects.toMatchObject({ status: { code: 500 } });
    await remove("broken", { dryRun: ["All"] });
    expect(await isStored("broken")).toBe(true);
    expect(await remove("broken")).toMatchObject({ status: "Success", details: { name: "broken" } });
    expect(await isStored("broken")).toBe(false);
    await maps.list();
  },
);

test("it refuses a readable object, a missing one, a collection, and options that need the object", async () => {
  await maps.create({ metadata: { name: "fine" } });
  await expect(remove("fine")).rejects.toMatchObject({ status: { code: 409 } });
  await expect(remove("absent")).rejects.toMatchObject({ status: { code: 404 } });
  await expect(remove("")).rejects.toThrow("is not allowed with DELETECOLLECTION");
  await expect(remove("fine", { gracePeriodSeconds: 0 })).rejects.toThrow("cannot be set together with .gracePeriodSeconds");
  expect(await isStored("fine")).toBe(true);
});

test("the right to delete is not enough", async () => {
  const editor = server.as("editor");
  const metadata = { name: "editor", namespace: "default" };
  const apiVersion = "rbac.authorization.k8s.io/v1";
  const grant = (...verbs: string[]) =>
    admin.apply([
      { apiVersion, kind: "Role", metadata, rules: [{ apiGroups: [""], resources: ["configmaps"], verbs }] },
      {
        apiVersion,
        kind: "RoleBinding",
        metadata,
        roleRef: { kind: "Role", name: "editor" },
        subjects: [{ kind: "User", name: "editor" }],
      },
    ] as never);
  await store("guarded", "?");
  await grant("delete");
  await until("only the second verb is missing", () =>
    remove("guarded", {}, editor).catch(({ message }) => message.includes("cannot unsafe-delete")),
  );
  expect(await isStored("guarded")).toBe(true);
  await grant("delete", "unsafe-delete-ignore-read-errors");
  await until("it is removed", () => remove("guarded", {}, editor));
});
