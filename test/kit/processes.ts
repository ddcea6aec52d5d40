// Starts and stops the real processes of tests and long runs.
import { type ChildProcess, type IOType, type SpawnOptions, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";

/** If `logFile` is set, stdout and stderr are appended to it, whatever `stdio` says about them. */
export type LaunchOptions = Omit<SpawnOptions, "stdio"> & { readonly stdio?: (IOType | "ipc")[]; readonly logFile?: string };

export function launchCommand([program = "", ...args]: readonly string[], { logFile, ...options }: LaunchOptions = {}): ChildProcess {
  if (logFile === undefined) return spawn(program, args, { stdio: "ignore", ...options });
  const log = openSync(logFile, "a");
  const child = spawn(program, args, { ...options, stdio: [options.stdio?.[0] ?? "ignore", log, log, ...(options.stdio?.slice(3) ?? [])] });
  closeSync(log);
  return child;
}

/** A process that was never started, or could not be, counts as ended. */
export const hasEnded = (child: ChildProcess | undefined): boolean =>
  child?.pid === undefined || child.exitCode !== null || child.signalCode !== null;

/** Sends the signal, and waits until the process has ended. */
export async function stopProcess(child: ChildProcess | undefined, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
  if (child === undefined || hasEnded(child)) return;
  child.kill(signal);
  await once(child, "exit");
}
