import { readFile, statfs } from "node:fs/promises";
import { cpus, totalmem, uptime } from "node:os";
import { minOf } from "../../../lib/base/index.ts";
import type { DiskState, MachineLoad } from "./types.ts";

const NANOS_PER_MS = 1_000_000;
const KIBIBYTE = 1_024;

export async function diskState(path: string): Promise<DiskState> {
  const disk = await statfs(path);
  return {
    capacityBytes: disk.blocks * disk.bsize,
    availableBytes: disk.bavail * disk.bsize,
    inodes: disk.files,
    inodesFree: disk.ffree,
  };
}

/** Reads /proc/meminfo. Huge pages are neither available nor part of the working set; the kernel already leaves them out of MemAvailable. */
export function parseMemoryUse(
  meminfo: string,
  memoryBytes: number,
): Pick<MachineLoad, "workingSetBytes" | "memoryBytes" | "availableBytes"> {
  const readBytes = (line: RegExp): number => Number(line.exec(meminfo)?.[1] ?? 0) * KIBIBYTE;
  const availableBytes = readBytes(/^MemAvailable: +(\d+)/m);
  return { workingSetBytes: Math.max(0, memoryBytes - availableBytes - readBytes(/^Hugetlb: +(\d+)/m)), memoryBytes, availableBytes };
}

/** What the whole machine uses. `root`: a folder on the disk that pods write to. */
export async function readMachineLoad(root: string, nowMs: number): Promise<Omit<MachineLoad, "cpuNanoCores">> {
  const busyMs = cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);
  const [memory, load, processesMax] = await Promise.all([textOf("/proc/meminfo"), textOf("/proc/loadavg"), readProcessesMax()]);
  return {
    cpuNanos: busyMs * NANOS_PER_MS,
    ...parseMemoryUse(memory, totalmem()),
    bootMs: nowMs - uptime() * 1_000,
    disk: await diskState(root),
    processes: Number(/\/(\d+) /.exec(load)?.[1] ?? 0),
    processesMax,
  };
}
/** Numbers for processes are one limit of the kernel, threads another. */
export async function readProcessesMax(): Promise<number> {
  const limits = await Promise.all(["pid_max", "threads-max"].map((name) => textOf(`/proc/sys/kernel/${name}`)));
  return minOf(limits.map(Number));
}
const textOf = (path: string): Promise<string> => readFile(path, "utf8").catch(() => "");
