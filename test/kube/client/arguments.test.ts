// A missing, empty or misspelt argument never makes a call delete or overwrite more than its caller meant.
import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES } from "../../../src/library/entries/client.ts";
import { open } from "../../../src/library/entries/kv.ts";
import { startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";

let cluster: TestCluster;
const secretsIn = (namespace: string) => cluster.client.resource(RESOURCES.secrets, namespace);
const state = async () => [(await secretsIn("team").list()).items, await cluster.client.resource(RESOURCES.namespaces).get("team")];
beforeAll(async () => {
  cluster = await startCluster();
  await cluster.client.resource(RESOURCES.namespaces).create({ metadata: { name: "team" } });
  for (const name of ["a", "b"]) await secretsIn("team").create({ metadata: { name, labels: { name } } });
});
afterAll(() => cluster.stop());

const changed = { metadata: { name: "a", labels: { changed: "yes" } } };
/** The arguments are wrong on purpose, as a JavaScript caller may pass them. */
const CALLS: readonly (readonly [method: string, args: readonly unknown[], message: string])[] = [
  ...["", undefined, null, "/", "//", ".", "..", {}, 0].map((name) => ["delete", [name], "is not the name of a Secret"] as const),
  ["get", [""], "is not the name"],
  ["patch", ["", "merge", changed], "is not the name"],
  ["subresource", ["DELETE", "", ""], "is not the name"],
  ["subresource", ["DELETE", "a", ""], "the subresource is missing"],
  ["subresource", ["DELETE", "a"], "the subresource is missing"],
  ["delete", ["a", { dryrun: true }], 'no field "dryrun"'],
  ["delete", ["a", { precondition: { uid: "x" } }], 'no field "precondition"'],
  ["delete", ["a", { preconditions: { UID: "x" } }], 'no field "UID"'],
  ["delete", ["a", "team"], "must be an object"],
  ["deleteCollection", [{ labelselector: "name=a" }], 'no field "labelselector"'],
  ["deleteCollection", ["name=a"], "must be an object"],
  ["deleteCollection", [null], "must be an object"],
  ["deleteCollection", [[]], "must be an object"],
  ["deleteCollection", [{ labelSelector: undefined }], "must be a selector"],
  ["deleteCollection", [{ labelSelector: " " }], "must be a selector"],
  ["deleteCollection", [{ fieldSelector: "" }], "must be a selector"],
  ["deleteCollection", [{}, { labelSelector: "name=a" }], 'no field "labelSelector"'],
  ["create", [{ metadata: { name: "c" } }, { dryrun: true }], 'no field "dryrun"'],
  ["update", [changed, { dry_run: true }], 'no field "dry_run"'],
  ["patch", ["a", "merge", changed, { DryRun: true }], 'no field "DryRun"'],
];

test.each(CALLS)("%s with %j is refused", async (method, args, message) => {
  const before = await state();
  const secrets = secretsIn("team");
  await expect(Reflect.apply(Reflect.get(secrets, method), secrets, args)).rejects.toThrow(message);
  expect(await state()).toEqual(before);
});

test.each(["team?", "team/", "team#"])("the namespace %j does not shorten the path", async (namespace) => {
  const before = await state();
  await expect(secretsIn(namespace).delete("a")).rejects.toThrow();
  expect(await state()).toEqual(before);
});

test("a selector deletes only what it selects", async () => {
  await secretsIn("team").deleteCollection({ labelSelector: "name=b" });
  expect((await secretsIn("team").list()).items.map(({ metadata }) => metadata.name)).toEqual(["a"]);
});

test("trimast/kv refuses to delete an empty prefix", async () => {
  await using kv = await open();
  await kv.put("a", "1");
  await expect(kv.delete("", { prefix: true })).rejects.toThrow("delete: key");
  expect(await kv.list("")).toHaveLength(1);
});
