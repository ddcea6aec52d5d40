import { matchResources } from "../chain.ts";
import { listOf } from "../pods.ts";
import { isFor, specOf } from "../requests.ts";
import type { AdmissionPlugin } from "../types.ts";

/** A new node gets the not-ready taint, so that no pods are scheduled to it until it is ready. */
export const taintNodesByCondition: AdmissionPlugin = {
  name: "TaintNodesByCondition",
  concerns: matchResources(["/nodes"]),
  admit: (request) => {
    const { object } = request;
    if (!object || !isFor(request, "", "nodes") || request.operation !== "CREATE") return;
    const spec = { ...specOf(object) };
    const taints = listOf(spec, "taints");
    const key = "node.kubernetes.io/not-ready";
    if (!taints.some((t) => t["key"] === key && t["effect"] === "NoSchedule")) spec["taints"] = [...taints, { key, effect: "NoSchedule" }];
    object["spec"] = spec;
  },
};
