import type { Pod } from "../../../kube/api/index.ts";
import type { ResourceClient } from "../../../kube/client/index.ts";
import { ignoreNotFoundError, ignoreNotFoundOrConflict } from "../shared/gone.ts";
import { TRACKING } from "./tracking.ts";

export async function removeTracking(pods: ResourceClient<Pod>, { metadata }: Pod): Promise<void> {
  const patch = { metadata: { uid: metadata.uid, "$deleteFromPrimitiveList/finalizers": [TRACKING] } };
  await pods.patch(metadata.name, "strategic", patch).catch(ignoreNotFoundOrConflict);
}

/**
 * Rejects if the stored pod has left its cached phase, because a pod that has just succeeded would not be counted, and its work would run
 * again. The patch does not test the resourceVersion, so that a pod that is written all the time can still be stopped.
 */
export async function removeTrackingIfInSamePhase(pods: ResourceClient<Pod>, { metadata, status }: Pod): Promise<void> {
  const { name, uid, finalizers = [] } = metadata;
  const operations = [
    { op: "test", path: "/metadata/uid", value: uid },
    { op: "test", path: "/status/phase", value: status?.phase ?? null },
    { op: "test", path: "/metadata/finalizers", value: finalizers },
    { op: "replace", path: "/metadata/finalizers", value: finalizers.filter((each) => each !== TRACKING) },
  ];
  await pods.patch(name, "json", operations).catch(ignoreNotFoundError);
}
