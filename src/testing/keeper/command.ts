import type { EventEmitter } from "node:events";
import { constants } from "node:os";
import { markCommand } from "../../lib/host/process/index.ts";
import { type Child, ProgramError, signalChild, startProgram, waitForEnd } from "../../lib/host/programs/index.ts";

// Runs the user's command for `trimast run`, and forwards signals to it. The command is registered with a cleanup
// process, which kills it if this process dies.

/** These exit codes are the ones that a shell reports. */
const NOT_FOUND = 127;
const NOT_EXECUTABLE = 126;
const SIGNAL_BASE = 128;

export class CommandNotStarted extends Error {
  override readonly name = "CommandNotStarted";
  readonly exitCode: number;
  constructor({ message, cause }: ProgramError) {
    super(message, { cause });
    this.exitCode = (cause as NodeJS.ErrnoException).code === "ENOENT" ? NOT_FOUND : NOT_EXECUTABLE;
  }
}

export interface CommandOptions {
  readonly command: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** The cleanup process. If `isGroup` is true, it kills the child's descendants too. */
  readonly cleanup: { killOnExit(child: Child, isGroup: boolean): void };
  /** Signals that this emitter receives are passed on to the command. It is `process`, except in tests. */
  readonly signals: Pick<EventEmitter, "on">;
  readonly hasTerminal: boolean;
  /** The command's standard output goes to this file descriptor instead of this process's. */
  readonly stdout?: number;
}

export interface RunningCommand {
  readonly ended: Promise<{ readonly code: number; readonly wasInterrupted: boolean }>;
}

export const exitCodeOfSignal = (name: NodeJS.Signals): number => SIGNAL_BASE + constants.signals[name];
export const exitCodeOf = (child: Child): number => child.exitCode ?? exitCodeOfSignal(child.signalCode ?? "SIGKILL");

export function spawnCommand([program = "", ...args]: readonly string[], options: Parameters<typeof startProgram>[2]): Promise<Child> {
  return startProgram(program, args, options).catch((error: unknown) => {
    throw error instanceof ProgramError ? new CommandNotStarted(error) : error;
  });
}

/**
 * Starts a user's command with this process's standard streams. From now on a signal goes to the command, and does not
 * terminate this process.
 */
export async function startCommand({ command, env, cleanup, signals, hasTerminal, stdout }: CommandOptions): Promise<RunningCommand> {
  let wasInterrupted = false;
  // The handlers must exist before the command does. Otherwise an early signal would terminate this process, and the
  // cleanup process would kill the command. No handler can run before `starting` is assigned below.
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    signals.on(name, () => {
      wasInterrupted = true;
      // A terminal sends Ctrl-C to the command itself, and a second one would interrupt its cleanup.
      const isDeliveredByTerminal = name === "SIGINT" && hasTerminal;
      if (!isDeliveredByTerminal) starting.then((child) => signalChild(child, name)).catch(() => {});
    });
  }

  const starting = spawnCommand(markCommand(command, env).command, { stdio: ["inherit", stdout ?? "inherit", "inherit"], env });
  const child = await starting;
  // On Windows, kill the whole process tree, because a batch file such as npm runs its programs as children of cmd.exe.
  cleanup.killOnExit(child, process.platform === "win32");
  return { ended: waitForEnd(child).then(() => ({ code: exitCodeOf(child), wasInterrupted })) };
}
