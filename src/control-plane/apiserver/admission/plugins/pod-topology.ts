import type { JsonObject, KubeObject } from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { isPods, podSpec } from "../pods.ts";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "../types.ts";

const TOPOLOGY = ["topology.kubernetes.io/zone", "topology.kubernetes.io/region"];
/** A pod carries the zone and region of the node that it is given. */
export const podTopologyLabels = (reader: AdmissionReader): AdmissionPlugin => ({
  name: "PodTopologyLabels",
  concerns: matchResources(["/pods", "/bindings"], { subresources: ["", "binding"] }),
  admit: async (request) => {
    const { object } = request;
    if (!object || request.operation !== "CREATE") return;
    const node = nodeOf(request, object);
    const found = node === "" ? undefined : await reader.get("", "nodes", "", node);
    const labels = Object.entries(found?.metadata.labels ?? {}).filter(([key]) => TOPOLOGY.includes(key));
    if (labels.length > 0) object.metadata.labels = { ...object.metadata.labels, ...Object.fromEntries(labels) };
  },
});
function nodeOf(request: AdmissionRequest, object: KubeObject): string {
  if (request.kind.kind === "Binding") {
    const target = object["target"] as JsonObject | undefined;
    return target?.["kind"] === "Node" ? String(target["name"] ?? "") : "";
  }
  return isPods(request) && request.subresource === "" ? String(podSpec(object)["nodeName"] ?? "") : "";
}
