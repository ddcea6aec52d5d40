import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { signalChild, startChild, waitForEnd } from "../../lib/host/programs/index.js";
import type { MasterMessage, MasterProgram } from "../control/index.js";
import { type ClusterFile, isAlive, signal } from "../directory/index.js";
import { EXIT_POLL_MS, STOP_MS_MAX, SUPERVISOR_START_MS_MAX } from "../limits/index.js";
import { offerSockets, type SharedSockets } from "./shared-sockets.js";
import { bundledScriptPath, ONE_ARENA, ownProgram, releaseChild } from "./spawn.js";

export const supervisorProgram = (): MasterProgram => ({ ...ownProgram(), file: bundledScriptPath("supervisor-process.js") });

/** Starts the supervisor of a detached cluster, and gives it the sockets. Resolves with whether it takes requests. */
export async function startDetachedSupervisor(dataDir: string, sockets: SharedSockets, program = supervisorProgram()): Promise<boolean> {
  const child = startChild(program.node, [program.file, resolve(dataDir)], {
    stdio: ["ignore", "ignore", "ignore", "ipc"],
    detached: true,
    env: { ...ONE_ARENA, ...program.environment },
  });
  offerSockets(child, sockets);
  const timer = setTimeout(() => signalChild(child, "SIGKILL"), SUPERVISOR_START_MS_MAX);
  const isListening = await new Promise<boolean>((settle) => {
    child.on("message", ({ kind }: MasterMessage) => kind === "listening" && settle(true));
    void waitForEnd(child).then(() => settle(false));
  });
  clearTimeout(timer);
  releaseChild(child);
  return isListening;
}

/** The supervisor has no state to save, and its masters go on. It is signalled only if the system proves its identity. */
export async function killDetachedSupervisor(file: ClusterFile | undefined): Promise<void> {
  const supervisor = file?.detachedSupervisor;
  if (supervisor === undefined || !signal(supervisor, "SIGKILL")) return;
  const deadlineMs = performance.now() + STOP_MS_MAX;
  while (isAlive(supervisor) && performance.now() < deadlineMs) await sleep(EXIT_POLL_MS);
}
