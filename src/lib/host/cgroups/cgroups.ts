import { existsSync, readdirSync, readFileSync } from "node:fs";
import { mkdir, rmdir, writeFile } from "node:fs/promises";
import { dirname, join, normalize, relative } from "node:path";
import { CGROUP_ROOT, delegatedGroup } from "./delegated.ts";

export interface CgroupUsage {
  readonly cpuNanos: number;
  readonly memoryWorkingSetBytes: number;
  readonly memoryRssBytes: number;
}

/** What scrapers ask for beside that. */
export interface CgroupDetails {
  /** Files that the kernel keeps in memory. */
  readonly cacheBytes: number;
  readonly swapBytes: number;
  /** Periods of a limited group, and those in which it had to wait. */
  readonly throttling: { readonly periods: number; readonly throttledPeriods: number; readonly throttledNanos: number };
  readonly disks: readonly DiskTraffic[];
}
/** How long tasks of a group waited for a resource. */
export interface Pressure {
  /** At least one of them. */
  readonly some: Waiting;
  /** All of them at once. */
  readonly full: Waiting;
}
export interface Waiting {
  readonly totalMicros: number;
  /** In percent of the last so many seconds. */
  readonly avg10: number;
  readonly avg60: number;
  readonly avg300: number;
}
export type GroupPressure = Readonly<Record<"cpu" | "memory" | "io", Pressure>>;
export interface DiskTraffic {
  /** As the kernel numbers it: "8:0". */
  readonly device: string;
  readonly reads: number;
  readonly writes: number;
  readonly readBytes: number;
  readonly writtenBytes: number;
}

/** Limits of all processes in a group together. undefined: no limit. */
export interface GroupLimits {
  /** As version 1 counts them, 1,024 for a processor. */
  readonly cpuShares: number;
  /** Time of processors in each period. */
  readonly cpuQuotaMicros?: number | undefined;
  readonly memoryBytes?: number | undefined;
  readonly processes?: number | undefined;
}
const LIMITED = ["cpu", "memory"] as const;
const PROCESSES = "pids";
const ATTEMPTS_MAX = 5;
const PERIOD_MICROS = 100_000;
/** What version 2 calls the weight of a number of shares: both have a range of their own. Source: runc. */
export const weightOf = (shares: number): number => Math.floor(1 + ((shares - 2) * 9_999) / 262_142);

const sharesOf = (weight: number): number => Math.ceil(2 + ((weight - 1) * 262_142) / 9_999);
/** Version 1 shows the largest number of pages for no limit. */
const NO_LIMIT_BYTES = 2 ** 62;

/** The kernel's control groups. Version 2 has one hierarchy for all controllers, version 1 one for each. */
export class Cgroups {
  readonly #root: string;
  /** The group in which this process may make others: "" for root, and what systemd delegated to an ordinary user. */
  readonly base: string;
  readonly isVersion2: boolean;
  constructor(root: string, base = "") {
    this.#root = root;
    this.base = base;
    this.isVersion2 = existsSync(join(root, "cgroup.controllers"));
  }

