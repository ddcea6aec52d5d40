import { describe, expect, test } from "vitest";
import { changeOf, differences, type Value } from "../../../src/dashboard/server/history/index.ts";

describe("differences", () => {
  const rows: readonly (readonly [string, Value, Value, readonly string[]])[] = [
    ["nothing", { a: [1, { b: 2 }] }, { a: [1, { b: 2 }] }, []],
    ["a number", { spec: { replicas: 1 } }, { spec: { replicas: 3 } }, ["spec.replicas: 1 -> 3"]],
    ["a field that is new, and one that is gone", { a: 1 }, { b: 2 }, ["b: undefined -> 2", "a: 1 -> undefined"]],
    ["null is a value", { a: null }, {}, ["a: null -> undefined"]],
    [
      "a container put in front of another",
      { containers: [{ name: "web", image: "a" }] },
      { containers: [{ name: "side" }, { name: "web", image: "b" }] },
      ['containers[side]: undefined -> {"name":"side"}', 'containers[web].image: "a" -> "b"'],
    ],
    ["a list of texts", { args: ["a", "b"] }, { args: ["a"] }, ['args[1]: "b" -> undefined']],
    ["another shape", { a: [1] }, { a: { b: 1 } }, ['a: [1] -> {"b":1}']],
    ["bookkeeping", { metadata: { resourceVersion: "1", generation: 1 } }, { metadata: { resourceVersion: "2", generation: 2 } }, []],
  ];
  test.each(rows)("%s", (_what, before, after, expected) => {
    const told = differences(before, after).map((d) => `${d.path}: ${JSON.stringify(d.before)} -> ${JSON.stringify(d.after)}`);
    expect(told).toEqual(expected);
  });
  test("there are never more than asked for", () => {
    const after = Object.fromEntries(Array.from({ length: 50 }, (_, i) => [`k${i}`, i]));
    expect(differences({}, after, 7)).toHaveLength(7);
  });
});

describe("a write", () => {
  const at = (second: number) => `2026-01-01T00:00:0${second}Z`;
  const entry = (manager: string, second: number, ...labels: string[]) => ({
    manager,
    operation: "Update",
    time: at(second),
    fieldsV1: { "f:metadata": { "f:labels": Object.fromEntries(labels.map((label) => [`f:${label}`, {}])) } },
  });
  const pod = (managedFields: Value[], spec: Value = {}): Value => ({
    kind: "Pod",
    apiVersion: "v1",
    metadata: { name: "a", namespace: "default", creationTimestamp: at(0), managedFields },
    spec,
  });
  const [ann, bob] = [entry("ann", 1, "a"), entry("bob", 2, "b")];

  test.each([
    ["adds a field", [ann], [ann, bob], "bob", 2],
    ["changes its field again", [ann, bob], [entry("ann", 3, "a"), bob], "ann", 3],
    ["adds a field within the same second", [ann, bob], [entry("ann", 1, "a", "c"), bob], "ann", 1],
    ["takes a field over", [entry("ann", 1, "a", "b")], [ann, bob], "bob", 2],
    ["removes another manager's field", [entry("ann", 1, "a", "c"), bob], [ann, bob], "", undefined],
    ["removes a manager's last field", [ann, bob], [bob], "", undefined],
    ["changes no entry, as a binding does", [ann], [ann], "", undefined],
  ])("that %s has only the author and time that its managed fields prove", (_, before, after, by, second) => {
    const atMs = second === undefined ? 0 : Date.parse(at(second));
    expect(changeOf(7, pod(before), pod(after, { nodeName: "n1" }))).toMatchObject({ revision: 7, how: "changed", kind: "Pod", by, atMs });
  });
  test("is a creation or a deletion where one side is missing, and nothing where the store has no object", () => {
    expect(changeOf(9, undefined, pod([ann]))).toMatchObject({ how: "created", by: "ann" });
    expect(changeOf(9, pod([ann]), undefined)).toMatchObject({ how: "deleted", name: "a", atMs: 0, by: "" });
    expect(changeOf(9, undefined, 5)).toBeUndefined();
  });
});
