import { afterAll, expect, test } from "vitest";
import { z } from "zod";
import { defineResource, definitionOf, isInvalid } from "../../../src/library/entries/client.ts";
import { startCluster } from "../../../src/testing/cluster/index.ts";

const cluster = await startCluster({ time: "virtual" });
afterAll(() => cluster.stop());
const define = (field: z.ZodType, kind = "Thing") =>
  defineResource({ group: "example.com", version: "v1", kind, spec: z.object({ field }) });
const shared = z.object({ port: z.int() }).meta({ id: "Shared" });

/** The library is the judge: the server must accept a value exactly if the schema does. */
const CASES: Record<string, readonly [z.ZodType, ...unknown[]]> = {
  text: [z.string().min(2).max(3).regex(/^a/), "ab", "a", "abcd", "bb", 1, undefined],
  number: [z.number().gt(0).lte(2), 0, 0.5, 2, 2.5],
  integer: [z.int().positive().multipleOf(2), 0, 1, 2, 1.5],
  defaulted: [z.boolean().default(true), undefined, false, "no"],
  enumerated: [z.enum(["a", "b"]), "a", "c", null],
  nullable: [z.string().nullable(), "a", null, 1],
  constants: [z.union([z.literal("a"), z.literal("b")]), "b", "c"],
  intorstring: [z.union([z.int().min(1), z.string()]), 1, 0, "50%", true],
  list: [z.array(z.object({ name: z.string() })).max(1), [{ name: "a" }], [{}], [{ name: "a" }, { name: "b" }]],
  map: [z.record(z.string(), z.int()), { a: 1 }, { a: "1" }],
  anything: [z.unknown(), { a: [1] }, "text"],
  loose: [z.looseObject({ a: z.string() }), { a: "a", b: 1 }, { b: 1 }],
  reference: [z.object({ a: shared, b: shared.optional() }), { a: { port: 1 } }, { a: { port: 1 }, b: {} }],
  time: [z.iso.datetime(), "2027-01-01T00:00:00Z", "today"],
};

test.each(Object.entries(CASES))("%s: the server accepts and defaults as the schema does", async (name, [field, ...values]) => {
  const resource = define(field, `Of${name}`);
  await cluster.client.apply(definitionOf(resource));
  for (const value of values) {
    const creating = cluster.client.resource(resource, "default").create({ metadata: { generateName: "a" }, spec: { field: value } });
    const stored = await creating.then(
      ({ spec }) => spec,
      (error) => (isInvalid(error) ? undefined : Promise.reject(error)),
    );
    expect(stored, JSON.stringify(value)).toEqual(z.object({ field }).safeParse({ field: value }).data);
  }
});

const tree: z.ZodType = z.object({ children: z.lazy(() => z.array(tree)) });
test.each([
  ["spec.field uses a union", z.union([z.object({ a: z.string() }), z.object({ b: z.string() })])],
  ["spec.field uses prefixItems", z.tuple([z.string()])],
  ["spec.field.children[] uses recursion", tree],
  ["spec.field uses a pattern with a lookaround", z.string().regex(/^(?!a)/)],
  ["spec.field uses propertyNames", z.record(z.string().min(2), z.string())],
  ["spec.field uses both named fields", z.object({ a: z.string() }).catchall(z.int())],
  ["a fraction in multipleOf", z.number().multipleOf(0.5)],
  ["an enumeration that may be null", z.enum(["a"]).nullable()],
  ["Transforms", z.string().transform(Number)],
  ["Date", z.date()],
])("refused: %s", (message, field) => expect(() => define(field)).toThrow(message));
