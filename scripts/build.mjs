#!/usr/bin/env node
// Bundles the programs, whose parts load when they are used, and the library. The `dependencies` of package.json stay outside, so that a user's
// update of one takes effect; the programs' archive has spare copies of them. All other libraries are bundled, and listed with their licences.
// `--if-stale`: only when a source is newer than the bundle. `--types`: declarations too, for programs that import the package. npm runs that
// before it packs, also for people who install from git.
import "./check-node.mjs";

import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join, relative, resolve } from "node:path";
import { build as esbuild, transform } from "esbuild";
import { PROGRAMS as ALL_PROGRAMS } from "../src/cluster/processes/programs.ts";
import { emitDeclarations } from "./declarations.mjs";
import { licensesText } from "./licenses.mjs";

const ROOT = resolve(import.meta.dirname, "..");
const OUT = join(ROOT, "dist");
const ENTRY = join(OUT, "trimast.js");
const { dependencies, engines, version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));

/** Every file that has gone into a bundle. */
const inputs = [];
async function build(options) {
  const result = await esbuild({ ...options, absWorkingDir: ROOT, metafile: true });
  inputs.push(...Object.keys(result.metafile.inputs).map((path) => join(ROOT, path)));
  return result;
}

function newest(folder) {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((f) => f.isFile())
    .reduce((at, f) => Math.max(at, statSync(join(f.parentPath, f.name)).mtimeMs), 0);
}
function fresh() {
  if (!existsSync(ENTRY) || (process.argv.includes("--types") && !existsSync(join(OUT, "types")))) return false;
  const sources = Math.max(newest(join(ROOT, "src")), statSync(join(ROOT, "package.json")).mtimeMs, newest(join(ROOT, "scripts")));
  return statSync(ENTRY).mtimeMs >= sources;
}

/** With LOG_STREAM or LOG_TOKENS in the environment, yaml prints all that it parses, such as the keys of a kubeconfig. */
const quietYaml = {
  name: "quiet-yaml",
  setup: (bundler) =>
    bundler.onLoad({ filter: /node_modules[\\/]yaml[\\/]dist[\\/](parse[\\/]parser|compose[\\/]composer)\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, "utf8").replace(/\w+\.env\.LOG_(STREAM|TOKENS)/, "false"),
    })),
};

const COMMON = {
  plugins: [quietYaml],
  bundle: true,
  splitting: true,
  platform: "node",
  target: "node26",
  format: "esm",
  minifySyntax: true,
  external: Object.keys(dependencies),
  define: { "import.meta.filename": "undefined" },
  sourcesContent: false,
  inject: [join(ROOT, "scripts/globals.mjs")],
  logLevel: "warning",
};
const sourceOf = (program) => join(ROOT, "src", ALL_PROGRAMS[program]);
const PROGRAMS = Object.keys(ALL_PROGRAMS).filter((program) => program !== "bcrypt-thread");

const TO_COMMONJS = { format: "cjs", platform: "node", target: "node26", supported: { "dynamic-import": false } };
/** Bundled libraries require only Node's own modules, so any path will do if a user's bundler has removed `import.meta`. */
const REQUIRE_BANNER =
  'import { createRequire as __createRequire } from "node:module"; const require = __createRequire(import.meta.url ?? globalThis.process.execPath);';

/** Modules that a program of a user's imports. */
const buildLibrary = (out) =>
  build({
    ...COMMON,
    entryPoints: {
      master: join(ROOT, "src/library/entries/library.ts"),
      kv: join(ROOT, "src/library/entries/kv.ts"),
      client: join(ROOT, "src/library/entries/client.ts"),
      scheduler: join(ROOT, "src/control-plane/scheduler/index.ts"),
      testing: join(ROOT, "src/testing/cluster/index.ts"),
      raft: join(ROOT, "src/store/raft/index.ts"),
    },
    outdir: join(out, "lib"),
    sourcemap: "linked",
    inject: [...COMMON.inject, join(ROOT, "scripts/real-timers.mjs")],
    banner: { js: REQUIRE_BANNER },
  });

