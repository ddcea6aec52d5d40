// The expected values of request bodies are those of sigs.k8s.io/yaml 1.6.0, with which Kubernetes reads YAML.
import { expect, test } from "vitest";
import { parseLegacyYaml, parseManifestDocuments, parseStrictYaml, parseYaml } from "../../../src/kube/schema/index.ts";

test.each<readonly [string, unknown]>([
  ["a: |\n  abc", { a: "abc" }],
  ["a: >+\n  a\n  b", { a: "a b" }],
  ["a: |\n  abc\n  ", { a: "abc\n" }],
  ["a: |\n  abc\n   ", { a: "abc\n " }],
  ["a: |\n  b\n  \tc\nd: 1", { a: "b\n\tc\n", d: 1 }],
  ["_1: [_1, 1_0, -_1, ._5, 0xFFFFFFFFFFFFFFFFF]", { _1: ["_1", 10, -1, "._5", "0xFFFFFFFFFFFFFFFFF"] }],
  ["{1e6: a, 1000000: b, 3.14159265: c}", { "1e+06": "a", 1000000: "b", "3.1415927": "c" }],
  ["[x:, z, w :, v: , {u:}]", ["x:", "z", "w :", { v: null }, { "u:": null }]],
  ["[-, --x, -]", ["-", "--x", "-"]],
  [String.raw`["\'", "\\'"]`, ["'", "\\'"]],
  ['[!!int "3", !!float "3", !!bool "on", !!null "", !other 3, !!binary YQ==]', [3, 3, true, null, "3", "a"]],
  ["{a: 1, <<: {a: 2}}", { a: 2 }],
  ["{<<: {a: 1}, <<: {a: 2}}", { a: 2 }],
  ["<<: [{a: 1}, {a: 2}]", { a: 1 }],
  ["[&x 1, &m [*x], &x 2, *m, *x]", [1, [1], 2, [1], 2]],
  ["[&m [&x 1], &x 2, *m, *x]", [[1], 2, [1], 2]],
])("%j has Kubernetes' value", (text, value) => {
  expect(parseYaml(text).value).toEqual(value);
});

test.each([
  ["spec:\n  a: |\n  \t\n  b: 1\n", "line 3: found character that cannot start any token (a tab"],
  ["{x\n :}", "put it in quotes"],
  ["[x\n\n :, z]", "put it in quotes"],
  ["[?x]", "put it in quotes"],
  ["a: |1\n   \n", "put it in quotes"],
  ["a: !!int 1.5", "cannot decode a value as a !!int"],
])("%j is refused", (text, message) => {
  expect(() => parseYaml(text)).toThrow(message);
});

test("a manifest may override a merged key, which the API server reports", () => {
  const text = "{<<: {a: 1}, a: 2}";
  expect(parseManifestDocuments(text)).toEqual([{ a: 2 }]);
  expect(parseYaml(text).repeated).toEqual(['line 1: key "a" already set in map']);
  expect(() => parseManifestDocuments("{a: 1, <<: {}, a: 2}")).toThrow('key "a" already set in map: remove one');
});

test("a manifest's last line is ended, as by kubectl", () => {
  expect(parseManifestDocuments("a: |\n  abc")).toEqual([{ a: "abc\n" }]);
});

test.each([parseStrictYaml, parseLegacyYaml])("configurations and stored text keep their keys", (parse) => {
  expect(parse("{secret: own, <<: {secret: merged}, identity:}")).toEqual({ secret: "own", identity: null });
});

test("stored text with a tab after a block scalar keeps the value that its release read", () => {
  expect(parseLegacyYaml("spec:\n  a: |\n  \t\n  b: 1\n")).toMatchObject({ b: 1 });
});

test("a configuration keeps the scalars of earlier releases", () => {
  expect(parseStrictYaml('a: _1\nb: !!int "3"\nname: |\n  key')).toEqual({ a: 1, b: "3", name: "key\n" });
});

test.each([
  ['{"a":1}{"b":{"c":2}}', [{ a: 1 }, { b: { c: 2 } }]],
  ['\uFEFF{\r\n  "a": "}{\\""\r\n}\r\n{"b": 9223372036854775807}\r\n', [{ a: '}{"' }, { b: 9223372036854775807n }]],
  ['{"a":1}\n---\n{"b":2}', [{ a: 1 }, { b: 2 }]],
  ["{a: '}{'}", [{ a: "}{" }]],
])("a manifest may have JSON objects in a row: %j", (text, objects) => {
  expect(parseManifestDocuments(text)).toEqual(objects);
});
test("a row of JSON objects whose last one is cut off is refused", () => {
  expect(() => parseManifestDocuments('{"a":1}{"b":2}{"c":')).toThrow(SyntaxError);
});
