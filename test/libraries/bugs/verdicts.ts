import { table } from "../../../src/cli/style.ts";
import { formatShortDuration } from "../../../src/faults/table/index.ts";
import type { Result } from "./play.ts";
import type { Row } from "./table.ts";

/** This is more than the longest backoff of client-go, and less than a long fault lasts for a client of the API. */
const STALL_MS_MAX = 80_000;

/** Returns whether the bug did harm by the client's own record, and the report gave it a fitting finding that the twin did not get. */
export function isNamed({ name, bug }: Row, results: readonly Result[]): boolean {
  const [own, twin] = [name, bug?.twin].map((wanted) => results.find((result) => result.name === wanted));
  if (bug === undefined || own === undefined || twin === undefined) return false;
  const has = ({ failures, warnings }: Result, kind: string): boolean => failures.includes(kind) || warnings.includes(kind);
  return own.harms.includes(bug.harm) && bug.findings.some((kind) => has(own, kind) && !has(twin, kind));
}

/** Returns what is wrong with a client that should pass. Its stalls depend on the machine, so only a very long one counts. */
export function listProblems({ name, failures, harms, hasCaughtUp, longestStallMs }: Result): readonly string[] {
  return [
    ...failures.map((kind) => `${name} is blamed: ${kind}`),
    ...harms
      .filter((harm) => harm !== "stalled" || !hasCaughtUp || longestStallMs > STALL_MS_MAX)
      .map((harm) => `${name} has in its own record: ${harm}`),
  ];
}

export const listFalseFailures = ({ name, failures, harms }: Result): readonly string[] =>
  harms.length > 0 ? [] : failures.map((kind) => `${name} is blamed, although its own record shows no harm: ${kind}`);

export function formatResults(results: readonly Result[]): string {
  const rows = results.map(({ name, harms, longestStallMs, failures, warnings }) => [
    name,
    formatShortDuration(longestStallMs),
    ...[harms, failures, warnings].map((kinds) => kinds.join(", ") || "-"),
  ]);
  return table([["CLIENT", "LONGEST STALL", "OWN RECORD", "FAILURES", "WARNINGS"], ...rows], "");
}
