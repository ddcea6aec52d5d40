import { encodeJson } from "../../../lib/base/json/index.js";
import { CLIENT_FAULTS_PATH, type FaultCommand, type MasterActionName } from "../../server/feed/index.js";
import { fetchApi, fetchJson } from "../api.js";

// Sends the dashboard's commands to the server: actions on a master (control-plane process) or a node, such as kill or
// pause, and faults for clients.

const RESUME_TIMEOUT_MS = 2_000;
const RESUME_RETRIES_MAX = 5;

/** Replaces the browser's vague "Failed to fetch" with a message that makes clear that the outcome is unknown. */
function rethrowWithExplanation(error: Error): never {
  throw error instanceof TypeError ? new Error("The master did not respond. The command may still have been executed.") : error;
}

/**
 * Sends a command for a master or node. `peer` is the other master if the action cuts a link between two. "resume" is
 * retried on timeout, because the browser may have connected to the paused master itself.
 */
export async function sendCommand(path: `${"masters" | "nodes"}/${string}`, action: MasterActionName, peer?: string): Promise<void> {
  const request = { method: "POST", body: encodeJson({ act: action, peer }) } as const;
  for (let retriesLeft = RESUME_RETRIES_MAX; ; retriesLeft--) {
    try {
      const options = action === "resume" ? { ...request, signal: AbortSignal.timeout(RESUME_TIMEOUT_MS) } : request;
      await fetchApi(`/trimast/${path}`, options);
      return;
    } catch (error) {
      if ((error as Error).name !== "TimeoutError" || retriesLeft === 0) rethrowWithExplanation(error as Error);
    }
  }
}

/** Starts or stops a fault for a client. `hits` is the number of the client's open watches that a new fault has affected immediately. */
export const sendFaultCommand = (command: FaultCommand): Promise<{ readonly hits?: number }> =>
  fetchJson<{ readonly hits?: number }>(CLIENT_FAULTS_PATH, { method: "POST", body: encodeJson(command) }).catch(rethrowWithExplanation);
