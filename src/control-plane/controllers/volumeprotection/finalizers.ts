import { type ApiObject, isConflict, isNotFound, type Resource } from "../../../kube/client/index.ts";
import type { ControllerContext } from "../framework/types.ts";

export async function writeFinalizers(
  client: ControllerContext["client"],
  of: Resource,
  object: ApiObject,
  finalizers: readonly string[] | undefined,
): Promise<void> {
  if (finalizers === undefined) return;
  const target = client.resource<ApiObject>(of, object.metadata.namespace);
  await target.update({ ...object, metadata: { ...object.metadata, finalizers } }).catch((error: unknown) => {
    // The change that caused the conflict triggers another reconcile.
    if (!isConflict(error) && !isNotFound(error)) throw error;
  });
}
