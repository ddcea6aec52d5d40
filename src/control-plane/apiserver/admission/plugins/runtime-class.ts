import { equalJson, isObject, type Json, type JsonObject, type KubeObject } from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { isPods, listOf, podSpec } from "../pods.ts";
import { refuse } from "../requests.ts";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "../types.ts";

/** Overhead and scheduling of the runtime that a pod asks for. */
export const runtimeClass = (reader: AdmissionReader): AdmissionPlugin => ({
  name: "RuntimeClass",
  concerns: matchResources(["/pods"]),
  admit: async (request) => {
    const pod = podToCreate(request);
    if (!pod) return;
    const found = await runtimeOf(reader, request, pod);
    if (!found) return;
    const spec = podSpec(pod);
    const overhead = isObject(found["overhead"] as Json) ? (found["overhead"] as JsonObject)["podFixed"] : undefined;
    if (isObject(overhead)) {
      if (spec["overhead"] !== undefined && !equalJson(spec["overhead"] as Json, overhead)) {
        throw refuse(request, "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead");
      }
      spec["overhead"] = overhead;
    }
    if (isObject(found["scheduling"] as Json)) mergeScheduling(request, spec, found["scheduling"] as JsonObject);
  },
  validate: async (request) => {
    const pod = podToCreate(request);
    if (!pod || podSpec(pod)["overhead"] === undefined) return;
    const found = await runtimeOf(reader, request, pod);
    const overhead = found && isObject(found["overhead"] as Json) ? (found["overhead"] as JsonObject)["podFixed"] : undefined;
    if (!isObject(overhead)) throw refuse(request, "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead");
  },
});
const podToCreate = (request: AdmissionRequest): KubeObject | undefined =>
  isPods(request) && request.subresource === "" && request.operation === "CREATE" ? request.object : undefined;
async function runtimeOf(reader: AdmissionReader, request: AdmissionRequest, pod: KubeObject): Promise<KubeObject | undefined> {
  const name = podSpec(pod)["runtimeClassName"];
  if (typeof name !== "string") return undefined;
  const found = await reader.get("node.k8s.io", "runtimeclasses", "", name);
  if (!found) throw refuse(request, `pod rejected: RuntimeClass "${name}" not found`);
  return found;
}
function mergeScheduling(request: AdmissionRequest, spec: JsonObject, scheduling: JsonObject): void {
  const wanted = (scheduling["nodeSelector"] ?? {}) as Record<string, string>;
  const own = (spec["nodeSelector"] ?? {}) as Record<string, string>;
  for (const [key, value] of Object.entries(wanted)) {
    if (own[key] !== undefined && own[key] !== value) {
      throw refuse(
        request,
        `conflict: runtimeClass.scheduling.nodeSelector[${key}] = ${value}; pod.spec.nodeSelector[${key}] = ${own[key]}`,
      );
    }
  }
  if (Object.keys(wanted).length > 0) spec["nodeSelector"] = { ...own, ...wanted };
  const tolerations = listOf(spec, "tolerations");
  const added = listOf(scheduling, "tolerations").filter((t) => !tolerations.some((o) => equalJson(o, t)));
  if (added.length > 0) spec["tolerations"] = [...tolerations, ...added];
}
