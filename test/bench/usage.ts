import { readFileSync } from "node:fs";
import { join } from "node:path";

/** Linux counts CPU time in hundredths of a second. */
const TICKS_A_SECOND = 100;
const KIB_A_MIB = 1024;
const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Returns the masters and the processes of nodes that a cluster's directory records. */
export function clusterPids(directory: string): readonly number[] {
  const { masters, nodes = [] } = JSON.parse(readFileSync(join(directory, "cluster.json"), "utf8"));
  return [...masters, ...nodes].map(({ pid }) => pid);
}

/** Adds up the user and system time of all threads. */
export function cpuSeconds(pids: readonly number[]): number {
  const ticks = (pid: number): number[] =>
    readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ").slice(11, 13).map(Number) ?? [];
  return sum(pids.flatMap(ticks)) / TICKS_A_SECOND;
}

/** Adds up proportional set sizes, so that pages which the processes share count once. */
export function memoryMib(pids: readonly number[]): number {
  return sum(pids.map((pid) => Number(/^Pss:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, "utf8"))?.[1]))) / KIB_A_MIB;
}
