import {
  ClientFaultError,
  type ClusterView,
  endClientFault,
  listClientFaults,
  listMastersWithout,
  observeClients,
  pollUntil,
  setClientFault,
} from "../../cluster/members/index.ts";
import { type ClientsFrame, type FaultCommand, toFaultCliArguments } from "../../dashboard/server/feed/index.ts";
import { type ClientFault, killsClient, validateFault } from "../../faults/table/index.ts";
import { parseJson } from "../../lib/base/index.ts";
import { ActionRejectedError, throwIfHarmful } from "./acts.ts";
import { runDetachedCli } from "./command.ts";
import { COMMAND_START_MS_MAX } from "./limits.ts";
import { observeCluster } from "./quorum.ts";

// This is the server side of the dashboard's Clients page, which shows the requests of the cluster's clients and lets the
// user inject faults into them. The dashboard is served by one of the cluster's masters (control-plane processes).

/** A cluster may replay a history that `trimast record` saved, instead of running live. */
const isReplay = (view: ClusterView): boolean => view.file.recording !== undefined;

/**
 * Returns the data for one live update of the page. The masters track their clients' requests only on demand, and each call makes them
 * continue for a few more minutes.
 */
export async function buildClientsFrame(dataDir: string, nowMs: () => number): Promise<ClientsFrame> {
  const view = await observeCluster(dataDir);
  const missingOn = Object.fromEntries(listClientFaults(view).map((fault) => [fault.id, listMastersWithout(view, fault)]));
  return { ...(await observeClients(view)), missingOn, atMs: nowMs(), isReplay: isReplay(view) };
}

/** The fields of a fault that the page may set. The command line has more. */
const FAULT_FIELD_TYPES: Readonly<Record<string, string>> = {
  kind: "string",
  // Selects the server whose clients are affected: etcd or the Kubernetes API.
  side: "string",
  user: "string",
  // The Kubernetes resource or etcd key prefix whose requests are affected.
  target: "string",
  delayMs: "number",
  // How long the fault lasts.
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
    const { act, id, fault, onlyIfHarmless } = parseJson(text) as Readonly<Record<string, unknown>>;
    if (act === "end") return typeof id === "string" ? { act, id } : undefined;
    if (act !== "set" || typeof fault !== "object" || fault === null) return undefined;
    const isWellTyped = Object.entries(fault).every(([name, value]) => typeof value === FAULT_FIELD_TYPES[name]);
    return isWellTyped ? { act, fault: fault as ClientFault, onlyIfHarmless: onlyIfHarmless === true } : undefined;
  } catch {
    return undefined;
  }
}

/** Starts or stops a fault, like `trimast fault`. `hits` is the number of open watches that a new fault affected immediately. */
export async function applyFaultCommand(dataDir: string, command: FaultCommand): Promise<{ readonly hits?: number }> {
  const view = await observeCluster(dataDir);
  if (isReplay(view)) throw new ActionRejectedError("this cluster replays a recording, and does not support faults");
  if (command.act === "end") return endClientFault(view, command.id).then(() => ({}));
  const { fault } = command;
  if (killsClient(fault.kind))
    throw new ActionRejectedError(
      `faults that kill a process can only be set from the command line: trimast fault --user NAME ${fault.kind} --pid PID`,
    );
  if (fault.kind === "kill-leader") {
    // During an election, any master may be the leader that is killed.
    const targets = view.quorum.leader === null ? view.members.map(({ name }) => name) : [view.quorum.leader];
    if (command.onlyIfHarmless) for (const name of targets) throwIfHarmful(dataDir, view, "kill", { kind: "kill", name });
    return killLeaderAtWrite(dataDir, view, fault).then(() => ({}));
  }
  const { hits } = await setClientFault(view, fault).catch((error: unknown) => {
    throw error instanceof ClientFaultError ? new ActionRejectedError(error.message) : error;
  });
  return { hits };
}

const hasPendingKillLeader = (view: ClusterView): boolean => listClientFaults(view).some(({ kind }) => kind === "kill-leader");
let isKillLeaderStarting = false;

/**
 * Starts the fault `kill-leader`, which pauses the client's next write, kills the Raft leader, and then lets the write continue.
 * A separate `trimast fault` process does this, because this master may itself be the leader that is killed.
 */
async function killLeaderAtWrite(dataDir: string, view: ClusterView, fault: ClientFault): Promise<void> {
  const problem = validateFault(fault);
  if (problem !== undefined) throw new ActionRejectedError(problem);
  // Two faults that wait for the same write would kill two leaders.
  if (isKillLeaderStarting || hasPendingKillLeader(view))
    throw new ActionRejectedError("another kill-leader fault is pending: end that one first");
  isKillLeaderStarting = true;
  try {
    if (!(await setKillLeaderThroughCli(dataDir, fault)))
      throw new ActionRejectedError("could not set the kill-leader fault; to see the cause, run: trimast fault --user NAME kill-leader");
  } finally {
    isKillLeaderStarting = false;
  }
}

/** Resolves with true once the fault is pending or has already been carried out, and with false if the command fails or times out. */
async function setKillLeaderThroughCli(dataDir: string, fault: ClientFault): Promise<boolean> {
  let commandResult: "succeeded" | "failed" | undefined;
  void runDetachedCli(["fault", ...toFaultCliArguments(fault, [`--data-dir=${dataDir}`])]).then((hasSucceeded) => {
    commandResult = hasSucceeded ? "succeeded" : "failed";
  });
  const outcome = await pollUntil(COMMAND_START_MS_MAX, async () => {
    const view = await observeCluster(dataDir);
    return hasPendingKillLeader(view) ? "faultPending" : commandResult;
  });
  return outcome === "faultPending" || outcome === "succeeded";
}
