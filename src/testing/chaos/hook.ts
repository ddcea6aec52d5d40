import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { markCommand } from "../../lib/host/process/index.ts";
import { hasEnded, waitForEnd } from "../../lib/host/programs/index.ts";
import { spawnCommand } from "../keeper/index.ts";
import { type Cleanup, stopProcessTree } from "./process-tree.ts";

// Runs the user's `--setup`, `--ready`, `--check` and `--always` shell commands.

const RETRY_MS = 1_000;
const OUTPUT_CHARS_MAX = 4_000;
/** A process that has escaped the hook's group may keep its output open. */
const OUTPUT_WAIT_MS = 1_000;

export interface Hook {
  readonly flag: "--setup" | "--ready" | "--check" | "--always";
  readonly commandLine: string;
}

export interface HookFailure {
  readonly text: string;
  readonly output: string;
  /** This is null if the hook was ended by a signal or did not end in time. */
  readonly code: number | null;
}

interface HookOptions {
  readonly env: NodeJS.ProcessEnv;
  readonly patienceMs: number;
  readonly cleanup: Cleanup;
  readonly signal: AbortSignal;
  readonly onAttempt: (failure: HookFailure | undefined) => void;
}

export async function runOnce(
  { flag, commandLine }: Hook,
  { env, patienceMs, cleanup, signal }: Omit<HookOptions, "onAttempt">,
): Promise<HookFailure | undefined> {
  const { command, mark } = markCommand(["/bin/sh", "-c", commandLine], env);
  const child = await spawnCommand(command, { env, stdio: ["ignore", "pipe", "pipe"], detached: true });
  cleanup.killOnExit(child, true);
  const closed = once(child, "close");
  const streams = [child.stdout, child.stderr];
  let output = "";
  const record = (text: string): void => {
    output = (output + text).slice(-OUTPUT_CHARS_MAX);
  };
  for (const stream of streams) stream?.setEncoding("utf8").on("data", record);

  await Promise.race([waitForEnd(child), sleep(patienceMs, undefined, { signal }).catch(() => {})]);
  const how = hasEnded(child) ? `exited with ${child.exitCode ?? child.signalCode}` : "did not end";
  const code = child.exitCode;
  await stopProcessTree({ child, mark, env }, 0);
  await Promise.race([closed, sleep(OUTPUT_WAIT_MS, undefined, { ref: false })]);
  for (const stream of streams) stream?.destroy();
  return child.exitCode === 0 ? undefined : { text: `${flag} ${how}`, output: output.trimEnd(), code };
}

/** Repeats the hook until it passes, because the application may still be recovering. Returns its last failure if it never does. */
export async function runUntilPassed(hook: Hook, options: HookOptions): Promise<HookFailure | undefined> {
  const { signal, patienceMs } = options;
  const deadlineMs = performance.now() + patienceMs;
  for (;;) {
    const failure = await runOnce(hook, options);
    options.onAttempt(failure);
    if (failure === undefined || performance.now() >= deadlineMs) return failure;
    await sleep(RETRY_MS, undefined, { signal }).catch(() => {});
    if (signal.aborted) return failure;
  }
}
