import {
  type Amounts,
  addAmounts,
  amountsOf,
  compareQuantities,
  isObject,
  type JsonObject,
  type KubeObject,
  quantityOf,
  ZERO_QUANTITY,
} from "../meta/index.ts";
import { isPods, listOf, type Resource, specOf, statusOf } from "./objects.ts";
import { amountsWhileResized } from "./resized.ts";

const ONE = quantityOf(1n);
const PLAIN = new Set(["configmaps", "secrets", "replicationcontrollers", "resourcequotas"]);
const countName = ({ group, resource }: Resource): string => `count/${group === "" ? resource : `${resource}.${group}`}`;

/**
 * What one object takes from its namespace's quotas, by the quota's names. `nowMs`: where given, pods that hang in their deletion take
 * nothing. Source: pkg/quota's evaluators.
 */
export function usageOf(of: Resource, object: KubeObject, nowMs = 0): Amounts {
  const used = new Map([[countName(of), ONE]]);
  if (of.group === "resource.k8s.io" && of.resource === "resourceclaims") return addAmounts(used, deviceUsage(object));
  if (of.group !== "") return used;
  if (PLAIN.has(of.resource)) used.set(of.resource, ONE);
  if (of.resource === "pods") return addAmounts(used, podUsage(object, nowMs));
  if (of.resource === "services") return addAmounts(used, serviceUsage(object));
  if (of.resource === "persistentvolumeclaims") return addAmounts(used, claimUsage(object));
  return used;
}

/** When a pod that is being deleted takes nothing any more, though it is still there: its node may be lost. */
export function hangsFromMs({ metadata }: KubeObject): number | undefined {
  const { deletionTimestamp, deletionGracePeriodSeconds } = metadata;
  if (typeof deletionTimestamp !== "string" || typeof deletionGracePeriodSeconds !== "number") return undefined;
  return Date.parse(deletionTimestamp) + deletionGracePeriodSeconds * 1_000;
}
function podUsage(pod: KubeObject, nowMs: number): Amounts {
  const status = pod["status"] as JsonObject | undefined;
  if (status?.["phase"] === "Succeeded" || status?.["phase"] === "Failed") return new Map();
  if (nowMs > (hangsFromMs(pod) ?? nowMs)) return new Map();
  const used = new Map([["pods", ONE]]);
  for (const [name, q] of amountsWhileResized(pod, "requests")) {
    if (["cpu", "memory", "ephemeral-storage"].includes(name) || name.startsWith("hugepages-")) used.set(name, q);
    used.set(`requests.${name}`, q);
  }
  for (const [name, q] of amountsWhileResized(pod, "limits")) used.set(`limits.${name}`, q);
  return used;
}
function serviceUsage(service: KubeObject): Amounts {
  const spec = specOf(service);
  const ports = listOf(spec, "ports").length;
  const used = new Map([
    ["services", ONE],
    ["services.nodeports", ZERO_QUANTITY],
    ["services.loadbalancers", ZERO_QUANTITY],
  ]);
  if (spec["type"] === "NodePort") used.set("services.nodeports", quantityOf(BigInt(ports)));
  if (spec["type"] === "LoadBalancer") {
    used.set("services.loadbalancers", ONE);
    const automatic = spec["allocateLoadBalancerNodePorts"] !== false;
    const own = listOf(spec, "ports").filter((p) => Number(p["nodePort"] ?? 0) !== 0).length;
    used.set("services.nodeports", quantityOf(BigInt(automatic ? ports : own)));
  }
  return used;
}
function claimUsage(claim: KubeObject): Amounts {
  const spec = specOf(claim);
  const used = new Map([["persistentvolumeclaims", ONE]]);
  const resources = isObject(spec["resources"]) ? spec["resources"] : {};
  const asked = amountsOf(resources["requests"]).get("storage");
  // During an expansion the allocated size counts, even if the request was reduced since.
  const given = amountsOf(statusOf(claim)["allocatedResources"]).get("storage");
  const storage = asked && given && compareQuantities(given, asked) > 0 ? given : asked;
  if (storage) used.set("requests.storage", storage);
  const name = String(spec["storageClassName"] ?? claim.metadata.annotations?.["volume.beta.kubernetes.io/storage-class"] ?? "");
  if (name === "") return used;
  used.set(`${name}.storageclass.storage.k8s.io/persistentvolumeclaims`, ONE);
  if (storage) used.set(`${name}.storageclass.storage.k8s.io/requests.storage`, storage);
  return used;
}

/** What "all" devices count for: as many as a claim can have. Source: Kubernetes' AllocationResultsMaxSize. */
const ALL_DEVICES = 32;
/** Devices by class. Of alternatives the greatest number counts. */
function deviceUsage(claim: KubeObject): Amounts {
  const devices = specOf(claim)["devices"];
  let used: Amounts = new Map();
  for (const request of listOf(isObject(devices) ? devices : {}, "requests")) {
    const exactly = request["exactly"];
    const ways = isObject(exactly) ? [exactly] : listOf(request, "firstAvailable");
    const greatest = new Map<string, number>();
    for (const way of ways) {
      const name = `${String(way["deviceClassName"])}.deviceclass.resource.k8s.io/devices`;
      const count = way["allocationMode"] === "All" ? ALL_DEVICES : Number(way["count"] ?? 1);
      greatest.set(name, Math.max(greatest.get(name) ?? 0, count));
    }
    used = addAmounts(used, new Map([...greatest].map(([name, count]) => [name, quantityOf(BigInt(count))])));
  }
  return used;
}

const POD_RESOURCES =
  /^(count\/pods|pods|cpu|memory|ephemeral-storage|(requests|limits)\.(cpu|memory|ephemeral-storage)|hugepages-.*|requests\..*)$/;
/** Quota names that are about this kind, used by this object or not. */
export function concerns(of: Resource, name: string, usage: Amounts): boolean {
  return isPods(of) ? POD_RESOURCES.test(name) && name !== "requests.storage" : usage.has(name);
}
