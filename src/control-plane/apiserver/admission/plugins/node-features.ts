import { equalJson, isObject, type Json, type JsonObject, NODE_FEATURES } from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { podSpec } from "../pods.ts";
import { refuse } from "../requests.ts";
import type { AdmissionPlugin, AdmissionReader } from "../types.ts";

/** Refuses to resize what the pod's node cannot: its kubelet would leave it as it is, and say nothing. */
export const nodeDeclaredFeatureValidator = (reader: AdmissionReader): AdmissionPlugin => ({
  name: "NodeDeclaredFeatureValidator",
  concerns: matchResources(["/pods"], { operations: ["UPDATE"], subresources: ["resize"] }),
  validate: async (request) => {
    const { object, old } = request;
    const [spec, before] = [object && podSpec(object), old && podSpec(old)];
    const nodeName = spec?.["nodeName"];
    if (spec === undefined || before === undefined || typeof nodeName !== "string" || nodeName === "") return;
    const needed = neededFor(spec, before);
    if (needed.length === 0) return;
    const node = await reader.get("", "nodes", "", nodeName);
    if (node === undefined) throw refuse(request, `node "${nodeName}" not found`);
    const status = node["status"] as Json | undefined;
    const declared = isObject(status) && Array.isArray(status["declaredFeatures"]) ? status["declaredFeatures"] : [];
    const missing = needed.filter((feature) => !declared.includes(feature));
    if (missing.length > 0)
      throw refuse(request, `pod update requires features ${missing.join(", ")} which are not available on node "${nodeName}"`);
  },
});

const part = (of: JsonObject, name: string): Json => of[name] ?? {};
const initOf = (spec: JsonObject): readonly JsonObject[] => {
  const list = spec["initContainers"];
  return Array.isArray(list) ? list.filter(isObject) : [];
};
/** In the order of the names. */
function neededFor(spec: JsonObject, before: JsonObject): readonly string[] {
  const isChanged = (now: JsonObject, was: JsonObject): boolean => !equalJson(part(now, "resources"), part(was, "resources"));
  const old = initOf(before);
  const isInitChanged = initOf(spec).some((container, i) => container["restartPolicy"] !== "Always" && isChanged(container, old[i] ?? {}));
  return [...(isChanged(spec, before) ? [NODE_FEATURES.resizesPods] : []), ...(isInitChanged ? [NODE_FEATURES.resizesInitContainers] : [])];
}
