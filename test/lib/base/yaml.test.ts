import { expect, test } from "vitest";
import { parseClusterConfig } from "../../../src/cluster/settings/parse.ts";
import { parseStrictYaml } from "../../../src/kube/schema/index.ts";
import { readYaml, YAML_NESTING_MAX } from "../../../src/lib/base/yaml/index.ts";

const SHAPES = {
  "flow lists": (depth: number) => `${"[".repeat(depth)}x${"]".repeat(depth)}`,
  "flow maps": (depth: number) => `${"{a: ".repeat(depth)}x${"}".repeat(depth)}`,
  "block lists": (depth: number) => `${"- ".repeat(depth)}x`,
  "block maps": (depth: number) => `${Array.from({ length: Math.min(depth, 2_000) }, (_, i) => `${" ".repeat(i)}a:`).join("\n")} x`,
  "explicit keys": (depth: number) => `${"? ".repeat(depth)}x`,
};

test.each(Object.entries(SHAPES))("%s nest up to the limit, and deeper ones are refused before the stack overflows", (_, nested) => {
  expect(readYaml(nested(YAML_NESTING_MAX)).kind).toBe("document");
  for (const depth of [YAML_NESTING_MAX + 1, 100_000]) expect(readYaml(nested(depth))).toMatchObject({ kind: "error", code: "TOO_DEEP" });
});

test("configuration files name the limit and the line", () => {
  const text = `a: b\nspec: ${SHAPES["flow lists"](100_000)}`;
  expect(() => parseClusterConfig(text, "cluster.yaml")).toThrow(/cluster.yaml:2.*deeper than 500 levels/);
  expect(() => parseStrictYaml(text)).toThrow("yaml: line 2: exceeded max depth of 500");
});

test("an empty text is a document, and a second document is refused unless the caller ignores it", () => {
  expect(readYaml("").kind).toBe("document");
  expect(readYaml("a: 1\n---\nb: 2")).toMatchObject({ kind: "error", code: "MULTIPLE_DOCS", line: 2 });
  expect(readYaml("a: 1\n---\nb: 2", { extraDocuments: "ignored" }).kind).toBe("document");
});
