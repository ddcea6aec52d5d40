import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Cacher, ConsistencyChecker, ObjectStore } from "../../../../src/control-plane/apiserver/storage/index.ts";
import { CONSISTENCY_EVERY_MS, CONSISTENCY_FIRST_MS } from "../../../../src/control-plane/apiserver/storage/limits.ts";
import { familiesText, utf8, utf8Text } from "../../../../src/lib/base/index.ts";
import { type Clock, SILENT } from "../../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { type MemoryMember, openInMemory } from "../../../../src/master/memory/index.ts";
import { putRequest } from "../../../../src/store/etcd/api/index.ts";
import { ManualClock } from "../../../kube/client/manual-clock.ts";

const [MAPS, SECRETS] = ["/registry/configmaps/", "/registry/secrets/"];
const clock = createNodeClock();
let member: MemoryMember;
let store: ObjectStore;
let cacher: Cacher;
let checker: ConsistencyChecker;
let isLosing: boolean;
let errors: object[];

const checkerOn = (own: Clock) =>
  new ConsistencyChecker({
    cacher,
    store,
    clock: own,
    log: { ...SILENT, debug: () => {}, warn: () => {}, error: (_text, fields) => errors.push(fields ?? {}) },
    resources: () => [MAPS, SECRETS].map((prefix) => ({ group: "", resource: prefix.split("/")[2] ?? "", prefix })),
  });

beforeEach(async () => {
  member = await openInMemory();
  [isLosing, errors] = [false, []];
  const watch = member.api.watch.bind(member.api);
  member.api.watch = (context, sink) =>
    watch(context, { closed: (e) => sink.closed(e), deliver: (r) => sink.deliver(isLosing ? { ...r, events: [] } : r) });
  store = new ObjectStore(member.api, clock);
  cacher = new Cacher(store, clock, SILENT, { unknown: (value) => (utf8Text(value) === "old" ? "v0" : undefined) });
  checker = checkerOn(clock);
  await cacher.start();
});
afterEach(async () => {
  checker.stop();
  cacher.stop();
  await member.stop();
});

const put = async (key: string, value = "{}") => {
  await member.api.put({}, putRequest({ key: utf8(key), value: utf8(value) }));
  await cacher.current();
};
const remove = async (key: string) => {
  await member.api.deleteRange({}, { kind: "deleteRange", key: utf8(key), rangeEnd: new Uint8Array(), prevKv: false });
  await cacher.current();
};
async function unnoticed(change: () => Promise<unknown>) {
  isLosing = true;
  await change();
  isLosing = false;
}
const pairs = (items: Iterable<{ key: string; revision: number }>) => [...items].map(({ key, revision }) => `${key}@${revision}`).sort();
const expectEqual = async () => expect(pairs(cacher.below(MAPS))).toEqual(pairs((await store.page(MAPS, { limit: 0 })).items));
const counted = () =>
  [...familiesText(checker.families()).matchAll(/resource="(\w+)",status="(\w+)"\} (\d+)/g)].map((m) => m.slice(1).join(" "));

test.for([
  ["a creation", () => put(`${MAPS}new`)],
  ["an update", () => put(`${MAPS}a`, "{ }")],
  ["a deletion", () => remove(`${MAPS}a`)],
] as const)("%s that the cache has missed is logged, counted and repaired, and other resources are left alone", async ([, change]) => {
  for (const key of [`${MAPS}a`, `${MAPS}b`, `${SECRETS}s`]) await put(key);
  const before = cacher.revision;
  await unnoticed(change);
  const ended: string[] = [];
  for (const prefix of [MAPS, SECRETS])
    cacher.subscribe(prefix, { change: () => {}, broken: () => ended.push("broken"), invalidated: () => ended.push(prefix) });
  await checker.check();
  await expectEqual();
  expect(errors).toEqual([expect.objectContaining({ resource: MAPS, objects: 1 })]);
  expect([ended, cacher.changesAfter(before, MAPS), cacher.changesAfter(before, SECRETS)]).toEqual([[MAPS], undefined, []]);
  await checker.check();
  expect(counted().sort()).toEqual(["configmaps failure 1", "configmaps success 1", "secrets success 2"]);
});

test("a resource that the cache lacks entirely is found", async () => {
  await unnoticed(() => put(`${MAPS}only`));
  await checker.check();
  expect(cacher.get(`${MAPS}only`)).toBeDefined();
});

test("writes during a check are no difference, and a reload does not undo them", async () => {
  await Promise.all(Array.from({ length: 300 }, (_, i) => put(`${MAPS}${i}`)));
  const page = store.page.bind(store);
  let round = 0;
  const reads = vi.spyOn(store, "page").mockImplementation(async (...args) => {
    const read = await page(...args);
    round++;
    await Promise.all([put(`${MAPS}${round}`, "{ }"), remove(`${MAPS}${299 - round}`), put(`${MAPS}${round}-new`)]);
    return read;
  });
  await checker.check();
  expect(errors).toEqual([]);
  expect(reads.mock.calls.map(([, { keysOnly }]) => keysOnly)).not.toContain(false);
  await unnoticed(() => remove(`${MAPS}150`));
  await checker.check();
  reads.mockRestore();
  expect(errors).toHaveLength(1);
  await expectEqual();
});

test("unreadable versions, keys of no resource and names that sort differently as bytes are no difference", async () => {
  await put(`${MAPS}rewritten`);
  for (const key of [`${MAPS}rewritten`, `${MAPS}old`]) await put(key, "old");
  for (const key of ["/registry/plain", `${MAPS}\uff21`, ...Array.from({ length: 40 }, (_, i) => `${MAPS}\u{1f600}${i}`)]) await put(key);
  await checker.check();
  expect([errors, counted()]).toEqual([[], ["configmaps success 1", "secrets success 1"]]);
});

test("a failed read counts as an error, and leaves the cache alone", async () => {
  await put(`${MAPS}a`);
  vi.spyOn(store, "page").mockRejectedValue(new Error("the store is away"));
  await checker.check();
  expect([errors, counted(), cacher.size]).toEqual([[], ["configmaps error 1", "secrets error 1"], 1]);
});

test("the first check comes soon after the start, and the others at the interval", async () => {
  const manual = new ManualClock();
  checker = checkerOn(manual);
  const check = vi.spyOn(checker, "check").mockResolvedValue();
  checker.start();
  await manual.advance(CONSISTENCY_FIRST_MS);
  await manual.advance(CONSISTENCY_EVERY_MS);
  checker.stop();
  await manual.advance(CONSISTENCY_EVERY_MS);
  expect(check).toHaveBeenCalledTimes(2);
});
