import { isObject, type Json, type JsonObject } from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { listOf, podSpec } from "../pods.ts";
import { refuse } from "../requests.ts";
import type { AdmissionPlugin } from "../types.ts";

const HOST = "kubernetes.io/hostname";
const child = (from: JsonObject, name: string): JsonObject => (isObject(from[name] as Json) ? (from[name] as JsonObject) : {});

/** A pod may keep others from its node, but not from a whole zone. */
export const limitAntiAffinity: AdmissionPlugin = {
  name: "LimitPodHardAntiAffinityTopology",
  concerns: matchResources(["/pods"], { operations: ["CREATE", "UPDATE"] }),
  validate: (request) => {
    if (request.object === undefined) return;
    const rules = child(child(podSpec(request.object), "affinity"), "podAntiAffinity");
    const other = listOf(rules, "requiredDuringSchedulingIgnoredDuringExecution").find((term) => term["topologyKey"] !== HOST);
    if (other === undefined) return;
    const why = `affinity.PodAntiAffinity.RequiredDuringScheduling has TopologyKey ${String(other["topologyKey"] ?? "")} but only key ${HOST} is allowed`;
    throw refuse(request, why);
  },
};
