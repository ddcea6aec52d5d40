import { type PersistentVolume, type PersistentVolumeClaim, RESOURCES } from "../../../kube/api/index.ts";
import { type CoreEventRecorder, isConflict, type RestClient, referenceTo } from "../../../kube/client/index.ts";
import { secondsText } from "../../../kube/meta/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import type { VolumeBackend } from "./backends.ts";
import { resizedStatusPatch, storageBytesOf } from "./objects.ts";

// This module expands the local volumes that Trimast provisions, when a PVC's storage request is raised.

export interface ResizeContext {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly backend: VolumeBackend;
  readonly events: CoreEventRecorder;
}
const RESIZE_IN_PROGRESS = "ControllerResizeInProgress";
const RESIZE_ERROR = "ControllerResizeError";

/** Returns whether a bound PVC requests more than its capacity. */
export const needsExpansion = ({ spec, status }: PersistentVolumeClaim): boolean =>
  status?.phase === "Bound" && Boolean(spec.volumeName) && storageBytesOf(spec.resources?.requests) > storageBytesOf(status.capacity);

/**
 * Marks the PVC as resizing, enlarges the storage, and then updates the capacities of the PV and the PVC. Each step is
 * idempotent and the PVC's capacity is updated last, so a retry after a crash completes the work. This follows
 * expandAndRecover in kubernetes-csi/external-resizer.
 */
export async function expandVolume(context: ResizeContext, claim: PersistentVolumeClaim): Promise<void> {
  const volumes = context.client.resource<PersistentVolume>(RESOURCES.persistentVolumes);
  // Bypass the cache, because an outdated capacity could end up in the PVC.
  const volume = await volumes.get(claim.spec.volumeName ?? "");
  if (!context.backend.ownsVolume(volume) || volume.spec.claimRef?.uid !== claim.metadata.uid) return;
  // The request may have been lowered after the volume grew, and volumes never shrink.
  const isVolumeTooSmall = storageBytesOf(volume.spec.capacity) < storageBytesOf(claim.spec.resources?.requests);
  const storage = (isVolumeTooSmall ? claim.spec.resources?.requests : volume.spec.capacity)?.["storage"] ?? "0";
  const resizingClaim = await markResizing(context, claim, storage);
  if (resizingClaim === undefined) return;
  try {
    await context.backend.grow(volume, storageBytesOf({ storage }));
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    await markFailed(
      context,
      resizingClaim,
      `Cannot grow volume ${volume.metadata.name} to ${storage} on ${context.backend.hostName(volume)}: ${why}`,
    );
    throw error;
  }
  const { name, resourceVersion } = volume.metadata;
  if (isVolumeTooSmall) await volumes.patch(name, "merge", { metadata: { resourceVersion }, spec: { capacity: { storage } } });
  if ((await patchStatus(context, resizingClaim, resizedStatusPatch(storage))) === undefined) return;
  context.events.event(claimReference(claim), "Normal", "VolumeResizeSuccessful", "Resize volume succeeded");
}

/**
 * Records in the PVC's status that it is being resized. Like `markFailed`, it skips the write if nothing changed, because
 * each write requeues the PVC and would defeat the retry backoff.
 */
async function markResizing(
  context: ResizeContext,
  claim: PersistentVolumeClaim,
  storage: string,
): Promise<PersistentVolumeClaim | undefined> {
  const { allocatedResources, allocatedResourceStatuses } = claim.status ?? {};
  if (allocatedResourceStatuses?.["storage"] === RESIZE_IN_PROGRESS && storageBytesOf(allocatedResources) === storageBytesOf({ storage }))
    return claim;
  const resizingClaim = await patchStatus(context, claim, {
    allocatedResources: { storage },
    allocatedResourceStatuses: { storage: RESIZE_IN_PROGRESS },
    conditions: [newCondition(context, "Resizing")],
  });
  if (resizingClaim !== undefined)
    context.events.event(claimReference(claim), "Normal", "Resizing", `Resizing volume ${claim.spec.volumeName} to ${storage}`);
  return resizingClaim;
}

async function markFailed(context: ResizeContext, claim: PersistentVolumeClaim, message: string): Promise<void> {
  context.events.event(claimReference(claim), "Warning", "VolumeResizeFailed", message);
  if (claim.status?.conditions?.some((existing) => existing.type === RESIZE_ERROR && existing.message === message)) return;
  await patchStatus(context, claim, { conditions: [{ ...newCondition(context, RESIZE_ERROR), message }] });
}

/** Returns undefined if the PVC has changed since it was read. That change requeues it. */
async function patchStatus(
  { client }: ResizeContext,
  claim: PersistentVolumeClaim,
  status: object,
): Promise<PersistentVolumeClaim | undefined> {
  const { name, namespace, resourceVersion } = claim.metadata;
  const claims = client.resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, namespace);
  try {
    return await claims.patch(name, "strategic", { metadata: { resourceVersion }, status }, { subresource: "status" });
  } catch (error) {
    if (isConflict(error)) return undefined;
    throw error;
  }
}

const newCondition = ({ clock }: ResizeContext, type: string) => ({
  type,
  status: "True",
  lastTransitionTime: secondsText(clock.wallMs()),
});
const claimReference = (claim: PersistentVolumeClaim) => referenceTo({ ...claim, apiVersion: "v1", kind: "PersistentVolumeClaim" });
