import { execFile, execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";

/**
 * One process, as it is remembered in files. The system gives a pid to another program after a crash or a reboot, so a pid alone names
 * nothing that may be signalled.
 */
export interface ProcessRef {
  readonly pid: number;
  /** Linux: clock ticks since boot at its start. Windows: "", since no cheap call tells. Elsewhere: seconds since 1970. */
  readonly startedAt: string;
  /** Linux: the boot that the ticks count from; they repeat after a reboot. Missing from what earlier releases wrote. */
  readonly bootId?: string;
}

/** `unproven`: a process has this pid, and the system does not tell whether it is the same one. */
export type ProcessState = "running" | "paused" | "gone" | "unproven";

interface Seen {
  /** One letter, as `ps` shows it. */
  readonly state: string;
  readonly startedAt: string;
  readonly bootId?: string;
}
/** What a system says of a pid; "gone", or "unknown" where it says nothing. */
type Look = (pid: number) => Seen | "gone" | "unknown";

const lookOn = (platform: string): Look => {
  if (platform === "linux") return lookInProc;
  return platform === "win32" ? () => "unknown" : lookWithPs;
};

/** Returns the pid alone if the process has ended, or if the system does not provide its start: `stateOf` never takes it for running. */
export function getProcessRef(pid: number, platform: string = process.platform): ProcessRef {
  return identify(pid, platform) ?? { pid, startedAt: "" };
}

/** undefined: it ended, or the system does not tell its start. */
export function identify(pid: number, platform: string = process.platform): ProcessRef | undefined {
  const seen = pid > 0 ? lookOn(platform)(pid) : "gone";
  if (typeof seen === "string" || hasEnded(seen)) return undefined;
  return { pid, startedAt: seen.startedAt, ...(seen.bootId === undefined ? {} : { bootId: seen.bootId }) };
}

export function stateOf(ref: ProcessRef, platform: string = process.platform): ProcessState {
  if (!isTaken(ref.pid)) return "gone";
  const seen = lookOn(platform)(ref.pid);
  if (seen === "gone") return "gone";
  if (seen === "unknown") return "unproven";
  if (hasEnded(seen) || isOtherBoot(ref, seen)) return "gone";
  if (ref.startedAt === "" || seen.startedAt === "") return "unproven";
  if (ref.startedAt !== seen.startedAt) return "gone";
  return seen.state.toUpperCase() === "T" ? "paused" : "running";
}

/** Runs, or is paused, for certain. */
export const isAlive = (ref: ProcessRef, platform: string = process.platform): boolean =>
  ["running", "paused"].includes(stateOf(ref, platform));

/** Sends a signal to this process and to no other one; false when it ended, or cannot be told from another one. */
export function signal(ref: ProcessRef, name: NodeJS.Signals | number): boolean {
  return isAlive(ref) && signalPid(ref.pid, name);
}
/** For a process that was proven in another way. */
export function signalPid(pid: number, name: NodeJS.Signals | number): boolean {
  try {
    return process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ESRCH") return false;
    throw error;
  }
}

/** Signals a group leader and all descendants that are still in its group. Windows has no process groups, but can kill a process tree. */
export function signalGroup(pid: number, name: NodeJS.Signals): boolean {
  if (process.platform === "win32" && name === "SIGKILL" && isTaken(pid) && killTree(pid)) return true;
  // -1 would be every process.
  return signalPid(process.platform === "win32" || pid <= 1 ? pid : -pid, name);
}

const TASKKILL_MS_MAX = 10_000;
/** Kills the whole tree, because a program that a batch file has started would outlive its cmd.exe. */
function killTree(pid: number): boolean {
  try {
    const taskkill = `${process.env["SystemRoot"] ?? "C:\\Windows"}\\System32\\taskkill.exe`;
    execFileSync(taskkill, ["/F", "/T", "/PID", `${pid}`], { stdio: "ignore", timeout: TASKKILL_MS_MAX, windowsHide: true });
    return true;
  } catch {
    return false;
  }
}

/** Returns all descendants of a process, or none on Windows. */
export function descendantsOf(pid: number, platform: string = process.platform): readonly ProcessRef[] {
  if (platform === "win32") return [];
  const parents =
    platform === "linux" ? allPids().map((one) => [one, Number(statFields(one)?.[PARENT_FIELD])] as const) : listParentsWithPs();
  const tree = new Set([pid]);
  for (const parent of tree) for (const [child, of] of parents) if (of === parent) tree.add(child);
  return [...tree].slice(1).flatMap((one) => identify(one, platform) ?? []);
}

/** Returns the processes whose initial environment has a `NAME=value` that starts with `prefix`, or none on Windows. */
export function startedWith(prefix: string): readonly ProcessRef[] {
  if (lookOn(process.platform) === lookWithPs) return findEnvironmentsWithPs(prefix).flatMap((pid) => identify(pid) ?? []);
  const has = (pid: number): boolean => {
    try {
      return readFileSync(`/proc/${pid}/environ`, "utf8")
        .split("\0")
        .some((variable) => variable.startsWith(prefix));
    } catch {
      return false;
    }
  };
  return allPids().flatMap((pid) => (has(pid) ? (identify(pid) ?? []) : []));
}
export const allPids = (): readonly number[] =>
  process.platform === "linux" ? readdirSync("/proc").map(Number).filter(Number.isInteger) : [];

/** True if a thread of the process or of a descendant is running or waiting for a CPU. Always false on a system without /proc. */
export function isRunnable(pid: number): boolean {
  try {
    return readdirSync(`/proc/${pid}/task`).some((thread) => {
      const children = (): readonly string[] => readFileSync(`/proc/${pid}/task/${thread}/children`, "latin1").split(" ");
      return statFields(`${pid}/task/${thread}`)?.[0] === "R" || children().some((child) => child !== "" && isRunnable(Number(child)));
    });
  } catch {
    return false;
  }
}

// ---------------------------------------------------------------- in files

/** A line for files that only name a process. */
export const formatRef = ({ pid, startedAt, bootId }: ProcessRef): string => [pid, startedAt, bootId ?? ""].join(" ").trim();
export function parseRef(text: string): ProcessRef | undefined {
  const [pid = "", startedAt = "", bootId] = text.trim().split(" ");
  if (!/^\d+$/.test(pid) || Number(pid) === 0) return undefined;
  return { pid: Number(pid), startedAt, ...(bootId === undefined ? {} : { bootId }) };
}
/** For JSON.parse: earlier releases wrote the start of containers' processes as `startTicks`. */
export function reviveRef(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || !("startTicks" in value) || !("pid" in value)) return value;
  const { pid, startTicks } = value;
  return typeof pid === "number" && typeof startTicks === "string" ? { pid, startedAt: startTicks } : value;
}

