#!/usr/bin/env node
// Bundles the programs, whose parts load when they are used, and the library. A program contains every library but `level`, which is native
// code. The library leaves the `dependencies` of package.json outside. All that is bundled is listed with its licence.
// `--if-stale`: only when a source is newer than the bundle. `--types`: declarations too, for programs that import the package. npm runs that
// before it packs, also for people who install from git.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { type BuildOptions, build as esbuild, type Plugin, type TransformOptions, transform } from "esbuild";
import manifest from "../package.json" with { type: "json" };
import { PROGRAMS, type Program } from "../src/cluster/processes/programs.ts";
import { archiveName, packArchive } from "../src/lib/host/start/archive.ts";
import { emitDeclarations } from "./declarations.ts";
import { licensesText } from "./licenses.ts";
import { plainExportsFooter } from "./plain-exports.ts";

const ROOT = resolve(import.meta.dirname, "..");
const OUT = join(ROOT, "dist");
const ENTRY = join(OUT, "trimast.js");
const { dependencies, engines, version } = manifest;

/** Every file that has gone into a bundle. */
const inputs: string[] = [];
/** Returns the output files if `write` is false. */
async function build(options: BuildOptions) {
  const result = await esbuild({ ...options, absWorkingDir: ROOT, metafile: true });
  inputs.push(...Object.keys(result.metafile.inputs).map((path) => join(ROOT, path)));
  return result.outputFiles ?? [];
}

function newest(folder: string): number {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((f) => f.isFile())
    .reduce((at, f) => Math.max(at, statSync(join(f.parentPath, f.name)).mtimeMs), 0);
}
function isFresh(): boolean {
  if (!existsSync(ENTRY) || (process.argv.includes("--types") && !existsSync(join(OUT, "types")))) return false;
  const sources = Math.max(newest(join(ROOT, "src")), statSync(join(ROOT, "package.json")).mtimeMs, newest(join(ROOT, "scripts")));
  return statSync(ENTRY).mtimeMs >= sources;
}

/** With LOG_STREAM or LOG_TOKENS in the environment, yaml prints all that it parses, such as the keys of a kubeconfig. */
const quietYaml: Plugin = {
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
  inject: [join(ROOT, "scripts/globals.ts")],
  logLevel: "warning",
} satisfies BuildOptions;
const NODE_VERSION_MIN = JSON.stringify(engines.node.replace(">=", ""));
const sourceOf = (program: Program): string => join(ROOT, "src", PROGRAMS[program]);
const PROGRAMS_IN_PARTS = (Object.keys(PROGRAMS) as Program[]).filter((program) => program !== "bcrypt-thread");

const TO_COMMONJS: TransformOptions = { format: "cjs", platform: "node", target: "node26", supported: { "dynamic-import": false } };
/** Bundled libraries require only Node's own modules, so any path will do if a user's bundler has removed `import.meta`. */
const REQUIRE_BANNER =
  'import { createRequire as __createRequire } from "node:module"; const require = __createRequire(import.meta.url ?? globalThis.process.execPath);';

/** Modules that a program of a user's imports. */
const buildLibrary = (out: string) =>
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
    inject: [...COMMON.inject, join(ROOT, "scripts/real-timers.ts"), join(ROOT, "scripts/refuse-old-node.ts")],
    define: { ...COMMON.define, NODE_VERSION_MIN },
    banner: { js: REQUIRE_BANNER },
  });

