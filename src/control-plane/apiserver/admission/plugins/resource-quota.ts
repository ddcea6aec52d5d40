import {
  type Amounts,
  addAmounts,
  amountsJson,
  amountsOf,
  amountsText,
  compareQuantities,
  isObject,
  type Json,
  type JsonObject,
  type KubeObject,
  masked,
  subtractToZero,
  withoutZeros,
  ZERO_QUANTITY,
} from "../../../../kube/meta/index.ts";
import {
  concerns,
  isNeverCounted,
  isTerminating,
  podOfExtended,
  scopesMatch,
  usageOf,
  withExtended,
} from "../../../../kube/quota/index.ts";
import { checkCovered, type LimitedResource } from "../optional/covered.ts";
import { isPods, listOf, podSpec } from "../pods.ts";
import { refuse } from "../requests.ts";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest, WriteKind } from "../types.ts";

/** Changes a quota's status.used. Calls the function again if the quota was changed in between. */
export type ChargeQuota = (request: AdmissionRequest, name: string, used: (quota: KubeObject) => JsonObject) => Promise<void>;

/** Checks the namespace's quotas before an object is created. Runs last, so that refused requests are not charged. */
export const resourceQuota = (reader: AdmissionReader, charge: ChargeQuota, limited: readonly LimitedResource[] = []): AdmissionPlugin => ({
  name: "ResourceQuota",
  concerns: handles,
  validate: async (request) => {
    if (request.namespace === "" || !request.object || isSameStay(request)) return;
    const quotas = await reader.list("", "resourcequotas", request.namespace);
    // Check all quotas before charging any: a request that one refuses must not be charged to another.
    const needsUsage = quotas.length > 0 || limited.length > 0;
    const usage: Amounts = needsUsage ? await usageBy(request, request.object, reader) : new Map();
    const charges = quotas.flatMap((quota) => chargeOf(request, usage, quota));
    if (limited.length > 0) checkCovered({ request, usage, quotas, limited });
    for (const { quota, delta } of charges) exceededOr(request, quota, delta);
    if (request.dryRun) return;
    for (const { quota, delta } of charges)
      await charge(request, quota.metadata.name ?? "", (now) => amountsJson(exceededOr(request, now, delta)));
  },
});

function handles({ row, subresource, operation }: WriteKind): boolean {
  if (isPods({ row }))
    return (operation === "CREATE" && subresource === "") || (operation === "UPDATE" && ["", "resize"].includes(subresource));
  if (subresource !== "" || isNeverCounted(row)) return false;
  if (row.group === "" && (row.resource === "services" || row.resource === "persistentvolumeclaims"))
    return operation === "CREATE" || operation === "UPDATE";
  return operation === "CREATE" && row.namespaced;
}

/** Updates of a pod matter to quotas only if they add or remove its deadline, which quota scopes select by. */
const isSameStay = ({ row, subresource, operation, old, object }: AdmissionRequest): boolean =>
  isPods({ row }) &&
  subresource === "" &&
  operation === "UPDATE" &&
  old !== undefined &&
  object !== undefined &&
  isTerminating(old) === isTerminating(object);

const statusOf = (quota: KubeObject, field: "hard" | "used"): Amounts => {
  const status = quota["status"] as Json;
  return amountsOf(isObject(status) ? status[field] : undefined);
};

const DEVICES = "resource.k8s.io";
async function usageBy({ row, nowMs, namespace }: AdmissionRequest, object: KubeObject, reader: AdmissionReader): Promise<Amounts> {
  const usage = usageOf(row, object, nowMs);
  if (row.group !== DEVICES || row.resource !== "resourceclaims") return usage;
  const podName = podOfExtended(object);
  return withExtended(object, usage, {
    classes: await reader.list(DEVICES, "deviceclasses", ""),
    pod: podName === undefined ? undefined : await reader.get("", "pods", namespace, podName),
    claims: podName === undefined ? [] : await reader.list(DEVICES, "resourceclaims", namespace),
  });
}
interface Charge {
  readonly quota: KubeObject;
  readonly delta: Amounts;
}
/** The amounts to charge to a quota; undefined if the request does not affect it. */
function chargeOf(request: AdmissionRequest, usage: Amounts, quota: KubeObject): readonly Charge[] {
  const object = request.object as KubeObject;
  const hard = statusOf(quota, "hard");
  const names = [...hard.keys()].filter((name) => concerns(request.row, name, usage));
  if (names.length === 0 || !scopesMatch(request.row, quota, object)) return [];
  const missing = isPods(request) ? missingResources(object, names) : "";
  if (missing !== "") throw refuse(request, `failed quota: ${quota.metadata.name}: must specify ${missing}`);
  const used = statusOf(quota, "used");
  if (names.some((name) => !used.has(name)))
    throw refuse(request, `status unknown for quota: ${quota.metadata.name}, resources: ${[...names].sort().join(",")}`);
  const delta = withoutZeros(masked(deltaOf(request, usage, quota), hard.keys()));
  return delta.size === 0 ? [] : [{ quota, delta }];
}

function exceededOr(request: AdmissionRequest, quota: KubeObject, delta: Amounts): Amounts {
  const [hard, used] = [statusOf(quota, "hard"), statusOf(quota, "used")];
  const next = addAmounts(used, delta);
  const over = [...delta.keys()].filter((name) => compareQuantities(next.get(name) ?? ZERO_QUANTITY, hard.get(name) ?? ZERO_QUANTITY) > 0);
  if (over.length === 0) return next;
  const list = (a: Amounts): string => amountsText(masked(a, over));
  throw refuse(request, `exceeded quota: ${quota.metadata.name}, requested: ${list(delta)}, used: ${list(used)}, limited: ${list(hard)}`);
}
function deltaOf(request: AdmissionRequest, usage: Amounts, quota: KubeObject): Amounts {
  const { old } = request;
  if (request.operation !== "UPDATE" || !old || !scopesMatch(request.row, quota, old)) return usage;
  return subtractToZero(usage, usageOf(request.row, old, request.nowMs));
}

const REQUIRED = ["cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory"];
/** If a quota limits these resources, every container must specify them. */
function missingResources(pod: KubeObject, names: readonly string[]): string {
  const spec = podSpec(pod);
  if (isObject(spec["resources"]) && Object.keys(spec["resources"]).length > 0) return "";
  const missing = new Map<string, Set<string>>();
  for (const container of [...listOf(spec, "containers"), ...listOf(spec, "initContainers")]) {
    const resources = isObject(container["resources"]) ? container["resources"] : {};
    const given = new Set<string>();
    for (const name of amountsOf(resources["requests"]).keys()) given.add(name).add(`requests.${name}`);
    for (const name of amountsOf(resources["limits"]).keys()) given.add(`limits.${name}`);
    for (const name of names) {
      if (!REQUIRED.includes(name) || given.has(name)) continue;
      missing.set(name, (missing.get(name) ?? new Set()).add(String(container["name"])));
    }
  }
  return [...missing.keys()]
    .sort()
    .map((name) => `${name} for: ${[...(missing.get(name) as Set<string>)].sort().join(",")}`)
    .join("; ");
}
