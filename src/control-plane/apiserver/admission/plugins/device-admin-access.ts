import { forbiddenField, invalidObject, isObject, type Json, type JsonObject, type KubeObject } from "../../../../kube/meta/index.ts";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "../types.ts";

const LABEL = "resource.kubernetes.io/admin-access";
const WHY = `admin access to devices requires the \`${LABEL}: true\` label on the containing namespace`;

const childAt = (o: Json | undefined, ...path: readonly string[]): JsonObject =>
  path.reduce<JsonObject>((here, name) => (isObject(here[name]) ? (here[name] as JsonObject) : {}), isObject(o) ? o : {});
const objectsIn = (holder: JsonObject, name: string): readonly JsonObject[] => {
  const list = holder[name];
  return Array.isArray(list) ? list.map((v) => (isObject(v) ? v : {})) : [];
};
const results = (o: KubeObject): readonly JsonObject[] => objectsIn(childAt(o["status"] as Json, "allocation", "devices"), "results");

/** The path at which admin access is requested. For a template the error names the path within the claim. */
function asked({ row, object, old, operation, subresource }: AdmissionRequest): string | undefined {
  if (row.group !== "resource.k8s.io" || object === undefined) return undefined;
  if (row.resource === "resourceclaims" && subresource === "status") {
    // Access that was granted stays, because an allocation does not change.
    if (old !== undefined && results(old).some((r) => r["adminAccess"] === true)) return undefined;
    const i = results(object).findIndex((r) => r["adminAccess"] === true);
    return i < 0 ? undefined : `status.allocation.devices.results[${i}].adminAccess`;
  }
  if (operation !== "CREATE" || (row.resource !== "resourceclaims" && row.resource !== "resourceclaimtemplates")) return undefined;
  const spec = row.resource === "resourceclaims" ? childAt(object["spec"] as Json) : childAt(object["spec"] as Json, "spec");
  const i = objectsIn(childAt(spec, "devices"), "requests").findIndex((r) => childAt(r, "exactly")["adminAccess"] === true);
  return i < 0 ? undefined : `spec.devices.requests[${i}].adminAccess`;
}

/**
 * Admin access to devices in use is allowed only in namespaces that an administrator labelled. Kubernetes checks this in the kind's own
 * validation, which cannot read other objects here. So an object that violates both gets the errors of its own validation first.
 */
export const deviceAdminAccess = (reader: AdmissionReader): AdmissionPlugin => ({
  name: "DeviceAdminAccess",
  concerns: ({ row }) => row.group === "resource.k8s.io",
  validate: async (request) => {
    const path = asked(request);
    if (path === undefined) return;
    const namespace = await reader.get("", "namespaces", "", request.namespace);
    if (namespace?.metadata.labels?.[LABEL] === "true") return;
    const kind = { group: request.row.group, kind: request.row.kind };
    throw invalidObject(kind, request.object?.metadata.name ?? "", [forbiddenField(path, WHY)]);
  },
});
