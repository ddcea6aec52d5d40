import { type Amounts, isObject, type Json, type JsonObject, type KubeObject, maxAmounts, podAmounts } from "../meta/index.ts";
import { listOf, specOf, statusOf } from "./objects.ts";

const fieldOf = (holder: Json | undefined, name: string): Json | undefined => (isObject(holder) ? holder[name] : undefined);
/** The node rejected the resize for good. */
function isInfeasible(status: JsonObject): boolean {
  return listOf(status, "conditions").find(({ type }) => type === "PodResizePending")?.["reason"] === "Infeasible";
}

/**
 * Returns a pod's requests or limits. During a resize, the largest of three sums counts: that of the spec, that which the kubelet has
 * allocated, and that which it has applied. So moving an amount from one container to another takes no quota.
 */
export function amountsWhileResized(pod: KubeObject, which: "requests" | "limits"): Amounts {
  const spec = specOf(pod);
  const status = statusOf(pod);
  const statuses = new Map([...listOf(status, "containerStatuses"), ...listOf(status, "initContainerStatuses")].map((s) => [s["name"], s]));
  const infeasible = isInfeasible(status);
  if (statuses.size === 0 && !infeasible) return podAmounts(spec, which);
  type Source = (container: JsonObject) => Json | undefined;
  const desired: Source = (container) => (infeasible ? undefined : fieldOf(container["resources"], which));
  const allocated: Source = (container) =>
    (which === "requests" ? statuses.get(container["name"])?.["allocatedResources"] : undefined) ?? desired(container);
  const applied: Source = (container) => fieldOf(statuses.get(container["name"])?.["resources"], which) ?? allocated(container);
  const sum = (source: Source): Amounts => {
    const replaced = (list: string) =>
      listOf(spec, list).map((container) => ({ ...container, resources: { [which]: source(container) ?? {} } }));
    return podAmounts({ ...spec, containers: replaced("containers"), initContainers: replaced("initContainers") }, which);
  };
  return maxAmounts(maxAmounts(sum(desired), sum(allocated)), sum(applied));
}
