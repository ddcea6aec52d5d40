import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { Release } from "./release.js";

/** The newest release that cannot apply by replicated limits. */
const VERSION = "0.3.0";
const ENTRY = `
export { MemberApi, StoreMember } from "./src/etcd/member/index.js";
export { DiskError } from "./src/host/index.js";
export { beginLoad } from "./src/mvcc/index.js";
export { createRaft } from "./src/raft/index.js";
export { createWal, openWal } from "./src/wal/index.js";
`;

let loaded: { readonly release: Release | undefined } | undefined;

/** That release's member, bundled from the history; undefined in a clone without it. */
export function lastRelease(): Release | undefined {
  loaded ??= { release: load() };
  return loaded.release;
}

function load(): Release | undefined {
  const commit = readFileSync(resolve("test/promises/releases", VERSION, "commit"), "utf8").trim();
  const bundle = resolve("node_modules/.trimast/releases", `member-${commit.slice(0, 8)}.cjs`);
  if (!existsSync(bundle)) {
    if (spawnSync("git", ["cat-file", "-e", commit]).status !== 0) return undefined;
    build(commit, bundle);
  }
  const release = createRequire(bundle)(bundle);
  // The simulated disk throws today's class.
  Object.defineProperty(release.DiskError, Symbol.hasInstance, { value: (error: Error | undefined) => error?.name === "DiskError" });
  return release;
}

function build(commit: string, bundle: string): void {
  const checkout = mkdtempSync(join(tmpdir(), "trimast-member-"));
  try {
    execFileSync("tar", ["x", "-C", checkout], {
      input: execFileSync("git", ["archive", commit, "src", "tsconfig.json"], { maxBuffer: 2 ** 30 }),
    });
    symlinkSync(resolve("node_modules"), join(checkout, "node_modules"));
    writeFileSync(join(checkout, "entry.ts"), ENTRY);
    mkdirSync(join(bundle, ".."), { recursive: true });
    const flags = ["--bundle", "--platform=node", "--external:level", "--log-level=error", `--outfile=${bundle}.${process.pid}`];
    execFileSync(resolve("node_modules/.bin/esbuild"), ["entry.ts", ...flags], { cwd: checkout });
    renameSync(`${bundle}.${process.pid}`, bundle);
  } finally {
    rmSync(checkout, { recursive: true, force: true });
  }
}
