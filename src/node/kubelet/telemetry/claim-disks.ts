import type { StatsFs } from "node:fs";
import { statfs } from "node:fs/promises";
import { type Family, gauge } from "../../../lib/base/index.ts";
import type { Clock } from "../../../lib/host/index.ts";

/** A claim that a pod of this node uses, and where it is mounted. */
export interface MountedClaim {
  readonly namespace: string;
  readonly name: string;
  readonly path: string;
}
/** A file system of another machine may not answer: the page does not wait for it. */
const ANSWER_MS_MAX = 1_000;

/** How full the file systems of claims are. */
export class ClaimDisks {
  readonly #clock: Clock;
  /** By path, as each answered last. */
  readonly #disks = new Map<string, StatsFs>();
  #round: Promise<void> | undefined;
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async families(claims: readonly MountedClaim[]): Promise<readonly Family[]> {
    this.#round ??= this.#measure(claims).finally(() => {
      this.#round = undefined;
    });
    await this.#inTime(this.#round);
    const unique = [...new Map(claims.map((claim) => [`${claim.namespace}/${claim.name}`, claim])).values()];
    const samples = unique.flatMap(({ namespace, name, path }) => {
      const disk = this.#disks.get(path);
      return disk === undefined ? [] : [[{ namespace, persistentvolumeclaim: name }, disk] as const];
    });
    const put = (what: string, help: string, of: (disk: StatsFs) => number): Family =>
      gauge(
        `kubelet_volume_stats_${what}`,
        help,
        samples.map(([labels, disk]) => [labels, of(disk)]),
      );
    return [
      put("capacity_bytes", "Capacity in bytes of the volume", (d) => d.blocks * d.bsize),
      put("available_bytes", "Number of available bytes in the volume", (d) => d.bavail * d.bsize),
      put("used_bytes", "Number of used bytes in the volume", (d) => (d.blocks - d.bfree) * d.bsize),
      put("inodes", "Maximum number of inodes in the volume", (d) => d.files),
      put("inodes_free", "Number of free inodes in the volume", (d) => d.ffree),
      put("inodes_used", "Number of used inodes in the volume", (d) => d.files - d.ffree),
    ];
  }

  /** One at a time: each that hangs holds one of the process's few threads for files. */
  async #measure(claims: readonly MountedClaim[]): Promise<void> {
    const paths = new Set(claims.map(({ path }) => path));
    for (const path of this.#disks.keys()) if (!paths.has(path)) this.#disks.delete(path);
    for (const path of paths) {
      // One that was just taken away has no answer.
      const disk = await statfs(path).catch(() => undefined);
      if (disk !== undefined) this.#disks.set(path, disk);
    }
  }
  #inTime(work: Promise<void>): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#clock.after(ANSWER_MS_MAX, resolve);
      void work.then(() => {
        timer.cancel();
        resolve();
      });
    });
  }
}
