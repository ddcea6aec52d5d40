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
  const has = ({ failures, notJudged, warnings, observations }: Result, kind: string): boolean =>
    [...failures, ...notJudged, ...warnings, ...observations].includes(kind);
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

export const listWarnings = ({ name, warnings }: Result): readonly string[] => warnings.map((kind) => `${name} has the warning: ${kind}`);

/** A check that holds answers what the run could not judge. */
export const passesWithCheck = ({ code, failsCheck }: Result): boolean => code !== 1 && !failsCheck;

export function formatResults(results: readonly Result[]): string {
  const rows = results.map(({ name, code, failsCheck, harms, longestStallMs, failures, notJudged, warnings, observations }) => [
    name,
    `${code}`,
    failsCheck ? "fails" : "holds",
    formatShortDuration(longestStallMs),
    ...[harms, failures, notJudged, warnings, observations].map((kinds) => kinds.join(", ") || "-"),
  ]);
  return table(
    [["CLIENT", "CODE", "CHECK", "LONGEST STALL", "OWN RECORD", "FAILURES", "NOT JUDGED", "WARNINGS", "OBSERVATIONS"], ...rows],
    "",
  );
}
