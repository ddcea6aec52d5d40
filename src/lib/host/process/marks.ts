import { randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import { findCommand, findProgram } from "../programs/index.ts";
import { allPids, descendantsOf, identify, type ProcessRef, readParentAndGroup, signal } from "./process-ref.ts";

// Recognizes all processes that a command has started, also a daemon that has left its group and its parent, closed its files and
// overwritten its environment with a title. The mark is the soft limit on file locks. Linux does not enforce that limit, so no program
// sets it, but each child inherits it and anyone can read it in /proc.

const PART_DIGITS = 9;
const PART_MAX = 10 ** PART_DIGITS;
/** A process may fork while the others are being signaled, so the search is repeated. */
const SEARCHES_MAX = 10;
/** Podman's monitor removes a container once its processes have ended, so it must outlive them. */
const CONTAINER_MONITOR = "conmon";

const pad = (part: number): string => `${part}`.padStart(PART_DIGITS, "0");

/** Each mark that this process gives out begins with these digits. A mark has 19, and so fits the limit's 63 bits. */
export const OWN_MARK_PREFIX = `1${pad(randomInt(PART_MAX))}`;
let markCount = 0;

export interface MarkedCommand {
  readonly command: readonly string[];
  readonly mark: string;
}

/** Returns an empty text if the process has ended, or if the system has no such file. */
function readProc(pid: number | "self", file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "latin1");
  } catch {
    return "";
  }
}

function readLockLimits(pid: number | "self"): { readonly soft: string; readonly hard: string } {
  const [, soft = "", hard = ""] = /^Max file locks +(\w+) +(\w+)/m.exec(readProc(pid, "limits")) ?? [];
  return { soft, hard };
}

/** Returns a command that does the same under a new mark. Without Linux and its `prlimit`, no process gets that mark. */
export function markCommand(command: readonly string[], env: NodeJS.ProcessEnv): MarkedCommand {
  const mark = OWN_MARK_PREFIX + pad(markCount++ % PART_MAX);
  const prlimit = readLockLimits("self").hard === "unlimited" ? findProgram("prlimit") : undefined;
  // A program that is missing must fail to start, so that the caller can say why.
  if (prlimit === undefined || findCommand(command[0] ?? "", env["PATH"]) === undefined) return { command, mark };
  return { command: [prlimit, `--locks=${mark}:`, "--", ...command], mark };
}

const countPidNamespaces = (pid: number): number | undefined => /^NSpid:.*/m.exec(readProc(pid, "status"))?.[0].split("\t").length;

/** Returns the monitor and its helpers, which are those of its descendants that run outside the container. */
function listMonitorProcesses(monitor: number): readonly number[] {
  const descendants = descendantsOf(monitor).map(({ pid }) => pid);
  return [monitor, ...descendants.filter((pid) => countPidNamespaces(pid) === countPidNamespaces(monitor))];
}

/** Returns the processes that have this mark, or a mark with this prefix. */
function listMarked(prefix: string): readonly ProcessRef[] {
  const markLength = OWN_MARK_PREFIX.length + PART_DIGITS;
  const marked = allPids().filter((pid) => {
    const { soft } = readLockLimits(pid);
    return soft.length === markLength && soft.startsWith(prefix);
  });
  const spared = marked.filter((pid) => readProc(pid, "comm").trim() === CONTAINER_MONITOR).flatMap(listMonitorProcesses);
  return marked.flatMap((pid) => (spared.includes(pid) ? [] : (identify(pid) ?? [])));
}

/**
 * Returns the marked processes that have left both the command's group and their parent. SIGTERM for these and for the group reaches no
 * process twice, which many would take as the order to skip their cleanup. A container's first process hears from its engine instead.
 */
export function listDaemons(mark: string, commandGroup: number | undefined): readonly ProcessRef[] {
  return listMarked(mark).filter(({ pid }) => {
    const { parent, group } = readParentAndGroup(pid);
    return group !== commandGroup && readLockLimits(parent).soft !== mark;
  });
}

/** Returns false for a process that has ended, or that belongs to another user by now, as after `sudo`. */
export function signalIfAllowed(ref: ProcessRef, name: NodeJS.Signals): boolean {
  try {
    return signal(ref, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EPERM") return false;
    throw error;
  }
}

/** Signals each process that has this mark, or a mark with this prefix, once. */
export function signalMarked(prefix: string, name: NodeJS.Signals): void {
  const signaled = new Set<number>();
  for (let search = 0; search < SEARCHES_MAX; search++) {
    const found = listMarked(prefix).filter(({ pid }) => !signaled.has(pid));
    if (found.length === 0) return;
    for (const ref of found) {
      signaled.add(ref.pid);
      signalIfAllowed(ref, name);
    }
  }
}
