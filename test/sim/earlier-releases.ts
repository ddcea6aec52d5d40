import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { PREVIOUS_VERSION, readRecorded } from "../promises/recorded.ts";
import type { Release } from "./release.ts";

export const LAST_VERSION = PREVIOUS_VERSION;

/** The source of the bundle's entry point. */
const ENTRY = `
export { MemberApi, StoreMember } from "./src/store/etcd/member/index.js";
export { DiskError } from "./src/lib/host/index.js";
export * from "./src/store/backend/index.js";
export { beginLoad } from "./src/store/mvcc/index.js";
export { createRaft } from "./src/store/raft/index.js";
export { createWal, openWal } from "./src/store/wal/index.js";
`;

const loaded = new Map<string, Release | undefined>();

/** Bundles that release's store from the git history. Returns undefined if the clone lacks its commit. */
export function earlierRelease(version: string): Release | undefined {
  if (!loaded.has(version)) loaded.set(version, load(version));
  return loaded.get(version);
}

function load(version: string): Release | undefined {
  const commit = readRecorded(version, "commit").toString("utf8").trim();
  const bundle = resolve("node_modules/.trimast/releases", `store-${commit.slice(0, 8)}.cjs`);
  if (!existsSync(bundle)) {
    if (spawnSync("git", ["cat-file", "-e", commit]).status !== 0) return undefined;
    build(commit, bundle);
  }
  const release = createRequire(bundle)(bundle);
  // The simulated disk and backend throw today's error classes, so the old code's `instanceof` must match by name. The property is
  // configurable because a test and the simulator's bundle may both load the release.
  for (const name of ["DiskError", "BackendDamaged"].filter((each) => each in release))
    Object.defineProperty(release[name], Symbol.hasInstance, {
      configurable: true,
      value: (error: Error | undefined) => error?.name === name,
    });
  return { ...release, version };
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
