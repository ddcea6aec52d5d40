import { checkSafeToStop, pollUntil } from "../../cluster/members/index.js";
import { OperationError, type Report, type Warning } from "../base/index.js";
import type { StartedProcesses } from "../observe/index.js";
import { observeWholeCluster } from "../observe/index.js";

// This is the loop of a rolling restart: it restarts one process at a time, and stops a store member only if the others
// keep a quorum. A process is either a master (a control-plane process, which contains a store member) or a worker (which runs a Node).

/** How long a restarted process may stay unresponsive. A large store takes a long time to load. */
const NO_RESPONSE_TIMEOUT_MS = 120_000;
/** The time limit for a master that responds again, but is still catching up or filling its watch cache. */
const READY_TIMEOUT_MS = 600_000;
/** How long to wait until the next member can be stopped safely. After a restart, peer connections need a moment to recover. */
const SAFE_TO_STOP_TIMEOUT_MS = 30_000;
const POLL_MS = 250;

export interface RestartedEvent {
  readonly kind: "restarted";
  readonly name: string;
  /** The Trimast version that the process runs now, or null if it is unknown. */
  readonly release: string | null;
  readonly tookMs: number;
}

/**
 * Normally the process is ready again, and `release` is the Trimast version that it runs. The outcome is "deleted" if the process is a
 * worker whose Node object was deleted during the restart.
 */
type RestartOutcome = "deleted" | { readonly release: string | null };

/** A process that can be restarted, by this command or by the service that runs it. */
export interface Restartable {
  readonly name: string;
  readonly restart: () => Promise<unknown>;
  /**
   * Polled after `restart` until it returns an outcome. "silent" means that the new process has not responded yet, and
   * "starting" that it responds but is not ready. If this function is absent, `restart` itself waits for readiness. `beganMs` is the
   * value of `performance.now()` just before the restart.
   */
  readonly progress?: (beganMs: number) => Promise<"silent" | "starting" | RestartOutcome>;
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
  for (const target of processes) {
    if (context.preservesQuorum) await waitUntilSafeToStop(target.name, context);
    const beganMs = performance.now();
    await target.restart();
    const outcome = await waitUntilReady(target, beganMs, context);
    if (outcome === "deleted") report({ kind: "warning", text: `${target.name} was deleted meanwhile` });
    else report({ kind: "restarted", name: target.name, release: outcome.release, tookMs: performance.now() - beganMs });
  }
}

async function waitUntilSafeToStop(name: string, { dataDir, started, report }: RestartContext): Promise<void> {
  const checkStop = async () => {
    const safety = checkSafeToStop((await observeWholeCluster(dataDir)).members, name);
    started.throwIfAnyExited();
    // Returning undefined makes `pollUntil` try again.
    return safety === "notYet" ? undefined : safety;
  };
  const safety = await pollUntil(SAFE_TO_STOP_TIMEOUT_MS, checkStop, POLL_MS);
  if (safety === "onlyVoter") report({ kind: "warning", text: `${name} is the only voter: writes wait while it restarts` });
  else if (safety !== "safe")
    // The error code says that the cluster still needs this master's machine, in this case for its quorum.
    throw new OperationError("machineNeeded", `${name} was not restarted: the quorum would be lost`, {
      fix: "trimast status shows what to fix first. If a pause in writes is acceptable, restart one master by its name, without --rolling",
    });
}

async function waitUntilReady({ name, progress }: Restartable, beganMs: number, { started }: RestartContext): Promise<RestartOutcome> {
  let lastResponseMs = performance.now();
  const poll = async () => {
    started.throwIfAnyExited();
    const state = (await progress?.(beganMs)) ?? { release: null };
    if (state === "starting") lastResponseMs = performance.now();
    const isDone = state !== "silent" && state !== "starting";
    const hasTimedOut = performance.now() - lastResponseMs > NO_RESPONSE_TIMEOUT_MS;
    return isDone || hasTimedOut ? state : undefined;
  };
  const state = await pollUntil(READY_TIMEOUT_MS, poll, POLL_MS);
  if (typeof state === "object" || state === "deleted") return state;
  throw new OperationError("notReady", `${name} has not come back: the remaining processes were not restarted`, {
    fix: "see its log: journalctl -u trimast on its machine, or the logs folder in the data directory",
  });
}
