#!/usr/bin/env node
// Bundles the programs, whose parts load when they are used, and the library. The `dependencies` of package.json stay outside, so that a user's
// update of one takes effect. All other libraries are bundled, and listed with their licences.
// `--if-stale`: only when a source is newer than the bundle. `--types`: declarations too, for programs that import the package. npm runs that
// before it packs, also for people who install from git.
import "./check-node.mjs";

import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { build as esbuild, transform } from "esbuild";
import { emitDeclarations } from "./declarations.mjs";
import { licensesText } from "./licenses.mjs";

const ROOT = resolve(import.meta.dirname, "..");
const OUT = join(ROOT, "dist");
const ENTRY = join(OUT, "trimast.js");
const { dependencies } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));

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
    .reduce((at, f) => Math.max(at, statSync(join(f.parentPath ?? f.path, f.name)).mtimeMs), 0);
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
  target: "node20",
  format: "esm",
  minifySyntax: true,
  external: Object.keys(dependencies),
  sourcesContent: false,
  inject: [join(ROOT, "scripts/globals.mjs")],
  logLevel: "warning",
};
const PROGRAMS = {
  trimast: "src/cli/main.ts",
  "master-process": "src/master/process/main.ts",
  "component-process": "src/node/process/component-process.ts",
  "supervisor-process": "src/cluster/processes/supervisor-process.ts",
  keeper: "src/cli/try/keeper-process.ts",
  "api-thread": "src/master/process/api/api-thread.ts",
};

const TO_COMMONJS = { format: "cjs", platform: "node", target: "node20", supported: { "dynamic-import": false } };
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

/** Shares no part with the programs: it starts late, and must not replace their cached code with its own. */
const buildBcryptThread = (out) =>
  build({ ...COMMON, splitting: false, entryPoints: [join(ROOT, "src/master/process/auth/bcrypt-thread.ts")], outdir: out });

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

/** Parts as CommonJS, which `src/lib/host/start` loads, and a small file for each program that calls it. */
async function buildPrograms(out) {
  const folder = join(out, "program");
  const { outputFiles } = await build({
    ...COMMON,
    entryPoints: Object.fromEntries(Object.entries(PROGRAMS).map(([name, file]) => [name, join(ROOT, file)])),
    // V8 takes kept code for a text of the same length: a name must change with the text.
    entryNames: "[name]-[hash]",
    define: { "import.meta.dirname": "__dirname" },
    outdir: folder,
    sourcemap: "inline",
    write: false,
  });
  mkdirSync(folder, { recursive: true });
  const parts = outputFiles.map(({ path, text }) => ({ name: basename(path), text }));
  for (const { name, text } of parts) {
    const { code, map } = await transform(text, { ...TO_COMMONJS, sourcemap: "external", sourcesContent: false });
    // That step keeps every line where it is, so the map still holds.
    writeFileSync(join(folder, name), withPlainExports(code));
    writeFileSync(join(folder, `${name}.map`), map);
  }
  const digest = createHash("sha256")
    .update(parts.map(({ name }) => name).join())
    .digest("hex")
    .slice(0, 12);
  await build({
    entryPoints: [join(ROOT, "src/lib/host/start/load.ts")],
    bundle: true,
    platform: "node",
    target: "node20",
    format: "cjs",
    define: { "import.meta.dirname": "__dirname" },
    outfile: join(folder, "load.cjs"),
  });
  for (const program of Object.keys(PROGRAMS)) {
    const part = parts.find(({ name }) => name.startsWith(`${program}-`) && name.length === program.length + "-12345678.js".length);
    const text = `#!/usr/bin/env node\nimport { run } from "./program/load.cjs";\n\nrun("${part.name}", "${digest}");\n`;
    writeFileSync(join(out, `${program}.js`), text, { mode: 0o755 });
  }
}

if (!(process.argv.includes("--if-stale") && fresh())) {
  // Built beside and swapped in: a program that starts meanwhile gets the old build whole.
  const fresh = `${OUT}.${process.pid}`;
  await buildPrograms(fresh);
  await buildLibrary(fresh);
  await copyLibraryAsCommonJs(fresh);
  await buildBcryptThread(fresh);
  // An old Node.js fails when it links Vite, which a static import would do before the check of the version has run.
  const { build: buildPage } = await import("vite");
  const page = await buildPage({ configFile: join(ROOT, "vite.config.ts"), build: { outDir: join(fresh, "page") } });
  inputs.push(...page.output.flatMap(({ moduleIds = [] }) => moduleIds));
  writeFileSync(join(fresh, "THIRD-PARTY-LICENSES.md"), licensesText(inputs));
  if (process.argv.includes("--types")) await emitDeclarations(ROOT, join(fresh, "types"));
  rmSync(OUT, { recursive: true, force: true });
  renameSync(fresh, OUT);
}
