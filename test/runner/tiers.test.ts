// Tier change: it is too slow for the quick tier.
import { readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { expect, test } from "vitest";
import { GROUPS } from "../rooms.ts";
import { COSTS } from "./costs.ts";
import { parseShard } from "./shards.ts";
import { declaredTier, runsOn, type Tier, testFiles } from "./tiers.ts";

const ROOT = resolve(import.meta.dirname, "../..");
const filesOf = (tier: Tier, shard?: string): string[] => Object.values(testFiles(ROOT, tier, parseShard(shard))).flat();
const ALL = filesOf("all").sort();
const ANY = filesOf("any").sort();
const sourceOf = (file: string): string => readFileSync(resolve(ROOT, file), "utf8");
const ONLY_LONG = ANY.filter((file) => /^\/\/ Tier long: /m.test(sourceOf(file)));

test("the two runs of CI cover every file that is named like a test, except those that declare the long tier", () => {
  const named = ["src", "scripts", "test"]
    .flatMap((folder) => readdirSync(resolve(ROOT, folder), { recursive: true, encoding: "utf8" }).map((name) => `${folder}/${name}`))
    .map((file) => file.replaceAll("\\", "/"))
    .filter((file) => /\.(test|spec)\.\w+$/.test(file));
  expect([...filesOf("quick"), ...filesOf("rest"), ...ONLY_LONG].sort()).toEqual(named.sort());
  expect(filesOf("quick")).toEqual(expect.arrayContaining(["test/integration/leader-killed.test.ts", "test/sim/few-seeds.test.ts"]));
});

test("the long run has the files of its tier, and every file with long cases", () => {
  const sources = readdirSync(resolve(ROOT, "test"), { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".ts"));
  // A helper that marked cases would hide them from the long run, which looks only at the test files' own imports.
  const marking = sources.map((name) => `test/${name.replaceAll("\\", "/")}`).filter((file) => /\/long\.ts";$/m.test(sourceOf(file)));
  expect(filesOf("long").sort()).toEqual([...new Set([...ONLY_LONG, ...marking])].sort());
  expect(marking).toContain("test/promises/in-place.test.ts");
});

test("the quick tier has tests of every group, and the record names no file that is gone", () => {
  const quick = filesOf("quick");
  expect(GROUPS.filter((group) => !quick.some((file) => file.startsWith(`test/${group}/`)))).toEqual([]);
  expect(Object.keys(COSTS).filter((file) => !ANY.includes(file))).toEqual([]);
});

test("the tier of a change has the quick tier, and the simulator with its planted bugs", () => {
  const change = filesOf("change");
  expect(filesOf("quick").filter((file) => !change.includes(file))).toEqual([]);
  expect(change).toEqual(expect.arrayContaining(["test/sim/sim.test.ts", "test/sim/canaries.test.ts"]));
  expect(change).not.toContain("test/integration/install.test.ts");
});

test.each([
  ["store/a.test.ts", "", "quick"],
  ["sim/loops/a.test.ts", "", "change"],
  ["integration/a.test.ts", "", "all"],
  ["store/a.test.ts", "// A heading.\n// Tier change: it is slow.", "change"],
  ["integration/a.test.ts", "// Tier quick: it shows the product.", "quick"],
  ["store/a.test.ts", "needing(root)", "change"],
  ["integration/a.test.ts", "// Tier long: it repeats a path.\nneeding(root)", "long"],
])("%s with %j is in the tier %s", (name, source, tier) => {
  expect(declaredTier(name, source)).toBe(tier);
});

test("a misspelt tier is refused", () => {
  expect(() => declaredTier("store/a.test.ts", "// Tier slow: it is slow.")).toThrow("write one of quick, change, all, long");
});

test.each([
  ["", ["linux", "darwin", "win32"]],
  ["// Needs Unix: it checks file modes.", ["linux", "darwin"]],
  ["// A heading.\n// Needs Linux: it reads /proc.", ["linux"]],
])("a file that begins with %j runs on %j", (source, platforms) => {
  expect(["linux", "darwin", "win32"].filter((platform) => runsOn(platform, source))).toEqual(platforms);
});

test.each([2, 5])("%i shards have each file once, and about the same time", (count) => {
  const shards = Array.from({ length: count }, (_, i) => filesOf("all", `${i + 1}/${count}`));
  expect(shards.flat().sort()).toEqual(ALL);
  const seconds = shards.map((files) => files.reduce((sum, file) => sum + (COSTS[file]?.seconds ?? 1), 0));
  expect(Math.max(...seconds) / Math.min(...seconds)).toBeLessThan(1.05);
});

test.each(["", "0/4", "5/4", "1/0", "2", "1/2/3", "a/b", "1/65"])("%j is refused as a shard", (text) => {
  expect(() => parseShard(text)).toThrow("write I/N");
});
