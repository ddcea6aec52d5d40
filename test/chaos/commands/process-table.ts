import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { basename } from "node:path";

/** Every process of a session inherits this variable, whose value is the session's directory. */
export const MARKER = "CHAOS_COMMANDS_DIRECTORY";

export interface ClusterProcess {
  readonly pid: number;
  /** A master's name, "nodes-1", "supervisor" for that of a detached cluster, or "up" for a foreground command. */
  readonly name: string;
  readonly isMaster: boolean;
  readonly isPaused: boolean;
}

/** A process may exit at any time while it is examined. */
function orElse<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}
const readProc = (path: string): string => orElse("", () => readFileSync(`/proc/${path}`, "utf8"));

function nameOf(words: readonly string[]): string | undefined {
  if (words.some((word) => word.endsWith("supervisor-process.js"))) return "supervisor";
  if (words.includes("up") && !words.includes("--detach")) return "up";
  const file = words.find((word) => word.endsWith(".json"));
  return file && basename(file, ".json");
}

export function listProcesses(directory: string): readonly ClusterProcess[] {
  const pids = readdirSync("/proc").map(Number).filter(Number.isInteger);
  return pids.flatMap((pid) => {
    const name = nameOf(readProc(`${pid}/cmdline`).split("\0"));
    if (name === undefined || !readProc(`${pid}/environ`).split("\0").includes(`${MARKER}=${directory}`)) return [];
    return [{ pid, name, isMaster: /^m\d$/.test(name), isPaused: /^State:\tT/m.test(readProc(`${pid}/status`)) }];
  });
}

export const sendSignal = (pid: number, signal: NodeJS.Signals): boolean => orElse(false, () => process.kill(pid, signal));

export const listDescriptors = (pid: number): readonly { readonly fd: string; readonly target: string }[] =>
  orElse([], () => readdirSync(`/proc/${pid}/fd`)).map((fd) => ({ fd, target: orElse("", () => readlinkSync(`/proc/${pid}/fd/${fd}`)) }));

export const residentMiB = (pid: number): number => Math.round(Number(/VmRSS:\s+(\d+)/.exec(readProc(`${pid}/status`))?.[1] ?? 0) / 1024);

const LISTENING = "0A";
/** Returns the socket that listens at this URL's port, as /proc/PID/fd names it. */
export function findListeningSocket(url: string): string | undefined {
  const port = Number(new URL(url).port).toString(16).toUpperCase().padStart(4, "0");
  const rows = readProc("net/tcp")
    .split("\n")
    .map((row) => row.trim().split(/ +/));
  const inode = rows.find((cells) => cells[1]?.endsWith(`:${port}`) && cells[3] === LISTENING)?.[9];
  return inode && `socket:[${inode}]`;
}

export const findDescriptor = (pid: number, socket: string | undefined): string | undefined =>
  listDescriptors(pid).find(({ target }) => target === socket)?.fd;

const O_NONBLOCK = 0o4000;
/** The inode is compared too, because the descriptor's number may have been reused. */
export function isBlocking(pid: number, fd: string, socket: string | undefined): boolean {
  const flags = /flags:\s+(\d+)/.exec(readProc(`${pid}/fdinfo/${fd}`))?.[1];
  return flags !== undefined && (Number.parseInt(flags, 8) & O_NONBLOCK) === 0 && findDescriptor(pid, socket) === fd;
}
