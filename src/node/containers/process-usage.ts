import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import type { CgroupUsage } from "../../lib/host/cgroups/index.ts";

/** What the kernel counts in, whatever its own clock is. */
const TICK_NANOS = 1e9 / 100;
/** Fields of `stat` after the name, which may have spaces in it. */
const FIELDS = { parent: 1, times: [11, 12, 13, 14] } as const;

interface ProcessFacts {
  readonly pid: number;
  readonly parent: number;
  /** Its own, and of children that ended. */
  readonly cpuNanos: number;
  readonly ownBytes: number;
  /** Files, which several processes may have in common. */
  readonly fileBytes: number;
}

/** The processes of a machine at one moment, for containers that have no control group: the kernel adds nothing up for them. */
export class ProcessTable {
  readonly #proc: string;
  readonly #all = new Map<number, ProcessFacts>();
  readonly #byNamespace = new Map<string, ProcessFacts[]>();
  constructor(proc = "/proc") {
    this.#proc = proc;
    for (const name of readdirSync(proc)) {
      const facts = /^\d+$/.test(name) ? this.#read(Number(name)) : undefined;
      if (facts !== undefined) this.#all.set(facts.pid, facts);
    }
    for (const facts of this.#all.values()) {
      const namespace = this.#namespaceOf(facts.pid);
      this.#byNamespace.set(namespace, [...(this.#byNamespace.get(namespace) ?? []), facts]);
    }
  }

  /**
   * What a container uses, by its first process. `isAlone`: no other container has its processes in the same namespace, so those that were started in it later are
   * found too. undefined: it has just ended.
   */
  usageOf(first: number, isAlone: boolean): CgroupUsage | undefined {
    if (!this.#all.has(first)) return undefined;
    const members = isAlone ? (this.#byNamespace.get(this.#namespaceOf(first)) ?? []) : this.#descendants(first);
    const ownBytes = members.reduce((sum, one) => sum + one.ownBytes, 0);
    return {
      cpuNanos: members.reduce((sum, one) => sum + one.cpuNanos, 0),
      memoryRssBytes: ownBytes,
      memoryWorkingSetBytes: ownBytes + Math.max(0, ...members.map((one) => one.fileBytes)),
    };
  }

  #descendants(first: number): readonly ProcessFacts[] {
    const found = [...this.#all.values()].filter(({ pid }) => pid === first);
    for (const { pid } of found) for (const one of this.#all.values()) if (one.parent === pid) found.push(one);
    return found;
  }
  #read(pid: number): ProcessFacts | undefined {
    try {
      const stat = readFileSync(join(this.#proc, `${pid}`, "stat"), "utf8");
      const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
      const status = readFileSync(join(this.#proc, `${pid}`, "status"), "utf8");
      const bytes = (name: string): number => kilobytesOf(status, name) * 1_024;
      return {
        pid,
        parent: Number(fields[FIELDS.parent]),
        cpuNanos: FIELDS.times.reduce((sum, at) => sum + Number(fields[at]), 0) * TICK_NANOS,
        ownBytes: bytes("RssAnon") + bytes("RssShmem"),
        fileBytes: bytes("RssFile"),
      };
    } catch {
      // It ended meanwhile.
      return undefined;
    }
  }
  /** "": another user's. */
  #namespaceOf(pid: number): string {
    try {
      return readlinkSync(join(this.#proc, `${pid}`, "ns/pid"));
    } catch {
      return "";
    }
  }
}

/** A line such as `RssAnon:     1000 kB`; 0 without one, as for the kernel's own. */
function kilobytesOf(status: string, name: string): number {
  const at = status.indexOf(`\n${name}:`);
  return at === -1 ? 0 : Number.parseInt(status.slice(at + name.length + 2), 10);
}
