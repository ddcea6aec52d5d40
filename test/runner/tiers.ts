import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { GROUPS } from "../rooms.js";
import { filesOfShard, type Shard } from "./shards.js";

/** `quick` is `npm test`, `all` is `npm run test:all`, and `rest` is what `.ci/run` adds to `quick`. */
export type Tier = "quick" | "rest" | "all";

/** Files with these path prefixes, relative to test/, belong to the quick tier. */
const QUICK = [...GROUPS.map((group) => `${group}/`), "tidy/", "runner/", "oracle/player/", "sim/", "integration/leader-killed.test.ts"];
/** These files need only Node.js, but are too slow for the quick tier's five minutes. */
const LONG = [
  "sim/sim.test.ts",
  "sim/canaries.test.ts",
  "sim/rules.test.ts",
  "sim/raft/raft-sim.test.ts",
  "sim/late-followers.test.ts",
  "sim/writes/writes.test.ts",
  "sim/loops/loops.test.ts",
  "sim/loops/histories.test.ts",
  "runner/runs.test.ts",
];
/** A file needs its own process if it mocks modules or timers, changes the environment, or measures memory. Spies are restored. */
const NEEDS_OWN_PROCESS =
  /\bvi\.(mock|doMock|stub|useFake)|\bfakeTime\(|liveMb|memoryUsage|heapUsed|process\.chdir|process\.env(\[[^\]]+\]|\.\w+) = |delete process\.env/;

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
}

function isInTier(tier: Tier, name: string, source: string): boolean {
  const needsMore = /\blacks\(/.test(source) || !runsOn(process.platform, source);
  const isQuick = QUICK.some((start) => name.startsWith(start)) && !LONG.includes(name) && !needsMore;
  return { quick: isQuick, rest: !isQuick || /\bneeding\(/.test(source), all: true }[tier];
}

export function testFiles(root: string, tier: Tier, shard: Shard): TestFiles {
  const sourceOf = (file: string): string => readFileSync(join(root, file), "utf8");
  const ofTier = readdirSync(join(root, "test"), { recursive: true, encoding: "utf8" })
    .map((name) => name.replaceAll("\\", "/"))
    .filter((name) => name.endsWith(".test.ts") && isInTier(tier, name, sourceOf(`test/${name}`)))
    .map((name) => `test/${name}`);
  const files: TestFiles = { together: [], alone: [] };
  for (const file of filesOfShard(ofTier, shard)) files[NEEDS_OWN_PROCESS.test(sourceOf(file)) ? "alone" : "together"].push(file);
  return files;
}