// ---------------------------------------------------------------- what systems say

function isTaken(pid: number): boolean {
  if (!(pid > 0)) return false;
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}
const hasEnded = ({ state }: Seen): boolean => state === "Z" || state === "X";
const isOtherBoot = (ref: ProcessRef, { bootId }: Seen): boolean =>
  ref.bootId !== undefined && bootId !== undefined && ref.bootId !== bootId;

/** In /proc/PID/stat, counted from the state. */
const PARENT_FIELD = 1;
const GROUP_FIELD = 2;
const TERMINAL_GROUP_FIELD = 5;
const START_FIELD = 19;
const RSS_FIELD = 21;
function statFields(pid: number | string): readonly string[] | undefined {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, "latin1");
    // The second field is the command in parentheses, which may hold blanks and parentheses: count from behind it.
    return text.slice(text.lastIndexOf(")") + 2).split(" ");
  } catch {
    return undefined;
  }
}
/** Both are NaN if the process has ended, or if the system has no /proc. */
export function readParentAndGroup(pid: number): { readonly parent: number; readonly group: number } {
  const fields = statFields(pid);
  return { parent: Number(fields?.[PARENT_FIELD]), group: Number(fields?.[GROUP_FIELD]) };
}
function lookInProc(pid: number): Seen | "gone" {
  const fields = statFields(pid);
  if (fields === undefined) return "gone";
  const boot = thisBoot();
  return { state: fields[0] ?? "", startedAt: fields[START_FIELD] ?? "", ...(boot === undefined ? {} : { bootId: boot }) };
}
let readBoot: { readonly id: string | undefined } | undefined;
function thisBoot(): string | undefined {
  if (readBoot === undefined) {
    try {
      readBoot = { id: readFileSync("/proc/sys/kernel/random/boot_id", "latin1").trim() };
    } catch {
      // Some sandboxes hide it: the ticks alone count then.
      readBoot = { id: undefined };
    }
  }
  return readBoot.id;
}

