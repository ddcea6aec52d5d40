import { type Amounts, addAmounts, amountsOf, milliOf, noAmounts, raiseAmounts, wholeOf } from "./amounts.ts";
import { DEFAULT_MEMORY_REQUEST, DEFAULT_MILLI_CPU_REQUEST, SHARED_REQUESTS_MAX } from "./limits.ts";
import type { ContainerShape, PodSpecShape, PodStatusShape, ResourceList } from "./shapes.ts";

/** The resources that a pod uses on a node, and the amounts for scoring, where empty requests get a default. */
export interface Requests {
  readonly actual: Amounts;
  readonly nonZeroMilliCpu: number;
  readonly nonZeroMemory: number;
}

/**
 * Regular containers run together, so their requests add up. Init containers run one after another, so the largest counts, plus the
 * sidecars (init containers that always restart) started before it. During an in-place resize, the largest of three sums counts: the
 * requests in the spec, those that the kubelet has allocated, and those that it has applied.
 */
export function requestsOf(spec: PodSpecShape, status: PodStatusShape): Requests {
  const usual = usualRequests(spec, status);
  if (usual) return usual;
  const actual = summed(spec, status, false);
  const nonZero = summed(spec, status, true);
  return { actual, nonZeroMilliCpu: nonZero.milliCpu, nonZeroMemory: nonZero.memory };
}

/** Most pods have the same requests as thousands of others: they share one record, which stays in the CPU's cache. Never changed. */
const shared = new Map<string, Requests>();
function sharedRequests({ milliCpu, memory, ephemeralStorage }: Amounts, nonZeroMilliCpu: number, nonZeroMemory: number): Requests {
  const key = `${milliCpu} ${memory} ${ephemeralStorage} ${nonZeroMilliCpu} ${nonZeroMemory}`;
  const known = shared.get(key);
  if (known) return known;
  const requests = { actual: { milliCpu, memory, ephemeralStorage, others: new Map<string, number>() }, nonZeroMilliCpu, nonZeroMemory };
  if (shared.size < SHARED_REQUESTS_MAX) shared.set(key, requests);
  return requests;
}
/** Fast path for pods without init containers, overhead or pod-level resources. */
function usualRequests(spec: PodSpecShape, { containerStatuses, resources: applied }: PodStatusShape): Requests | undefined {
  if ((spec.initContainers ?? NO_CONTAINERS).length > 0 || spec.resources !== undefined || spec.overhead !== undefined) return undefined;
  if (applied !== undefined || containerStatuses?.some((s) => (s.resources ?? s.allocatedResources) !== undefined)) return undefined;
  const sum = { milliCpu: 0, memory: 0, ephemeralStorage: 0, others: NO_OTHERS };
  let [nonZeroMilliCpu, nonZeroMemory] = [0, 0];
  for (const { resources } of spec.containers ?? NO_CONTAINERS) {
    const asked = resources?.requests ?? NOTHING;
    for (const name in asked) {
      const text = asked[name] as string;
      if (name === "cpu") sum.milliCpu += milliOf(text);
      else if (name === "memory") sum.memory += wholeOf(text);
      else if (name === "ephemeral-storage") sum.ephemeralStorage += wholeOf(text);
      else if (name !== "pods") return undefined;
    }
    nonZeroMilliCpu += asked["cpu"] === undefined ? DEFAULT_MILLI_CPU_REQUEST : milliOf(asked["cpu"]);
    nonZeroMemory += asked["memory"] === undefined ? DEFAULT_MEMORY_REQUEST : wholeOf(asked["memory"]);
  }
  return sharedRequests(sum, nonZeroMilliCpu, nonZeroMemory);
}
const NO_CONTAINERS: readonly ContainerShape[] = [];
const NOTHING: ResourceList = {};
const NO_OTHERS = new Map<string, number>();

function summed(spec: PodSpecShape, status: PodStatusShape, nonZero: boolean): Amounts {
  // The spec of a resize that the kubelet has rejected for good will never apply.
  const isInfeasible = (status.conditions ?? []).some((c) => c.type === "PodResizePending" && c.reason === "Infeasible");
  const desired = (c: ContainerShape): ResourceList | undefined => (isInfeasible ? undefined : c.resources?.requests);
  const sum = (requests: typeof desired): Amounts => sumContainers(spec, (c) => containerAmounts(requests(c), nonZero));
  const total = sum(desired);
  const statuses = new Map([...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])].map((s) => [s.name, s]));
  if (status.allocatedResources !== undefined && status.resources?.requests !== undefined) {
    raiseAmounts(total, amountsOf(status.allocatedResources));
    raiseAmounts(total, amountsOf(status.resources.requests));
  } else if (statuses.size > 0) {
    const allocated: typeof desired = (c) => statuses.get(c.name)?.allocatedResources ?? desired(c);
    raiseAmounts(total, sum(allocated));
    raiseAmounts(
      total,
      sum((c) => statuses.get(c.name)?.resources?.requests ?? allocated(c)),
    );
  }
  replaceByPodLevel(total, spec, status, isInfeasible);
  addAmounts(total, amountsOf(spec.overhead));
  return total;
}

function sumContainers(spec: PodSpecShape, of: (container: ContainerShape) => Amounts): Amounts {
  const total = noAmounts();
  for (const c of spec.containers ?? []) addAmounts(total, of(c));
  const sidecars = noAmounts();
  const init = noAmounts();
  for (const c of spec.initContainers ?? []) {
    const own = of(c);
    if (c.restartPolicy === "Always") {
      addAmounts(total, own);
      addAmounts(sidecars, own);
      raiseAmounts(init, sidecars);
    } else {
      addAmounts(own, sidecars);
      raiseAmounts(init, own);
    }
  }
  raiseAmounts(total, init);
  return total;
}

function containerAmounts(requests: ResourceList | undefined, nonZero: boolean): Amounts {
  const amounts = amountsOf(requests);
  if (nonZero && requests?.["cpu"] === undefined) amounts.milliCpu = DEFAULT_MILLI_CPU_REQUEST;
  if (nonZero && requests?.["memory"] === undefined) amounts.memory = DEFAULT_MEMORY_REQUEST;
  return amounts;
}

/** Requests for the whole pod replace those of its containers. */
function replaceByPodLevel(total: Amounts, spec: PodSpecShape, status: PodStatusShape, isInfeasible: boolean): void {
  const desired = spec.resources?.requests;
  if (desired === undefined) return;
  const lists =
    status.resources === undefined ? [desired] : [isInfeasible ? undefined : desired, status.resources.requests, status.allocatedResources];
  const own = noAmounts();
  for (const list of lists) raiseAmounts(own, amountsOf(list));
  if (lists.some((list) => list?.["cpu"] !== undefined)) total.milliCpu = own.milliCpu;
  if (lists.some((list) => list?.["memory"] !== undefined)) total.memory = own.memory;
  for (const [name, value] of own.others) if (name.startsWith("hugepages-")) total.others.set(name, value);
}
