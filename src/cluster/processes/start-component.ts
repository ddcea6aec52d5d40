import { controlPost } from "../control/index.ts";
import { findLiveSupervisor, listLiveMasters, listLiveProcesses, readClusterFile, withCommandLock } from "../directory/index.ts";
import { CONTROL_TIMEOUT_MS } from "../limits/index.ts";
import { ProcessStartTimeoutError, startProcess } from "./own-processes.ts";
import type { ProcessPlan } from "./process-plan.ts";

/** The response of a foreground `up` to POST /start-component, which it sends when the process is ready or has failed. */
export interface StartComponentResponse {
  readonly failure?: { readonly message: string; readonly isTimeout: boolean };
}

/**
 * Starts a component's process unless it runs, and resolves when it is ready. A foreground `up` becomes its parent. In a detached cluster
 * it needs nothing from the supervisor, and so is started here.
 */
export async function startComponent(dataDir: string, plan: ProcessPlan): Promise<void> {
  if (await startInForeground(dataDir, plan)) return;
  const started = await withCommandLock(dataDir, () => {
    const file = readClusterFile(dataDir);
    if (file === undefined || listLiveMasters(file).length === 0) throw new Error("no master is running");
    return listLiveProcesses(file).some(({ name }) => name === plan.name) ? undefined : startProcess({ dataDir, plan, attached: false });
  });
  await started?.ready.finally(started.release);
}

async function startInForeground(dataDir: string, { name, readyTimeoutMs }: ProcessPlan): Promise<boolean> {
  const file = readClusterFile(dataDir);
  const socket = file && findLiveSupervisor(file)?.socket;
  if (socket === undefined) return false;
  const options = { timeoutMs: readyTimeoutMs + CONTROL_TIMEOUT_MS };
  const response = await controlPost<StartComponentResponse>(socket, "/start-component", { name }, options);
  if (response.failure === undefined) return true;
  const { message, isTimeout } = response.failure;
  throw isTimeout ? new ProcessStartTimeoutError(message) : new Error(message);
}
