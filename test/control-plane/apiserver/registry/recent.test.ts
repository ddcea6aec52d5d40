// Tier change: it is too slow for the quick tier.
import { beforeEach, describe, expect, test } from "vitest";
import { deleteObject, keyOf, Registry, storedObject, type Target } from "../../../../src/control-plane/apiserver/registry/index.ts";
import { builtinRows, type ResourceRow, type ServedVersion } from "../../../../src/control-plane/apiserver/resources/index.ts";
import { CachedObject, ObjectStore } from "../../../../src/control-plane/apiserver/storage/index.ts";
import type { KubeObject } from "../../../../src/kube/meta/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { ModelApi } from "../../../conformance/model-api.ts";
import { writer } from "./writer.ts";

/** Writes that begin with what the cache shows, which may be a moment old. */

const row = builtinRows.find((r) => r.resource === "configmaps") as ResourceRow;
const target: Target = { row, version: row.versions[0] as ServedVersion, namespace: "default", name: "a", part: undefined };
const map = (data: Record<string, string>): KubeObject => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data });
const withData = (data: Record<string, string>) => (live: KubeObject | undefined) => ({ ...(live as KubeObject), data });
/** PUT and POST without their HTTP. */
const update = (registry: Registry, merge: (live: KubeObject | undefined) => KubeObject) =>
  registry.write(target, { on: "object", merge }, writer);
const create = (registry: Registry, object: KubeObject) => registry.write(target, { on: "nothing", merge: () => object }, writer);

let store: ObjectStore;
let fresh: Registry;
let stale: Registry;
let reads: number;
/** What the cache shows. */
let shown: CachedObject | undefined;
const remember = async (): Promise<void> => {
  const { found } = await store.get(keyOf(target));
  shown = found && new CachedObject(found);
};
const dataNow = async (): Promise<unknown> => (await fresh.get(target))["data"];

beforeEach(async () => {
  store = new ObjectStore(ModelApi.open(), createNodeClock());
  fresh = new Registry(store);
  const counted = Object.assign(Object.create(store) as ObjectStore, {
    get: (key: string) => {
      reads++;
      return store.get(key);
    },
    create: store.create.bind(store),
    update: store.update.bind(store),
    delete: store.delete.bind(store),
  });
  stale = new Registry(counted, { recent: () => shown });
  await create(fresh, map({ v: "1" }));
  await remember();
  reads = 0;
});

describe("a write that begins with the cache", () => {
  test("reads nothing when nobody was faster", async () => {
    await update(stale, withData({ v: "2" }));
    expect([await dataNow(), reads]).toEqual([{ v: "2" }, 0]);
  });

  test("sees what somebody else wrote meanwhile, and loses nothing of it", async () => {
    await update(fresh, withData({ other: "x" }));
    const add = (live: KubeObject | undefined): KubeObject => {
      const now = live as KubeObject & { readonly data: Record<string, string> };
      return { ...now, data: { ...now.data, mine: "y" } };
    };
    await update(stale, add);
    expect(await dataNow()).toEqual({ other: "x", mine: "y" });
  });

  test("refuses for a reason that no longer holds only after a look", async () => {
    await update(fresh, withData({ open: "yes" }));
    const onlyOpen = (live: KubeObject | undefined): KubeObject => {
      const now = live as KubeObject & { readonly data: Record<string, string> };
      if (now.data["open"] !== "yes") throw new Error("closed");
      return { ...now, data: { done: "yes" } };
    };
    await update(stale, onlyOpen);
    expect(await dataNow()).toEqual({ done: "yes" });
    await remember();
    await expect(update(stale, onlyOpen)).rejects.toThrow("closed");
  });

  test("is no write only when it changes nothing of what is there now", async () => {
    await update(fresh, withData({ v: "2" }));
    const saved = await update(stale, withData({ v: "1" }));
    expect(await dataNow()).toEqual({ v: "1" });
    await remember();
    const again = await update(stale, withData({ v: "1" }));
    expect(again.object.metadata.resourceVersion).toBe(saved.object.metadata.resourceVersion);
  });

  test("does not bring back what was deleted, and takes what was made anew for what it is", async () => {
    await deleteObject(fresh, target, {}, writer, () => {});
    await expect(update(stale, withData({ v: "2" }))).rejects.toMatchObject({ status: { code: 404 } });
    await expect(deleteObject(stale, target, {}, writer, () => {})).rejects.toMatchObject({ status: { code: 404 } });
    const old = shown?.object((value) => JSON.parse(Buffer.from(value).toString()) as KubeObject).metadata.uid as string;
    await create(fresh, map({ v: "new" }));
    await expect(deleteObject(stale, target, { preconditions: { uid: old } }, writer, () => {})).rejects.toMatchObject({
      status: { code: 409 },
    });
    expect(await dataNow()).toEqual({ v: "new" });
  });

  test("is repeated for as long as others are faster", async () => {
    const FASTER = 300;
    const add = (key: string) => (live: KubeObject | undefined) => {
      const now = live as KubeObject & { readonly data: Record<string, string> };
      return { ...now, data: { ...now.data, [key]: "x" } };
    };
    let tries = 0;
    const late = async (live: KubeObject | undefined): Promise<KubeObject> => {
      if (tries++ < FASTER) await update(fresh, add(`other-${tries}`));
      return add("mine")(live);
    };
    await fresh.write(target, { on: "object", merge: late }, writer);
    expect(Object.keys((await dataNow()) as object)).toHaveLength(FASTER + 2);
  });

  test("leaves what the cache shows as it is", async () => {
    const before = storedObject(target, shown as CachedObject);
    const text = JSON.stringify(before);
    const change = (live: KubeObject | undefined): KubeObject => {
      const now = live as KubeObject & { data: Record<string, string> };
      now.data["v"] = "changed in place";
      return now;
    };
    await update(stale, change);
    expect(JSON.stringify(before)).toBe(text);
    expect(await dataNow()).toEqual({ v: "changed in place" });
  });
});
