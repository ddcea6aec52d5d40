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

/** What the whole machine uses. `root`: a folder on the disk that pods write to. */
export async function readMachineLoad(root: string, nowMs: number): Promise<Omit<MachineLoad, "cpuNanoCores">> {
  const busyMs = cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);
  const [memory, load, processesMax] = await Promise.all([textOf("/proc/meminfo"), textOf("/proc/loadavg"), readProcessesMax()]);
  const memoryBytes = totalmem();
  const availableBytes = Number(/^MemAvailable:\s+(\d+)/m.exec(memory)?.[1] ?? 0) * KIBIBYTE;
  return {
    cpuNanos: busyMs * NANOS_PER_MS,
    workingSetBytes: Math.max(0, memoryBytes - availableBytes),
    memoryBytes,
    availableBytes,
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
