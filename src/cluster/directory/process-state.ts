import { spawnSync } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { getProcessRef, type ProcessRef, signalGroup, signalPid, stateOf } from "../../lib/host/process/index.ts";
import { CONTROL_TIMEOUT_MS } from "../limits/index.ts";

export interface DirectoryRef {
  readonly path: string;
  /** The device and inode numbers, which stay the same when the directory is renamed. */
  readonly inode: string;
}

/** A process of the cluster, as cluster.json has it. */
export interface ClusterProcess extends ProcessRef {
  /** Where it takes orders; components have one only where the system does not tell a process's start. */
  readonly socket?: string;
  /** The data directory that it serves. Releases before 0.6.0 did not record it. */
  readonly directory?: DirectoryRef;
}
export type ClusterProcessState = "running" | "paused" | "gone";

/**
 * Where the system cannot tell a process from a later one with the same pid, its control socket decides: it is asked, and a silent one counts
 * as gone. The callers decide at once, so this waits.
 */
export function processState(entry: ClusterProcess, platform: string = process.platform): ClusterProcessState {
  const state = stateOf(entry, platform);
  if (state !== "unproven") return state;
  return entry.socket !== undefined && isServed(entry.socket) ? "running" : "gone";
}
export const isAlive = (entry: ClusterProcess, platform: string = process.platform): boolean => processState(entry, platform) !== "gone";

/** Identifies the calling process, for its entry in cluster.json. */
export const ownProcess = (): ProcessRef => getProcessRef(process.pid);

/** Its pid is in use, and neither the system nor a control socket tells by what. It is never signalled. */
export const isPidAmbiguous = (entry: ClusterProcess, platform: string = process.platform): boolean =>
  stateOf(entry, platform) === "unproven" && !isAlive(entry, platform);

/** Sends a signal; false when the process is gone, or belongs to another user. */
export function signal(entry: ClusterProcess, name: NodeJS.Signals, platform: string = process.platform): boolean {
  try {
    return isAlive(entry, platform) && signalPid(entry.pid, name);
  } catch {
    return false;
  }
}

/** Ends a process that has a group of its own, with all others in it, before any of them can do more. */
export function killGroup(entry: ClusterProcess): void {
  if (isAlive(entry)) signalGroup(entry.pid, "SIGKILL");
}

const isServed = (socket: string): boolean => (socket.startsWith("\\\\") ? isPipeServed(socket) : isSocketServed(socket));

/** A named pipe exists only while its process does, and can be opened as a file. It is busy while all its instances have clients. */
function isPipeServed(pipe: string): boolean {
  try {
    closeSync(openSync(pipe, "r+"));
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EBUSY";
  }
}

/** Node.js cannot connect synchronously, so this takes a process. It is rarely needed, because Unix systems report when a process started. */
const CONNECT = `require("node:net").connect(process.argv[1]).on("connect", () => process.exit(0)).on("error", () => process.exit(1))`;
const isSocketServed = (socket: string): boolean =>
  spawnSync(process.execPath, ["-e", CONNECT, socket], { stdio: "ignore", timeout: CONTROL_TIMEOUT_MS }).status === 0;