/** Jest's `require` cannot load ES modules. Node.js never loads this copy, because it follows the condition "module-sync". */
async function copyLibraryAsCommonJs(out) {
  const folder = join(out, "commonjs");
  mkdirSync(folder);
  writeFileSync(join(folder, "package.json"), '{ "type": "commonjs" }\n');
  for (const name of readdirSync(join(out, "lib")).filter((file) => file.endsWith(".js"))) {
    const text = readFileSync(join(out, "lib", name), "utf8").replace(REQUIRE_BANNER, "");
    const { code } = await transform(text, { ...TO_COMMONJS, define: { "import.meta.dirname": "__dirname" } });
    writeFileSync(join(folder, name), code);
  }
}

const BCRYPT_THREAD = sourceOf("bcrypt-thread");
/** Shares no part with the programs: it starts late, and must not replace their cached code with its own. */
const buildBcryptThread = (out) => build({ ...COMMON, splitting: false, entryPoints: [BCRYPT_THREAD], outdir: out });

/**
 * esbuild's CommonJS calls two getters for each use of another part's name, which took a twentieth of a busy master's time. What a part never assigns
 * again is a plain value here.
 */
function withPlainExports(code) {
  const list = /^__export\(stdin_exports, \{\n(.*?)\n\}\);$/ms.exec(code)?.[1];
  // Around another part it would be getters again.
  const direct = code.replaceAll(/__toESM\((require\("\.\/[\w-]+\.js"\))\)/g, "$1");
  if (list === undefined) return direct;
  const properties = list.split(",\n").map((line) => {
    const [, name, value] = /^ *(\S+): \(\) => (.+)$/.exec(line);
    return isAssignedLater(code, value) ? `get ${name}() { return ${value}; }` : `${name}: ${value}`;
  });
  return `${direct}\nmodule.exports = { __esModule: true, ${properties.join(", ")} };\n`;
}
/** Another variable of that name, in an inner scope, counts too: its part's name then stays a getter, which is right as well. */
function isAssignedLater(code, name) {
  const escaped = name.replaceAll(/[$.]/g, "\\$&");
  const assignments = code.match(new RegExp(`(?<![\\w$.])${escaped}(?:\\+\\+|--|\\s*(?:[-+*/%&|^?<>]{1,3})?=(?![=>]))`, "g")) ?? [];
  const isFixed = name.includes(".") || new RegExp(`(?:function\\*?|class) ${escaped}(?![\\w$])`).test(code);
  return assignments.length !== (isFixed ? 0 : 1);
}

const digestOf = (...contents) =>
  contents
    .reduce((hash, content) => hash.update(content), createHash("sha256"))
    .digest("hex")
    .slice(0, 12);

/** Returns one file of CommonJS with all that the entry point imports. */
async function bundleWhole(entryPoint, options = {}) {
  const whole = { bundle: true, platform: "node", target: "node26", format: "cjs", write: false, logLevel: "warning" };
  return (await build({ ...whole, entryPoints: [entryPoint], ...options })).outputFiles[0].text;
}

/** Returns the programs' parts as CommonJS, by name, and writes their source maps. */
async function buildParts(folder) {
  const { outputFiles } = await build({
    ...COMMON,
    entryPoints: Object.fromEntries(PROGRAMS.map((name) => [name, sourceOf(name)])),
    // V8 takes kept code for a text of the same length: a name must change with the text.
    entryNames: "[name]-[hash]",
    define: { ...COMMON.define, "import.meta.dirname": "__dirname", BUILT_VERSION: JSON.stringify(version) },
    outdir: folder,
    sourcemap: "inline",
    write: false,
  });
  mkdirSync(folder, { recursive: true });
  const parts = new Map();
  for (const { path, text } of outputFiles) {
    const { code, map } = await transform(text, { ...TO_COMMONJS, sourcemap: "external", sourcesContent: false });
    // That step keeps every line where it is, so the map still holds.
    parts.set(basename(path), withPlainExports(code));
    writeFileSync(`${path}.map`, map);
  }
  return parts;
}

