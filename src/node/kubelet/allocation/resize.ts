import type { Node, Pod, ResourceRequirements } from "../../../kube/api/index.ts";
import { encodeJson } from "../../../kube/meta/index.ts";
import { changedResources, containersOf, ownResources } from "../config/index.ts";
import type { Rejection } from "./admit.ts";
import { nodeWith, shortageOf, shortageText } from "./room.ts";

/** Maps container names to their resources. The key WHOLE_POD holds the pod-level resources. */
export type Allocation = ReadonlyMap<string, ResourceRequirements>;

export const WHOLE_POD = "";

const wishOf = (pod: Pod): Allocation =>
  new Map([[WHOLE_POD, pod.spec.resources ?? {}], ...containersOf(pod).map(({ name, resources = {} }) => [name, resources] as const)]);

/** Reads only the pod-level resources that the spec sets. For the others, the status shows the sums of the containers. */
function wholeIn({ spec, status }: Pod): ResourceRequirements {
  const { requests, limits } = spec.resources ?? {};
  const told = (wish: Amounts, shown: Amounts = {}): Amounts =>
    Object.fromEntries(Object.entries(wish).map(([name, amount]) => [name, shown[name] ?? amount]));
  return {
    ...(requests && { requests: told(requests, status?.allocatedResources) }),
    ...(limits && { limits: told(limits, status?.resources?.limits) }),
  };
}
type Amounts = Readonly<Record<string, string>>;

/** The pod's allocated resources, from its status; its requested ones, where nothing is allocated yet. */
export function allocationIn(pod: Pod): Allocation {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  // Pods with an overhead show it as part of their own resources.
  const whole = pod.spec.overhead === undefined ? wholeIn(pod) : (pod.spec.resources ?? {});
  const shown: Pod = { ...pod, spec: { ...pod.spec, resources: whole } };
  const told = [...initContainerStatuses, ...containerStatuses].flatMap(({ name, resources, allocatedResources }) =>
    resources === undefined || allocatedResources === undefined
      ? []
      : [[name, { ...ownResources(shown, name, resources), requests: allocatedResources }] as const],
  );
  return new Map([...wishOf(pod), [WHOLE_POD, whole], ...told]);
}
/** The pod with its allocated resources in place of the requested ones. */
export function withAllocation(pod: Pod, allocation: Allocation): Pod {
  if (isGiven(pod, allocation)) return pod;
  const given = <T extends { readonly name: string }>(container: T): T => ({
    ...container,
    resources: allocation.get(container.name) ?? {},
  });
  const { spec } = pod;
  const init = spec.initContainers === undefined ? {} : { initContainers: spec.initContainers.map(given) };
  const whole = spec.resources && { resources: allocation.get(WHOLE_POD) ?? spec.resources };
  return { ...pod, spec: { ...spec, ...init, ...whole, containers: spec.containers.map(given) } };
}
const isGiven = (pod: Pod, allocation: Allocation): boolean =>
  [...wishOf(pod)].every(([name, wish]) => changedResources(wish, allocation.get(name) ?? wish).length === 0);
const hasItsLimits = (pod: Pod, allocation: Allocation): boolean =>
  [...wishOf(pod)].every(([name, wish]) => {
    const { limits = {} } = allocation.get(name) ?? wish;
    return changedResources({ limits }, { limits: wish.limits ?? {} }).length === 0;
  });

export type Review =
  /** It has what it asks for. */
  | { readonly kind: "settled" }
  | { readonly kind: "granted"; readonly allocation: Allocation }
  | { readonly kind: "pending"; readonly why: Rejection; readonly lack: string };

/** What a pod's node is, and what else is on it. */
export interface Neighbours {
  /** undefined: the API has no such node. */
  readonly node: Node | undefined;
  /** The pods that count on the node beside this one, with what they were given. */
  readonly others: readonly Pod[];
  /** False without control groups. */
  readonly canLimit: boolean;
}
const NO_LIMITS = "Node cannot change limits: it has no control groups, so none hold";
const infeasible = (message: string): Review => ({ kind: "pending", why: { reason: "Infeasible", message }, lack: "Infeasible" });

/** Whether a running pod can be resized to what its spec requests. `neighbours` is called only if that differs from its allocation. */
export function reviewResize(pod: Pod, allocation: Allocation, neighbours: () => Neighbours): Review {
  if (isGiven(pod, allocation)) return { kind: "settled" };
  const { node, others, canLimit } = neighbours();
  if (node === undefined) return { kind: "settled" };
  // Requests alone may change: the scheduler counts them.
  if (!canLimit && !hasItsLimits(pod, allocation)) return infeasible(NO_LIMITS);
  // What the status says was given before must not count beside the wish.
  const wish: Pod = { ...pod, status: {} };
  const never = shortageOf(wish, nodeWith(node, []));
  if (never !== undefined) {
    const { resource, requested, capacity } = never;
    return infeasible(`Node didn't have enough capacity: ${resource}, requested: ${requested}, capacity: ${capacity}`);
  }
  const now = shortageOf(wish, nodeWith(node, others));
  if (now === undefined) return { kind: "granted", allocation: wishOf(pod) };
  return { kind: "pending", why: { reason: "Deferred", message: shortageText(now) }, lack: `OutOf${now.resource}` };
}

/** What events of a resize tell: all that the pod's containers get or would get. */
export function resizeText(pod: Pod, what: string, error?: string): string {
  const entries = (list: readonly { readonly name: string; readonly resources?: ResourceRequirements }[] = []) =>
    list.map(({ name, resources = {} }) => ({ name, resources }));
  const { initContainers, containers } = pod.spec;
  const summary = {
    ...(initContainers === undefined ? {} : { initContainers: entries(initContainers) }),
    containers: entries(containers),
    generation: pod.metadata.generation ?? 1,
    ...(error === undefined ? {} : { error }),
  };
  return `Pod resize ${what}: ${encodeJson(summary)}`;
}
