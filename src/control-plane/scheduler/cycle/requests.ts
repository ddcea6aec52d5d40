import { type Amounts, addAmounts, amountsOf, copyAmounts, milliOf, noAmounts, raiseAmounts, wholeOf } from "./amounts.ts";
import { DEFAULT_MEMORY_REQUEST, DEFAULT_MILLI_CPU_REQUEST, SHARED_REQUESTS_MAX } from "./limits.ts";
import type { ContainerShape, ContainerStatusShape, PodSpecShape, PodStatusShape, ResourceList } from "./shapes.ts";

/** The resources that a pod uses on a node, and the amounts for scoring, where empty requests get a default. */
export interface Requests {
  readonly actual: Amounts;
  readonly nonZeroMilliCpu: number;
  readonly nonZeroMemory: number;
}

/**
 * Regular containers run together, so their requests add up. Init containers run one after another, so the largest counts, plus the
 * sidecars (init containers that always restart) started before it. During an in-place resize, the largest of the old, present and new
 * amounts counts.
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
function usualRequests(spec: PodSpecShape, { containerStatuses }: PodStatusShape): Requests | undefined {
  if ((spec.initContainers ?? NO_CONTAINERS).length > 0 || spec.resources !== undefined || spec.overhead !== undefined) return undefined;
  if (containerStatuses?.some((s) => s.resources !== undefined)) return undefined;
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
  const resizing = resizesOf(status);
  const of = (c: ContainerShape): Amounts => container(c, resizing, nonZero);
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
  replaceByPodLevel(total, spec);
  addAmounts(total, amountsOf(spec.overhead));
  return total;
}

interface Resizes {
  readonly statuses: ReadonlyMap<string, ContainerStatusShape>;
  readonly isInfeasible: boolean;
}
function resizesOf(status: PodStatusShape): Resizes {
  const all = [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])];
  return {
    statuses: new Map(all.filter((s) => s.resources !== undefined).map((s) => [s.name, s])),
    isInfeasible: (status.conditions ?? []).some((c) => c.type === "PodResizePending" && c.reason === "Infeasible"),
  };
}

function container(c: ContainerShape, { statuses, isInfeasible }: Resizes, nonZero: boolean): Amounts {
  const status = statuses.size === 0 ? undefined : statuses.get(c.name);
  const asked = amountsOf(c.resources?.requests);
  const amounts = status !== undefined && isInfeasible ? noAmounts() : asked;
  if (status) {
    raiseAmounts(amounts, amountsOf(status.resources?.requests));
    raiseAmounts(amounts, amountsOf(status.allocatedResources));
  }
  if (!nonZero) return amounts;
  const named = c.resources?.requests ?? {};
  const counted = copyAmounts(amounts);
  if (named["cpu"] === undefined) counted.milliCpu = DEFAULT_MILLI_CPU_REQUEST;
  if (named["memory"] === undefined) counted.memory = DEFAULT_MEMORY_REQUEST;
  return counted;
}

/** Requests for the whole pod replace those of its containers. */
function replaceByPodLevel(total: Amounts, spec: PodSpecShape): void {
  const named = spec.resources?.requests;
  if (named === undefined) return;
  const own = amountsOf(named);
  if (named["cpu"] !== undefined) total.milliCpu = own.milliCpu;
  if (named["memory"] !== undefined) total.memory = own.memory;
  for (const [name, value] of own.others) if (name.startsWith("hugepages-")) total.others.set(name, value);
}
