import { type Finding, PLAN_KINDS, type Plan } from "../../../faults/search/index.js";
import type { Outcome } from "../types.js";
import { maskVarying, toCauseKey } from "./alarms.js";

// Groups the failures that `trimast try` finds by their likely cause, so that one bug is reported once. A plan is one
// fault scenario, and a finding or alarm is the failure that the controller under test ("the program") showed in it. A
// clue is a string that failures with the same cause tend to share.

/** Holds a run's clues about the cause of its finding, other than the finding itself. */
export interface Evidence {
  /** The request that the fault hit first. */
  readonly failedCall: string | undefined;
  readonly log: string;
  /** The alarm that persisted even after the extended wait for slow retries. */
  readonly lastingAlarm?: Finding | undefined;
}

/** Every injected API error contains these words, so a log line with them is the program's own report of the failed call. */
const INJECTED = "injected by the fault";
/** Alarms that heal after about the same time are assumed to depend on the same timer. */
const TIMER_STEP_MS = 15_000;

/**
 * Describes the failed request together with the family of its fault. Returns an empty string if the plan affected no
 * request.
 */
export function describeFailedCall({ kind, actions }: Plan, failedCall: string | undefined): string {
  const fault = actions.findLast((action) => "fault" in action)?.fault.kind ?? kind;
  return failedCall === undefined ? "" : `${PLAN_KINDS[fault].family} ${failedCall}`;
}

function findLoggedError(log: string): string {
  const line = log.split("\n").find((one) => one.includes(INJECTED) && /^ *[\d.]+ program/.test(one));
  return line === undefined ? "" : maskVarying(line);
}

/** Results with the same verdict are reported together if they share any of these clues. */
export function listClues(plan: Plan, outcome: Outcome & { readonly finding: Finding }, { failedCall, log }: Evidence): readonly string[] {
  const { finding } = outcome;
  if (outcome.kind === "late") return [`healed after ${Math.round(outcome.healedMs / TIMER_STEP_MS)}`];
  if (outcome.kind !== "failed") return finding.differences.map(({ object, path }) => `${object} ${path}`);
  // Whether a program has reacted at all can depend on timing. Other kinds of alarm after one call are different bugs.
  const alarm = finding.kind === "deaf" ? "state" : finding.kind;
  const clues = [describeFailedCall(plan, failedCall), findLoggedError(log)].filter(Boolean);
  return [toCauseKey(finding), ...clues.map((clue) => `${alarm} ${clue}`)];
}