/** Jest's `require` cannot load ES modules. Node.js never loads this copy, because it follows the condition "module-sync". */
async function copyLibraryAsCommonJs(out: string): Promise<void> {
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
const buildBcryptThread = (out: string) => build({ ...COMMON, splitting: false, entryPoints: [BCRYPT_THREAD], outdir: out });

const digestOf = (...contents: readonly (string | Buffer)[]): string =>
  contents
    .reduce((hash, content) => hash.update(content), createHash("sha256"))
    .digest("hex")
    .slice(0, 12);

/** Returns one file of CommonJS with all that the entry point imports. */
async function bundleWhole(entryPoint: string, options: BuildOptions = {}): Promise<string> {
  const whole: BuildOptions = { bundle: true, platform: "node", target: "node26", format: "cjs", write: false, logLevel: "warning" };
  return (await build({ ...whole, entryPoints: [entryPoint], ...options })).map(({ text }) => text).join("");
}

/** Returns the programs' parts as CommonJS, by name, and writes their source maps. */
async function buildParts(folder: string): Promise<ReadonlyMap<string, string>> {
  const outputFiles = await build({
    ...COMMON,
    entryPoints: Object.fromEntries(PROGRAMS_IN_PARTS.map((name) => [name, sourceOf(name)])),
    // grpc-js loads proto-loader, with a second protobufjs, only for channelz and load reports, which Trimast does not use.
    external: ["level", "@grpc/proto-loader"],
    // This entry of msgpackr does not look for its optional native code.
    alias: { msgpackr: "msgpackr/pack" },
    // V8 takes kept code for a text of the same length: a name must change with the text.
    entryNames: "[name]-[hash]",
    define: { ...COMMON.define, "import.meta.dirname": "__dirname", BUILT_VERSION: JSON.stringify(version) },
    outdir: folder,
    sourcemap: "inline",
    write: false,
  });
  mkdirSync(folder, { recursive: true });
  const parts = new Map<string, string>();
  for (const { path, text } of outputFiles) {
    const { code, map } = await transform(text, { ...TO_COMMONJS, sourcemap: "external", sourcesContent: false });
    parts.set(basename(path), code + plainExportsFooter(text));
    writeFileSync(`${path}.map`, map);
  }
  return parts;
}

const readPage = (out: string) =>
  readdirSync(join(out, "page"), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .map((path) => [relative(out, path).replaceAll("\\", "/"), readFileSync(path)] as const);

/** Writes the archive that `src/lib/host/start` loads, and a small file for each program that calls it. The page must have been built. */
async function buildPrograms(out: string): Promise<void> {
  const folder = join(out, "program");
  const parts = await buildParts(folder);
  const define = { "import.meta.dirname": "__dirname", NODE_VERSION_MIN };
  const loader = await bundleWhole(join(ROOT, "src/lib/host/start/load.ts"), { define });
  writeFileSync(join(folder, "load.cjs"), loader);
  const files = new Map<string, string | Buffer>([...parts, ...readPage(out)]);
  files.set("bcrypt-thread.js", await bundleWhole(BCRYPT_THREAD));
  const digest = digestOf(loader, ...[...files].flat());
  const partOf = (program: Program) =>
    [...parts.keys()].find((name) => name.startsWith(`${program}-`) && name.length === program.length + "-12345678.js".length);
  // `startThread` evaluates this script after it has defined `openArchive`.
  const runApiThread = `module.exports.run("${partOf("api-thread")}", "${digest}", openArchive.fd);`;
  files.set("api-thread.js", `(function (module, __dirname) {${loader}\n${runApiThread}\n})({}, openArchive.folder);`);
  writeFileSync(join(folder, archiveName(digest)), packArchive(new Map([...files].map(([name, content]) => [name, Buffer.from(content)]))));
  for (const program of PROGRAMS_IN_PARTS) {
    const text = `#!/usr/bin/env node\nimport { run } from "./program/load.cjs";\n\nrun("${partOf(program)}", "${digest}");\n`;
    writeFileSync(join(out, `${program}.js`), text, { mode: 0o755 });
  }
}

if (!(process.argv.includes("--if-stale") && isFresh())) {
  // Built beside and swapped in: a program that starts meanwhile gets the old build whole.
  const fresh = `${OUT}.${process.pid}`;
  await buildLibrary(fresh);
  await copyLibraryAsCommonJs(fresh);
  await buildBcryptThread(fresh);
  // Loading Vite would slow down a run that finds nothing stale.
  const { build: buildPage } = await import("vite");
  const page = await buildPage({ configFile: join(ROOT, "vite.config.ts"), build: { outDir: join(fresh, "page") } });
  if (!("output" in page)) throw new Error("vite.config.ts must describe a single build");
  inputs.push(...page.output.flatMap((file) => (file.type === "chunk" ? file.moduleIds : [])));
  await buildPrograms(fresh);
  writeFileSync(join(fresh, "THIRD-PARTY-LICENSES.md"), licensesText(inputs));
  if (process.argv.includes("--types")) await emitDeclarations(ROOT, join(fresh, "types"));
  rmSync(OUT, { recursive: true, force: true });
  renameSync(fresh, OUT);
}
