// Tier change: it is too slow for the quick tier.
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type CachedObject, Cacher, type Encoded, ObjectStore } from "../../../../src/control-plane/apiserver/storage/index.ts";
import { InformerFactory } from "../../../../src/kube/client/index.ts";
import type { KubeObject } from "../../../../src/kube/meta/index.ts";
import { utf8, utf8Text } from "../../../../src/lib/base/index.ts";
import { SILENT } from "../../../../src/lib/host/index.ts";
import { createNodeClock, createNodeRandom } from "../../../../src/lib/host/node/index.ts";
import { type MemoryMember, openInMemory } from "../../../../src/master/memory/index.ts";
import { type ApiObject, RESOURCES, startCluster } from "../../../../src/testing/cluster/index.ts";
import { MINIMAL_OBJECTS, minimalName } from "../../../kit/minimal-objects.ts";
import { until } from "../../../kit/until.ts";

const clock = createNodeClock();

describe("an object that was written in this process", () => {
  const PREFIX = "/registry/configmaps/";
  const KEY = `${PREFIX}a`;
  let member: MemoryMember;
  let store: ObjectStore;
  let cacher: Cacher;
  let decoded = 0;
  const seen: KubeObject[] = [];
  const decode = (value: Uint8Array): KubeObject => {
    decoded++;
    return JSON.parse(utf8Text(value)) as KubeObject;
  };
  const encoded = (data: object): Encoded => {
    const object = { kind: "ConfigMap", apiVersion: "v1", metadata: { name: "a" }, data } as KubeObject;
    return { value: utf8(JSON.stringify(object)), object, decode };
  };
  const create = (it: Encoded, value = it.value) => store.create(KEY, value, { encoded: it });
  const reached = async (written: Awaited<ReturnType<typeof create>>): Promise<void> =>
    expect(await cacher.waitFor(written.kind === "ok" ? written.revision : 0, 60_000)).toBe(true);

  beforeEach(async () => {
    decoded = 0;
    seen.length = 0;
    member = await openInMemory();
    store = new ObjectStore(member.api, clock);
    cacher = new Cacher(store, clock, SILENT);
    await cacher.start();
    cacher.subscribe(PREFIX, { change: ({ object }) => void seen.push((object as CachedObject).object(decode)), broken: () => {} });
  });
  afterEach(async () => {
    cacher.stop();
    await member.stop();
  });

  test("is in the cache as it was written, with its revision, and nobody can change it", async () => {
    const written = encoded({ x: "1" });
    const answer = await create(written);
    await reached(answer);
    const revision = answer.kind === "ok" ? String(answer.revision) : "";
    expect(seen).toStrictEqual([{ ...written.object, metadata: { name: "a", resourceVersion: revision } }]);
    expect(seen[0]?.["data"]).toBe(written.object["data"]);
    expect(Object.isFrozen(written.object["data"])).toBe(true);
  });
  test("counts only for its own bytes: those of another are read", async () => {
    store.handover.offer(KEY, encoded({ x: "mine" }));
    await reached(await store.create(KEY, encoded({ x: "other" }).value));
    expect(seen.map((o) => o["data"])).toEqual([{ x: "other" }]);
    expect(decoded).toBe(1);
  });
  test("is forgotten when the write is lost", async () => {
    await reached(await create(encoded({ x: "1" })));
    const late = encoded({ x: "2" });
    expect((await create(late)).kind).toBe("lost");
    expect(store.handover.take(KEY, late.value)).toBeUndefined();
  });
  test.each([
    ["a key without a value", { x: undefined }],
    ["a number that JSON does not know", { x: Number.NaN }],
    ["more digits than a number has", { x: 2 ** 60 }],
    ["an object that says itself what its JSON is", { x: new Date(0) }],
  ])("is read from its bytes where these say something else: %s", async (_, data) => {
    const it = encoded(data);
    await reached(await create(it));
    expect(seen[0]?.["data"]).toStrictEqual(JSON.parse(JSON.stringify(data)));
  });
});

test("informers of this process have what a client reads from bytes, of every kind", async () => {
  const cluster = await startCluster();
  const { client } = cluster;
  const informers = new InformerFactory({ client, clock, random: createNodeRandom(), log: SILENT });
  try {
    const kinds = Object.values(RESOURCES).filter((of) => MINIMAL_OBJECTS[`${of.group}/${of.kind}`] !== undefined);
    for (const of of kinds) informers.of(of);
    informers.start();
    await informers.synced();
    await client.resource(RESOURCES.serviceAccounts, "default").create({ metadata: { name: "default" } });
    for (const [i, of] of kinds.entries()) {
      const groupKind = `${of.group}/${of.kind}`;
      const resource = client.resource<ApiObject>(of, of.namespaced ? "default" : "");
      const name = minimalName(groupKind, `least-${i}`);
      await resource.create({ metadata: { name }, ...MINIMAL_OBJECTS[groupKind] });
      await resource.patch(name, "merge", { metadata: { labels: { changed: "yes" } } });
      // Read each time: the server itself writes the status of some kinds meanwhile.
      const [held, read] = await until(groupKind, async () => {
        const both = [informers.of(of).lister.named(of.namespaced ? "default" : "", name), await resource.get(name)] as const;
        return both[0]?.metadata.resourceVersion === both[1].metadata.resourceVersion && both;
      });
      expect(held).toStrictEqual(read);
    }
    expect(kinds.length).toBeGreaterThan(30);
  } finally {
    await informers.stop();
    await cluster.stop();
  }
});
