import { failure, type KubeObject, notFound, type StatusError } from "../../../../kube/meta/index.ts";
import { whenAvailable } from "../../../../lib/host/index.ts";
import { refuse } from "../requests.ts";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest, WriteKind } from "../types.ts";

/** Namespaces that cannot be deleted. */
const IMMORTAL = new Set(["default", "kube-system", "kube-public"]);

/** Refuses new objects in missing or terminating namespaces, and the deletion of the three above. */
export function namespaceLifecycle(reader: AdmissionReader): AdmissionPlugin {
  return {
    name: "NamespaceLifecycle",
    concerns: (writes) =>
      writes.operation === "DELETE" ? isNamespaces(writes) : writes.operation === "CREATE" && writes.row.namespaced && !areReviews(writes),
    admit: (request) => {
      if (isNamespaces(request)) {
        if (!IMMORTAL.has(request.name)) return;
        throw refuse(request, "this namespace may not be deleted");
      }
      // An empty name is refused by the rules of metadata.
      if (request.namespace === "") return;
      return whenAvailable(reader.get("", "namespaces", "", request.namespace), (namespace) => {
        checkNamespace(request, namespace);
        const revision = Number(namespace.metadata.resourceVersion);
        request.createWithin?.({ ...NAMESPACES, name: request.namespace, revision, check: (current) => checkNamespace(request, current) });
      });
    },
  };
}
const NAMESPACES = { group: "", resource: "namespaces" } as const;
function checkNamespace(request: AdmissionRequest, namespace: KubeObject | undefined): asserts namespace is KubeObject {
  if (!namespace) throw notFound(NAMESPACES, request.namespace);
  if (namespace.metadata.deletionTimestamp) throw terminating(request);
}
const isNamespaces = ({ row }: WriteKind): boolean => row.group === "" && row.resource === "namespaces";
const areReviews = ({ row }: WriteKind): boolean => row.group === "authorization.k8s.io" && row.resource === "localsubjectaccessreviews";

function terminating(request: AdmissionRequest): StatusError {
  const { namespace } = request;
  const why = `unable to create new content in namespace ${namespace} because it is being terminated`;
  const refused = refuse(request, why);
  const causes = [{ reason: "NamespaceTerminating", message: `namespace ${namespace} is being terminated`, field: "metadata.namespace" }];
  return failure("Forbidden", refused.status.message ?? why, { details: { ...refused.status.details, causes } });
}
