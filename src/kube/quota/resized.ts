import { type Amounts, amountsJson, amountsOf, encodeJson, isObject, type JsonObject, type KubeObject, maxAmounts } from "../meta/index.ts";
import { listOf, specOf, statusOf } from "./objects.ts";

const amounts = (holder: unknown, which: string): Amounts =>
  amountsOf(isObject(holder as never) ? (holder as JsonObject)[which] : undefined);
/** The node rejected the resize for good. */
function isInfeasible(status: JsonObject): boolean {
  return listOf(status, "conditions").find(({ type }) => type === "PodResizePending")?.["reason"] === "Infeasible";
}

/**
 * A pod's spec with what each container takes while it is resized: the most of what is asked for and what its node still gives it. Source:
 * determineEffectiveRequests, determineEffectiveLimits.
 */
export function specWhileResized(pod: KubeObject): JsonObject {
  const spec = specOf(pod);
  const status = statusOf(pod);
  const said = [...listOf(status, "containerStatuses"), ...listOf(status, "initContainerStatuses")];
  const given = new Map(said.filter(({ resources }) => isObject(resources)).map((s) => [s["name"], s]));
  if (given.size === 0) return spec;
  const infeasible = isInfeasible(status);
  const taking = (container: JsonObject): JsonObject => {
    const now = given.get(container["name"]);
    if (now === undefined || encodeJson(now["resources"]) === encodeJson(container["resources"])) return container;
    const most = (which: string): Amounts => {
      const actual = amounts(now["resources"], which);
      return infeasible ? actual : maxAmounts(amounts(container["resources"], which), actual);
    };
    const requests = maxAmounts(most("requests"), amountsOf(now["allocatedResources"]));
    return { ...container, resources: { requests: amountsJson(requests), limits: amountsJson(most("limits")) } };
  };
  return {
    ...spec,
    containers: listOf(spec, "containers").map(taking),
    initContainers: listOf(spec, "initContainers").map(taking),
  };
}
