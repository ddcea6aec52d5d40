import { isObject, type Json, type JsonObject, type KubeObject, secondsText } from "../../../kube/meta/index.ts";
import { qosClass } from "../validation/index.ts";
import { appArmorFromAnnotations, keepObservedGenerations, mergeLabelKeys } from "./pod-fields.ts";
import { defaultPodLevelResources } from "./pod-resources.ts";
import { at } from "./row.ts";
import { keep, keepMeta, META_OF_STATUS, objectsIn, part, spec, status } from "./strategies.ts";
import type { DeleteOptions, Grace, Strategy } from "./types.ts";

export { qosClass };

const gates = (pod: KubeObject): readonly Json[] => {
  const list = spec(pod)["schedulingGates"];
  return Array.isArray(list) ? list : [];
};

/** Go's longest duration, about 292 years. Beyond it Kubernetes' deletion time overflows, and ours would be no valid timestamp. */
const GRACE_SECONDS_MAX = 9_223_372_036;

/** 0 if the pod has no node or has ended, because no kubelet runs it. */
function podGrace(pod: KubeObject, options: DeleteOptions): Grace | undefined {
  const phase = at(pod, "status", "phase");
  const asked = Number(options.gracePeriodSeconds ?? at(pod, "spec", "terminationGracePeriodSeconds") ?? 0);
  if (!at(pod, "spec", "nodeName") || phase === "Succeeded" || phase === "Failed") return { seconds: 0 };
  return { seconds: asked < 0 ? 1 : Math.min(asked, GRACE_SECONDS_MAX) };
}
const GATED_CONDITION = {
  type: "PodScheduled",
  status: "False",
  lastProbeTime: null,
  reason: "SchedulingGated",
  message: "Scheduling is blocked due to non-empty scheduling gates",
};

export const podStrategy: Strategy = {
  deleteAnswers: "object",
  alike: "spec",
  generation: { of: (o) => [o["spec"] as Json] },
  resetFields: [["status"]],
  grace: podGrace,
  prepareForCreate: (object, context) => {
    const pod = spec(object);
    defaultPodLevelResources(pod);
    object["status"] = { phase: "Pending", qosClass: qosClass(pod) };
    if (gates(object).length > 0)
      (object["status"] as JsonObject)["conditions"] = [{ ...GATED_CONDITION, lastTransitionTime: secondsText(context.nowMs) }];
    mergeLabelKeys(object, pod);
    appArmorFromAnnotations(object, pod, context.warn);
  },
  prepareForUpdate: (object, old) => {
    keep(object, old, "status");
    // A client that predates pod-level resources omits them.
    const { resources } = spec(old);
    if (resources !== undefined && spec(object)["resources"] === undefined) object["spec"] = { ...spec(object), resources };
  },
};

/** A status update that omits these fields keeps them, because a client that predates DRA would erase them. */
const CLAIM_STATUS_FIELDS = ["resourceClaimStatuses", "extendedResourceClaimStatus", "nodeAllocatableResourceClaimStatuses"];

export const podStatus = {
  ...status({
    reset: [["spec"], ["metadata", "deletionTimestamp"], ["metadata", "ownerReferences"]],
    prepare: (object, old) => {
      keepMeta(object, old, ["deletionTimestamp", "ownerReferences"]);
      const now = object["status"];
      if (!isObject(now as Json)) return;
      const was = at(old, "status", "qosClass");
      if (!(now as JsonObject)["qosClass"] && typeof was === "string") (now as JsonObject)["qosClass"] = was;
      for (const field of CLAIM_STATUS_FIELDS) {
        const stored = at(old, "status", field);
        if (stored !== undefined) (now as JsonObject)[field] ??= stored as Json;
      }
      keepObservedGenerations(now as JsonObject, isObject(old["status"] as Json) ? (old["status"] as JsonObject) : {});
    },
  }),
};

/** Everything but the given parts of the spec comes from the stored pod. */
function onlySpec(object: KubeObject, old: KubeObject, parts: JsonObject): void {
  const own: JsonObject = { ...spec(old) };
  for (const [name, value] of Object.entries(parts)) {
    if (value === undefined) delete own[name];
    else own[name] = value;
  }
  object["spec"] = own;
  keep(object, old, "status");
  keepMeta(object, old, META_OF_STATUS);
}

export const podEphemeralContainers = part("ephemeralcontainers", {
  prepareForUpdate: (object, old) => {
    onlySpec(object, old, { ephemeralContainers: spec(object)["ephemeralContainers"] as Json });
  },
});

const RESIZED = ["containers", "initContainers"] as const;
export const podResize = part("resize", {
  prepareForUpdate: (object, old) => {
    const [now, was] = [spec(object), spec(old)];
    // If the number of containers changed, keep it: validation then reports the error.
    if (RESIZED.some((l) => objectsIn(now, l).length !== objectsIn(was, l).length)) return;
    const merged = RESIZED.map((l) => [l, resized(objectsIn(now, l), objectsIn(was, l), was[l])] as const);
    onlySpec(object, old, { resources: (now["resources"] ?? was["resources"]) as Json, ...Object.fromEntries(merged) });
    defaultPodLevelResources(spec(object));
  },
});
/** Returns the old containers with the new resources; renamed containers are reported by validation. */
function resized(now: readonly JsonObject[], was: readonly JsonObject[], old: Json | undefined): Json | undefined {
  if (now.length === 0) return old;
  if (now.some((c, i) => c["name"] !== was[i]?.["name"])) return [...now];
  return was.map((c, i) => {
    const own: JsonObject = { ...c };
    for (const field of ["resources", "resizePolicy"]) {
      const value = now[i]?.[field];
      if (value === undefined) delete own[field];
      else own[field] = value;
    }
    return own;
  });
}
