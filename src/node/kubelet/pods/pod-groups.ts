import { createHash } from "node:crypto";
import type { Pod } from "../../../kube/api/index.ts";
import { cgroups, type GroupMaker, Slices } from "../../../lib/host/cgroups/index.ts";
import type { Log } from "../../../lib/host/index.ts";
import { tryProgram } from "../../../lib/host/programs/index.ts";
import type { RuntimeInfo } from "../../cri/api/index.ts";
import { type WholeLimits, wholeLimitsOf } from "../config/index.ts";
import type { NodeMetrics } from "../telemetry/index.ts";
import { assertUsageBelowLimit, isLimitLowered } from "./memory-limit.ts";

export interface PodGroupsOptions {
  readonly nodeName: string;
  /** The node's folder. */
  readonly root: string;
  readonly cpus: number;
  /** That the machine can have at a time. */
  readonly processesMax: number;
  readonly log: Log;
  readonly metrics: NodeMetrics;
  /** What makes the groups of the runtime's containers. */
  readonly driver: RuntimeInfo["cgroupDriver"];
}
const podGroup = (uid: string): string => `pod${uid}`;
/** Guaranteed pods are beside these. */
const CLASSES = { Burstable: "burstable", BestEffort: "besteffort" } as const;
const SHARES_OF_CPU = 1_024;
const SHARES_MIN = 2;
const ID_CHARS = 8;
/** The rest is for the machine: a pod that forks without end must not keep an administrator from ending it. */
const PROCESSES_SHARE = 0.9;

/**
 * A control group for each pod, in one for its class of quality. What a pod sets for itself holds for all of its containers together, and pods that
 * request nothing get what the others leave.
 */
export class PodGroups {
  readonly #o: PodGroupsOptions;
  readonly #maker: GroupMaker;
  readonly #root: string;
  readonly #isUsed: boolean;
  readonly #processesMax: number | undefined;
  /** One change after another: the last pod that leaves removes what the next one needs. */
  #busy: Promise<void> = Promise.resolve();
  constructor(options: PodGroupsOptions) {
    this.#o = options;
    // Runtimes that leave groups to systemd refuse a parent that is no slice.
    this.#maker = options.driver === "systemd" ? new Slices({ groups: cgroups, call: callSystemd }) : cgroups;
    this.#root = nodeGroup(this.#maker, options);
    this.#processesMax = cgroups.hasController("pids") ? Math.floor(options.processesMax * PROCESSES_SHARE) : undefined;
    this.#isUsed = options.driver !== "none" && ["cpu", "memory"].every((name) => cgroups.hasController(name));
  }

