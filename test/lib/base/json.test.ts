import * as fc from "fast-check";
import { expect, test } from "vitest";
import { bigintIfAltered, encodeJson, indentJson, parseJson } from "../../../src/lib/base/index.ts";

test("a bigint changes nothing about how the rest of a value is encoded", async () => {
  const values = fc.anything({ withDate: true, withBoxedValues: true, withMap: true, withSparseArray: true, withNullPrototype: true });
  await fc.assert(
    fc.property(values, fc.constantFrom(undefined, 2, "\t"), (value, indent) => {
      const siblings = { url: new URL("https://example.com/a"), keyed: { toJSON: (key: string) => key }, method() {} };
      expect(encodeJson({ value, ...siblings, n: 5n }, undefined, indent)).toBe(
        JSON.stringify({ value, ...siblings, n: 5 }, undefined, indent),
      );
    }),
  );
});

test("a replacer applies beside a bigint, and a cycle is refused", () => {
  expect(encodeJson({ a: 1n, b: 2 }, (key, value) => (key === "b" ? undefined : value))).toBe('{"a":1}');
  const cycle: unknown[] = [1n];
  cycle.push(cycle);
  expect(() => encodeJson(cycle)).toThrow(/circular/);
});

test("every 64-bit integer survives a round trip, at any position in the text", async () => {
  await fc.assert(
    fc.property(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }), fc.string(), (integer, padding) => {
      for (const text of [`${integer}`, `[${JSON.stringify(padding)},{"__proto__":${integer}}]`])
        for (const read of [undefined, bigintIfAltered]) expect(encodeJson(parseJson(text, read))).toBe(text);
    }),
  );
});

test.each([
  ["9007199254740991", 9007199254740991, 9007199254740991],
  ["9007199254740993", 9007199254740993n, 9007199254740993n],
  ["1799097000123456800", 1799097000123456800n, 1799097000123456800],
  ["18446744073709551615", 2 ** 64, 18446744073709551615n],
  ["1234567890123456.5", 1234567890123456.5, 1234567890123456.5],
  ['"a:9007199254740993"', "a:9007199254740993", "a:9007199254740993"],
])("%s is read as Kubernetes reads it, or as a bigint only if it would be altered", (text, inApi, inStore) => {
  expect([parseJson(text), parseJson(text, bigintIfAltered)]).toEqual([inApi, inStore]);
});

test("invalid and very deep texts throw a SyntaxError", () => {
  expect(() => parseJson("[9007199254740993")).toThrow(SyntaxError);
  expect(() => parseJson(`${"[".repeat(50_000)}9007199254740993${"]".repeat(50_000)}`)).toThrow(SyntaxError);
});

test("indenting keeps the spelling of values", () => {
  expect(indentJson('{"a":1.10, "a":[ ],"b":"\\",{"}', " ")).toBe('{\n "a": 1.10,\n "a": [],\n "b": "\\",{"\n}');
});
