// The yaml library's own entry points take quadratic time for errors, and overflow the stack on deep texts: see src/lib/base/yaml.
// Tier quick: it is cheap for its folder.

import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { slashed } from "../kit/systems.ts";

const SOURCE = resolve(import.meta.dirname, "../../src");
const PARSES =
  /import \{[^}]*\bparse(?:Document|AllDocuments)?\b[^}]*\} from "yaml"|import\("yaml"\)|export \{[^}]*\bparse[^}]*\} from "yaml"/;

test("only the browser's editor parses YAML without readYaml, and without prettyErrors", () => {
  const files = readdirSync(SOURCE, { recursive: true, encoding: "utf8" })
    .map(slashed)
    .filter((file) => /\.tsx?$/.test(file));
  const editor = "dashboard/ui/explorer/edit/yaml.ts";
  expect(files.filter((file) => PARSES.test(readFileSync(join(SOURCE, file), "utf8")))).toEqual([editor]);
  expect(readFileSync(join(SOURCE, editor), "utf8")).toContain("prettyErrors: false");
});
