import type { Finding } from "../../faults/search/index.ts";
import { formatStepTitle, resolveStepLimitMs } from "./steps.ts";
import type { Testbed } from "./testbed.ts";
import { SearchAbortedError } from "./types.ts";

// Runs the user's `--before-each` and `--check` shell commands during a run of `trimast try`, which tests a controller
// by injecting faults.

type WaitUntil = (isDone: () => boolean) => Promise<void>;

/** Returns undefined on success, and otherwise a description of the failure with the hook's last output. */
async function runHook(testbed: Testbed, name: string, commandLine: string, waitUntil: WaitUntil): Promise<string | undefined> {
  const deadlineMs = testbed.nowMs + resolveStepLimitMs(testbed.config.scenario);
  const command = await testbed.processes.startCommand(commandLine, name);
  await waitUntil(() => command.hasEnded || testbed.nowMs > deadlineMs);
  if (command.hasSucceeded) return undefined;
  // A command that is still running here has exceeded the time limit.
  const summary = `--${name} ${command.hasEnded ? command.exitDescription : "does not end"}: ${formatStepTitle(commandLine)}`;
  await command.kill();
  return [summary, ...command.lastLines.map((line) => `| ${line}`)].join("\n");
}

/** Runs before the controller starts. A failure is therefore not the controller's fault, and aborts the whole test without a result. */
export async function runBeforeEach(testbed: Testbed): Promise<void> {
  const { beforeEach } = testbed.config.scenario;
  if (beforeEach === undefined) return;
  const failure = await runHook(testbed, "before-each", beforeEach, async (isDone) => {
    while (!isDone()) await testbed.tick();
  });
  if (failure === undefined) return;
  throw new SearchAbortedError("invalid input", failure, "the command must succeed both on a clean machine and after a previous run");
}

/**
 * Runs the check until it succeeds, because the controller may still be working outside the cluster when the cluster is
 * idle. Once the `--patience` timeout has passed, each failure is passed to `reportFailure`, which may throw to stop the retries.
 */
export async function runCheck(testbed: Testbed, waitUntil: WaitUntil, reportFailure: (finding: Finding) => void): Promise<void> {
  const { check, quietMs, patienceMs } = testbed.config.scenario;
  if (check === undefined) return;
  const deadlineMs = testbed.nowMs + patienceMs;
  for (;;) {
    const failure = await runHook(testbed, "check", check, waitUntil);
    if (failure === undefined) return;

    let retryAtMs = testbed.nowMs + quietMs;
    if (testbed.nowMs < deadlineMs) retryAtMs = Math.min(retryAtMs, deadlineMs);
    else reportFailure({ kind: "check", text: failure, differences: [] });
    await waitUntil(() => testbed.nowMs >= retryAtMs);
  }
}
