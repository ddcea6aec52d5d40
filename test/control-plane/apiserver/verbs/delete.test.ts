import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import type { RestClient } from "../../../../src/kube/client/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";

let at: SecureApi;
let client: RestClient;
beforeAll(async () => {
  at = await openSecureApi();
  client = at.as("root", ["system:masters"]);
  await client.resource(RESOURCES.serviceAccounts, "default").create({ metadata: { name: "default" } });
});
afterAll(() => at.stop());

const MAPS = "/api/v1/namespaces/default/configmaps";

test.each([
  ["the object itself", { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "other" } }, "not v1 ConfigMap"],
  ["a kind without its version", { kind: "Pod" }, "not Pod"],
  ["a list", { apiVersion: "v1", kind: "List", items: [] }, "not v1 List"],
])("a DELETE with a body of another kind deletes nothing: %s", async (_name, body, why) => {
  const maps = client.resource(RESOURCES.configMaps, "default");
  await maps.create({ metadata: { name: "kept" } });
  for (const path of [`${MAPS}/kept`, MAPS]) await expect(client.json({ method: "DELETE", path, body })).rejects.toThrow(why);
  await maps.get("kept");
  await maps.delete("kept");
});

test.each([{}, { apiVersion: "v1", kind: "DeleteOptions" }, { apiVersion: "apps/v1", kind: "DeleteOptions" }, { apiVersion: "v1" }])(
  "options of any group are options: %j",
  async (body) => {
    const maps = client.resource(RESOURCES.configMaps, "default");
    await maps.create({ metadata: { name: "gone" } });
    await client.json({ method: "DELETE", path: `${MAPS}/gone`, body });
    await expect(maps.get("gone")).rejects.toThrow("not found");
  },
);

test("a DELETE succeeds if another client removes the pod between its mark and its removal", async () => {
  const pods = client.resource(RESOURCES.pods, "default");
  await pods.create({ metadata: { name: "raced" }, spec: { containers: [{ name: "a", image: "b" }] } } as never);
  const txn = at.etcd.txn.bind(at.etcd);
  const spy = vi.spyOn(at.etcd, "txn").mockImplementation(async (context, request) => {
    if (request.success[0]?.kind === "deleteRange") await txn(context, request);
    return txn(context, request);
  });
  const answer = await client.json({ method: "DELETE", path: "/api/v1/namespaces/default/pods/raced" }).finally(() => spy.mockRestore());
  expect(answer).toMatchObject({ kind: "Pod", metadata: { name: "raced", deletionGracePeriodSeconds: 0 } });
  await expect(pods.delete("raced")).rejects.toThrow("not found");
});

/** What watchers see of a pod from its creation to its end, by type and grace period. */
async function seenOf(name: string, nodeName: string | undefined, graces: readonly (number | undefined)[]): Promise<string[]> {
  const pods = client.resource(RESOURCES.pods, "default");
  const { metadata } = await pods.create({
    metadata: { name },
    spec: { ...(nodeName === undefined ? {} : { nodeName }), containers: [{ name: "a", image: "b" }] },
  } as never);
  for (const gracePeriodSeconds of graces) {
    const body = gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds };
    await client.json({ method: "DELETE", path: `/api/v1/namespaces/default/pods/${name}`, body });
  }
  const seen: string[] = [];
  for await (const { type, object } of await pods.watch({ resourceVersion: metadata.resourceVersion as string })) {
    seen.push(`${type} ${object.metadata.deletionGracePeriodSeconds}`);
    if (type === "DELETED") break;
  }
  return seen;
}

test("watchers learn that a pod's time is up before it goes", async () => {
  expect(await seenOf("on-a-node", "n1", [undefined, 0])).toEqual(["MODIFIED 30", "MODIFIED 0", "DELETED 0"]);
  expect(await seenOf("shortened", "n1", [20, 5, 0])).toEqual(["MODIFIED 20", "MODIFIED 5", "MODIFIED 0", "DELETED 0"]);
  expect(await seenOf("by-force", "n1", [0])).toEqual(["MODIFIED 0", "DELETED 0"]);
  expect(await seenOf("on-no-node", undefined, [undefined])).toEqual(["MODIFIED 0", "DELETED 0"]);
});

test.each([10n ** 12n, 10n ** 15n, 2n ** 63n - 1n])("a pod with a grace period of %s seconds can be deleted", async (seconds) => {
  const pods = client.resource(RESOURCES.pods, "default");
  for (const [name, spec, body] of [
    ["in-spec", { terminationGracePeriodSeconds: seconds }, {}],
    ["in-options", {}, { gracePeriodSeconds: seconds }],
  ] as const) {
    await pods.create({ metadata: { name }, spec: { ...spec, nodeName: "n1", containers: [{ name: "a", image: "b" }] } } as never);
    const remove = (options: object) => client.json({ method: "DELETE", path: `/api/v1/namespaces/default/pods/${name}`, body: options });
    await remove(body);
    await remove(body);
    expect((await pods.get(name)).metadata.deletionTimestamp).toMatch(/^2[34]\d\d-\d\d-\d\dT/);
    await remove({ gracePeriodSeconds: 0 });
    await expect(pods.get(name)).rejects.toThrow("not found");
  }
});

test("a collection goes at once, as far as it is chosen; a refusal is the answer", async () => {
  const maps = client.resource(RESOURCES.configMaps, "default");
  const names = Array.from({ length: 50 }, (_, i) => `many-${i}`);
  for (const name of names) await maps.create({ metadata: { name, labels: { many: "yes" } } });
  await maps.create({ metadata: { name: "other" } });
  const remove = (body: object) => client.json({ method: "DELETE", path: `${MAPS}?labelSelector=many`, body });
  await expect(remove({ preconditions: { uid: "another" } })).rejects.toThrow("the UID in the precondition");
  const { items } = (await remove({})) as { readonly items: readonly { readonly metadata: { readonly name: string } }[] };
  expect(items.map((item) => item.metadata.name).sort()).toEqual([...names].sort());
  expect((await maps.list()).items.map((item) => item.metadata.name)).toEqual(["other"]);
});
