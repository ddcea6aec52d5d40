import { basename, dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Cgroups, type GroupLimits, weightOf } from "./cgroups.ts";

/** What makes groups in others, and gives them their names. */
export type GroupMaker = Pick<Cgroups, "pathIn" | "limit" | "limits" | "below" | "remove">;

const SUFFIX = ".slice";
const NO_LIMIT = "18446744073709551615";
/** A slice's time of processors is counted by the second, and limits by a period of a tenth. */
const PERIODS_A_SECOND = 10;
const STOPPED_MS_MAX = 2_000;
const LOOK_MS = 20;

export interface SlicesOptions {
  readonly groups: Pick<Cgroups, "isVersion2" | "limits" | "below" | "processes">;
  /** Calls a method of systemd's manager with a signature and what belongs to it; false: systemd refuses. */
  readonly call: (method: string, ...args: readonly string[]) => Promise<boolean>;
}

/**
 * Groups that systemd makes. Where a runtime leaves the groups of containers to it, nothing else may write there: systemd would put back what it knows.
 * A slice says by its name in which others it lies: a-b.slice is in a.slice.
 */
export class Slices implements GroupMaker {
  readonly #o: SlicesOptions;
  constructor(options: SlicesOptions) {
    this.#o = options;
  }

  pathIn(parent: string, name: string): string {
    // A dash separates names.
    const own = name.replaceAll("-", "_");
    const outer = basename(parent, SUFFIX);
    return join(parent, `${outer === "" ? own : `${outer}-${own}`}${SUFFIX}`);
  }
  async limit(path: string, limits: GroupLimits): Promise<void> {
    const [unit, properties] = [basename(path), this.#properties(limits)];
    const { call, groups } = this.#o;
    const change = (): Promise<boolean> => call("SetUnitProperties", "sba(sv)", unit, "true", ...properties);
    if (groups.limits(path) !== undefined && (await change())) return;
    // Its parents are made with it. systemd may have made it for a container a moment ago.
    if ((await call("StartTransientUnit", "ssa(sv)a(sa(sv))", unit, "replace", ...properties, "0")) || (await change())) return;
    throw new Error(`systemd does not limit ${unit}`);
  }
  #properties({ cpuShares, cpuQuotaMicros, memoryBytes, processes }: GroupLimits): readonly string[] {
    const { isVersion2 } = this.#o.groups;
    const quota = cpuQuotaMicros === undefined ? NO_LIMIT : cpuQuotaMicros * PERIODS_A_SECOND;
    const all: readonly (readonly [name: string, value: string | number])[] = [
      isVersion2 ? ["CPUWeight", weightOf(cpuShares)] : ["CPUShares", cpuShares],
      ["CPUQuotaPerSecUSec", quota],
      [isVersion2 ? "MemoryMax" : "MemoryLimit", memoryBytes ?? NO_LIMIT],
      ...(processes === undefined ? [] : [["TasksMax", processes] as const]),
    ];
    return [`${all.length}`, ...all.flatMap(([name, value]) => [name, "t", `${value}`])];
  }
  limits(path: string): GroupLimits | undefined {
    return this.#o.groups.limits(path);
  }
  below(path: string): readonly string[] {
    return this.#o.groups.below(path);
  }

  /** Removes an empty slice, and its parents as far as they are empty then. */
  async remove(path: string): Promise<void> {
    const { groups, call } = this.#o;
    for (let slice = path; slice !== "/" && slice !== "."; slice = dirname(slice)) {
      if (groups.limits(slice) === undefined) continue;
      // Stopping it would end what runs there.
      if (groups.below(slice).length > 0 || groups.processes(slice).length > 0) return;
      await call("StopUnit", "ss", basename(slice), "replace");
      for (let waitedMs = 0; groups.limits(slice) !== undefined && waitedMs < STOPPED_MS_MAX; waitedMs += LOOK_MS) await sleep(LOOK_MS);
    }
  }
}
