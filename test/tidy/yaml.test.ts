// The yaml library's default `prettyErrors` scans a line once for each error on it: 200 kB of commas take minutes.
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";

const SOURCE = resolve(import.meta.dirname, "../../src");
const PARSES =
  /import \{[^}]*\bparse(?:Document|AllDocuments)?\b[^}]*\} from "yaml"|import\("yaml"\)|export \{[^}]*\bparse[^}]*\} from "yaml"/;

test("each file that parses YAML turns prettyErrors off", () => {
  const files = readdirSync(SOURCE, { recursive: true, encoding: "utf8" }).filter((file) => /\.tsx?$/.test(file));
  const parsers = files.map((file) => ({ file, text: readFileSync(join(SOURCE, file), "utf8") })).filter(({ text }) => PARSES.test(text));
  expect(parsers.length).toBeGreaterThan(0);
  const pretty = parsers.filter(({ text }) => !text.includes("prettyErrors: false") || text.includes("prettyErrors: true"));
  expect(pretty.map(({ file }) => file)).toEqual([]);
});
