import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { GROUPS } from "../rooms.js";
import { COSTS } from "./costs.js";
import { filesOfShard, type Shard } from "./shards.js";

/** `quick` is `npm test`, `all` is `npm run test:all`, and `rest` is what `.ci/run` adds to `quick`. */
export type Tier = "quick" | "rest" | "all";

/** Files with these path prefixes, relative to test/, belong to the quick tier unless they were recorded as costly. */
const QUICK = [...GROUPS.map((group) => `${group}/`), "tidy/", "runner/", "oracle/player/", "sim/"];
/** These show the product, so they belong to the quick tier whatever they cost. */
const ALWAYS_QUICK = ["store/raft/", "store/wal/", "store/mvcc/", "sim/few-seeds.test.ts", "integration/leader-killed.test.ts"];
/** A file cannot take the source from the bundle if it mocks a module, or must see modules being evaluated. */
const NEEDS_OWN_MODULES = /\bvi\.(mock|doMock|resetModules)\(/;
/** A file needs its own process if it mocks timers, changes the environment, or measures memory. Spies are restored. */
const NEEDS_OWN_PROCESS =
  /\bvi\.(stub|useFake)|\bfakeTime\(|liveMb|memoryUsage|heapUsed|process\.chdir|process\.env(\[[^\]]+\]|\.\w+) = |delete process\.env/;

/** A file declares its system in a comment such as `// Needs Linux: it reads /proc.` Other systems leave it out of their quick tier. */
const NEEDS_SYSTEM = /^\/\/ Needs (Linux|Unix): \S/m;

export function runsOn(platform: string, source: string): boolean {
  const system = NEEDS_SYSTEM.exec(source)?.[1];
  return system === undefined || (system === "Linux" ? platform === "linux" : platform !== "win32");
}

export interface TestFiles {
  /** These share a few processes: loading the product again for each file took almost half of a run. */
  readonly together: string[];
  readonly alone: string[];
  readonly unbundled: string[];
}

function isInTier(tier: Tier, name: string, source: string): boolean {
  const needsMore = /\b(lacks|needing)\(/.test(source) || !runsOn(process.platform, source);
  const isIn = (prefixes: readonly string[]): boolean => prefixes.some((prefix) => name.startsWith(prefix));
  const isQuick = !needsMore && (isIn(ALWAYS_QUICK) || (isIn(QUICK) && COSTS[`test/${name}`] === undefined));
  return { quick: isQuick, rest: !isQuick, all: true }[tier];
}

function projectOf(source: string): keyof TestFiles {
  if (NEEDS_OWN_MODULES.test(source)) return "unbundled";
  return NEEDS_OWN_PROCESS.test(source) ? "alone" : "together";
}

export function testFiles(root: string, tier: Tier, shard: Shard): TestFiles {
  const sourceOf = (file: string): string => readFileSync(join(root, file), "utf8");
  const ofTier = readdirSync(join(root, "test"), { recursive: true, encoding: "utf8" })
    .map((name) => name.replaceAll("\\", "/"))
    .filter((name) => name.endsWith(".test.ts") && isInTier(tier, name, sourceOf(`test/${name}`)))
    .map((name) => `test/${name}`);
  const files: TestFiles = { together: [], alone: [], unbundled: [] };
  for (const file of filesOfShard(ofTier, shard)) files[projectOf(sourceOf(file))].push(file);
  return files;
}
