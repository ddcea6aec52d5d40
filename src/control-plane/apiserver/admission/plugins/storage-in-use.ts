import { matchResources } from "../chain.ts";
import type { AdmissionPlugin } from "../types.ts";

const PROTECTED: Readonly<Record<string, string>> = {
  "/persistentvolumes": "kubernetes.io/pv-protection",
  "/persistentvolumeclaims": "kubernetes.io/pvc-protection",
  "storage.k8s.io/volumeattributesclasses": "kubernetes.io/vac-protection",
};
/** Adds the finalizer that protects volumes and claims in use. */
export const storageInUse: AdmissionPlugin = {
  name: "StorageObjectInUseProtection",
  concerns: matchResources(Object.keys(PROTECTED)),
  admit: (request) => {
    const { object, row } = request;
    const finalizer = PROTECTED[`${row.group}/${row.resource}`];
    if (!object || finalizer === undefined || request.subresource !== "" || request.operation !== "CREATE") return;
    const had = object.metadata.finalizers ?? [];
    if (!had.includes(finalizer)) object.metadata.finalizers = [...had, finalizer];
  },
};
