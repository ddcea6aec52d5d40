import { type Finding, type FindingKind, isExtraLeasedKey, mayBeRace } from "../../../faults/search/index.ts";
import type { Command } from "../process.ts";
import type { Testbed } from "../testbed.ts";
import type { Outcome } from "../types.ts";
import type { RunState } from "./state.ts";

// `trimast try` tests a controller by running the user's test steps, first without faults (the baseline runs) and then with faults.
// This file decides the outcome of one run.
//
// A finding is a problem that the run has detected. For example, a "state" finding lists how the cluster's state differs from the
// baseline, and a "step" finding reports a failed test step. A finding normally fails the run, with two exceptions:
// - If the finding says nothing about how the controller handles the fault, the outcome is "inconclusive" or "race".
// - If the controller has only missed the timeout for its recovery, it may get an extended wait. A recovery in that time is "late".

/** This is thrown to end a run from inside any wait. */
export class RunEnded extends Error {
  override readonly name = "RunEnded";
  readonly outcome: Outcome;
  constructor(outcome: Outcome) {
    super(outcome.kind);
    this.outcome = outcome;
  }
}

/**
 * Creates a finding that quotes the last output lines of `process`. Users list known findings by their text in `--accept` files, so
 * existing texts must not be reworded.
 */
export const createFinding = (kind: FindingKind, text: string, process?: Command): Finding => ({
  kind,
  text: [text, ...(process?.lastLines ?? []).map((line) => `| ${line}`)].join("\n"),
  differences: [],
});

/**
 * Returns the outcome of a run that has reached all expected states. The outcome notes if the controller was late, or if it got there
 * through other changes than in the baseline runs (a different history).
 */
export const getPassingOutcome = (run: RunState): Outcome =>
  run.extendedWait.lateOutcome ?? run.differentHistoryOutcome ?? { kind: "passed" };

/** Ends the run because of `finding`, by throwing `RunEnded`. */
export function endRun(run: RunState, finding: Finding): never {
  const text = [finding.text, ...listPossibleCauses(run.testbed, finding)].join("\n");
  if (run.isBeforeFirstFault) {
    // If field values differ from the baseline before any fault was injected, the controller's result probably depends on timing.
    if (finding.kind === "state" && mayBeRace(finding)) throw new RunEnded({ kind: "race", finding, step: run.step });
    // Misusing the API ("conduct") or violating one of the user's invariants is a bug, with or without a fault.
    const isAlwaysBug = finding.kind === "conduct" || finding.kind === "invariant";
    if (!isAlwaysBug) throw new RunEnded({ kind: "inconclusive", why: `before the fault hit, ${text}` });
  }
  throw new RunEnded({ kind: "failed", finding: { ...finding, text }, step: run.step });
}

function listPossibleCauses({ deniedRequests, processes }: Testbed, finding: Finding): readonly string[] {
  const closedPorts = finding.kind === "step" ? [...processes.closedWebhookPorts] : [];
  return [
    ...[...deniedRequests].map((request) => `RBAC denied it: ${request}`),
    ...closedPorts.map((port) => `a webhook was called, but the program did not open port ${port}`),
  ];
}

/** Handles a finding that is still present after the recovery timeout. This returns only if the controller gets more time. */
export function endRunOrKeepWaiting(run: RunState, timedOutFinding: Finding): void {
  // A controller that was killed leaves orphaned etcd leases behind. After its restart, it may be waiting for a lock that is still
  // attached to one of them. Expire those leases, which also restarts the recovery timeout.
  const controllerLeases = run.replica.etcdLeases;
  if (controllerLeases.hasOrphans) {
    void controllerLeases.expireOrphans();
    return;
  }

  const finding = excuseExpiredKeys(run, timedOutFinding);
  // A leased key that the baseline runs did not have suggests that a lock has two holders. That ends the run without an extended wait.
  if (finding.differences.some(isExtraLeasedKey)) endRun(run, finding);
  const keepsWaiting = run.extendedWait.startOrContinue(finding);
  if (!keepsWaiting) endRun(run, finding);
}

/**
 * A run revokes etcd leases to simulate their expiry, which deletes their keys. A controller that never renews a lease probably wants
 * its keys to expire, so those missing keys are removed from the finding. If nothing else was wrong, the run ends as inconclusive.
 */
function excuseExpiredKeys(run: RunState, finding: Finding): Finding {
  const { unrenewedKeyGroups } = run.replica.etcdLeases;
  const differences = finding.differences.filter(({ object, isMissing }) => !(isMissing && unrenewedKeyGroups.includes(object)));
  if (differences.length === 0 && finding.differences.length > 0)
    throw new RunEnded({
      kind: "inconclusive",
      why: `the only missing keys had leases that the controller was never seen to renew: ${unrenewedKeyGroups[0]}`,
    });
  return { ...finding, differences };
}

/** Call this when the controller has reached the expected state. If it needed extra time after a fault, the run is reported as late. */
export function recordRecovery(run: RunState): void {
  // The recovery is measured in real time, from the start of the step or from the test's last intervention, whichever is later.
  const sinceMs = Math.max(run.stepStart.realMs, run.testbed.lastDisruptionRealMs);
  run.extendedWait.recordRecovery({ step: run.step, sinceMs, isAfterFault: !run.isBeforeFirstFault });
}