const PS_MS_MAX = 5_000;
const PS_BYTES_MAX = 64 * 1024 * 1024;
/** `ps` writes the start in the user's language and time zone, if it is not told otherwise. */
const PS_ENVIRONMENT = { LC_ALL: "C", TZ: "UTC" };
const PS_OPTIONS = { env: PS_ENVIRONMENT, encoding: "latin1", timeout: PS_MS_MAX, maxBuffer: PS_BYTES_MAX } as const;
const runPs = (...args: readonly string[]): string => execFileSync("/bin/ps", args, { ...PS_OPTIONS, stdio: ["ignore", "pipe", "ignore"] });

/** Parses the columns `stat` and `lstart`. */
function parsePsColumns(text: string): Seen {
  const startMs = Date.parse(`${text.slice(text.indexOf(" ")).trim()} UTC`);
  return { state: text.charAt(0), startedAt: Number.isNaN(startMs) ? "" : `${startMs / 1_000}` };
}

function lookWithPs(pid: number): Seen | "gone" | "unknown" {
  const prefetched = [...prefetchedTables].findLast((table) => table.has(pid))?.get(pid);
  if (prefetched !== undefined) return prefetched;
  try {
    return parsePsColumns(runPs("-o", "stat=", "-o", "lstart=", "-p", `${pid}`).trim());
  } catch (error) {
    // It ends with 1 if there is no such process.
    return (error as { status?: unknown }).status === 1 ? "gone" : "unknown";
  }
}

const prefetchedTables = new Set<ReadonlyMap<number, Seen>>();

/**
 * Where a process's state costs a run of `ps`, this reads the states of all these processes in one run, without blocking the thread.
 * Until `work` has finished, this thread gets those states, so `work` must be short. A process that ends meanwhile is still noticed.
 */
export async function withPrefetchedStates<T>(refs: readonly ProcessRef[], work: () => Promise<T>): Promise<T> {
  const pids = lookOn(process.platform) === lookWithPs ? refs.map(({ pid }) => pid).filter(isTaken) : [];
  if (pids.length === 0) return work();
  // A process that is missing from the output is looked up by itself later, so a failure needs no handling.
  const text = await new Promise<string>((resolve) => {
    execFile("/bin/ps", ["-o", "pid=", "-o", "stat=", "-o", "lstart=", "-p", pids.join()], PS_OPTIONS, (_, stdout) => resolve(stdout));
  });
  const table = new Map([...text.matchAll(/^ *(\d+) +(\S.*)$/gm)].map(([, pid, columns = ""]) => [Number(pid), parsePsColumns(columns)]));
  prefetchedTables.add(table);
  return work().finally(() => prefetchedTables.delete(table));
}

function listParentsWithPs(): readonly (readonly [pid: number, parent: number])[] {
  try {
    return [...runPs("-A", "-o", "pid=", "-o", "ppid=").matchAll(/^ *(\d+) +(\d+)/gm)].map(([, pid, parent]) => [
      Number(pid),
      Number(parent),
    ]);
  } catch {
    return [];
  }
}

/** With the BSD option `e`, `ps` prints a process's environment after its arguments. */
function findEnvironmentsWithPs(prefix: string): readonly number[] {
  try {
    const lines = runPs("axeww", "-o", "pid=", "-o", "command=").split("\n");
    return lines.filter((line) => line.includes(` ${prefix}`)).map((line) => Number.parseInt(line, 10));
  } catch {
    return [];
  }
}

const PAGE_BYTES = 4_096;
/** Resident memory; 0 where the system does not tell. */
export const rssBytesOf = (pid: number): number => Number(statFields(pid)?.[RSS_FIELD] ?? 0) * PAGE_BYTES;

/** Returns true in a shell's background job, which the system suspends if it reads or configures its terminal. */
export function isBackgroundJob(platform: string = process.platform): boolean {
  if (platform === "win32") return false;
  const [group, terminalGroup] = platform === "linux" ? readGroupsFromProc() : readGroupsWithPs();
  // Without a controlling terminal, its foreground group is reported as 0 or -1.
  return Number(terminalGroup) > 0 && terminalGroup !== group;
}
const readGroupsFromProc = (): readonly (string | undefined)[] => [GROUP_FIELD, TERMINAL_GROUP_FIELD].map((at) => statFields("self")?.[at]);

function readGroupsWithPs(): readonly string[] {
  try {
    return runPs("-o", "pgid=", "-o", "tpgid=", "-p", `${process.pid}`).trim().split(/\s+/);
  } catch {
    return [];
  }
}
