// What Kubernetes 1.36 answers after a definition made lists and maps atomic, or took that back.
import { expect, test } from "vitest";
import type { JsonObject, KubeObject } from "../../../src/kube/meta/index.ts";
import { ApplyConflicts } from "../../../src/kube/patch/index.ts";
import type { FieldSchema, KindSchema, ObjectSchema, Schema } from "../../../src/kube/schema/index.ts";
import { applyBy, ownersOf, update } from "./kinds.ts";

const TEXT: Schema = { kind: "scalar", type: "string" };
const field = (name: string, schema: Schema): [string, FieldSchema] => [
  name,
  { name, schema, number: 0, pointer: false, omitEmpty: true, required: false, enum: [], patch: undefined, default: undefined },
];
const object = (fields: readonly [string, FieldSchema][], atomic = false): ObjectSchema => ({
  ...{ kind: "object", name: "", atomic, preserveUnknown: false },
  fields: new Map(fields),
});
/** One definition, before and after its change. */
function boat(atomic: boolean): KindSchema {
  const spec = object([
    field("g", { kind: "map", values: TEXT, atomic }),
    field("s", { kind: "list", items: TEXT, listType: atomic ? "atomic" : "set", keys: [] }),
    field("o", object([field("x", TEXT), field("z", TEXT)], atomic)),
  ]);
  return { gvk: { group: "example.com", version: "v1", kind: "Boat" }, root: object([field("spec", spec)]), protobuf: false };
}
const [DIVIDED, WHOLE] = [boat(false), boat(true)];
const FIRST = { g: { a: "1", b: "1" }, s: ["p", "q"], o: { x: "1", z: "2" } };
const first = (): KubeObject => applyBy(DIVIDED, undefined, { spec: FIRST }, { manager: "m1" });
const withOther = (): KubeObject => {
  const live = first();
  return update(DIVIDED, live, { ...live, spec: { ...FIRST, g: { ...FIRST.g, c: "9" } } }, { manager: "m3" });
};

interface Case {
  readonly name: string;
  readonly live: () => KubeObject;
  readonly kind?: KindSchema;
  readonly by: "apply" | "force" | "update";
  readonly manager: string;
  readonly spec: JsonObject;
  readonly conflicts?: readonly string[];
  readonly becomes?: JsonObject;
  readonly owners?: Readonly<Record<string, JsonObject>>;
}
const CASES: readonly Case[] = [
  { name: "another's map is a conflict", live: first, by: "apply", manager: "m2", spec: { g: { c: "1" } }, conflicts: ["m1 .spec.g"] },
  {
    name: "with force it is replaced as a whole",
    ...{ live: first, by: "force", manager: "m2", spec: { g: { c: "1" } }, becomes: { ...FIRST, g: { c: "1" } } },
    owners: { "Apply m1": { "f:o": {}, "f:s": {} }, "Apply m2": { "f:g": {} } },
  },
  { name: "another's list is a conflict", live: first, by: "apply", manager: "m2", spec: { s: ["z"] }, conflicts: ["m1 .spec.s"] },
  {
    name: "a manager of one key owns all of it too",
    ...{ live: withOther, by: "apply", manager: "m1", spec: { ...FIRST, g: { a: "2" } }, conflicts: ["m3 .spec.g"] },
  },
  {
    name: "with force it alone remains",
    ...{ live: withOther, by: "force", manager: "m1", spec: { ...FIRST, g: { a: "2" }, s: ["p"] } },
    becomes: { ...FIRST, g: { a: "2" }, s: ["p"] },
    owners: { "Apply m1": { "f:g": {}, "f:o": {}, "f:s": {} } },
  },
  {
    name: "an update takes the whole map",
    ...{ live: first, by: "update", manager: "m2", spec: { ...FIRST, g: { ...FIRST.g, c: "9" } } },
    becomes: { ...FIRST, g: { ...FIRST.g, c: "9" } },
    owners: { "Apply m1": { "f:o": {}, "f:s": {} }, "Update m2": { "f:g": {} } },
  },
  {
    name: "what its only owner leaves out goes, whole",
    ...{ live: first, by: "apply", manager: "m1", spec: { g: { a: "1" }, s: ["p"] }, becomes: { g: { a: "1" }, s: ["p"] } },
    owners: { "Apply m1": { "f:g": {}, "f:s": {} } },
  },
  {
    name: "divided again, the owner of the whole stays one, and others own parts",
    live: () => applyBy(WHOLE, first(), { spec: { g: { a: "1" }, s: ["p"] } }, { manager: "m1" }),
    ...{ kind: DIVIDED, by: "apply", manager: "m2", spec: { g: { a: "3" } }, becomes: { g: { a: "3" }, s: ["p"] } },
    owners: { "Apply m1": { "f:g": {}, "f:s": {} }, "Apply m2": { "f:g": { "f:a": {} } } },
  },
];

test.each(CASES)("$name", ({ live, kind = WHOLE, by, manager, spec, conflicts, becomes, owners }) => {
  const before = live();
  const write = (): KubeObject =>
    by === "update"
      ? update(kind, before, { ...before, spec }, { manager })
      : applyBy(kind, before, { spec }, { manager, force: by === "force" });
  if (conflicts !== undefined) {
    let found: readonly string[] = [];
    try {
      write();
    } catch (error) {
      if (!(error instanceof ApplyConflicts)) throw error;
      found = error.causes.map((c) => `${c.manager.split('"')[1]} ${c.path}`);
    }
    expect(found).toEqual(conflicts);
    return;
  }
  const after = write();
  expect(after["spec"]).toEqual(becomes);
  expect(ownersOf(after)).toEqual(Object.fromEntries(Object.entries(owners ?? {}).map(([who, fields]) => [who, { "f:spec": fields }])));
});
