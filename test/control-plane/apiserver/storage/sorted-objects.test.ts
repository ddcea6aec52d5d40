import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { CachedObject } from "../../../../src/control-plane/apiserver/storage/cached-object.ts";
import { SORTED_RUN_MAX } from "../../../../src/control-plane/apiserver/storage/limits.ts";
import { SortedObjects } from "../../../../src/control-plane/apiserver/storage/sorted-objects.ts";
import { property } from "../../../kit/property.ts";

const object = (key: string): CachedObject => new CachedObject({ key, value: new Uint8Array(0), revision: 1 });
const keysBelow = (objects: SortedObjects, prefix: string, from?: string): string[] => [...objects.below(prefix, from)].map((o) => o.key);

const key = fc.stringMatching(/^[ab]\/[a-d]{1,3}$/);
const step = fc.oneof(fc.record({ set: key }), fc.record({ delete: key }));

describe("objects in key order", () => {
  property([fc.array(step, { maxLength: 200 }), key])("are those of a sorted array, from any key on", (steps, from) => {
    const objects = new SortedObjects();
    const model = new Set<string>();
    for (const s of steps) {
      if ("set" in s) {
        objects.set(object(s.set));
        model.add(s.set);
      } else {
        objects.delete(s.delete);
        model.delete(s.delete);
      }
    }
    const sorted = [...model].sort();
    expect(objects.isEmpty).toBe(model.size === 0);
    for (const prefix of ["", "a/", "b/", "b/c"]) {
      expect(keysBelow(objects, prefix)).toEqual(sorted.filter((k) => k.startsWith(prefix)));
      expect(keysBelow(objects, prefix, from)).toEqual(sorted.filter((k) => k.startsWith(prefix) && k >= from));
      if (prefix === "") continue;
      const snapshot = objects.snapshot(prefix, from);
      const keys = keysBelow(objects, prefix, from);
      expect([snapshot.count, [...snapshot.objects].map((o) => o.key)]).toEqual([keys.length, keys]);
    }
  });

  test.each([
    ["growing", (i: number) => i],
    ["shrinking", (i: number) => 99_999 - i],
    ["mixed", (i: number) => (i * 7_919) % 100_000],
  ])("%s keys over many runs stay whole, and go again", (_name, number) => {
    const objects = new SortedObjects();
    const keys = Array.from({ length: SORTED_RUN_MAX * 5 }, (_, i) => `/k/${String(number(i)).padStart(5, "0")}`);
    for (const k of keys) objects.set(object(k));
    expect(keysBelow(objects, "/k/")).toEqual([...keys].sort());
    objects.set(object("/l/other"));
    const middle = [...keys].sort()[SORTED_RUN_MAX * 2 + 7];
    expect([objects.snapshot("/k/").count, objects.snapshot("/k/", middle).count]).toEqual([keys.length, SORTED_RUN_MAX * 3 - 7]);
    expect(keysBelow(objects, "/k/", middle)).toHaveLength(SORTED_RUN_MAX * 3 - 7);
    const earlier = objects.snapshot("/k/");
    for (const k of keys) objects.set(object(`${k}-more`));
    for (const k of [...keys, ...keys.map((k) => `${k}-more`), "/l/other"]) objects.delete(k);
    expect([objects.isEmpty, keysBelow(objects, "")]).toEqual([true, []]);
    expect([...earlier.objects].map((o) => o.key)).toEqual([...keys].sort());
  });
});