  hasController(name: string): boolean {
    if (!this.isVersion2) return existsSync(join(this.#root, name));
    return readFileSync(join(this.#root, this.base, "cgroup.controllers"), "utf8")
      .trim()
      .split(" ")
      .includes(name);
  }

  /** Where a group of this name lies in another one. */
  pathIn(parent: string, name: string): string {
    return join(parent, name);
  }
  /** Makes a group, unless it is there, and gives it these limits. */
  async limit(path: string, limits: GroupLimits): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#limit(path, limits);
      } catch (error) {
        // Another program may have removed it as empty a moment ago.
        if ((error as NodeJS.ErrnoException).code !== "ENOENT" || attempt === ATTEMPTS_MAX) throw error;
      }
    }
  }
  async #limit(path: string, { cpuShares, cpuQuotaMicros, memoryBytes, processes }: GroupLimits): Promise<void> {
    const write = (controller: string, file: string, value: number | string): Promise<void> =>
      writeFile(join(this.isVersion2 ? this.#root : join(this.#root, controller), path, file), `${value}`);
    const controllers = processes === undefined ? LIMITED : [...LIMITED, PROCESSES];
    await this.#make(path, controllers);
    if (processes !== undefined) await write(PROCESSES, "pids.max", processes);
    if (this.isVersion2) {
      await write("cpu", "cpu.weight", weightOf(cpuShares));
      await write("cpu", "cpu.max", `${cpuQuotaMicros ?? "max"} ${PERIOD_MICROS}`);
      await write("memory", "memory.max", memoryBytes ?? "max");
      return;
    }
    await write("cpu", "cpu.shares", cpuShares);
    await write("cpu", "cpu.cfs_period_us", PERIOD_MICROS);
    await write("cpu", "cpu.cfs_quota_us", cpuQuotaMicros ?? -1);
    await write("memory", "memory.limit_in_bytes", memoryBytes ?? -1);
  }
  async #make(path: string, controllers: readonly string[]): Promise<void> {
    if (!this.isVersion2) {
      for (const controller of controllers) await mkdir(join(this.#root, controller, path), { recursive: true });
      // In the other hierarchies too, where a runtime will make it: until then a parent would be empty, and removed with another group.
      for (const other of readdirSync(this.#root)) await mkdir(join(this.#root, other, path), { recursive: true }).catch(() => {});
      return;
    }
    // A controller works in a group if each of its parents passes it on. Those above the base do already, and are not this process's to change.
    let parent = join(this.#root, this.base);
    for (const name of relative(`/${this.base}`, normalize(`/${path}`)).split("/")) {
      await writeFile(join(parent, "cgroup.subtree_control"), controllers.map((controller) => `+${controller}`).join(" "));
      parent = join(parent, name);
      await mkdir(parent, { recursive: true });
    }
  }

  /** Removes the CPU quota of idle children that exceed the new one. cgroup v1 refuses a quota below that of a child, even one without processes. */
  async liftIdleQuotas(path: string, quotaMicros: number): Promise<void> {
    if (this.isVersion2) return;
    for (const child of this.below(path).map((name) => join(path, name))) {
      if ((this.limits(child)?.cpuQuotaMicros ?? 0) <= quotaMicros || this.processes(child).length > 0) continue;
      // It may have been removed meanwhile. Any other failure shows when the parent's quota is set.
      await writeFile(join(this.#root, "cpu", child, "cpu.cfs_quota_us"), "-1").catch(() => {});
    }
  }

  /** What a group has, as `limit` gives it; undefined: there is no such group. */
  limits(path: string): GroupLimits | undefined {
    const read = (controller: string, file: string): string =>
      readFileSync(join(this.isVersion2 ? this.#root : join(this.#root, controller), path, file), "utf8").trim();
    const limited = (text: string): number | undefined => (text === "max" || text === "-1" ? undefined : Number(text));
    try {
      if (!this.isVersion2) {
        const memoryBytes = Number(read("memory", "memory.limit_in_bytes"));
        return {
          cpuShares: Number(read("cpu", "cpu.shares")),
          cpuQuotaMicros: limited(read("cpu", "cpu.cfs_quota_us")),
          memoryBytes: memoryBytes > NO_LIMIT_BYTES ? undefined : memoryBytes,
        };
      }
      return {
        cpuShares: sharesOf(Number(read("cpu", "cpu.weight"))),
        cpuQuotaMicros: limited(read("cpu", "cpu.max").split(" ")[0] ?? ""),
        memoryBytes: limited(read("memory", "memory.max")),
      };
    } catch {
      return undefined;
    }
  }
  /** The names of the groups in a group. */
  below(path: string): readonly string[] {
    const group = join(this.isVersion2 ? this.#root : join(this.#root, LIMITED[0]), path);
    if (!existsSync(group)) return [];
    return readdirSync(group, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? [entry.name] : []));
  }

  /** Puts a process into a group, which is made. */
  async adopt(pid: number, path: string): Promise<void> {
    const hierarchies = this.isVersion2 ? [this.#root] : readdirSync(this.#root).map((name) => join(this.#root, name));
    for (const hierarchy of hierarchies) {
      // Version 1 has links for controllers that share a hierarchy, and some that a group needs settings for first.
      const moved = mkdir(join(hierarchy, path), { recursive: true }).then(() =>
        writeFile(join(hierarchy, path, "cgroup.procs"), `${pid}`),
      );
      await (this.isVersion2 ? moved : moved.catch(() => {}));
    }
  }

  /** Removes an empty cgroup, and then each ancestor below `keptParent` that has become empty. */
  async remove(path: string, keptParent = this.base): Promise<void> {
    const hierarchies = this.isVersion2 ? [this.#root] : readdirSync(this.#root).map((name) => join(this.#root, name));
    const top = normalize(`/${keptParent}`);
    for (const hierarchy of hierarchies) {
      for (let group = normalize(`/${path}`); group !== top && group !== "/"; group = dirname(group)) {
        const isRemoved = await rmdir(join(hierarchy, group)).then(
          () => true,
          ({ code }: NodeJS.ErrnoException) => code === "ENOENT",
        );
        if (!isRemoved) break;
      }
    }
  }

  /** What the processes of a cgroup use; undefined once it is gone. */
  usage(path: string): CgroupUsage | undefined {
    try {
      return this.isVersion2 ? this.#usage2(path) : this.#usage1(path);
    } catch {
      return undefined;
    }
  }
  /** undefined once the group is gone. */
  details(path: string): CgroupDetails | undefined {
    try {
      return this.isVersion2 ? this.#details2(path) : this.#details1(path);
    } catch {
      return undefined;
    }
  }
  /** undefined where the kernel does not measure it, as with version 1. `path` "": the whole machine. */
  pressure(path: string): GroupPressure | undefined {
    if (!this.isVersion2) return undefined;
    const of = (resource: string): Pressure => pressureOf(readFileSync(join(this.#root, path, `${resource}.pressure`), "utf8"));
    try {
      return { cpu: of("cpu"), memory: of("memory"), io: of("io") };
    } catch {
      return undefined;
    }
  }
  /** The processes of a group, without those of groups in it. */
  processes(path: string): readonly number[] {
    try {
      const file = join(this.isVersion2 ? this.#root : join(this.#root, LIMITED[0]), path, "cgroup.procs");
      return readFileSync(file, "utf8").split("\n").filter(Boolean).map(Number);
    } catch {
      return [];
    }
  }
  #details1(path: string): CgroupDetails {
    const memory = fieldsOf(join(this.#root, "memory", path, "memory.stat"));
    const cpu = fieldsOf(join(this.#root, "cpu", path, "cpu.stat"));
    const disk = (file: string) => diskRows(join(this.#root, "blkio", path, `blkio.throttle.${file}_recursive`));
    const [counts, bytes] = [disk("io_serviced"), disk("io_service_bytes")];
    return {
      cacheBytes: memory.get("total_cache") ?? 0,
      swapBytes: memory.get("total_swap") ?? 0,
      throttling: throttlingOf(cpu, cpu.get("throttled_time")),
      disks: [...counts].map(([device, count]) => ({
        device,
        reads: count.get("Read") ?? 0,
        writes: count.get("Write") ?? 0,
        readBytes: bytes.get(device)?.get("Read") ?? 0,
        writtenBytes: bytes.get(device)?.get("Write") ?? 0,
      })),
    };
  }
  #details2(path: string): CgroupDetails {
    const folder = join(this.#root, path);
    const cpu = fieldsOf(join(folder, "cpu.stat"));
    const swap = join(folder, "memory.swap.current");
    return {
      cacheBytes: fieldsOf(join(folder, "memory.stat")).get("file") ?? 0,
      swapBytes: existsSync(swap) ? Number(readFileSync(swap, "utf8")) : 0,
      throttling: throttlingOf(cpu, (cpu.get("throttled_usec") ?? 0) * 1_000),
      disks: linesOf(join(folder, "io.stat")).map((line) => {
        const [device = "", ...fields] = line.split(" ");
        const values = new Map(fields.map((field) => field.split("=") as [string, string]));
        const of = (name: string): number => Number(values.get(name) ?? 0);
        return { device, reads: of("rios"), writes: of("wios"), readBytes: of("rbytes"), writtenBytes: of("wbytes") };
      }),
    };
  }
  #usage1(path: string): CgroupUsage {
    const root = this.#root;
    const memory = fieldsOf(join(root, "memory", path, "memory.stat"));
    return {
      cpuNanos: Number(readFileSync(join(root, "cpuacct", path, "cpuacct.usage"), "utf8")),
      memoryWorkingSetBytes: workingSet(join(root, "memory", path, "memory.usage_in_bytes"), memory.get("total_inactive_file")),
      memoryRssBytes: memory.get("total_rss") ?? 0,
    };
  }
  #usage2(path: string): CgroupUsage {
    const folder = join(this.#root, path);
    const memory = fieldsOf(join(folder, "memory.stat"));
    return {
      cpuNanos: (fieldsOf(join(folder, "cpu.stat")).get("usage_usec") ?? 0) * 1000,
      memoryWorkingSetBytes: workingSet(join(folder, "memory.current"), memory.get("inactive_file")),
      memoryRssBytes: memory.get("anon") ?? 0,
    };
  }
}

/** Kubernetes counts what the kernel could not give back at once. */
const workingSet = (file: string, inactiveBytes = 0): number => Math.max(0, Number(readFileSync(file, "utf8")) - inactiveBytes);
const linesOf = (file: string): readonly string[] => {
  try {
    return readFileSync(file, "utf8").split("\n").filter(Boolean);
  } catch {
    // A kernel without this controller.
    return [];
  }
};
const fieldsOf = (file: string): ReadonlyMap<string, number> =>
  new Map(
    readFileSync(file, "utf8")
      .split("\n")
      .map((line) => line.split(" "))
      .map(([name = "", value]) => [name, Number(value)]),
  );
/** Two lines such as `some avg10=0.00 avg60=0.00 avg300=0.00 total=0`; older kernels have no `full` for processors. */
function pressureOf(text: string): Pressure {
  const waiting = (kind: string): Waiting => {
    const line = text.split("\n").find((one) => one.startsWith(`${kind} `)) ?? "";
    const values = new Map(line.split(" ").map((field) => field.split("=") as [string, string]));
    const of = (name: string): number => Number(values.get(name) ?? 0);
    return { totalMicros: of("total"), avg10: of("avg10"), avg60: of("avg60"), avg300: of("avg300") };
  };
  return { some: waiting("some"), full: waiting("full") };
}
const throttlingOf = (cpu: ReadonlyMap<string, number>, throttledNanos = 0): CgroupDetails["throttling"] => ({
  periods: cpu.get("nr_periods") ?? 0,
  throttledPeriods: cpu.get("nr_throttled") ?? 0,
  throttledNanos,
});
/** Lines of version 1, as "8:0 Read 4096", by device. The last one is a total, which has no device. */
function diskRows(file: string): ReadonlyMap<string, Map<string, number>> {
  const rows = new Map<string, Map<string, number>>();
  for (const [device = "", kind = "", value] of linesOf(file).map((line) => line.split(" "))) {
    if (value === undefined) continue;
    const row = rows.get(device) ?? new Map<string, number>();
    rows.set(device, row.set(kind, Number(value)));
  }
  return rows;
}

/** Those of this machine. */
export const cgroups = new Cgroups(CGROUP_ROOT, delegatedGroup());
