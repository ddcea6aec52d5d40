// Needs Unix: it removes files that are open.
// Tier change: it is too slow for the quick tier.
import { spawnSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { openLog } from "../../src/cluster/processes/spawn.ts";

let dataDir = "";
let file = "";
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "trimast-log-"));
  file = join(dataDir, "logs", "m1.log");
  mkdirSync(join(dataDir, "logs"));
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

describe("the log of a process", () => {
  test("that became long is begun anew at the next start, and what it held is kept once", () => {
    const long = (text: string) => text.repeat(11 * 1024 * 1024);
    writeFileSync(`${file}.1`, "oldest");
    writeFileSync(file, long("a"));
    appendFileSync(openLog(dataDir, "m1"), "new");
    expect(readFileSync(file, "utf8")).toBe("new");
    expect(readFileSync(`${file}.1`, "utf8") === long("a")).toBe(true);
    appendFileSync(openLog(dataDir, "m1"), "er");
    expect(readFileSync(file, "utf8")).toBe("newer");
  });

  const noisy = (argumentsFile: string, lines: number) =>
    spawnSync(process.execPath, ["test/cluster/noisy-process.ts", argumentsFile, String(lines)], {
      stdio: ["ignore", "ignore", openSync(file, "a")],
    });

  test("stays short while it runs, and misses no line", () => {
    noisy(join(dataDir, "run", "m1.json"), 3_000);
    const numbers = [`${file}.1`, file].flatMap((part) =>
      [...readFileSync(part, "utf8").matchAll(/line=(\d+)\n/g)].map((m) => Number(m[1])),
    );
    expect(numbers.at(-1)).toBe(3_000);
    expect(numbers).toEqual(numbers.map((_, i) => (numbers[0] as number) + i));
    expect(numbers[0]).toBeGreaterThan(1);
    expect(statSync(file).size + statSync(`${file}.1`).size).toBeLessThan(60_000);
  });

  test("is left alone where its user chose another file", () => {
    noisy(join(dataDir, "run", "m2.json"), 500);
    expect(readFileSync(file, "utf8").match(/\n/g)?.length).toBe(500);
    expect(existsSync(`${file}.1`)).toBe(false);
  });
});
