import { encodeJson } from "../../../lib/base/json/index.ts";
import { CLIENT_FAULTS_PATH, type FaultCommand, type MasterActionName } from "../../server/feed/index.ts";
import { fetchApi, fetchJson } from "../api.ts";

// Sends the dashboard's commands to the server: actions on a master (control-plane process) or a node, such as kill or
// pause, and faults for clients.

const RESUME_TIMEOUT_MS = 2_000;
const RESUME_RETRIES_MAX = 5;

interface CommandOptions {
  /** The other master, if the action cuts a link between two. */
  readonly peer?: string | undefined;
  /** If true, the master refuses an action that would stop writes or end the page. */
  readonly onlyIfHarmless?: boolean;
}

/** Sends a command for a master or node. Those that end a pause are retried, because the browser may be connected to the paused master. */
export async function sendCommand(
  path: `${"masters" | "nodes"}/${string}`,
  act: MasterActionName,
  options: CommandOptions = {},
): Promise<void> {
  const request = { method: "POST", body: encodeJson({ act, ...options }) } as const;
  const endsPause = act === "resume" || act === "heal";
  for (let attempt = 1; ; attempt++) {
    try {
      await fetchApi(`/trimast/${path}`, endsPause ? { ...request, signal: AbortSignal.timeout(attempt * RESUME_TIMEOUT_MS) } : request);
      return;
    } catch (error) {
      if (((error as Error).cause as Error | undefined)?.name !== "TimeoutError" || attempt > RESUME_RETRIES_MAX) throw error;
    }
  }
}

/** Starts or stops a fault for a client. `hits` is the number of the client's open watches that a new fault has affected immediately. */
export const sendFaultCommand = (command: FaultCommand): Promise<{ readonly hits?: number }> =>
  fetchJson<{ readonly hits?: number }>(CLIENT_FAULTS_PATH, { method: "POST", body: encodeJson(command) });
