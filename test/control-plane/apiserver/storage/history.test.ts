import { randomUUID } from "node:crypto";
import { expect, test, vi } from "vitest";
import { COMPLETE } from "../../../../src/control-plane/apiserver/storage/codec.ts";
import { History } from "../../../../src/control-plane/apiserver/storage/history.ts";
import { CachedObject } from "../../../../src/control-plane/apiserver/storage/index.ts";
import { UNKNOWN } from "../../../../src/control-plane/apiserver/storage/indexed-fields.ts";
import {
  HISTORY_BYTES_MAX,
  HISTORY_CHANGES_MAX,
  NEWS_CHANGES_MAX,
  NEWS_MS_MIN,
} from "../../../../src/control-plane/apiserver/storage/limits.ts";
import { utf8 } from "../../../../src/lib/base/index.ts";

/** How often it is encoded when two ask for the same. */
function encodings(object: CachedObject): number {
  let made = 0;
  for (let i = 0; i < 2; i++) object.memo("json", () => ++made);
  return made;
}
test.each([
  ["small ones by their number", 10, NEWS_CHANGES_MAX],
  ["large ones by their bytes", HISTORY_BYTES_MAX / 4, 5],
])("what is encoded is shared while it is news, %s", (_name, size, later) => {
  const history = new History(0, () => 0);
  const value = Buffer.alloc(size);
  const objects = Array.from({ length: later + 1 }, (_, i) => new CachedObject({ key: `k${i}`, value, revision: i + 1 }));
  const push = (object: CachedObject): void =>
    history.push({ key: object.key, revision: object.revision, object, previous: undefined }, "k");
  const [first, ...others] = objects as [CachedObject, ...CachedObject[]];
  push(first);
  expect(encodings(first)).toBe(1);
  for (const other of others) push(other);
  expect(encodings(first)).toBe(2);
  expect(encodings(others.at(-1) as CachedObject)).toBe(1);
});

test("returning watchers share one pass over the history, and get what had, has or may have their value", () => {
  const history = new History(0, () => 0);
  const nodeOf = (revision: number) => (revision % 50 === 0 ? UNKNOWN : revision % 11 === 0 ? undefined : `n${revision % 7}`);
  const field = { id: "node", read: vi.fn(({ revision }: CachedObject) => nodeOf(revision)) };
  const value = Buffer.alloc(HISTORY_BYTES_MAX / 200);
  const at = (revision: number) => new CachedObject({ key: "k/a", value, revision });
  // The history holds about 200 of these changes, so its array is cut several times.
  for (let newest = 150; newest <= 750; newest += 150) {
    for (let revision = newest - 149; revision <= newest; revision++)
      history.push({ key: "k/a", revision, object: at(revision), previous: at(revision - 1) }, "k/");
    field.read.mockClear();
    for (let behind = 1; behind < 150; behind++) {
      const node = `n${behind % 7}`;
      const missed = history.after(newest - behind, "k/", "k/") ?? [];
      const expected = missed.filter(({ revision }) => [nodeOf(revision), nodeOf(revision - 1)].some((n) => n === node || n === UNKNOWN));
      const selected = history.after(newest - behind, "k/", "k/", { field, value: node });
      expect(selected?.map(({ revision }) => revision)).toEqual(expected.map(({ revision }) => revision));
    }
    expect(field.read.mock.calls.length).toBeLessThan(500);
  }
});

test("a resource that changes all the time does not cost watches of others their place", () => {
  const history = new History(5, () => 0);
  const push = (resource: string, revision: number): void => {
    const object = new CachedObject({ key: `${resource}ns/${revision}`, value: Buffer.alloc(10), revision });
    history.push({ key: object.key, revision, object, previous: undefined }, resource);
  };
  for (let revision = 10; revision < 20; revision++) push("quiet/", revision);
  for (let i = 0; i < HISTORY_CHANGES_MAX * 2; i++) push("busy/", 20 + i);
  expect(history.after(14, "quiet/", "quiet/")?.map((c) => c.revision)).toEqual([15, 16, 17, 18, 19]);
  expect(history.after(14, "quiet/ns/17", "quiet/")?.map((c) => c.revision)).toEqual([17]);
  expect(history.after(5, "never/", "never/")).toEqual([]);
  expect(history.after(4, "never/", "never/")).toBeUndefined();
  expect(history.after(20, "busy/", "busy/")).toBeUndefined();
  const { length } = history.after(history.since("busy/"), "busy/", "busy/") ?? [];
  expect(length).toBe(HISTORY_CHANGES_MAX - 10);
});

test("versions that were replaced take little once their change is no news, and say the same", () => {
  const clock = { ms: 0 };
  const history = new History(0, () => clock.ms);
  const at = (revision: number): CachedObject => {
    const metadata = { name: "web", uid: randomUUID(), labels: { app: "web", revision: String(revision) } };
    const pod = { apiVersion: "v1", kind: "Pod", metadata, spec: { containers: [{ name: "web", image: "example/web" }] } };
    const value = utf8(`${JSON.stringify(pod)}${COMPLETE}`);
    return new CachedObject({ key: "pods/default/web", value, revision });
  };
  const versions = Array.from({ length: NEWS_CHANGES_MAX + 3 }, (_, i) => at(i + 1));
  const values = versions.map((version) => Buffer.from(version.value));
  let previous: CachedObject | undefined;
  for (const object of versions) {
    clock.ms += NEWS_MS_MIN;
    history.push({ key: object.key, revision: object.revision, object, previous }, "pods/");
    previous = object;
  }
  expect(versions.map((version) => Buffer.from(version.value))).toEqual(values);
  // Bytes that are kept are the same each time; packed ones are made anew. The change that replaced the second version is still news.
  const kept = versions.map((version) => Object.is(version.value, version.value));
  expect(kept.indexOf(true)).toBe(2);
  expect(kept.lastIndexOf(false)).toBe(1);
});

test("deleted objects count against the limit of bytes", () => {
  const history = new History(0, () => 0);
  const value = Buffer.alloc(HISTORY_BYTES_MAX / 4);
  for (let revision = 1; revision <= 10; revision++)
    history.push({ key: "k", revision, object: undefined, previous: new CachedObject({ key: "k", value, revision }) }, "k");
  expect(history.since("k")).toBe(7);
});
