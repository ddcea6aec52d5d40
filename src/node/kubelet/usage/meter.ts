import { stat } from "node:fs/promises";
import { cpus } from "node:os";
import type { Pod } from "../../../kube/api/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import type { ContainerUsage, CriApi } from "../../cri/api/index.ts";
import type { ContainerRun } from "../plan/index.ts";
import { FRESH_MS, RATE_MS, VOLUMES_MS } from "./limits.ts";
import { diskState, readMachineLoad } from "./machine.ts";
import { folderSizes } from "./sizes.ts";
import type { ContainerLoad, MachineState, NodeLoad, PodLoad, VolumeSize } from "./types.ts";

/** A pod as the node keeps it. */
export interface MeasuredPod {
  readonly pod: Pod;
  /** By the names of containers. */
  readonly runs: ReadonlyMap<string, ContainerRun>;
  /** Folders on the node's disk by the volume's name. */
  readonly folders: ReadonlyMap<string, string>;
  logPath(run: ContainerRun, container: string): string;
}
export interface MeterOptions {
  readonly cri: CriApi;
  readonly clock: Clock;
  readonly nodeName: string;
  readonly root: string;
  readonly pods: () => readonly MeasuredPod[];
}
interface CpuTimes {
  readonly atMs: number;
  /** By container id; "" is the machine. */
  readonly nanos: ReadonlyMap<string, number>;
}

/** Measures what the node and its pods use, on request only. */
export class UsageMeter {
  readonly #o: MeterOptions;
  #imagesPath: string | undefined;
  #latest: Promise<NodeLoad> | undefined;
  #latestMs = Number.NEGATIVE_INFINITY;
  /** To compare with: the first is at least RATE_MS old, where there is one. */
  #times: readonly CpuTimes[] = [];
  #sizes: ReadonlyMap<string, readonly VolumeSize[]> = new Map();
  #sizesMs = Number.NEGATIVE_INFINITY;
  constructor(options: MeterOptions) {
    this.#o = options;
  }

  /** The machine alone: this is quick. */
  async readMachine(): Promise<MachineState> {
    const { cri, clock, root } = this.#o;
    const machine = await readMachineLoad(root, clock.wallMs());
    this.#imagesPath ??= (await cri.imageFilesystem()).path || root;
    return { machine, imagesDisk: await diskState(this.#imagesPath).catch(() => machine.disk) };
  }
  /** `volumesMs`: how old the sizes of volumes may be. */
  read(volumesMs = VOLUMES_MS): Promise<NodeLoad> {
    const nowMs = this.#o.clock.monotonicMs();
    const isFresh = nowMs - this.#latestMs < FRESH_MS && nowMs - this.#sizesMs < volumesMs;
    if (this.#latest !== undefined && isFresh) return this.#latest;
    this.#latestMs = nowMs;
    this.#latest = this.#measure(volumesMs);
    // The next request measures again.
    this.#latest.catch(() => {
      this.#latest = undefined;
    });
    return this.#latest;
  }

  async #measure(volumesMs: number): Promise<NodeLoad> {
    const { cri, clock, nodeName } = this.#o;
    const atMs = clock.wallMs();
    const pods = this.#o.pods();
    const [usages, images, { machine, imagesDisk }] = await Promise.all([
      cri.listContainerUsage(),
      cri.imageFilesystem(),
      this.readMachine(),
    ]);
    const byId = new Map(usages.map((usage) => [usage.id, usage]));
    const rateOf = this.#rates({ atMs, nanos: new Map([["", machine.cpuNanos], ...usages.map((u) => [u.id, u.cpuNanos] as const)]) });
    await this.#measureVolumes(pods, volumesMs);
    return {
      atMs,
      nodeName,
      cpus: cpus().length,
      machine: { ...machine, cpuNanoCores: rateOf("", machine.bootMs) },
      images: { usedBytes: images.usedBytes, disk: imagesDisk },
      pods: await Promise.all(pods.map((measured) => this.#podLoad(measured, byId, rateOf))),
    };
  }
  async #podLoad(measured: MeasuredPod, usages: ReadonlyMap<string, ContainerUsage>, rateOf: RateOf): Promise<PodLoad> {
    const containers: ContainerLoad[] = [];
    for (const [name, run] of measured.runs) {
      const usage = usages.get(run.id);
      if (run.state !== "running" || usage === undefined) continue;
      containers.push({
        id: run.id,
        name,
        image: run.image,
        startedMs: run.startedMs,
        cpuNanos: usage.cpuNanos,
        cpuNanoCores: rateOf(run.id, run.startedMs),
        workingSetBytes: usage.memoryWorkingSetBytes,
        rssBytes: usage.memoryRssBytes,
        diskBytes: usage.diskBytes,
        inodes: usage.inodes,
        logBytes: await sizeOf(measured.logPath(run, name)),
      });
    }
    return { pod: measured.pod, containers, volumes: this.#sizes.get(measured.pod.metadata.uid) ?? [] };
  }

  /** Average since an earlier measurement; for containers that started later, over their whole life. */
  #rates(now: CpuTimes): RateOf {
    const before = this.#times.findLast(({ atMs }) => now.atMs - atMs >= RATE_MS);
    // One that is old enough, and those after it, which will be.
    this.#times = [...(before === undefined ? [] : [before]), ...this.#times.filter(({ atMs }) => now.atMs - atMs < RATE_MS), now];
    return (id, sinceMs) => {
      const then = before?.nanos.get(id);
      const nanos = (now.nanos.get(id) ?? 0) - (then ?? 0);
      const seconds = (now.atMs - (then === undefined ? sinceMs : (before?.atMs ?? 0))) / 1_000;
      return seconds <= 0 ? 0 : Math.max(0, Math.round(nanos / seconds));
    };
  }

  async #measureVolumes(pods: readonly MeasuredPod[], maxAgeMs: number): Promise<void> {
    const nowMs = this.#o.clock.monotonicMs();
    if (nowMs - this.#sizesMs < maxAgeMs) return;
    this.#sizesMs = nowMs;
    const folders = pods.flatMap(({ pod, folders: own }) => [...own].map(([name, path]) => ({ uid: pod.metadata.uid, name, path })));
    const counted = await folderSizes(folders.map(({ path }) => path));
    const sizes = new Map<string, VolumeSize[]>();
    for (const [i, { uid, name }] of folders.entries()) {
      const { bytes = 0, inodes = 0 } = counted[i] ?? {};
      sizes.set(uid, [...(sizes.get(uid) ?? []), { name, bytes, inodes }]);
    }
    this.#sizes = sizes;
  }
}
type RateOf = (id: string, sinceMs: number) => number;
const sizeOf = (path: string): Promise<number> =>
  stat(path).then(
    ({ size }) => size,
    () => 0,
  );
