import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  changeOf,
  type Difference,
  differences,
  type Fields,
  type ListKeys,
  type Step,
  type Value,
} from "../../../src/dashboard/server/history/index.ts";
import { encodeJson } from "../../../src/lib/base/json/index.ts";
import { RUN_SEED } from "../../kit/seeds.ts";

const listKeys: ListKeys = (path) => (path.at(-1) === "containers" ? ["name"] : path.at(-1) === "ports" ? ["port", "protocol"] : []);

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
    [
      "two containers that change places",
      { containers: [{ name: "a" }, { name: "b" }] },
      { containers: [{ name: "b" }, { name: "a" }] },
      ['containers (order): [{"name":"a"},{"name":"b"}] -> [{"name":"b"},{"name":"a"}]'],
    ],
    [
      "a key that is not unique",
      { containers: [{ name: "a", n: 1 }, { name: "a" }] },
      { containers: [{ name: "a", n: 2 }, { name: "a" }] },
      ["containers[0].n: 1 -> 2"],
    ],
    [
      "a name that the schema does not call a key",
      { subjects: [{ name: "a", ns: "x" }] },
      {
        subjects: [
          { name: "a", ns: "y" },
          { name: "a", ns: "x" },
        ],
      },
      ['subjects[0].ns: "x" -> "y"', 'subjects[1]: undefined -> {"name":"a","ns":"x"}'],
    ],
    ["a field that is only named like bookkeeping", { "metadata.generation": 1 }, {}, ["metadata.generation: 1 -> undefined"]],
    ["a list of texts", { args: ["a", "b"] }, { args: ["a"] }, ['args[1]: "b" -> undefined']],
    ["another shape", { a: [1] }, { a: { b: 1 } }, ['a: [1] -> {"b":1}']],
    ["bookkeeping", { metadata: { resourceVersion: "1", generation: 1 } }, { metadata: { resourceVersion: "2", generation: 2 } }, []],
  ];
  test.each(rows)("%s", (_what, before, after, expected) => {
    const told = differences(before, after, { listKeys }).map(
      (d) => `${d.path}: ${JSON.stringify(d.before)} -> ${JSON.stringify(d.after)}`,
    );
    expect(told).toEqual(expected);
  });
  test("there are never more than asked for", () => {
    const after = Object.fromEntries(Array.from({ length: 50 }, (_, i) => [`k${i}`, i]));
    expect(differences({}, after, { max: 7 })).toHaveLength(7);
  });
});

/** Applies the differences below one place, knowing nothing but them and the older value. */
function apply(value: Value | undefined, changes: readonly Difference[], depth = 0): Value | undefined {
  const here = changes.find(({ steps }) => steps.length === depth);
  if (changes.length === 0) return value;
  if (here !== undefined && !here.isOrder) return here.after;
  const groups = [
    ...Map.groupBy(
      changes.filter((change) => change !== here),
      ({ steps }) => encodeJson(steps[depth]),
    ).values(),
  ];
  const below = groups.map((group) => ({ step: group[0]?.steps[depth] as Step, to: (inner?: Value) => apply(inner, group, depth + 1) }));
  if (!Array.isArray(value)) {
    const fields = new Map<Step, Value | undefined>(Object.entries(value as Fields));
    for (const { step, to } of below) fields.set(step, to(fields.get(step)));
    return Object.fromEntries([...fields].filter(([, inner]) => inner !== undefined));
  }
  const find = (key: Fields): number =>
    value.findIndex((item: Fields) => listKeys(pathOf(changes, depth)).every((name) => item[name] === key[name]));
  const items: (Value | undefined)[] = [...value];
  const added: [number, Value | undefined][] = [];
  for (const { step, to } of below) {
    const at = typeof step === "object" ? find(step.key) : Number(step);
    if (typeof step === "object" && at < 0) added.push([step.at, to()]);
    else items[at] = to(value[at]);
  }
  const kept = here ? (here.after as Fields[]).map((key) => items[find(key)]) : items.filter((item) => item !== undefined);
  for (const [at, item] of added) kept.splice(at, 0, item);
  return kept as Value[];
}
const pathOf = ([first]: readonly Difference[], depth: number): string[] => first?.steps.slice(0, depth).map(String) ?? [];

test("applying the diff of two objects to the first gives the second", async () => {
  // Few names and values make it likely that two objects share some, and that keys repeat.
  const scalar = fc.constantFrom<Value>(1, "1", "a", "b", null, 2n ** 60n);
  const { object } = fc.letrec<{ object: Value; value: Value }>((tie) => {
    const item = fc.record(
      { name: fc.constantFrom("a", "b", "c", 1, "1"), port: scalar, protocol: scalar, x: tie("value") },
      { requiredKeys: ["name"] },
    );
    const keyed = fc.array(item as fc.Arbitrary<Value>, { maxLength: 3 });
    const others = fc.dictionary(fc.constantFrom("a", "a.b", "constructor", "0"), tie("value"), { maxKeys: 2 });
    return {
      value: fc.oneof({ maxDepth: 1 }, scalar, fc.array(tie("value"), { maxLength: 3 }), tie("object")),
      object: fc.tuple(keyed, keyed, others).map(([containers, ports, rest]) => ({ containers, ports, ...rest })),
    };
  });
  const toText = (value: Value | undefined): string =>
    JSON.stringify(value, (_, v) =>
      typeof v === "bigint"
        ? `${v}n`
        : v && typeof v === "object" && !Array.isArray(v)
          ? Object.fromEntries(Object.entries(v).sort(([a], [b]) => (a < b ? -1 : 1)))
          : v,
    );
  await fc.assert(
    fc.property(object, object, (before, after) => {
      expect(toText(apply(before, differences(before, after, { listKeys, max: Number.POSITIVE_INFINITY })))).toBe(toText(after));
      expect(differences(before, structuredClone(before), { listKeys })).toEqual([]);
    }),
    { seed: RUN_SEED, numRuns: 500 },
  );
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
