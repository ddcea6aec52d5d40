import { equalJson, type Json, type KubeObject, parseApiVersion } from "../../../../kube/meta/index.ts";
import type { Soon } from "../../../../lib/host/index.ts";
import type { ResourceTable, User } from "../../resources/index.ts";
import { refuse } from "../requests.ts";
import type { AdmissionPlugin, AdmissionRequest } from "../types.ts";

type Owner = NonNullable<KubeObject["metadata"]["ownerReferences"]>[number];
export interface AskedRight {
  readonly user: User;
  readonly verb: string;
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
  readonly work: AdmissionRequest["work"];
}
export type AsksRight = (right: AskedRight) => Soon<{ readonly isAllowed: boolean; readonly reason: string }>;

const ownersOf = (object: KubeObject | undefined): readonly Owner[] => object?.metadata.ownerReferences ?? [];
const isBlocking = (owner: Owner): boolean => owner.blockOwnerDeletion === true;

/** The collector deletes an object with its owners, so setting owners needs the right to delete it; blocking an owner's deletion needs one to that owner. */
export function ownerPermissions(mayDo: AsksRight, table: Pick<ResourceTable, "byKind">): AdmissionPlugin {
  return {
    name: "OwnerReferencesPermissionEnforcement",
    concerns: ({ operation, row, subresource }) =>
      (operation === "CREATE" || operation === "UPDATE") && !(row.group === "" && row.resource === "pods" && subresource === "status"),
    validate: async (request) => {
      const [now, before] = [ownersOf(request.object), ownersOf(request.old)];
      if (equalJson(now as unknown as Json, before as unknown as Json)) return;
      if (request.operation !== "CREATE") await checkDeletion(mayDo, request);
      const was = new Map(before.map((owner) => [owner.uid, isBlocking(owner)]));
      const blocking = now.filter((owner) => isBlocking(owner) && was.get(owner.uid) !== true);
      const anything = { user: request.user, verb: "update", group: "*", version: "*", resource: "*", subresource: "finalizers" };
      if (blocking.length === 0 || (await mayDo({ ...anything, namespace: "", name: "*", work: request.work })).isAllowed) return;
      for (const owner of blocking) await checkBlocking(mayDo, request, owner, table);
    },
  };
}
async function checkDeletion(mayDo: AsksRight, { user, row, subresource, namespace, name, ...request }: AdmissionRequest): Promise<void> {
  const { group, resource } = row;
  const version = request.version ?? row.versions[0]?.name ?? "";
  const { isAllowed, reason } = await mayDo({
    user,
    verb: "delete",
    group,
    version,
    resource,
    subresource,
    namespace,
    name,
    work: request.work,
  });
  if (isAllowed) return;
  const whole = { user, row, subresource, namespace, name, ...request };
  throw refuse(whole, `cannot set an ownerRef on a resource you can't delete: ${reason}, <nil>`);
}
async function checkBlocking(
  mayDo: AsksRight,
  request: AdmissionRequest,
  { apiVersion, kind, name }: Owner,
  table: Pick<ResourceTable, "byKind">,
): Promise<void> {
  const of = parseApiVersion(apiVersion);
  const row = of && table.byKind(of.group, kind);
  if (of === undefined || row === undefined) {
    const why = `no matches for kind ${JSON.stringify(kind)} in version ${JSON.stringify(apiVersion)}`;
    throw refuse(
      request,
      `cannot set blockOwnerDeletion in this case because cannot find RESTMapping for APIVersion ${apiVersion} Kind ${kind}: ${why}`,
    );
  }
  const owner = { group: of.group, version: of.version, resource: row.resource, subresource: "finalizers", name };
  const { isAllowed, reason } = await mayDo({
    ...owner,
    user: request.user,
    work: request.work,
    verb: "update",
    namespace: row.namespaced ? request.namespace : "",
  });
  if (isAllowed) return;
  const why = "cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on";
  throw refuse(request, `${why}: ${reason}, <nil>`);
}
