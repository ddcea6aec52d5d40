import { type Finding, type FindingKind, isExtraLeasedKey, mayBeRace } from "../../../faults/search/index.js";
import type { Command } from "../process.js";
import type { Testbed } from "../testbed.js";
import type { Outcome } from "../types.js";
import type { RunState } from "./state.js";

// Decides the outcome of one run of `trimast try`, which tests a controller by injecting faults. Not every finding (a detected problem)
// fails the run: the controller may get more time, or the finding may be unrelated to the fault.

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

/** Returns the outcome of a run that has reached all expected states, even if it did so late or in an unusual way. */
export const getPassingOutcome = (run: RunState): Outcome =>
  run.extendedWait.lateOutcome ?? run.differentHistoryOutcome ?? { kind: "passed" };

export function endRun(run: RunState, finding: Finding): never {
  const text = [finding.text, ...listPossibleCauses(run.testbed, finding)].join("\n");
  if (run.isBeforeFirstFault) {
    // No fault can have caused a different value yet, so it points to a race in the controller.
    if (finding.kind === "state" && mayBeRace(finding)) throw new RunEnded({ kind: "race", finding, step: run.step });
    // Misusing the API or violating an invariant is a bug, with or without a fault.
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

/** Handles a finding that has outlasted its timeout. This returns only if the controller gets more time to recover. */
export function endRunOrKeepWaiting(run: RunState, timedOutFinding: Finding): void {
  // After a kill, the restarted controller may be waiting for a lock that is still attached to an etcd lease of its previous process
  // (an orphan). Expire those leases, which also restarts the recovery timeout.
  if (run.replica.etcdLeases.hasOrphans) {
    void run.replica.etcdLeases.expireOrphans();
    return;
  }

  const finding = excuseExpiredKeys(run, timedOutFinding);
  // A leased key that the runs without faults did not have suggests that a lock has two holders. That fails the run at once.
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
  const sinceMs = Math.max(run.stepStart.realMs, run.testbed.lastDisruptionRealMs);
  run.extendedWait.recordRecovery({ step: run.step, sinceMs, isAfterFault: !run.isBeforeFirstFault });
}
