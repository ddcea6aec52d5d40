import type { Finding } from "../../faults/search/index.js";
import type { Stage } from "./stage.js";
import { formatStepTitle, resolveStepLimitMs } from "./steps.js";
import { NoVerdict } from "./types.js";

// Runs the user's `--before-each` and `--check` shell commands during a run of `trimast try`, which tests a controller
// by injecting faults.

type WaitUntil = (isDone: () => boolean) => Promise<void>;

/** Returns undefined on success, and otherwise a description of the failure with the hook's last output. */
async function runHook(stage: Stage, name: string, text: string, waitUntil: WaitUntil): Promise<string | undefined> {
  const deadlineMs = stage.nowMs + resolveStepLimitMs(stage.base.scenario);
  const command = await stage.startCommand(text, name);
  await waitUntil(() => command.hasEnded || stage.nowMs > deadlineMs);
  if (command.hasSucceeded) return undefined;
  const summary = `--${name} ${command.hasEnded ? command.exitDescription : "does not end"}: ${formatStepTitle(text)}`;
  await command.kill();
  return [summary, ...command.lastLines.map((line) => `| ${line}`)].join("\n");
}

/** Runs before the controller starts. A failure is therefore not the controller's fault, and aborts the whole test without a result. */
export async function runBeforeEach(stage: Stage): Promise<void> {
  const { beforeEach } = stage.base.scenario;
  if (beforeEach === undefined) return;
  const failure = await runHook(stage, "before-each", beforeEach, async (isDone) => {
    while (!isDone()) await stage.tick();
  });
  if (failure !== undefined)
    throw new NoVerdict("input", failure, "the command must succeed both on a clean machine and after a previous run");
}

/**
 * Runs the check until it succeeds, because the controller may still be working outside the cluster when the cluster is
 * idle. Once the recovery timeout (`patienceMs`) has passed, each failure is passed to `reportFailure`, which throws to
 * stop the retries.
 */
export async function runCheck(stage: Stage, waitUntil: WaitUntil, raise: (finding: Finding) => void): Promise<void> {
  const { check, quietMs, patienceMs } = stage.base.scenario;
  if (check === undefined) return;
  const deadlineMs = stage.nowMs + patienceMs;
  for (;;) {
    const text = await runHook(stage, "check", check, waitUntil);
    if (text === undefined) return;
    if (stage.nowMs >= deadlineMs) raise({ kind: "check", text, differences: [] });
    const retryAtMs = stage.nowMs < deadlineMs ? Math.min(deadlineMs, stage.nowMs + quietMs) : stage.nowMs + quietMs;
    await waitUntil(() => stage.nowMs >= retryAtMs);
  }
}
