import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { GROUPS } from "../rooms.ts";
import { filesOfShard, type Shard } from "./shards.ts";

/** These are `npm test`, `npm run test:change` and `npm run test:all`. Each has the files of the tiers before it. */
const NESTED_TIERS = ["quick", "change", "all"] as const;
/** `npm run test:long` has the files that none of those has, and the files with single long cases. */
const DECLARED_TIERS = [...NESTED_TIERS, "long"] as const;
type DeclaredTier = (typeof DECLARED_TIERS)[number];
/** `rest` is what `.ci/run` adds to `quick`. A run that names its files chooses from `any`. */
export type Tier = DeclaredTier | "rest" | "any";

/** A file is in the tier of its folder below test/. All other folders hold end-to-end tests, and are only in the tier `all`. */
const QUICK_FOLDERS: readonly string[] = [...GROUPS.filter((group) => group !== "testing"), "runner"];
const CHANGE_FOLDERS: readonly string[] = ["testing", "sim", "tidy", "guarantees", "libraries", "mutation", "operator"];
/** A file declares another tier than its folder's in a comment such as `// Tier change: it is too slow for the quick tier.` */
const OWN_TIER = /^\/\/ Tier (\w+): \S/m;
const HAS_LONG_CASES = /^import .* from "[./]+kit\/long\.ts";$/m;
/** A file cannot take the source from the bundle if it mocks a module, or must see modules being evaluated. */
const NEEDS_OWN_MODULES = /\bvi\.(mock|doMock|resetModules)\(/;
/** A file needs its own process if it mocks timers, changes the environment, measures memory, or reads the log of limits. Spies are restored. */
const NEEDS_OWN_PROCESS =
  /\bvi\.(stub|useFake)|\bfakeTime\(|liveMb|memoryUsage|heapUsed|process\.chdir|process\.env(\[[^\]]+\]|\.\w+) = |delete process\.env|logExceededLimits/;

/** A file declares its system in a comment such as `// Needs Linux: it reads /proc.` On other systems it is only in the tier `all`. */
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

/** Returns the first tier that has the file. `name` is its path below test/. */
export function declaredTier(name: string, source: string): DeclaredTier {
  const declared = OWN_TIER.exec(source)?.[1] ?? tierOfFolder(name.split("/")[0] ?? "");
  const tier = DECLARED_TIERS.find((each) => each === declared);
  if (tier === undefined) throw new Error(`test/${name} declares the tier "${declared}": write one of ${DECLARED_TIERS.join(", ")}`);
  const needsMoreThanNode = /\b(lacks|needing)\(/.test(source);
  return tier === "quick" && needsMoreThanNode ? "change" : tier;
}

function tierOfFolder(folder: string): DeclaredTier {
  if (QUICK_FOLDERS.includes(folder)) return "quick";
  return CHANGE_FOLDERS.includes(folder) ? "change" : "all";
}

function isInTier(tier: Tier, name: string, source: string): boolean {
  const declared = declaredTier(name, source);
  if (tier === "any") return true;
  if (declared === "long") return tier === "long";
  if (tier === "long") return HAS_LONG_CASES.test(source);
  if (tier === "rest") return !isInTier("quick", name, source);
  const first = runsOn(process.platform, source) ? declared : "all";
  return NESTED_TIERS.indexOf(first) <= NESTED_TIERS.indexOf(tier);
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
