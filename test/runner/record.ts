// A run's record has one JSON line for each file that ended, so a run that is killed still shows how far it got.
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";

export interface FileResult {
  readonly file: string;
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  /** Empty if no reason was given. */
  readonly skipReasons: readonly string[];
  /** The messages include stack traces, because they are the only evidence left if the file passes on retry. */
  readonly errors: readonly string[];
  readonly seconds: number;
  /** Includes the processes that the file started. It is unknown without cgroups. */
  readonly cpuSeconds?: number | undefined;
}

export interface RunRecord {
  readonly results: readonly FileResult[];
  /** Errors outside of tests, such as a worker's crash. Undefined if the run did not reach its end. */
  readonly runErrors: readonly string[] | undefined;
}

type Line = { readonly kind: "file"; readonly result: FileResult } | { readonly kind: "end"; readonly errors: readonly string[] };

export function appendToRecord(path: string, line: Line): void {
  mkdirSync(dirname(path), { recursive: true });
  appendFileSync(path, `${JSON.stringify(line)}\n`);
}

export function readRecord(path: string): RunRecord {
  // What follows the last newline is empty, or was cut off.
  const texts = existsSync(path) ? readFileSync(path, "utf8").split("\n").slice(0, -1) : [];
  const lines = texts.map((text) => JSON.parse(text) as Line);
  return {
    results: lines.flatMap((line) => (line.kind === "file" ? [line.result] : [])),
    runErrors: lines.find((line) => line.kind === "end")?.errors,
  };
}

export const sumOf = (results: readonly FileResult[], field: "passed" | "failed" | "skipped"): number =>
  results.reduce((sum, result) => sum + result[field], 0);
