import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { existsSync, statSync } from "node:fs";
import { resolve as resolvePath } from "node:path";
import type { Readable, Writable } from "node:stream";
import { buildBatchCommand, findBatchFile } from "./batch-files.ts";
import { withSearchPath } from "./find-program.ts";
import { notFound } from "./packages.ts";
import { ProgramError } from "./program-error.ts";
import { findCwdReplacement } from "./working-directory.ts";

/**
 * A program that runs beside this one. It has no `kill`: for a program that could not start, Node sends the signal to process 0, which is the whole
 * group of this process. `signalChild` sends none.
 */
export type Child = Omit<ChildProcess, "kill" | typeof Symbol.dispose>;
export type PipedChild = Child & { readonly stdin: Writable; readonly stdout: Readable; readonly stderr: Readable };

/**
 * Starts a program, which may fail: the child then has no `pid` and emits `error`. Nothing has to listen to it: an `error` without a listener would end this
 * process. Arguments that no program could get throw, as they do in Node.js.
 */
export function startChild(program: string, args: readonly string[], options: SpawnOptions): Child {
  const env = withSearchPath(options.env ?? process.env);
  const cwd = options.cwd ?? findCwdReplacement();
  const batch =
    process.platform === "win32" ? findBatchFile(program, { env, cwd: resolvePath(String(options.cwd ?? "")), isFile }) : undefined;
  const child =
    batch === undefined
      ? spawn(program, args, { ...options, env, cwd })
      : spawn(...buildBatchCommand(batch, args, env), { ...options, env, windowsVerbatimArguments: true });
  child.on("error", () => {});
  return child;
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** Starts a program. Rejects with ProgramError, which says what is missing, if it cannot. */
export function startProgram(
  program: string,
  args: readonly string[],
  options: SpawnOptions & { readonly stdio: "pipe" },
): Promise<PipedChild>;
export function startProgram(program: string, args: readonly string[], options: SpawnOptions): Promise<Child>;
export function startProgram(program: string, args: readonly string[], options: SpawnOptions): Promise<Child> {
  return new Promise((resolve, reject) => {
    const child = startChild(program, args, options);
    // Emitted before the first bytes of the child's outputs are, so that the caller misses none.
    child.once("spawn", () => resolve(child));
    child.once("error", (error) => reject(new ProgramError(whyNotStarted(program, error, options), undefined, { cause: error })));
  });
}

/** Does nothing if the program never started, or has ended. */
export function signalChild(child: Child, signal: NodeJS.Signals): void {
  if (child.pid !== undefined) (child as ChildProcess).kill(signal);
}

export const hasEnded = (child: Child): boolean => child.pid === undefined || child.exitCode !== null || child.signalCode !== null;

/** Resolves when the program has ended; at once if it never started. */
export function waitForEnd(child: Child): Promise<void> {
  return new Promise((resolve) => {
    if (hasEnded(child)) resolve();
    else child.once("exit", () => resolve());
  });
}

/** What the `error` of a child that never started means. */
export function whyNotStarted(program: string, error: NodeJS.ErrnoException, { cwd }: Pick<SpawnOptions, "cwd"> = {}): string {
  if (error.code !== "ENOENT") return `${program} cannot be started: ${error.message}`;
  // The system has one code for both.
  return cwd === undefined || existsSync(cwd) ? notFound(program) : `${program} cannot be started: there is no directory ${String(cwd)}`;
}
