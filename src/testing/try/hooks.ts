import type { Finding } from "../../faults/search/index.js";
import type { Stage } from "./stage.js";
import { formatStepTitle, resolveStepLimitMs } from "./steps.js";
import { NoVerdict } from "./types.js";

// Runs the user's `--before-each` and `--check` shell commands during a run of `trimast try`, which tests a controller
// ("the program") by injecting faults. The `Stage` holds the run's cluster and clock.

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

/**
 * Runs before the program starts. A failure is therefore not the program's fault, and aborts the whole search without a
 * result.
 */
export async function runBeforeEach(stage: Stage): Promise<void> {
  const { beforeEach } = stage.base.scenario;
  if (beforeEach === undefined) return;
  const failure = await runHook(stage, "before-each", beforeEach, async (isDone) => {
    while (!isDone()) await stage.tick();
  });
  if (failure !== undefined) throw new NoVerdict("input", failure, "it must succeed before the first run, and after any other");
}

/**
 * Runs the check until it succeeds, because the program may still be working outside the cluster when the cluster is
 * idle. Once `patienceMs` has passed, each failure is passed to `raise`, which throws to stop the retries.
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
