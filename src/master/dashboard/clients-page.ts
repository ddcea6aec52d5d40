import {
  ClientFaultError,
  type ClusterView,
  endClientFault,
  listClientFaults,
  observeClients,
  pollUntil,
  setClientFault,
} from "../../cluster/members/index.js";
import { type ClientsFrame, type FaultCommand, toFaultCliArguments } from "../../dashboard/server/feed/index.js";
import { type ClientFault, killsClient, validateFault } from "../../faults/table/index.js";
import { ActRefused } from "./acts.js";
import { runDetachedCli } from "./command.js";
import { COMMAND_START_MS_MAX } from "./limits.js";
import { observeCluster } from "./quorum.js";

// This is the server side of the dashboard's Clients page, which shows the requests of the cluster's clients and lets the
// user inject faults into them. `ActRefused` is the error that the page shows for a rejected action.

/**
 * Returns the page's current data (one "frame" of its live updates). Each call makes the masters (control-plane processes) record their
 * clients' requests for a few more minutes.
 */
export async function buildClientsFrame(dataDir: string, nowMs: () => number): Promise<ClientsFrame> {
  const view = await observeCluster(dataDir);
  // `file.recording` is set if the cluster replays a history that was saved with `trimast record`.
  return { ...(await observeClients(view)), atMs: nowMs(), isReplay: view.file.recording !== undefined };
}

/** The fields of a fault that the page may set. The command line has more. */
const FAULT_FIELD_TYPES: Readonly<Record<string, string>> = {
  kind: "string",
  // `side` selects the clients of the store or those of the Kubernetes API.
  side: "string",
  user: "string",
  target: "string",
  delayMs: "number",
  forMs: "number",
};
const FAULT_FIELDS = Object.entries(FAULT_FIELD_TYPES).map(([name, type]) => `${name} (${type})`);
export const FAULT_COMMAND_USAGE = `POST {"act": "end", "id": ID}, or {"act": "set", "fault": {...}} with ${FAULT_FIELDS.join(", ")}`;

/**
 * Parses the body of a POST request, and returns undefined if it is invalid. `act` is the action: "set" starts a fault, and "end"
 * stops it.
 */
export function parseFaultCommand(text: string): FaultCommand | undefined {
  try {
    const { act, id, fault } = JSON.parse(text) as Readonly<Partial<Record<"act" | "id" | "fault", unknown>>>;
    if (act === "end") return typeof id === "string" ? { act, id } : undefined;
    if (act !== "set" || typeof fault !== "object" || fault === null) return undefined;
    const isWellTyped = Object.entries(fault).every(([name, value]) => typeof value === FAULT_FIELD_TYPES[name]);
    return isWellTyped ? { act, fault: fault as ClientFault } : undefined;
  } catch {
    return undefined;
  }
}

/** Starts or stops a fault, like `trimast fault`. `hits` is the number of open watches that a new fault affected immediately. */
export async function applyFaultCommand(dataDir: string, command: FaultCommand): Promise<{ readonly hits?: number }> {
  const view = await observeCluster(dataDir);
  if (view.file.recording !== undefined) throw new ActRefused("this cluster replays a recording, and does not support faults");
  if (command.act === "end") return endClientFault(view, command.id).then(() => ({}));
  const { fault } = command;
  if (killsClient(fault.kind))
    throw new ActRefused(
      `faults that kill a process can only be set from the command line: trimast fault --user NAME ${fault.kind} --pid PID`,
    );
  if (fault.kind === "kill-leader") return killLeaderAtWrite(dataDir, view, fault).then(() => ({}));
  const { hits } = await setClientFault(view, fault).catch((error: unknown) => {
    throw error instanceof ClientFaultError ? new ActRefused(error.message) : error;
  });
  return { hits };
}

const hasPendingKillLeader = (view: ClusterView): boolean => listClientFaults(view).some(({ kind }) => kind === "kill-leader");
let isKillLeaderStarting = false;

/**
 * Starts the fault `kill-leader`, which kills the Raft leader during the client's next write. A separate process
 * carries it out, because this master may be the leader by then, and the write, which the fault holds back, must be
 * released after the kill.
 */
async function killLeaderAtWrite(dataDir: string, view: ClusterView, fault: ClientFault): Promise<void> {
  const problem = validateFault(fault);
  if (problem !== undefined) throw new ActRefused(problem);
  // Two faults that wait for the same write would kill two leaders.
  if (isKillLeaderStarting || hasPendingKillLeader(view)) throw new ActRefused("another kill-leader fault is pending: end that one first");
  isKillLeaderStarting = true;
  try {
    // This stays undefined while the process is running.
    let hasProcessSucceeded: boolean | undefined;
    void runDetachedCli(["fault", ...toFaultCliArguments(fault, [`--data-dir=${dataDir}`])]).then((result) => {
      hasProcessSucceeded = result;
    });
    // Poll until the fault is listed or the process has exited. `pollUntil` continues while the callback returns undefined.
    const isSet = await pollUntil(COMMAND_START_MS_MAX, async () =>
      hasPendingKillLeader(await observeCluster(dataDir)) ? true : hasProcessSucceeded,
    );
    if (isSet !== true) throw new ActRefused("kill-leader was not set; trimast fault --user NAME kill-leader shows the cause");
  } finally {
    isKillLeaderStarting = false;
  }
}
