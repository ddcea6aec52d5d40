import { formatQuantity, quantityOf } from "../../../kube/meta/index.ts";
import type { Amounts } from "./amounts.ts";
import type { NodeInfo } from "./node-info.ts";
import type { PodInfo } from "./pod-info.ts";

// Computes how far a node falls short of a pod's resource requests, for `trimast why` and the dashboard.

/** Holds the quantities behind a reason such as "Insufficient cpu". Kubernetes' own reasons include no numbers. */
export interface Shortage {
  /** The scheduling reason that these numbers explain. */
  readonly reason: string;
  readonly resource: string;
  /** The pod's request. This and the next three fields are formatted quantities. */
  readonly asked: string;
  readonly free: string;
  readonly missing: string;
  readonly allocatable: string;
  /** The free amount divided by the requested amount, from 0 to 1. */
  readonly share: number;
  /** True if the request would not fit even on the empty node. */
  readonly exceedsNode: boolean;
  /** A summary such as "asks for 500m, has 200m free of 4". */
  readonly text: string;
}

const INSUFFICIENT = "Insufficient ";

/** Returns a shortage for each reason that is about insufficient resources. */
export function computeShortages(pod: PodInfo, node: NodeInfo, reasons: readonly string[]): readonly Shortage[] {
  return reasons.flatMap((reason) => {
    if (reason === "Too many pods")
      return [describeShortage(reason, "pods", { requested: 1, used: node.pods.size, capacity: node.maxPods })];
    if (!reason.startsWith(INSUFFICIENT)) return [];
    const resource = reason.slice(INSUFFICIENT.length);
    // `actual` is what the pod really requests, without the defaults that node scoring substitutes for missing requests.
    const requested = getResourceAmount(pod.requests.actual, resource);
    const used = getResourceAmount(node.requested, resource);
    const capacity = getResourceAmount(node.allocatable, resource);
    return [describeShortage(reason, resource, { requested, used, capacity })];
  });
}

function describeShortage(reason: string, resource: string, amounts: Record<"requested" | "used" | "capacity", number>): Shortage {
  const { requested, used, capacity } = amounts;
  const freeAmount = Math.max(0, capacity - used);
  const isBytes = resource === "memory" || resource === "ephemeral-storage" || resource.startsWith("hugepages-");
  // CPU is counted in millicores.
  const exponent = resource === "cpu" ? -3 : 0;
  const format = (amount: number): string =>
    formatQuantity(quantityOf(amount, exponent, isBytes && amount % 1_024 === 0 ? "BinarySI" : "DecimalSI"));

  const [asked, free, allocatable] = [format(requested), format(freeAmount), format(capacity)];
  const text = `asks for ${asked}, has ${capacity === 0 ? "none" : `${free} free of ${allocatable}`}`;
  const missing = format(requested + used - capacity);
  return { reason, resource, asked, free, missing, allocatable, share: freeAmount / requested, exceedsNode: requested > capacity, text };
}

function getResourceAmount({ milliCpu, memory, ephemeralStorage, others }: Amounts, resource: string): number {
  if (resource === "cpu") return milliCpu;
  if (resource === "memory") return memory;
  return resource === "ephemeral-storage" ? ephemeralStorage : (others.get(resource) ?? 0);
}
