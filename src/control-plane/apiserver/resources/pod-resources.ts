import {
  amountsOf,
  compareQuantities,
  containerAmounts,
  formatQuantity,
  isObject,
  type JsonObject,
  type Quantity,
} from "../../../kube/meta/index.ts";
import { objectsIn } from "./strategies.ts";

const isHugePage = (name: string): boolean => name.startsWith("hugepages-");
const isOvercommittable = (name: string): boolean => name === "cpu" || name === "memory";
const isPodLevel = (name: string): boolean => isOvercommittable(name) || isHugePage(name);

const isLimitedEverywhere = (spec: JsonObject, name: string): boolean =>
  ["initContainers", "containers", "ephemeralContainers"].every((list) =>
    objectsIn(spec, list).every(({ resources }) => isObject(resources) && amountsOf(resources["limits"]).has(name)),
  );
const formatAmounts = (amounts: ReadonlyMap<string, Quantity>): JsonObject =>
  Object.fromEntries([...amounts].sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, amount]) => [name, formatQuantity(amount)]));

/** Completes `spec.resources` of a pod that sets some of it. It runs after admission, so containers that a webhook added count too. */
export function defaultPodLevelResources(spec: JsonObject): void {
  const { resources } = spec;
  if (!isObject(resources)) return;
  const [limits, requests] = [new Map(amountsOf(resources["limits"])), new Map(amountsOf(resources["requests"]))];
  if (limits.size === 0 && requests.size === 0) return;
  const containerLimits = containerAmounts(spec, "limits");
  for (const [name, limit] of containerLimits) if (isHugePage(name) && !requests.has(name)) limits.getOrInsert(name, limit);
  for (const [name, request] of containerAmounts(spec, "requests")) if (isOvercommittable(name)) requests.getOrInsert(name, request);
  for (const [name, limit] of limits) if (isPodLevel(name)) requests.getOrInsert(name, limit);
  for (const [name, request] of requests) {
    const limit = containerLimits.get(name);
    if (limit === undefined || !isPodLevel(name) || !isLimitedEverywhere(spec, name)) continue;
    limits.getOrInsert(name, compareQuantities(request, limit) > 0 ? request : limit);
  }
  // The old value may be shared with the stored pod, so it is replaced.
  spec["resources"] = {
    ...(limits.size === 0 ? {} : { limits: formatAmounts(limits) }),
    ...(requests.size === 0 ? {} : { requests: formatAmounts(requests) }),
    ...(resources["claims"] === undefined ? {} : { claims: resources["claims"] }),
  };
}