  /** "": the runtime places its containers itself. */
  pathOf({ metadata, status }: Pod): string {
    const hasParent = this.#isUsed || this.#o.driver === "systemd";
    return hasParent ? this.#maker.pathIn(this.#classPath(status?.qosClass ?? "BestEffort"), podGroup(metadata.uid)) : "";
  }
  #classPath(name: string): string {
    return name in CLASSES ? this.#maker.pathIn(this.#root, CLASSES[name as keyof typeof CLASSES]) : this.#root;
  }

  /** Creates the pod's cgroup with its limits. */
  limit(pod: Pod): Promise<void> {
    if (!this.#isUsed && pod.spec.resources?.limits !== undefined)
      this.#o.log.warn("pod-level limits have no effect", { pod: pod.metadata.name, why: "there are no control groups" });
    return this.#alone("create", () => this.#set(pod, wholeLimitsOf(pod))).catch((error: Error) => {
      // Containers have their own limits all the same.
      this.#o.log.warn("cannot apply pod-level limits", { pod: pod.metadata.name, why: error.message });
    });
  }
  /** Call this once the pod's containers have their new limits. Rejects if the kernel refuses. */
  resize(pod: Pod): Promise<void> {
    return this.#alone("update", async () => {
      const [path, limits] = [this.pathOf(pod), wholeLimitsOf(pod)];
      if (this.#maker.limits(path) === undefined) return;
      // The cgroup of an exited container remains until the container is removed.
      if (limits.cpuQuotaMicros !== undefined) await cgroups.liftIdleQuotas(path, limits.cpuQuotaMicros);
      await this.#set(pod, limits);
    });
  }
  /** Throws if the pod's new memory limit is below its cgroup's usage. */
  checkMemory(pod: Pod): void {
    const has = this.#isUsed ? this.#maker.limits(this.pathOf(pod)) : undefined;
    const limit = wholeLimitsOf(pod).memoryBytes;
    if (has === undefined || !isLimitLowered(has.memoryBytes, limit)) return;
    assertUsageBelowLimit("pod", limit, cgroups.usage(this.pathOf(pod))?.memoryWorkingSetBytes);
  }
  /** Call this before the limits of the pod's containers are raised. Rejects if the kernel refuses. */
  widen(pod: Pod): Promise<void> {
    return this.#alone("update", () => this.#widen(pod));
  }
  async #widen(pod: Pod): Promise<void> {
    const [wish, has] = [wholeLimitsOf(pod), this.#maker.limits(this.pathOf(pod))];
    const larger = (a: number | undefined, b: number | undefined): number | undefined =>
      a === undefined || b === undefined ? undefined : Math.max(a, b);
    if (has === undefined) return;
    await this.#set(pod, {
      cpuShares: wish.cpuShares,
      cpuQuotaMicros: larger(wish.cpuQuotaMicros, has.cpuQuotaMicros),
      memoryBytes: larger(wish.memoryBytes, has.memoryBytes),
    });
  }
  #alone(operation: "create" | "update" | "destroy", work: () => Promise<void>): Promise<void> {
    if (!this.#isUsed) return Promise.resolve();
    const done = this.#busy.then(() => this.#o.metrics.group(operation, work));
    this.#busy = done.catch(() => {});
    return done;
  }
  async #set(pod: Pod, limits: WholeLimits): Promise<void> {
    await this.#maker.limit(this.#root, { cpuShares: this.#o.cpus * SHARES_OF_CPU, processes: this.#processesMax });
    await this.#maker.limit(this.#classPath("BestEffort"), { cpuShares: SHARES_MIN });
    await this.#maker.limit(this.pathOf(pod), limits);
    await this.#shareOut();
  }
  /** Burstable pods together get what they request. */
  async #shareOut(): Promise<void> {
    const path = this.#classPath("Burstable");
    const shares = this.#maker.below(path).map((name) => this.#maker.limits(`${path}/${name}`)?.cpuShares ?? 0);
    await this.#maker.limit(path, {
      cpuShares: Math.max(
        SHARES_MIN,
        shares.reduce((sum, one) => sum + one, 0),
      ),
    });
  }

  /** When nothing of the pod is left. */
  remove(uid: string): Promise<void> {
    return this.#alone("destroy", async () => {
      for (const path of this.#classPaths()) await this.#maker.remove(this.#maker.pathIn(path, podGroup(uid)));
    });
  }
  removeEmpty(): Promise<void> {
    return this.#alone("destroy", async () => {
      for (const path of this.#classPaths())
        for (const name of [...this.#maker.below(path), ""]) await this.#maker.remove(name === "" ? path : `${path}/${name}`);
    });
  }
  /** The one that has the others in it comes last. */
  #classPaths(): readonly string[] {
    return [...Object.keys(CLASSES), ""].map((name) => this.#classPath(name));
  }
}

function nodeGroup(maker: Pick<typeof cgroups, "pathIn">, { nodeName, root }: Pick<PodGroupsOptions, "nodeName" | "root">): string {
  // Clusters beside each other on one machine may call it the same.
  const id = createHash("sha256").update(root).digest("hex").slice(0, ID_CHARS);
  return maker.pathIn(maker.pathIn(cgroups.base === "" ? "/" : cgroups.base, "trimast"), `${nodeName}-${id}`);
}
/** Removes the empty cgroups of a node with the built-in runtime after its process has exited. */
export async function removePodGroups(node: Pick<PodGroupsOptions, "nodeName" | "root">): Promise<void> {
  const root = nodeGroup(cgroups, node);
  for (const path of [...Object.values(CLASSES).map((name) => cgroups.pathIn(root, name)), root]) {
    for (const name of cgroups.below(path)) await cgroups.remove(`${path}/${name}`);
    await cgroups.remove(path);
  }
}

const MANAGER = ["org.freedesktop.systemd1", "/org/freedesktop/systemd1", "org.freedesktop.systemd1.Manager"] as const;
const callSystemd = (method: string, ...args: readonly string[]): Promise<boolean> =>
  tryProgram("busctl", ["call", ...MANAGER, method, ...args]).then(
    ({ exitCode }) => exitCode === 0,
    () => false,
  );
