import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { PlanResult } from "../types.js";
import { alarmLines } from "./alarms.js";

// Writes the result files of `trimast try` for CI. A plan is one fault scenario, and an alarm is the failure that the
// controller under test showed in it.

export function saveJunitReport(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

/**
 * Writes the alarms of the failed plans as lines that users can copy into their file of accepted alarms. Without any,
 * no file is written.
 */
export function saveAlarms(alarmsFile: string, results: readonly PlanResult[]): void {
  const lines = results.flatMap(({ plan, verdict, outcome }) =>
    verdict === "failed" && outcome.kind === "failed" ? alarmLines(plan, outcome.finding) : [],
  );
  if (lines.length > 0) writeFileSync(alarmsFile, `${[...new Set(lines)].sort().join("\n")}\n`);
}
