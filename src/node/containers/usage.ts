import { existsSync } from "node:fs";
import { join } from "node:path";
import { cgroups } from "../../lib/host/cgroups/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import { tryProgram } from "../../lib/host/programs/index.ts";
import type { ContainerUsage } from "../cri/api/index.ts";
import { ProcessTable } from "./process-usage.ts";
import type { ContainerRecord } from "./records.ts";

interface DiskUsage {
  readonly bytes: number;
  readonly inodes: number;
}
export interface MeasuredContainer {
  readonly record: ContainerRecord;
  readonly directory: string;
  /** undefined: it has none. */
  readonly cgroup: string | undefined;
}

/** What containers wrote is counted at most this often. Source: containerd's stats_collect_period. */
const DISK_USAGE_MS = 10_000;
/** Counting many files is slow: it takes at most this part of the time. Ours. */
const DISK_USAGE_SHARE = 0.05;

/** What running containers use. */
export class UsageReader {
  readonly #clock: Clock;
  #disk: ReadonlyMap<string, DiskUsage> = new Map();
  #diskUntilMs = Number.NEGATIVE_INFINITY;
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async read(containers: readonly MeasuredContainer[]): Promise<readonly ContainerUsage[]> {
    await this.#measureDisk(containers);
    const processes = containers.some(({ cgroup }) => cgroup === undefined) ? new ProcessTable() : undefined;
    return containers.flatMap(({ record, directory, cgroup }) => {
      const usage = cgroup === undefined ? processes?.usageOf(record.process?.pid ?? 0, hasOwnProcesses(record)) : cgroups.usage(cgroup);
      // It has just ended. Zeros would be taken for a container with nothing to do.
      if (usage === undefined) return [];
      const disk = this.#disk.get(directory);
      return {
        id: record.id,
        podSandboxId: record.podSandboxId,
        name: record.config.name,
        atMs: this.#clock.wallMs(),
        ...usage,
        diskBytes: disk?.bytes ?? 0,
        inodes: disk?.inodes ?? 0,
      };
    });
  }

  async #measureDisk(containers: readonly MeasuredContainer[]): Promise<void> {
    const isNew = containers.some(({ directory }) => !this.#disk.has(directory));
    const beganMs = this.#clock.monotonicMs();
    if (!isNew && beganMs < this.#diskUntilMs) return;
    this.#diskUntilMs = beganMs + DISK_USAGE_MS;
    const all = containers.map(({ directory }) => directory);
    const directories = all.filter((directory) => existsSync(written(directory)));
    const [bytes, inodes] = await Promise.all([count(directories, "--block-size=1"), count(directories, "--inodes")]);
    const counted = new Map(directories.map((directory, i) => [directory, { bytes: bytes[i] ?? 0, inodes: inodes[i] ?? 0 }]));
    this.#disk = new Map(all.map((directory) => [directory, counted.get(directory) ?? { bytes: 0, inodes: 0 }]));
    const tookMs = this.#clock.monotonicMs() - beganMs;
    this.#diskUntilMs = beganMs + Math.max(DISK_USAGE_MS, tookMs / DISK_USAGE_SHARE);
  }
}

const hasOwnProcesses = ({ config }: ContainerRecord): boolean => config.namespaces.pid === "container";

/** What a container wrote; without overlayfs it cannot be told from the image. */
const written = (directory: string): string => join(directory, "upper");
async function count(directories: readonly string[], unit: string): Promise<readonly number[]> {
  if (directories.length === 0) return [];
  const { stdout } = await tryProgram("du", ["--summarize", unit, "--", ...directories.map(written)]);
  return stdout.split("\n").map((line) => Number.parseInt(line, 10) || 0);
}
