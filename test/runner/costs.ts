import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import type { FileResult } from "./record.ts";

export interface Cost {
  /** The duration, which decides the order of files and their shards. */
  readonly seconds: number;
  /** The CPU time, which helps to choose a file's tier. */
  readonly cpuSeconds: number;
}

/** A file that needs more CPU time than this is recorded. */
const COSTLY_CPU_SECONDS_MIN = 1;
/** So is a file that waits for this long. */
export const LONG_SECONDS_MIN = 5;

/** The files that were costly in one run of `.ci/run`. This orders files and balances shards, but decides no tier. */
export const COSTS = JSON.parse(readFileSync(resolve("test/runner/file-costs.json"), "utf8")) as Readonly<Record<string, Cost>>;

/** Returns the text of a new `file-costs.json`. */
export function costsText(results: readonly FileResult[]): string {
  const rows = results
    .filter(({ seconds, cpuSeconds = 0 }) => cpuSeconds > COSTLY_CPU_SECONDS_MIN || seconds >= LONG_SECONDS_MIN)
    .map(({ file, seconds, cpuSeconds = 0 }) => `  "${file}": { "seconds": ${seconds}, "cpuSeconds": ${Number(cpuSeconds.toFixed(1))} }`);
  return `{\n${rows.sort().join(",\n")}\n}\n`;
}
