import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import type { Json } from "../../../src/kube/meta/index.ts";
import { encodeYaml } from "../../../src/kube/schema/index.ts";

const leaf = fc
  .constantFrom<Json>(1, null, "a", "two\nlines", " indented\n\nblock\n\n", [], {}, [[1, 2]], { x: [{ y: 1 }] })
  .map((value) => structuredClone(value));
const nested = (keys: readonly string[]) =>
  fc
    .array(fc.tuple(fc.nat(3), fc.constantFrom(...keys), leaf), { minLength: 30, maxLength: 60, size: "max" })
    .map((levels) =>
      levels.reduce<Json>(
        (inner, [form, key, other]) =>
          [[1, 2, inner, other, 3], [other, inner], { [key]: inner }, { m: other, l: 1, [key]: inner }][form] as Json,
        0,
      ),
    );

test("deeply nested values are written as the library would write them whole", async () => {
  const options = { version: "1.1", sortMapEntries: true, indentSeq: false, lineWidth: 0, singleQuote: true } as const;
  const property = fc.property(
    nested(["a", "z"]),
    (value) => void expect(encodeYaml(value)).toBe(stringify(value, options).replaceAll("'y'", '"y"')),
  );
  await fc.assert(property, { numRuns: 20 });
});

test("deeply nested values with awkward keys are read back unchanged", async () => {
  const keys = ["", "1", "a: b", "two\nlines", "k".repeat(1_100)];
  await fc.assert(
    fc.property(nested(keys), (value) => void expect(parse(encodeYaml(value))).toEqual(value)),
    { numRuns: 20 },
  );
});

test("a quoted dot inside a text keeps its quotes", () => {
  expect(encodeYaml({ zones: "'.': root\n" })).toBe("zones: |\n  '.': root\n");
});

test("a dot is quoted as a value, which YAML 1.1 would read as a number", () => {
  expect(encodeYaml({ ".": "." })).toBe(".: '.'\n");
});
