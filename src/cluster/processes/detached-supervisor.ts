import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { signalChild, startChild } from "../../lib/host/programs/index.ts";
import type { MasterMessage, MasterProgram } from "../control/index.ts";
import { type ClusterFile, isAlive, signal } from "../directory/index.ts";
import { EXIT_POLL_MS, STOP_MS_MAX, SUPERVISOR_START_MS_MAX } from "../limits/index.ts";
import { ONE_ARENA } from "./engine-settings.ts";
import { programPath } from "./release.ts";
import { offerSockets, type SharedSockets } from "./shared-sockets.ts";
import { ownProgram, releaseChild } from "./spawn.ts";

export const supervisorProgram = (): MasterProgram => ({ ...ownProgram(), file: programPath("supervisor-process") });

/** Starts the supervisor of a detached cluster, and gives it the sockets. Resolves when it takes requests. */
export async function startDetachedSupervisor(dataDir: string, sockets: SharedSockets, program = supervisorProgram()): Promise<void> {
  const child = startChild(program.node, [program.file, resolve(dataDir)], {
    stdio: ["ignore", "ignore", "ignore", "ipc"],
    detached: true,
    env: { ...ONE_ARENA, ...program.environment },
  });
  offerSockets(child, sockets);
  const timer = setTimeout(() => signalChild(child, "SIGKILL"), SUPERVISOR_START_MS_MAX);
  const failure = await new Promise<string | undefined>((settle) => {
    child.on("message", (message: MasterMessage) => {
      if (message.kind === "listening") settle(undefined);
      if (message.kind === "failed") settle(message.failure.message);
    });
    child.on("error", ({ message }) => settle(message));
    child.on("close", (code, by) => settle(`it ended with ${by ?? `code ${code}`}`));
  });
  clearTimeout(timer);
  releaseChild(child);
  if (failure !== undefined) throw new Error(`the supervisor did not start: ${failure}`);
}

/** The supervisor has no state to save, and its masters go on. It is signalled only if the system proves its identity. */
export async function killDetachedSupervisor(file: ClusterFile | undefined): Promise<void> {
  const supervisor = file?.detachedSupervisor;
  if (supervisor === undefined || !signal(supervisor, "SIGKILL")) return;
  const deadlineMs = performance.now() + STOP_MS_MAX;
  while (isAlive(supervisor) && performance.now() < deadlineMs) await sleep(EXIT_POLL_MS);
}
