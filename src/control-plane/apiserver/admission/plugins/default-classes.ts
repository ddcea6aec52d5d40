import type { KubeObject } from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { isFor, specOf } from "../requests.ts";
import type { AdmissionPlugin, AdmissionReader } from "../types.ts";

const newest = (a: KubeObject, b: KubeObject): number => {
  const [x, y] = [String(a.metadata.creationTimestamp ?? ""), String(b.metadata.creationTimestamp ?? "")];
  if (x !== y) return x < y ? 1 : -1;
  return (a.metadata.name ?? "") < (b.metadata.name ?? "") ? -1 : 1;
};

/** A claim without a class gets the default one. */
export const defaultStorageClass = (reader: AdmissionReader): AdmissionPlugin => ({
  name: "DefaultStorageClass",
  concerns: matchResources(["/persistentvolumeclaims"]),
  admit: async (request) => {
    const { object } = request;
    if (!object || !isFor(request, "", "persistentvolumeclaims") || request.operation !== "CREATE") return;
    const spec = specOf(object);
    if (spec["storageClassName"] !== undefined || object.metadata.annotations?.["volume.beta.kubernetes.io/storage-class"] !== undefined)
      return;
    const isDefault = (c: KubeObject): boolean =>
      ["storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class"].some(
        (a) => c.metadata.annotations?.[a] === "true",
      );
    const [found] = (await reader.list("storage.k8s.io", "storageclasses", "")).filter(isDefault).sort(newest);
    if (found) spec["storageClassName"] = found.metadata.name ?? "";
  },
});

/** An ingress that names no class gets the default one. */
export const defaultIngressClass = (reader: AdmissionReader): AdmissionPlugin => ({
  name: "DefaultIngressClass",
  concerns: matchResources(["networking.k8s.io/ingresses"]),
  admit: async (request) => {
    const { object } = request;
    if (!object || !isFor(request, "networking.k8s.io", "ingresses") || request.operation !== "CREATE") return;
    const spec = specOf(object);
    if (spec["ingressClassName"] !== undefined || object.metadata.annotations?.["kubernetes.io/ingress.class"] !== undefined) return;
    const all = await reader.list("networking.k8s.io", "ingressclasses", "");
    const [found] = all.filter((c) => c.metadata.annotations?.["ingressclass.kubernetes.io/is-default-class"] === "true").sort(newest);
    if (found) spec["ingressClassName"] = found.metadata.name ?? "";
  },
});
