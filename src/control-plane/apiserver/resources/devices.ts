import { encodeJson, isObject, type Json, type JsonObject, type KubeObject, secondsText } from "../../../kube/meta/index.ts";
import { objectsIn, ofField, spec, status, withStatus } from "./strategies.ts";
import type { Strategy, WriteContext } from "./types.ts";

// ---------------------------------------------------------------- slices

export const resourceSlice: Strategy = {
  deleteAnswers: "object",
  generation: ofField("spec"),
  prepareForCreate: stampTaints,
  prepareForUpdate: (o, _old, context) => stampTaints(o, context),
};
function stampTaints(slice: KubeObject, context: WriteContext): void {
  const taints = objectsIn(spec(slice), "devices").flatMap((device) => objectsIn(device, "taints"));
  for (const taint of taints) taint["timeAdded"] ??= secondsText(context.nowMs);
}

// ---------------------------------------------------------------- taint rules

function taintOf(rule: KubeObject): JsonObject {
  const taint = spec(rule)["taint"];
  return isObject(taint) ? taint : {};
}
export const deviceTaintRule = withStatus({
  conditionalUpdate: true,
  prepareForCreate: (rule, { nowMs }) => {
    taintOf(rule)["timeAdded"] ??= secondsText(nowMs);
  },
  prepareForUpdate: (rule, old, { nowMs }) => {
    const [taint, oldTaint] = [taintOf(rule), taintOf(old)];
    // Tolerations count their seconds from timeAdded, so a new effect starts the count again unless the client sets the time.
    if (taint["effect"] !== oldTaint["effect"] && taint["timeAdded"] === oldTaint["timeAdded"]) taint["timeAdded"] = secondsText(nowMs);
    taint["timeAdded"] ??= secondsText(nowMs);
  },
});

// ---------------------------------------------------------------- claims

export const resourceClaim = withStatus({ generationOf: "none", deleteAnswers: "object" });
export const resourceClaimStatus = status({ keepsMeta: true, prepare: dropDeallocated });

const statusOf = (o: KubeObject): JsonObject => (isObject(o["status"] as Json) ? (o["status"] as JsonObject) : {});
const deviceId = (d: JsonObject): string => encodeJson(["driver", "pool", "device", "shareID"].map((f) => d[f] ?? null));
function allocatedIn(o: KubeObject): ReadonlySet<string> {
  const allocation = statusOf(o)["allocation"];
  const devices = isObject(allocation) ? allocation["devices"] : undefined;
  return new Set(isObject(devices) ? objectsIn(devices, "results").map(deviceId) : []);
}
/** Removes a device's status together with its allocation: clients that do not know the field would leave it behind. */
function dropDeallocated(o: KubeObject, old: KubeObject): void {
  const [now, was] = [allocatedIn(o), allocatedIn(old)];
  const kept = objectsIn(statusOf(o), "devices").filter((d) => now.has(deviceId(d)) || !was.has(deviceId(d)));
  if (kept.length > 0) statusOf(o)["devices"] = kept;
  else delete statusOf(o)["devices"];
}
