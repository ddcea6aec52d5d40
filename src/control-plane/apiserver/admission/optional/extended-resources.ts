import { equalJson, type Json, type JsonObject, type KubeObject } from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { containersOf, listOf, podSpec } from "../pods.ts";
import type { AdmissionPlugin } from "../types.ts";

/** example.com/device, but neither cpu nor what Kubernetes itself names. */
const isExtended = (name: string): boolean => name.includes("/") && !name.includes("kubernetes.io/") && !name.startsWith("requests.");

/** Lets pods that ask for a device run on nodes that are kept for it by a taint of its name. */
export const tolerateExtendedResources: AdmissionPlugin = {
  name: "ExtendedResourceToleration",
  concerns: matchResources(["/pods"], { operations: ["CREATE", "UPDATE"] }),
  admit: ({ object }) => {
    const spec = podSpec(object as KubeObject);
    const asked = containersOf(spec).flatMap((container) => Object.keys(requestsOf(container)).filter(isExtended));
    for (const key of [...new Set(asked)].sort()) {
      const toleration = { key, operator: "Exists", effect: "NoSchedule" };
      const existing = listOf(spec, "tolerations");
      const isSame = (one: JsonObject): boolean =>
        ["key", "operator", "effect", "value"].every((f) => (one[f] ?? "") === (toleration[f as "key"] ?? ""));
      if (existing.some((one) => equalJson(one, toleration))) continue;
      spec["tolerations"] = existing.some(isSame) ? existing.map((one) => (isSame(one) ? toleration : one)) : [...existing, toleration];
    }
  },
};
const requestsOf = (container: JsonObject): Readonly<Record<string, Json>> =>
  ((container["resources"] as JsonObject | undefined)?.["requests"] ?? {}) as Readonly<Record<string, Json>>;
