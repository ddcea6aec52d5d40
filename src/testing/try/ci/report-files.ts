import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { PlanResult } from "../types.ts";
import { toAcceptFileLines } from "./symptoms.ts";

// Writes the result files that CI jobs collect from `trimast try`, which tests a controller by injecting faults.

export function saveReport(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

/**
 * Writes one line for each failure, in the format of the user's file of known failures, so that the lines can be copied
 * there. Writes no file if nothing failed.
 */
export function saveFindings(findingsFile: string, results: readonly PlanResult[]): void {
  // A plan describes the faults of one run, and `outcome` is how that run ended. The `verdict` is final: it is not "failed" if the failure
  // could not be reproduced or is already known.
  const lines = results.flatMap(({ plan, verdict, outcome }) =>
    verdict === "failed" && outcome.kind === "failed" ? toAcceptFileLines(plan, outcome.finding) : [],
  );
  if (lines.length > 0) writeFileSync(findingsFile, `${[...new Set(lines)].sort().join("\n")}\n`);
}
