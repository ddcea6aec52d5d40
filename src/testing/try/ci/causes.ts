import { type Finding, PLAN_KINDS, type Plan } from "../../../faults/search/index.ts";
import type { Outcome } from "../types.ts";
import { maskVarying, normalizeFindingKind, toCauseKey } from "./symptoms.ts";

// `trimast try` tests a controller under many fault plans, and one bug usually fails several of them. This file derives
// keys that failures with the same cause tend to share, so that the bug is reported only once.

/** Additional information from a failed run that points to the cause. */
export interface CauseClues {
  /** The request that the fault hit first. */
  readonly failedCall: string | undefined;
  readonly log: string;
  /** The failure that remained even after the controller had been given extra time to recover. */
  readonly persistentFinding?: Finding | undefined;
}

/** Every injected API error contains these words, so a log line with them is the controller's own report of the failed call. */
const INJECTED_ERROR_TEXT = "injected by the fault";
/** Late recoveries that take about the same time are assumed to depend on the same retry timer. */
const RECOVERY_TIME_BUCKET_MS = 15_000;

/**
 * Describes the failed request together with the category of the injected fault. Returns an empty string if the plan
 * affected no request.
 */
export function describeFailedCall({ kind, actions }: Plan, failedCall: string | undefined): string {
  const fault = actions.findLast((action) => "fault" in action)?.fault.kind ?? kind;
  return failedCall === undefined ? "" : `${PLAN_KINDS[fault].family} ${failedCall}`;
}

/** Returns the controller's first log line about an injected error. Its lines begin with a time and the label "program". */
function findLoggedError(log: string): string {
  const line = log.split("\n").find((candidate) => candidate.includes(INJECTED_ERROR_TEXT) && /^ *[\d.]+ program/.test(candidate));
  return line === undefined ? "" : maskVarying(line);
}

/** Returns the keys for the result of one plan. Results that share any key and have the same verdict (such as "failed") are grouped. */
export function listGroupingKeys(
  plan: Plan,
  outcome: Outcome & { readonly finding: Finding },
  { failedCall, log }: CauseClues,
): readonly string[] {
  const { finding } = outcome;
  if (outcome.kind === "late") return [`healed after ${Math.round(outcome.healedMs / RECOVERY_TIME_BUCKET_MS)}`];
  // Races and harmless differences are grouped by the fields that differ.
  if (outcome.kind !== "failed") return finding.differences.map(({ object, path }) => `${object} ${path}`);

  const clues = [describeFailedCall(plan, failedCall), findLoggedError(log)].filter(Boolean);
  // A check fails with the same words for any bug, so only faults of one family are assumed to have met the same bug.
  const family = finding.kind === "check" ? PLAN_KINDS[plan.kind].family : "";
  // A different kind of failure indicates a different bug, even after the same failed request.
  return [family + toCauseKey(finding), ...clues.map((clue) => `${normalizeFindingKind(finding.kind)} ${clue}`)];
}
