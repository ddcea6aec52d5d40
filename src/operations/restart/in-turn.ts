import type { MasterStatus } from "../../cluster/control/index.ts";
import { checkSafeToStop, pause, pollUntil } from "../../cluster/members/index.ts";
import { OperationError, type Report, type Warning } from "../base/index.ts";
import type { StartedProcesses } from "../observe/index.ts";
import { observeWholeCluster } from "../observe/index.ts";

// This is the loop of a rolling restart: it restarts one process at a time, and stops a store member only if the others
// keep a quorum. A process is either a master (a control-plane process, which contains a store member) or a worker (which runs a Node).

/** How long a restarted process may stay unresponsive. A large store takes a long time to load. */
const NO_RESPONSE_TIMEOUT_MS = 120_000;
/** The time limit for a master that responds again, but is still catching up or filling its watch cache. */
const READY_TIMEOUT_MS = 600_000;
/** How long to wait until the next member can be stopped safely. After a restart, peer connections need a moment to recover. */
const SAFE_TO_STOP_TIMEOUT_MS = 30_000;
/** gRPC redials an address that was refused after a second, and again 1.6 s later. Until then its clients have one master fewer. */
const CLIENTS_RETURN_MS = 2_000;
const POLL_MS = 250;

export interface RestartedEvent {
  readonly kind: "restarted";
  readonly name: string;
  /** The Trimast version that the process runs now, or null if it is unknown. */
  readonly version: string | null;
  readonly tookMs: number;
}

type RestartOutcome =
  | { readonly kind: "ready"; readonly version: string | null }
  /** The process is a worker whose Node object was deleted during the restart. */
  | { readonly kind: "nodeDeleted" };

/** The state of the new process after a restart. */
export type RestartProgress = { readonly kind: "noResponse" } | { readonly kind: "starting" } | RestartOutcome;

/** A process that can be restarted, by this command or by the service that runs it. */
export interface Restartable {
  readonly name: string;
  readonly restart: () => Promise<unknown>;
  /**
   * This is polled after `restart`, with the value that `performance.now()` had just before it. If it is absent, `restart` itself waits
   * for readiness.
   */
  readonly checkProgress?: (beganMs: number) => Promise<RestartProgress>;
}

interface RestartContext {
  readonly dataDir: string;
  /** If true, a member is stopped only while the others have a quorum. */
  readonly preservesQuorum: boolean;
  /** The processes that this command has started. The restart fails if one of them exits. */
  readonly started: StartedProcesses;
  readonly report: Report<RestartedEvent | Warning>;
}

/** Restarts the processes in order. Each is ready again before the next one stops. */
export async function restartSequentially(processes: readonly Restartable[], context: RestartContext): Promise<void> {
  const { report } = context;
  let mayHaveLostClients = false;
  for (const target of processes) {
    if (mayHaveLostClients) await pause(CLIENTS_RETURN_MS);
    // A master that does not respond, or is of an earlier release, reports no number, and may have clients.
    if (context.preservesQuorum) mayHaveLostClients = (await waitUntilSafeToStop(target.name, context))?.storeConnections !== 0;
    const beganMs = performance.now();
    await target.restart();
    const outcome = await waitUntilReady(target, beganMs, context);
    if (outcome.kind === "nodeDeleted") report({ kind: "warning", text: `${target.name} was deleted meanwhile` });
    else report({ kind: "restarted", name: target.name, version: outcome.version, tookMs: performance.now() - beganMs });
  }
}

/** Returns the master's last status, or undefined if it did not respond. */
async function waitUntilSafeToStop(name: string, { dataDir, started, report }: RestartContext): Promise<MasterStatus | undefined> {
  let status: MasterStatus | undefined;
  const checkStop = async () => {
    const { members } = await observeWholeCluster(dataDir);
    status = members.find((member) => member.name === name)?.status;
    const safety = checkSafeToStop(members, name);
    started.throwIfAnyExited();
    // Returning undefined makes `pollUntil` try again.
    return safety === "notYet" ? undefined : safety;
  };
  const safety = await pollUntil(SAFE_TO_STOP_TIMEOUT_MS, checkStop, POLL_MS);
  if (safety === "onlyVoter") report({ kind: "warning", text: `${name} is the only voter: writes wait while it restarts` });
  else if (safety !== "safe")
    throw new OperationError("machineNeeded", `${name} was not restarted: the quorum would be lost`, {
      fix: "trimast status shows what to fix first. If a pause in writes is acceptable, restart one master by its name, without --rolling",
    });
  return status;
}

async function waitUntilReady({ name, checkProgress }: Restartable, beganMs: number, { started }: RestartContext): Promise<RestartOutcome> {
  let lastResponseMs = performance.now();
  const poll = async (): Promise<RestartOutcome | "unresponsive" | undefined> => {
    started.throwIfAnyExited();
    if (checkProgress === undefined) return { kind: "ready", version: null };
    const progress = await checkProgress(beganMs);
    if (progress.kind === "ready" || progress.kind === "nodeDeleted") return progress;
    if (progress.kind === "starting") lastResponseMs = performance.now();
    return performance.now() - lastResponseMs > NO_RESPONSE_TIMEOUT_MS ? "unresponsive" : undefined;
  };
  const outcome = await pollUntil(READY_TIMEOUT_MS, poll, POLL_MS);
  const hasTimedOut = outcome === undefined || outcome === "unresponsive";
  if (!hasTimedOut) return outcome;
  throw new OperationError("notReady", `${name} has not come back: the remaining processes were not restarted`, {
    fix: "see its log: journalctl -u trimast on its machine, or the logs folder in the data directory",
  });
}