/** Returns a copy of each library that the parts require, for processes whose package was replaced. Native code cannot be bundled. */
async function buildSpareCopies(parts, spareCopyPrefix) {
  const required = [...parts.values()].flatMap((code) => [...code.matchAll(/\brequire\("([^".][^"]*)"\)/g)].map(([, id]) => id));
  const isLibrary = (id) => id !== "level" && Object.keys(dependencies).some((name) => `${id}/`.startsWith(`${name}/`));
  const copies = [];
  for (const id of new Set(required.filter(isLibrary))) {
    const code = await bundleWhole(createRequire(import.meta.url).resolve(id), { external: ["msgpackr-extract"], minifyWhitespace: true });
    copies.push([`${spareCopyPrefix(id)}${digestOf(code)}.js`, code]);
  }
  return copies;
}

const readPage = (out) =>
  readdirSync(join(out, "page"), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .map((path) => [relative(out, path).replaceAll("\\", "/"), readFileSync(path)]);

/** Writes the archive that `src/lib/host/start` loads, and a small file for each program that calls it. The page must have been built. */
async function buildPrograms(out) {
  const folder = join(out, "program");
  const parts = await buildParts(folder);
  const define = { "import.meta.dirname": "__dirname", NODE_MAJOR_MIN: engines.node.replace(">=", "") };
  const loader = await bundleWhole(join(ROOT, "src/lib/host/start/load.ts"), { define });
  writeFileSync(join(folder, "load.cjs"), loader);
  const { archiveName, packArchive, spareCopyPrefix } = createRequire(import.meta.url)(join(folder, "load.cjs"));
  const files = new Map([...parts, ...(await buildSpareCopies(parts, spareCopyPrefix)), ...readPage(out)]);
  files.set("bcrypt-thread.js", await bundleWhole(BCRYPT_THREAD));
  const digest = digestOf(loader, ...[...files].flat());
  const partOf = (program) =>
    [...parts.keys()].find((name) => name.startsWith(`${program}-`) && name.length === program.length + "-12345678.js".length);
  // `startThread` evaluates this script after it has defined `openArchive`.
  const runApiThread = `module.exports.run("${partOf("api-thread")}", "${digest}", openArchive.fd);`;
  files.set("api-thread.js", `(function (module, __dirname) {${loader}\n${runApiThread}\n})({}, openArchive.folder);`);
  writeFileSync(join(folder, archiveName(digest)), packArchive(new Map([...files].map(([name, content]) => [name, Buffer.from(content)]))));
  for (const program of PROGRAMS) {
    const text = `#!/usr/bin/env node\nimport { run } from "./program/load.cjs";\n\nrun("${partOf(program)}", "${digest}");\n`;
    writeFileSync(join(out, `${program}.js`), text, { mode: 0o755 });
  }
}

if (!(process.argv.includes("--if-stale") && fresh())) {
  // Built beside and swapped in: a program that starts meanwhile gets the old build whole.
  const fresh = `${OUT}.${process.pid}`;
  await buildLibrary(fresh);
  await copyLibraryAsCommonJs(fresh);
  await buildBcryptThread(fresh);
  // An old Node.js fails when it links Vite, which a static import would do before the check of the version has run.
  const { build: buildPage } = await import("vite");
  const page = await buildPage({ configFile: join(ROOT, "vite.config.ts"), build: { outDir: join(fresh, "page") } });
  inputs.push(...page.output.flatMap(({ moduleIds = [] }) => moduleIds));
  await buildPrograms(fresh);
  writeFileSync(join(fresh, "THIRD-PARTY-LICENSES.md"), licensesText(inputs));
  if (process.argv.includes("--types")) await emitDeclarations(ROOT, join(fresh, "types"));
  rmSync(OUT, { recursive: true, force: true });
  renameSync(fresh, OUT);
}
