import { compareQuantities, isObject, type JsonObject, type KubeObject, parseQuantity } from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { isFor, refuse, specOf } from "../requests.ts";
import type { AdmissionPlugin, AdmissionReader } from "../types.ts";

const storageOf = (claim: KubeObject): string | undefined => {
  const resources = specOf(claim)["resources"];
  const requests = isObject(resources) ? resources["requests"] : undefined;
  return isObject(requests) && typeof requests["storage"] === "string" ? requests["storage"] : undefined;
};
/** Claims grow only when they are bound and their class can. */
export const claimResize = (reader: AdmissionReader): AdmissionPlugin => ({
  name: "PersistentVolumeClaimResize",
  concerns: matchResources(["/persistentvolumeclaims"], { operations: ["UPDATE"] }),
  validate: async (request) => {
    const { object, old } = request;
    if (!object || !old || !isFor(request, "", "persistentvolumeclaims") || request.operation !== "UPDATE") return;
    const [now, was] = [storageOf(object), storageOf(old)];
    if (now === undefined || was === undefined || compareQuantities(parseQuantity(now), parseQuantity(was)) <= 0) return;
    const status = old["status"] as JsonObject | undefined;
    if (status?.["phase"] !== "Bound") throw refuse(request, "Only bound persistent volume claims can be expanded");
    const name = String(
      specOf(object)["storageClassName"] ?? object.metadata.annotations?.["volume.beta.kubernetes.io/storage-class"] ?? "",
    );
    const found = name === "" ? undefined : await reader.get("storage.k8s.io", "storageclasses", "", name);
    if (found?.["allowVolumeExpansion"] === true) return;
    throw refuse(
      request,
      "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize",
    );
  },
});
