import type { Finding } from "../../faults/search/index.js";
import type { Stage } from "./stage.js";
import { stepLimitOf, titleOf } from "./steps.js";
import { NoVerdict } from "./types.js";

type WaitUntil = (isDone: () => boolean) => Promise<void>;

/** Returns undefined on success, and otherwise a description of the failure with the hook's last output. */
async function runHook(stage: Stage, name: string, text: string, waitUntil: WaitUntil): Promise<string | undefined> {
  const deadlineMs = stage.nowMs + stepLimitOf(stage.base.scenario);
  const command = await stage.startCommand(text, name);
  await waitUntil(() => command.hasEnded || stage.nowMs > deadlineMs);
  if (command.hasSucceeded) return undefined;
  const summary = `--${name} ${command.hasEnded ? command.endText : "does not end"}: ${titleOf(text)}`;
  await command.kill();
  return [summary, ...command.lastLines.map((line) => `| ${line}`)].join("\n");
}

/** Throws NoVerdict: the program has not started, so a failure is not its fault. */
export async function runBeforeEach(stage: Stage): Promise<void> {
  const { beforeEach } = stage.base.scenario;
  if (beforeEach === undefined) return;
  const failure = await runHook(stage, "before-each", beforeEach, async (isDone) => {
    while (!isDone()) await stage.tick();
  });
  if (failure !== undefined) throw new NoVerdict("input", failure, "it must succeed before the first run, and after any other");
}

/**
 * A cluster at rest says nothing about work outside it, so the check is retried for as long as a state may be wrong. `raise` throws to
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
