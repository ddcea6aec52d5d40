// Vite transforms and loads each of 3,000 source files by itself, and makes each use of an import a call of a getter. A run of a whole
// tier takes the source from one bundle instead, in which a module is still evaluated only when a test imports it.
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { build, type Plugin as EsbuildPlugin } from "esbuild";
import type { Plugin } from "vitest/config";

const ROOT = resolve(".");
const FOLDER = join(ROOT, "node_modules/.trimast/source");
const SOURCE_IMPORT = /(?:from |import[ (])"(?:\.\.\/)+(src\/[^"]+)\.ts"/g;
const slashed = (path: string): string => path.replaceAll("\\", "/");
const stubOf = (module: string): string => slashed(join(FOLDER, `${module.replaceAll("/", "+")}.cjs`));

/** Returns the modules that tests import, such as `src/store/raft/index`. */
function importedModules(): ReadonlySet<string> {
  const files = ["test", "scripts"].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" }).flatMap((name) => (name.endsWith(".ts") ? [join(folder, name)] : [])),
  );
  return new Set(files.flatMap((file) => [...readFileSync(file, "utf8").matchAll(SOURCE_IMPORT)].map(([, module = ""]) => module)));
}

/** The bundle is CommonJS, and `require` would not find the default export of an ES module. Such packages are therefore bundled. */
const externalCommonJs: EsbuildPlugin = {
  name: "external-commonjs",
  setup: ({ onResolve }) =>
    onResolve({ filter: /^[^./]/ }, ({ path }) => {
      const manifest = join(ROOT, "node_modules", /^(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? "", "package.json");
      return existsSync(manifest) && JSON.parse(readFileSync(manifest, "utf8")).type === "module" ? undefined : { external: true };
    }),
};

/** Another run may be reading the file. */
function replaceFile(path: string, content: string | Uint8Array): void {
  writeFileSync(`${path}.${process.pid}`, content);
  renameSync(`${path}.${process.pid}`, path);
}

async function writeBundle(): Promise<ReadonlySet<string>> {
  const modules = importedModules();
  const contents = [...modules].map((module) => `exports["${module}"] = () => require("./${module}.ts");`).join("\n");
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: ROOT },
    outfile: join(FOLDER, "bundle.cjs"),
    bundle: true,
    platform: "node",
    target: "node26",
    plugins: [externalCommonJs],
    banner: { js: '"use strict";' },
    // The source uses its own location only to find the package's root above it.
    define: { "import.meta.dirname": JSON.stringify(join(ROOT, "src")), "import.meta.filename": "undefined" },
    sourcemap: "linked",
    sourcesContent: false,
    write: false,
  });
  mkdirSync(FOLDER, { recursive: true });
  for (const { path, contents: bytes } of outputFiles) replaceFile(path, bytes);
  for (const module of modules) replaceFile(stubOf(module), `module.exports = require("./bundle.cjs")["${module}"]();\n`);
  return modules;
}

/** Sends each import of a source file to a one-line file that takes that module from the bundle. */
export function sourceBundle(): Plugin {
  let bundled: Promise<ReadonlySet<string>> | undefined;
  return {
    name: "source-bundle",
    enforce: "pre",
    async configResolved() {
      bundled ??= writeBundle();
      await bundled;
    },
    async resolveId(id, importer) {
      if (importer === undefined || !id.startsWith("../")) return undefined;
      const module = slashed(relative(ROOT, resolve(dirname(importer), id))).replace(/\.ts$/, "");
      return (await bundled)?.has(module) ? stubOf(module) : undefined;
    },
  };
}
