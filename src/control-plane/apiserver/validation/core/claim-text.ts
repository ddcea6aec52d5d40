import { encodeJson, type Json, type JsonObject } from "../../../../kube/meta/index.ts";
import { internalForm } from "../shared/internal-form.ts";
import { child, field, text } from "../shared/read.ts";

const STATUS_FIELDS = [
  "accessModes",
  "capacity",
  "conditions",
  "allocatedResources",
  "allocatedResourceStatuses",
  "currentVolumeAttributesClassName",
  "modifyVolumeStatus",
  "healthStatus",
];

const plain = (holder: JsonObject | undefined, name: string): Json => field(holder, name) ?? null;
function internalClaim(claim: JsonObject): JsonObject {
  const [spec, status] = [child(claim, "spec"), child(claim, "status")];
  const resources = child(spec, "resources");
  return {
    ...child(claim, "metadata"),
    Spec: {
      AccessModes: plain(spec, "accessModes"),
      Selector: plain(spec, "selector"),
      Resources: { Limits: plain(resources, "limits"), Requests: plain(resources, "requests") },
      VolumeName: text(spec, "volumeName"),
      StorageClassName: plain(spec, "storageClassName"),
      VolumeMode: plain(spec, "volumeMode"),
      DataSource: internalForm(field(spec, "dataSource")),
      DataSourceRef: internalForm(field(spec, "dataSourceRef")),
      VolumeAttributesClassName: plain(spec, "volumeAttributesClassName"),
    },
    Status: {
      Phase: text(status, "phase"),
      ...(internalForm(Object.fromEntries(STATUS_FIELDS.map((name) => [name, plain(status, name)]))) as JsonObject),
    },
  };
}

/** Prints claims for an error as Kubernetes prints its internal type: with the metadata inline, and all fields in their order. */
export const claimsText = (claims: readonly JsonObject[]): string => (claims.length === 0 ? "null" : encodeJson(claims.map(internalClaim)));
