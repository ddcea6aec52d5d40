import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";

export interface ListedProcess {
  readonly pid: number;
  readonly parent: number;
  readonly command: string;
}
type ByPod = ReadonlyMap<string, readonly ListedProcess[]>;

/** What the machine runs for pods, as `ps` shows it: the runtime's own files are not asked. */
export interface PodProcesses {
  /** First processes of containers, by their pod's uid. All of them were alive at one moment. */
  readonly containers: ByPod;
  /** Supervisors of containers, by the same. */
  readonly supervisors: ByPod;
}

/** Stands in the command of each container, behind the directory of its cluster and before its pod's uid. */
export const MARK = "chaos-pod=";
const MARKED = new RegExp(`${MARK}([\\w-]{36})`);
const SUPERVISED = /^\S*conmon .*_([\da-f]{8}-[\da-f-]{27})\//;

export function listProcesses(): readonly ListedProcess[] {
  const text = execFileSync("ps", ["ax", "-ww", "-o", "pid=,ppid=,args="], { encoding: "utf8", maxBuffer: 64 * 1024 * 1024 });
  return text.split("\n").flatMap((line) => {
    const [, pid, parent, command] = /^ *(\d+) +(\d+) (.*)$/.exec(line) ?? [];
    return command === undefined ? [] : [{ pid: Number(pid), parent: Number(parent), command }];
  });
}

/** Those of the cluster in a directory: other clusters of this machine are not looked at. */
export function podProcesses(directory: string, listed: readonly ListedProcess[] = listProcesses()): PodProcesses {
  const ofCluster = listed.filter(({ command }) => command.includes(directory));
  return { containers: byUid(ofCluster, MARKED, directory), supervisors: byUid(ofCluster, SUPERVISED, directory) };
}

/** Returns a line for each pod that has more than one container. */
export function describeDoubles(containers: ByPod): readonly string[] {
  return [...containers].flatMap(([uid, processes]) => {
    const names = processes.map(({ pid, parent }) => `process ${pid} (child of ${parent})`);
    return processes.length > 1 ? [`pod ${uid} had ${processes.length} containers at once: ${names.join(", ")}`] : [];
  });
}

function byUid(listed: readonly ListedProcess[], pattern: RegExp, directory: string): ByPod {
  const commands = new Map(listed.map(({ pid, command }) => [pid, command]));
  const found = new Map<string, ListedProcess[]>();
  for (const one of listed) {
    const [, uid] = pattern.exec(one.command) ?? [];
    // A forked child has its parent's command line until it calls exec, which takes long on a busy machine.
    const isFork = commands.get(one.parent) === one.command;
    if (uid !== undefined && !isFork && stillRuns(one.pid, directory)) found.set(uid, [...(found.get(uid) ?? []), one]);
  }
  return found;
}

/**
 * `ps` reads one process after another, so it can list a container that has ended beside its successor. Processes that it listed and that
 * still run afterwards were all alive when it ended.
 */
function stillRuns(pid: number, directory: string): boolean {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(directory);
  } catch {
    return false;
  }
}
