import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, test } from "vitest";

const ROOT = resolve(import.meta.dirname, "../..");
const FILES = listed();

/** What the repository holds, and what is about to be added to it. */
function listed(): string[] {
  const names = execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard"], { cwd: ROOT, encoding: "utf8" }).split(
    "\n",
  );
  // Pictures and recorded archives are compressed: they hold any letters.
  return names.filter((f) => f !== "" && !/\.(png|gz)$/.test(f) && statSync(join(ROOT, f), { throwIfNoEntry: false })?.isFile());
}

/** Patterns are written so that they do not match themselves. */
const FORBIDDEN: readonly { readonly what: string; readonly pattern: RegExp }[] = [
  { what: "a path of one machine", pattern: /(?<![\w.~*}$-])\/(?:work|tmp|root|home\/[a-z]\w*|Users\/[A-Za-z]\w*)\/[\w.]/ },
  {
    what: "a package registry",
    pattern: /registry\.(?:npmjs|yarnpkg)|registry\.npm|npmjs\.(?:org|com)|art[i]factory|verd[a]ccio|"re[s]olved": *"http/,
  },
];

/** In scenarios the temporary folder is that of a container or of the node under test, or kubectl's for `edit`. */
const SCENARIO = /^test\/oracle\/scenarios\/(?:node|loops|kubectl(?:-1\.27)?)\/[\w.-]+\.scn$/;
const textOf = (file: string): string => {
  const text = readFileSync(join(ROOT, file), "latin1");
  return SCENARIO.test(file) ? text.replace(/\/tmp\b/g, "TMP") : text;
};

describe("what no file says", () => {
  for (const { what, pattern } of FORBIDDEN) {
    test(what, () => {
      const said = FILES.flatMap((file) => {
        const lines = textOf(file).split("\n");
        return lines.flatMap((line, i) => (pattern.test(line) ? [`${file}:${i + 1}: ${line.trim().slice(0, 120)}`] : []));
      });
      expect(said).toEqual([]);
    });
  }

  test("the patterns find what they are for", () => {
    const samples = [`see ${["", "tmp", "x.log"].join("/")}`, ["https://registry", "npmjs", "org/x"].join(".")];
    expect(FORBIDDEN.map(({ pattern }, i) => pattern.test(samples[i] as string))).toEqual([true, true]);
  });
});

test.each([
  ["codecs are those of the .proto files", ["scripts/generate-codecs.ts", "--check"]],
  ["types of kinds are those of the tables", ["scripts/generate-types.ts", "--check"]],
])("generated %s", (_, args) => {
  const { status, stderr, stdout } = spawnSync(process.execPath, args, { cwd: ROOT, encoding: "utf8" });
  expect(`${stdout}${stderr}`.trim()).toBe("");
  expect(status).toBe(0);
});

test("reference pages say what the program says, and links between pages lead somewhere", () => {
  const { status, stdout } = spawnSync(process.execPath, ["scripts/generate-docs.ts", "--check"], { cwd: ROOT, encoding: "utf8" });
  expect(stdout).toBe("");
  expect(status).toBe(0);
  const pages = FILES.filter((f) => f.endsWith(".md") && !f.startsWith("test/"));
  const broken = pages.flatMap((page) =>
    [...readFileSync(join(ROOT, page), "utf8").matchAll(/\]\((?!https?:)([^)#]+)(?:#[^)]*)?\)/g)]
      .map(([, target]) => join(page, "..", target as string))
      .filter((target) => statSync(join(ROOT, target), { throwIfNoEntry: false }) === undefined)
      .map((target) => `${page} -> ${target}`),
  );
  expect(broken).toEqual([]);
});

test("the lock file names every optional package that another names, so that npm ci accepts it on every platform", () => {
  const lock = JSON.parse(readFileSync(join(ROOT, "package-lock.json"), "utf8")) as {
    readonly packages: Readonly<
      Record<string, { readonly optionalDependencies?: Readonly<Record<string, string>>; readonly integrity?: string }>
    >;
  };
  const all = Object.keys(lock.packages);
  const missing = Object.entries(lock.packages).flatMap(([owner, p]) =>
    Object.keys(p.optionalDependencies ?? {})
      .filter((name) => !all.some((path) => path.endsWith(`node_modules/${name}`)))
      .map((name) => `${owner} -> ${name}`),
  );
  expect(missing).toEqual([]);
  expect(Object.entries(lock.packages).filter(([path, p]) => path !== "" && p.integrity === undefined)).toEqual([]);
});
