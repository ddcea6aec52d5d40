// Text of clients is read by regular expressions on the thread that also serves everybody else. One that can read the same characters in two
// ways takes time that grows with the square of a text's length, or doubles with each character, so none may get in.

import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { type Node, parse } from "acorn";
import { transform } from "esbuild";
import { expect, test, vi } from "vitest";
import { slashed } from "../kit/systems.ts";

const SRC = resolve(import.meta.dirname, "../../src");
const BASELINE = join(import.meta.dirname, "expressions.json");
const CHECK_MS_MAX = 60_000;

/** Built when a module is loaded: what their parts come to is looked at there. In functions there may be none but these. */
const BUILT_LATER: Readonly<Record<string, string>> = {
  "control-plane/apiserver/streams/html.ts": "</NAME and one character, where NAME is a tag's",
  "control-plane/apiserver/custom/values/formats.ts": "hexadecimal digits and dashes, of fixed length",
  "kube/cel/parse/lexer.ts": "made from a list when the module is loaded",
  "cluster/directory/owned.ts": "names of masters, one beside the other",
};

interface Expression {
  readonly file: string;
  /** `/source/flags` */
  readonly source: string;
}
/** A sticky one is tried at one place alone, as one with a mark of the beginning. The others look for all places anyway. */
const written = (pattern: string, flags: string): string =>
  `/${flags.includes("y") ? `^(?:${pattern})` : pattern}/${flags.replace(/[gy]/g, "")}`;

async function expressionsIn(file: string): Promise<readonly Expression[]> {
  const { code } = await transform(readFileSync(join(SRC, file), "utf8"), { loader: "ts", target: "esnext" });
  const found: Expression[] = [];
  const visit = (node: unknown, inFunction: boolean): void => {
    if (Array.isArray(node)) for (const inner of node) visit(inner, inFunction);
    if (node === null || typeof node !== "object" || Array.isArray(node)) return;
    const { type, regex, callee } = node as Node & { regex?: { pattern: string; flags: string }; callee?: { name?: string } };
    if (regex) found.push({ file, source: written(regex.pattern, regex.flags) });
    if (inFunction && type === "NewExpression" && callee?.name === "RegExp") found.push({ file, source: "new RegExp" });
    const within = inFunction || /Function/.test(type);
    for (const [key, inner] of Object.entries(node)) if (key !== "regex") visit(inner, within);
  };
  visit(parse(code, { ecmaVersion: "latest", sourceType: "module" }), false);
  return found;
}

/** Those that modules build of parts, as they are after loading. */
async function builtIn(files: readonly string[]): Promise<readonly Expression[]> {
  const found: Expression[] = [];
  // A module that another test has loaded would build nothing here.
  vi.resetModules();
  const Real = globalThis.RegExp;
  for (const file of files) {
    globalThis.RegExp = new Proxy(Real, {
      construct: (target, [source, flags]: [string, string?]) => {
        const built = new target(source, flags);
        found.push({ file, source: written(built.source, built.flags) });
        return built;
      },
    });
    try {
      await import(join(SRC, file));
    } finally {
      globalThis.RegExp = Real;
    }
  }
  return found;
}

interface Verdict {
  readonly status: "safe" | "vulnerable" | "unknown";
}
function checker(): (source: string) => Verdict["status"] {
  const { checkSync } = createRequire(import.meta.url)("recheck") as {
    checkSync(source: string, flags: string, options: { readonly timeout: number }): Verdict;
  };
  return (source) => {
    const end = source.lastIndexOf("/");
    return checkSync(source.slice(1, end), source.slice(end + 1), { timeout: CHECK_MS_MAX }).status;
  };
}

test("no regular expression takes more than linear time", async () => {
  const files = readdirSync(SRC, { recursive: true, encoding: "utf8" })
    .map(slashed)
    .filter((f) => f.endsWith(".ts") && !f.includes("/gen/"));
  const literal = (await Promise.all(files.map(expressionsIn))).flat();
  expect(literal.length, "they are found").toBeGreaterThan(400);
  const late = literal.filter((e) => e.source === "new RegExp" && !(e.file in BUILT_LATER));
  expect(late, "build it once, when the module is loaded").toEqual([]);

  const built = await builtIn(files.filter((f) => readFileSync(join(SRC, f), "utf8").includes("new RegExp(")));
  expect(built.length, "modules build some while they load").toBeGreaterThan(10);
  const all = [...literal.filter((e) => e.source !== "new RegExp"), ...built];
  const sources = [...new Set(all.map((e) => e.source))].sort();
  // Looking at one takes up to seconds: what was found to be linear stays so.
  const linear = new Set(JSON.parse(readFileSync(BASELINE, "utf8")) as string[]);
  const check = checker();
  const slow = sources.filter((source) => !linear.has(source) && check(source) !== "safe");
  expect(all.filter((e) => slow.includes(e.source))).toEqual([]);
  const fresh = sources.filter((source) => !linear.has(source));
  if (fresh.length > 0) console.log(`checked anew; to be added to ${BASELINE}:\n${JSON.stringify(fresh, null, 2)}`);
});

test("the check finds what it is for", () => {
  const check = checker();
  expect(["/^(a+)+$/", "/x+$/", "/^(?:.*,)?name=([^,]+)(?:,.*)?$/", "/^[a-z]+$/i"].map(check)).toEqual([
    "vulnerable",
    "vulnerable",
    "vulnerable",
    "safe",
  ]);
});
