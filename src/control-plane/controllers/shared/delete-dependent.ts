import { type ApiObject, isConflict, type ResourceClient } from "../../../kube/client/index.ts";
import { isBeingDeleted } from "./pods.ts";
import { isJsonEqual } from "./same.ts";

/**
 * Deletes an object, unless its deletion has begun: a second request would replace the propagation policy of the first. Returns whether it
 * deleted the object. Rejects with a conflict if a deletion or a change of owners came after the checked version.
 */
export async function deleteDependent(
  client: Pick<ResourceClient<ApiObject>, "get" | "delete">,
  checked: ApiObject,
  propagationPolicy: "Foreground" | "Background" | "Orphan",
): Promise<boolean> {
  if (isBeingDeleted(checked)) return false;
  const { name, uid, resourceVersion, ownerReferences } = checked.metadata;
  try {
    await client.delete(name, { propagationPolicy, preconditions: { uid, resourceVersion } });
  } catch (error) {
    if (!isConflict(error)) throw error;
    // An object that is written all the time never matches a checked version. As in Kubernetes, it is deleted if its owners are the same.
    const stored = await client.get(name);
    if (isBeingDeleted(stored) || !isJsonEqual(stored.metadata.ownerReferences ?? [], ownerReferences)) throw error;
    await client.delete(name, { propagationPolicy, preconditions: { uid } });
  }
  return true;
}
