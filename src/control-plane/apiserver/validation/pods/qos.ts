import { amountsOf, compareQuantities, type JsonObject, signOf } from "../../../../kube/meta/index.ts";
import { child, objects } from "../shared/read.ts";

type QosClass = "Guaranteed" | "Burstable" | "BestEffort";
const COUNTED = ["cpu", "memory"] as const;

function classOfResource(resources: JsonObject | undefined, name: string): QosClass {
  const [request, limit] = ["requests", "limits"].map((which) => {
    const amount = amountsOf(resources?.[which]).get(name);
    return amount === undefined || signOf(amount) === 0 ? undefined : amount;
  });
  if (request === undefined && limit === undefined) return "BestEffort";
  return request !== undefined && limit !== undefined && compareQuantities(request, limit) === 0 ? "Guaranteed" : "Burstable";
}

/** A pod is Guaranteed or BestEffort only if CPU and memory of every container are. Pod-level resources replace the containers'. */
export function qosClass(spec: JsonObject): QosClass {
  const ofPod = child(spec, "resources");
  const hasPodLevel = amountsOf(ofPod?.["requests"]).size + amountsOf(ofPod?.["limits"]).size > 0;
  const holders = hasPodLevel ? [spec] : [...objects(spec, "initContainers"), ...objects(spec, "containers")];
  const [first = "BestEffort", ...rest] = holders.flatMap((holder) =>
    COUNTED.map((name) => classOfResource(child(holder, "resources"), name)),
  );
  return rest.every((other) => other === first) ? first : "Burstable";
}
