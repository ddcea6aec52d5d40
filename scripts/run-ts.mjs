#!/usr/bin/env node
// Bundles one TypeScript file and runs it with the remaining arguments: `node scripts/run-ts.mjs test/sim/main.ts --seeds 300`. The bundle is
// kept, and used again while none of its sources is newer. With `--print-bundle` as the only argument, it prints the bundle's path instead.
import { spawn } from "node:child_process";
import { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { build } from "esbuild";

const ROOT = resolve(import.meta.dirname, "..");
const [entry, ...args] = process.argv.slice(2);
if (entry === undefined) throw new Error("run-ts.mjs FILE [ARGUMENTS]");
const folder = join(ROOT, "node_modules/.trimast");
mkdirSync(folder, { recursive: true });
const bundle = join(folder, `${entry.replace(/\.ts$/, "").replaceAll(/[^\w-]+/g, "-")}.mjs`);
/** Of a bundle that is there: the files that it was made of. */
const inputs = `${bundle}.inputs.json`;

function isFresh() {
  try {
    const madeMs = statSync(bundle).mtimeMs;
    return JSON.parse(readFileSync(inputs, "utf8")).every((file) => statSync(join(ROOT, file)).mtimeMs < madeMs);
  } catch {
    return false;
  }
}
/** Two runs may build at once: each writes beside, and swaps in what is whole. */
async function make() {
  const outfile = `${bundle}.${process.pid}`;
  const { metafile } = await build({
    entryPoints: [resolve(ROOT, entry)],
    absWorkingDir: ROOT,
    outfile,
    bundle: true,
    platform: "node",
    target: "node26",
    format: "esm",
    sourcemap: "inline",
    sourcesContent: false,
    metafile: true,
    external: ["playwright-core", "level", "etcd3"],
    banner: { js: 'import { createRequire as __createRequire } from "node:module"; const require = __createRequire(import.meta.url);' },
    logLevel: "warning",
  });
  // Packages carry the dates of their making: only the lock file tells that there are others.
  const files = ["package-lock.json", "scripts/run-ts.mjs", ...Object.keys(metafile.inputs)];
  writeFileSync(`${inputs}.${process.pid}`, JSON.stringify(files));
  renameSync(`${inputs}.${process.pid}`, inputs);
  renameSync(outfile, bundle);
}

if (!isFresh()) await make();
if (args.join() === "--print-bundle") {
  writeFileSync(1, bundle);
  process.exit();
}
const child = spawn(process.execPath, ["--enable-source-maps", bundle, ...args], { stdio: "inherit" });
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => child.kill(signal));
child.on("exit", (code, signal) => {
  process.exitCode = code ?? (signal ? 1 : 0);
});
