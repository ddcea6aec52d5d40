import type { Amounts } from "../amounts.ts";
import type { NodeInfo } from "../node-info.ts";
import { CPU, FREE_CPU, FREE_MEMORY, FREE_PODS, FREE_STORAGE, MEMORY, type NodeTable, ROW, STORAGE } from "../node-table.ts";
import type { PodInfo } from "../pod-info.ts";
import type { FilterStage, Rejection } from "../types.ts";

export const FIT = "NodeResourcesFit";

/** The resources that a node lacks. If the pod is larger than the whole node, preemption cannot help. */
export const fits = (pod: PodInfo, node: NodeInfo, isDevice?: IsDevice): Rejection | undefined =>
  missing(withoutDevices(pod.requests.actual, node, isDevice), node, node.requested, node.pods.size);

/** `ignores`: extended resources that an extender manages. */
export function fitStage(pod: PodInfo, table: NodeTable, ignores: Named | undefined, isDevice?: IsDevice): FilterStage {
  const asked = without(pod.requests.actual, ignores);
  const filter = (node: NodeInfo): Rejection | undefined =>
    missing(withoutDevices(asked, node, isDevice), node, node.requested, node.pods.size);
  if (asked.others.size > 0) return { filter };
  return {
    filter,
    filterAt: missingAt(asked, table),
    filterUsed: (node, used, pods) => missing(asked, node, used, pods),
    usedKey: `${asked.milliCpu} ${asked.memory} ${asked.ephemeralStorage}`,
  };
}
type Named = (name: string) => boolean;
/** A DeviceClass stands for this extended resource. */
type IsDevice = Named;
/** Where no device plugin offers a resource, the pod gets a claim for its devices instead. */
function withoutDevices(asked: Amounts, { allocatable }: NodeInfo, isDevice: IsDevice | undefined): Amounts {
  if (isDevice === undefined || asked.others.size === 0) return asked;
  const others = [...asked.others].filter(([name]) => (allocatable.others.get(name) ?? 0) > 0 || !isDevice(name));
  return { ...asked, others: new Map(others) };
}
function without(asked: Amounts, ignores: Named | undefined): Amounts {
  if (ignores === undefined || asked.others.size === 0) return asked;
  return { ...asked, others: new Map([...asked.others].filter(([name]) => !(name.includes("/") && ignores(name)))) };
}

/** In the order in which they are reported. */
const REASONS = ["Too many pods", "Insufficient cpu", "Insufficient memory", "Insufficient ephemeral-storage"] as const;
const TOO_MANY = 1;
const HOPELESS = 1 << REASONS.length;
/** All combinations of these reasons: thousands of nodes share a few. */
const SHARED: readonly Rejection[] = Array.from({ length: HOPELESS << 1 }, (_, reasons) => ({
  plugin: FIT,
  canPreempt: (reasons & HOPELESS) === 0,
  reasons: REASONS.filter((_reason, i) => (reasons & (1 << i)) !== 0),
}));
/** A resource that the pod does not request is never missing, even if the node is overcommitted. */
function lacks(reason: number, amount: number, allocatable: number, free: number): number {
  if (amount === 0 || amount <= free) return 0;
  return (1 << reason) | (amount > allocatable ? HOPELESS : 0);
}

const FITS = 1;
function missingAt({ milliCpu, memory, ephemeralStorage }: Amounts, table: NodeTable): (slot: number) => Rejection | undefined {
  const { data } = table;
  const known = table.answers(`${FIT} ${milliCpu} ${memory} ${ephemeralStorage}`);
  return (slot) => {
    if (known[slot] === FITS) return undefined;
    const row = slot * ROW;
    const reasons =
      ((data[row + FREE_PODS] as number) > 0 ? 0 : TOO_MANY) |
      lacks(1, milliCpu, data[row + CPU] as number, data[row + FREE_CPU] as number) |
      lacks(2, memory, data[row + MEMORY] as number, data[row + FREE_MEMORY] as number) |
      lacks(3, ephemeralStorage, data[row + STORAGE] as number, data[row + FREE_STORAGE] as number);
    if (reasons !== 0) return SHARED[reasons];
    known[slot] = FITS;
    return undefined;
  };
}
function missing(asked: Amounts, { allocatable, maxPods }: NodeInfo, used: Amounts, pods: number): Rejection | undefined {
  const reasons =
    (pods < maxPods ? 0 : TOO_MANY) |
    lacks(1, asked.milliCpu, allocatable.milliCpu, allocatable.milliCpu - used.milliCpu) |
    lacks(2, asked.memory, allocatable.memory, allocatable.memory - used.memory) |
    lacks(3, asked.ephemeralStorage, allocatable.ephemeralStorage, allocatable.ephemeralStorage - used.ephemeralStorage);
  if (asked.others.size > 0) return withSpecial(reasons, asked, allocatable, used);
  return reasons === 0 ? undefined : SHARED[reasons];
}
function withSpecial(usual: number, asked: Amounts, allocatable: Amounts, used: Amounts): Rejection | undefined {
  const { reasons: first, canPreempt: can } = SHARED[usual] as Rejection;
  const reasons = [...first];
  let canPreempt = can;
  for (const [name, amount] of asked.others) {
    const most = allocatable.others.get(name) ?? 0;
    if (amount === 0 || amount <= most - (used.others.get(name) ?? 0)) continue;
    reasons.push(`Insufficient ${name}`);
    if (amount > most) canPreempt = false;
  }
  return reasons.length === 0 ? undefined : { plugin: FIT, canPreempt, reasons };
}
