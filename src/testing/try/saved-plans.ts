import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { evidenceFilePaths } from "./evidence.ts";
import { type PlanFile, parsePlanFile, serializePlanFile } from "./plan-file.ts";

// Users edit plan files and commit them as regression tests, so `trimast try` never replaces one.

/** Returns `basePath`, or `basePath-2` and so on if another plan is saved under that name. A plan that fails again keeps its name. */
export function choosePlanBasePath(basePath: string, content: PlanFile): string {
  for (let suffix = 1; ; suffix++) {
    const candidate = suffix === 1 ? basePath : `${basePath}-${suffix}`;
    const { plan: path } = evidenceFilePaths(candidate);
    if (!existsSync(path) || hasSamePlan(path, content)) return candidate;
  }
}

/** `path` must come from `choosePlanBasePath`. A file that exists there has the same plan, and keeps the user's edits. */
export function savePlanFile(path: string, content: PlanFile): void {
  if (!existsSync(path)) writeFileSync(path, serializePlanFile(content), { flag: "wx" });
}

function toComparable(text: string): unknown {
  const { scenario, plan } = parsePlanFile(text);
  return [scenario, plan.kind, plan.actions];
}

function hasSamePlan(path: string, content: PlanFile): boolean {
  try {
    return isDeepStrictEqual(toComparable(readFileSync(path, "utf8")), toComparable(serializePlanFile(content)));
  } catch {
    // A file that cannot be read as a plan is kept too.
    return false;
  }
}
