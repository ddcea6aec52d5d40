import type { Pod, ResourceRequirements } from "../../../kube/api/index.ts";
import {
  type Allocation,
  allocationIn,
  type Neighbours,
  type Rejection,
  refusePod,
  refuseProfiles,
  resizeText,
  reviewResize,
  WHOLE_POD,
  withAllocation,
} from "../allocation/index.ts";
import { containersOf, ownResources, resourcesOf, wholeOf } from "../config/index.ts";
import { refuseUnder } from "../eviction/index.ts";
import type { ResizeView } from "../plan/index.ts";
import { type NodeContext, tell } from "./context.ts";
import { assertUsageBelowLimit, isLimitLowered } from "./memory-limit.ts";
import type { RuntimeView } from "./observer.ts";

/**
 * The resources that are allocated to one pod, with which it runs, whatever its spec requests by now. They are not stored on the disk: a restarted
 * kubelet reads them from the pod's status in the API.
 */
export class PodAllocation {
  readonly #context: NodeContext;
  readonly #neighbours: () => Neighbours;
  #given: Allocation;
  readonly #applied = new Map<string, ResourceRequirements>();
  readonly #appliedWhole = new Map<string, ResourceRequirements>();
  #pending: Rejection | undefined;
  #error: string | undefined;
  #isChanging = false;
  #isGroupBehind: boolean;
  #rejection: Rejection | undefined;

  constructor(context: NodeContext, pod: Pod, neighbours: () => Neighbours) {
    this.#context = context;
    this.#neighbours = neighbours;
    this.#given = allocationIn(pod);
    // An earlier process may have exited before it resized the pod's cgroup.
    this.#isGroupBehind = pod.status?.conditions?.some(({ type }) => type === "PodResizeInProgress") === true;
    const { node, others } = isNew(pod) ? neighbours() : { node: undefined, others: [] };
    const pressure = node && refuseUnder(context.pressures(), pod);
    const refused = node && (refuseProfiles(pod, context.hasAppArmor) ?? refusePod(pod, node, others));
    this.#rejection = pressure === undefined ? refused : { reason: "Evicted", message: pressure };
  }

