import { expect, test } from "vitest";
import type { JsonObject, KubeObject } from "../../../src/kube/meta/index.ts";
import { OUTLINES_MAX } from "../../../src/kube/patch/limits.ts";
import { Outlines } from "../../../src/kube/patch/outlines.ts";
import { decoded, ownersOf, POD, update } from "./kinds.ts";

const object = (): JsonObject => ({ name: "a", empty: "", count: 1, list: [{ name: "c" }], inner: { a: "1", gone: undefined as never } });

/** Whether what was made for `object()` is taken for `other` too. */
function isAlike(other: JsonObject): boolean {
  const outlines = new Outlines<string>();
  outlines.of(object(), () => "first");
  return outlines.of(other, () => "another") === "first";
}

test("what a text says makes no difference outside of lists", () => {
  expect(isAlike({ ...object(), name: "b" })).toBe(true);
  expect(isAlike({ ...object(), inner: { a: "2" } })).toBe(true);
});
test("anything else does", () => {
  const others: JsonObject[] = [
    { ...object(), name: "" },
    { ...object(), empty: "x" },
    { ...object(), count: 0 },
    { ...object(), name: null },
    { ...object(), name: {} },
    { ...object(), list: [{ name: "d" }] },
    { ...object(), list: [{ name: "c" }, { name: "d" }] },
    { ...object(), list: { name: "c" } },
    { ...object(), inner: {} },
    { ...object(), inner: { b: "1" } },
    { ...object(), inner: { a: "1", b: "1" } },
    { ...object(), more: "1" },
    { ...object(), inner: JSON.parse('{"__proto__":{}}') as JsonObject },
  ];
  for (const other of others) expect(isAlike(other), JSON.stringify(other)).toBe(false);
});
test("an object may be changed after it was seen, and is forgotten behind others", () => {
  const outlines = new Outlines<number>();
  const first = object();
  outlines.of(first, () => 1);
  (first["inner"] as JsonObject)["b"] = "1";
  expect(outlines.of(object(), () => 2)).toBe(1);
  for (let i = 0; i < OUTLINES_MAX; i++) outlines.of({ [`k${i}`]: 1 }, () => i);
  expect(outlines.of(object(), () => 2)).toBe(2);
});
test("pods of one template have the same owned fields; one with another container has its own", () => {
  const pod = (name: string, container: string): KubeObject =>
    decoded(POD, { metadata: { name, labels: { app: name } }, spec: { containers: [{ name: container, image: name }] } });
  const [a, b, c] = [pod("a", "c"), pod("b", "c"), pod("a", "d")].map((p) => update(POD, undefined, p));
  expect(ownersOf(c as KubeObject)).not.toEqual(ownersOf(a as KubeObject));
  expect(JSON.stringify(ownersOf(c as KubeObject))).toContain('k:{\\"name\\":\\"d\\"}');
  // The image is in a list: it is worked out anew, and comes to the same.
  expect(ownersOf(b as KubeObject)).toEqual(ownersOf(a as KubeObject));
});
