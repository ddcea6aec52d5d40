import { expect, test } from "vitest";
import type { Json, JsonObject } from "../../../src/kube/meta/index.ts";
import { applyJsonPatch, withConfiguration } from "../../../src/kube/patch/index.ts";
import { kindSchema, NESTING_MAX, parseJsonText } from "../../../src/kube/schema/index.ts";

function nested(depth: number): JsonObject {
  let value: JsonObject = {};
  for (let level = 0; level < depth; level++) value = { a: value };
  return value;
}
const pointer = (steps: number): string => "/a".repeat(steps);
const TOO_DEEP = "nested deeper than 1000 levels";

test("a JSON patch may give what a body may be, and not one level more", () => {
  const add = (depth: number): Json => applyJsonPatch(nested(500), [{ op: "add", path: pointer(500), value: nested(depth - 500) }]);
  expect(() => parseJsonText(JSON.stringify(add(NESTING_MAX)))).not.toThrow();
  expect(() => parseJsonText(JSON.stringify(nested(NESTING_MAX + 1)))).toThrow("exceeded max depth");
  expect(() => add(NESTING_MAX + 1)).toThrow(TOO_DEEP);
});

const stacked = Array.from({ length: 30 }, (_, i) => ({ op: "add", path: pointer(1 + 900 * i), value: nested(900) }));
test.each<[string, Json]>([
  ["additions within each other", stacked],
  ["a copy of such additions", [...stacked, { op: "copy", from: "/a", path: "/b" }]],
  ["a copy into itself", [{ op: "copy", from: "/a", path: pointer(600) }]],
  [
    "a move",
    [
      { op: "add", path: "/b", value: nested(600) },
      { op: "move", from: "/b", path: pointer(600) },
    ],
  ],
  ["a webhook's deep value", [{ op: "replace", path: "/a", value: nested(100_000) }]],
])("%s is refused without overflowing the stack", (_, patch) => {
  expect(() => applyJsonPatch(nested(600), patch)).toThrow(TOO_DEEP);
});

test("an object that is too deep already can be patched, but not deepened", () => {
  expect(() => applyJsonPatch(nested(1_400), [{ op: "add", path: "/b", value: 1 }])).not.toThrow();
  expect(() => applyJsonPatch(nested(1_400), [{ op: "add", path: pointer(1_401), value: {} }])).toThrow(TOO_DEEP);
});

test("a policy's apply configuration is limited too", () => {
  const kind = kindSchema({ group: "", version: "v1", kind: "ConfigMap" });
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: {} };
  expect(() => kind && withConfiguration(kind, object, nested(NESTING_MAX + 1))).toThrow(TOO_DEEP);
});