  /** Why the node does not take the pod. */
  get rejection(): Rejection | undefined {
    return this.#rejection;
  }
  /** Chooses the pod's devices, which its plugins may refuse. */
  async takeDevices(pod: Pod): Promise<void> {
    await this.#context.devices.allocate(pod).catch(({ message }: Error) => {
      this.#rejection = { reason: "UnexpectedAdmissionError", message: `Allocate failed due to ${message}, which is unexpected` };
    });
  }
  /** The pod as it is to run. */
  of(pod: Pod): Pod {
    return withAllocation(pod, this.#given);
  }
  get view(): ResizeView {
    return {
      applied: this.#applied,
      appliedWhole: this.#appliedWhole,
      isGroupBehind: this.#isGroupBehind,
      pending: this.#pending,
      error: this.#error,
    };
  }
  get isPending(): boolean {
    return this.#pending !== undefined;
  }

  /** Allocates what the pod's spec requests by now, if there is room. */
  review(pod: Pod, view: RuntimeView): void {
    this.#remember(pod, view);
    if (view.sandbox === undefined) return;
    const review = reviewResize(pod, this.#given, this.#neighbours);
    if (review.kind === "granted") {
      this.#given = review.allocation;
      this.#error = undefined;
      this.#isChanging = true;
      this.#isGroupBehind = true;
      tell(this.#context, pod, { type: "Normal", reason: "ResizeStarted", message: resizeText(pod, "started") });
    }
    if (review.kind === "pending" && review.why.message !== this.#pending?.message) {
      const { reason, message } = review.why;
      tell(this.#context, pod, { type: "Warning", reason: `Resize${reason}`, message: resizeText(pod, review.lack, message) });
    }
    this.#pending = review.kind === "pending" ? review.why : undefined;
  }
  /** The pod stands as `status` says: a resize may be done. */
  follow(pod: Pod, status: Pod["status"] | undefined): void {
    const isDone = status?.conditions?.every(({ type }) => type !== "PodResizeInProgress") === true;
    if (!this.#isChanging || !isDone) return;
    this.#isChanging = false;
    tell(this.#context, pod, { type: "Normal", reason: "ResizeCompleted", message: resizeText(this.of(pod), "completed") });
  }
  /** Runs that are seen for the first time have what the pod was given then. */
  #remember(pod: Pod, { runs }: RuntimeView): void {
    const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
    for (const [name, [run]] of runs) {
      if (run === undefined || this.#applied.has(run.id)) continue;
      const told = [...initContainerStatuses, ...containerStatuses].find((s) => s.containerID?.endsWith(run.id));
      const own = told?.resources && ownResources(this.of(pod), name, told.resources);
      this.#applied.set(run.id, own ?? this.#given.get(name) ?? {});
      this.#appliedWhole.set(run.id, this.#given.get(WHOLE_POD) ?? {});
    }
    const known = new Set([...runs.values()].flatMap((list) => list.map(({ id }) => id)));
    for (const map of [this.#applied, this.#appliedWhole]) for (const id of map.keys()) if (!known.has(id)) map.delete(id);
  }
  /** Call this before a container starts. One that is restarted for a resize may get more than the pod's cgroup allows. */
  async makeRoom(given: Pod): Promise<void> {
    // A failure must not keep the container down. The last step of the resize hits it again, and reports it.
    if (this.#isGroupBehind) await this.#context.groups.widen(given).catch(() => {});
  }
  /** Changes the limits of a container that runs. */
  async apply(pod: Pod, name: string, id: string): Promise<void> {
    const given = this.of(pod);
    const container = containersOf(given).find((c) => c.name === name);
    if (container === undefined) return;
    await this.#attempt(given, async () => {
      const { groups, cri, limitFacts } = this.#context;
      const resources = resourcesOf(given, container, limitFacts);
      groups.checkMemory(given);
      await this.#checkMemory(name, id, resources.memoryLimitBytes);
      // The group of the pod must never allow less than those in it.
      await groups.widen(given);
      await cri.updateContainerResources(id, resources);
      this.#applied.set(id, container.resources ?? {});
      this.#appliedWhole.set(id, given.spec.resources ?? {});
    });
  }
  async #checkMemory(name: string, id: string, limitBytes: number): Promise<void> {
    const before = this.#applied.get(id)?.limits?.["memory"] ?? this.#appliedWhole.get(id)?.limits?.["memory"];
    if (!isLimitLowered(wholeOf(before), limitBytes)) return;
    const usage = (await this.#context.cri.listContainerUsage()).find((one) => one.id === id);
    assertUsageBelowLimit(`container "${name}"`, limitBytes, usage?.memoryWorkingSetBytes);
  }
  /** Resizes the pod's cgroup, which is the last step of a resize. */
  async applyToGroup(pod: Pod): Promise<void> {
    const [allocation, given] = [this.#given, this.of(pod)];
    const { groups } = this.#context;
    await this.#attempt(given, async () => {
      groups.checkMemory(given);
      await groups.resize(given);
    });
    if (this.#given === allocation) this.#isGroupBehind = false;
  }
  async #attempt(given: Pod, step: () => Promise<void>): Promise<void> {
    try {
      await step();
      this.#error = undefined;
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#error)
        tell(this.#context, given, { type: "Warning", reason: "ResizeError", message: resizeText(given, "error", message) });
      this.#error = message;
      throw error;
    }
  }
}
/** No node has begun with it. */
const isNew = ({ metadata, status }: Pod): boolean =>
  metadata.deletionTimestamp === undefined && status?.startTime === undefined && (status?.phase ?? "Pending") === "Pending";
