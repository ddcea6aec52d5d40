import type {
  PersistentVolume,
  PersistentVolumeClaim,
  PersistentVolumeClaimStatus,
  PersistentVolumeStatus,
  StorageClass,
} from "../../../kube/api/index.ts";
import { driverOf } from "../../../kube/csi/translation/index.ts";
import {
  BIND_COMPLETED,
  BOUND_BY_CONTROLLER,
  bestVolume,
  classOf,
  hasClass,
  hasOtherMode,
  isFor,
  PROVISIONED_BY,
  SELECTED_NODE,
  whyUnfit,
} from "../../../kube/volumes/index.ts";
import type { PlannedEvent } from "../framework/types.ts";

// ---------------------------------------------------------------- claims

export interface Around {
  readonly volumes: readonly PersistentVolume[];
  volume(name: string): PersistentVolume | undefined;
  storageClass(name: string): StorageClass | undefined;
  defaultClass(): string | undefined;
  /** Names of pods that use the claim and have no node yet. */
  waitingPods(): readonly string[];
}
export type ClaimAction =
  | { readonly kind: "bind"; readonly volume: PersistentVolume }
  | { readonly kind: "phase"; readonly phase: "Pending" | "Lost"; readonly event?: PlannedEvent }
  | { readonly kind: "class"; readonly name: string }
  | { readonly kind: "provision"; readonly provisioner: string }
  | { readonly kind: "tell"; readonly event: PlannedEvent };

const warning = (reason: string, message: string): PlannedEvent => ({ type: "Warning", reason, message });
const normal = (reason: string, message: string): PlannedEvent => ({ type: "Normal", reason, message });

export function planClaim(claim: PersistentVolumeClaim, around: Around): ClaimAction {
  const name = claim.spec.volumeName ?? "";
  if (claim.metadata.annotations?.[BIND_COMPLETED] !== undefined) return planBound(claim, name === "" ? undefined : around.volume(name));
  return name === "" ? planSearch(claim, around) : planNamed(claim, around.volume(name));
}

/** The claim was bound before, so missing parts mean that its data is lost. */
function planBound(claim: PersistentVolumeClaim, volume: PersistentVolume | undefined): ClaimAction {
  const lost = (reason: string, message: string): ClaimAction => ({ kind: "phase", phase: "Lost", event: warning(reason, message) });
  if (!claim.spec.volumeName) return lost("ClaimLost", "Bound claim has lost reference to PersistentVolume. Data on the volume is lost!");
  if (volume === undefined) return lost("ClaimLost", "Bound claim has lost its PersistentVolume. Data on the volume is lost!");
  const ref = volume.spec.claimRef;
  if (ref === undefined || ref.uid === claim.metadata.uid) return { kind: "bind", volume };
  return lost("ClaimMisbound", "Two claims are bound to the same volume, this one is bound incorrectly");
}

function planNamed(claim: PersistentVolumeClaim, volume: PersistentVolume | undefined): ClaimAction {
  if (volume === undefined) return { kind: "phase", phase: "Pending" };
  const { name } = volume.metadata;
  if (isFor(volume, claim)) return { kind: "bind", volume };
  const quoted = JSON.stringify(name);
  if (volume.spec.claimRef !== undefined)
    return { kind: "phase", phase: "Pending", event: warning("FailedBinding", `volume ${quoted} already bound to a different claim.`) };
  const why = whyUnfit(volume, claim);
  if (why === undefined) return { kind: "bind", volume };
  return { kind: "phase", phase: "Pending", event: warning("VolumeMismatch", `Cannot bind to requested volume ${quoted}: ${why}`) };
}

function planSearch(claim: PersistentVolumeClaim, around: Around): ClaimAction {
  const wanted = classOf(claim);
  const storageClass = wanted === "" ? undefined : around.storageClass(wanted);
  const waitsForPod = storageClass?.volumeBindingMode === "WaitForFirstConsumer";
  const volume = bestVolume(around.volumes, claim, waitsForPod);
  if (volume !== undefined) return { kind: "bind", volume };
  const byDefault = hasClass(claim) ? undefined : around.defaultClass();
  if (byDefault !== undefined) return { kind: "class", name: byDefault };
  if (waitsForPod && claim.metadata.annotations?.[SELECTED_NODE] === undefined)
    return { kind: "phase", phase: "Pending", event: waiting(around.waitingPods()) };
  if (wanted !== "") return planProvision(wanted, storageClass);
  const event = normal("FailedBinding", "no persistent volumes available for this claim and no storage class is set");
  return { kind: "phase", phase: "Pending", event };
}

function waiting(pods: readonly string[]): PlannedEvent {
  if (pods.length === 0) return normal("WaitForFirstConsumer", "waiting for first consumer to be created before binding");
  return normal("WaitForPodScheduled", `waiting for pod${pods.length > 1 ? "s" : ""} ${pods.join(",")} to be scheduled`);
}

const IN_TREE = "kubernetes.io/";
function planProvision(name: string, storageClass: StorageClass | undefined): ClaimAction {
  const failed = (why: string): ClaimAction => ({ kind: "tell", event: warning("ProvisioningFailed", why) });
  if (storageClass === undefined) return failed(`storageclass.storage.k8s.io ${JSON.stringify(name)} not found`);
  const provisioner = driverOf(storageClass.provisioner);
  if (provisioner.startsWith(IN_TREE)) return failed(`no volume plugin matched name: ${provisioner}`);
  return { kind: "provision", provisioner };
}
export const provisioning = (provisioner: string): PlannedEvent =>
  normal(
    "ExternalProvisioning",
    `Waiting for a volume to be created either by the external provisioner '${provisioner}' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered.`,
  );

// ---------------------------------------------------------------- volumes

type VolumeAction =
  | { readonly kind: "phase"; readonly phase: PersistentVolumeStatus["phase"]; readonly message?: string; readonly event?: PlannedEvent }
  /** The claim must be reconciled because of this volume. */
  | { readonly kind: "claim" }
  | { readonly kind: "mismatch"; readonly ofVolume: PlannedEvent; readonly ofClaim: PlannedEvent }
  | { readonly kind: "unbind" }
  | { readonly kind: "delete" }
  | undefined;

/** `claim`: the one that it refers to, by name and uid. */
export function planVolume(volume: PersistentVolume, claim: PersistentVolumeClaim | undefined): VolumeAction {
  const { claimRef } = volume.spec;
  if (claimRef === undefined || !claimRef.uid) return { kind: "phase", phase: "Available" };
  if (claim === undefined) return planReleased(volume);
  if (!claim.spec.volumeName) return hasOtherMode(volume, claim) ? mismatch(volume, claim) : { kind: "claim" };
  if (claim.spec.volumeName === volume.metadata.name) return { kind: "phase", phase: "Bound" };
  const isProvisioned = volume.metadata.annotations?.[PROVISIONED_BY] !== undefined;
  return isProvisioned && volume.spec.persistentVolumeReclaimPolicy === "Delete" ? planReleased(volume) : { kind: "unbind" };
}

const mismatch = (volume: PersistentVolume, claim: PersistentVolumeClaim): VolumeAction => ({
  kind: "mismatch",
  ofVolume: warning(
    "VolumeMismatch",
    `Cannot bind PersistentVolume to requested PersistentVolumeClaim ${JSON.stringify(claim.metadata.name)} due to incompatible volumeMode.`,
  ),
  ofClaim: warning(
    "VolumeMismatch",
    `Cannot bind PersistentVolume ${JSON.stringify(volume.metadata.name)} to requested PersistentVolumeClaim due to incompatible volumeMode.`,
  ),
});

const isOver = (volume: PersistentVolume): boolean => volume.status?.phase === "Released" || volume.status?.phase === "Failed";

function planReleased(volume: PersistentVolume): VolumeAction {
  if (!isOver(volume)) return { kind: "phase", phase: "Released" };
  const failed = (reason: string, message: string): VolumeAction => ({
    kind: "phase",
    phase: "Failed",
    message,
    event: warning(reason, message),
  });
  switch (volume.spec.persistentVolumeReclaimPolicy) {
    case "Delete": {
      if (volume.metadata.annotations?.[PROVISIONED_BY] !== undefined || volume.spec.csi !== undefined) return undefined;
      const why = whyNotDeleted(volume);
      return why === undefined ? { kind: "delete" } : failed("VolumeFailedDelete", why);
    }
    case "Recycle":
      // Kubernetes empties such volumes with a pod, which has long been deprecated. Here they stay released.
      if (volume.spec.hostPath !== undefined || volume.spec.nfs !== undefined) return undefined;
      return failed("VolumeFailedRecycle", "No recycler plugin found for the volume!");
    default:
      return undefined;
  }
}

const TRIALS = "/tmp";
/** As in Kubernetes, only hostPath volumes in /tmp can be deleted. Nothing on the disk is touched here. */
function whyNotDeleted({ metadata, spec }: PersistentVolume): string | undefined {
  if (spec.hostPath !== undefined)
    return spec.hostPath.path.startsWith(`${TRIALS}/`)
      ? undefined
      : `host_path deleter only supports ${TRIALS}/.+ but received provided ${spec.hostPath.path}`;
  const why = spec.nfs === undefined ? "no volume plugin matched" : "no deletable volume plugin matched";
  return `error getting deleter volume plugin for volume ${JSON.stringify(metadata.name)}: ${why}`;
}

// ---------------------------------------------------------------- what binding writes

export function boundClaim(claim: PersistentVolumeClaim, volume: PersistentVolume): PersistentVolumeClaim | undefined {
  const volumeName = volume.metadata.name;
  const isNamed = claim.spec.volumeName === volumeName;
  if (isNamed && claim.metadata.annotations?.[BIND_COMPLETED] !== undefined) return undefined;
  const annotations = { ...claim.metadata.annotations, [BIND_COMPLETED]: "yes", ...(isNamed ? {} : { [BOUND_BY_CONTROLLER]: "yes" }) };
  return { ...claim, metadata: { ...claim.metadata, annotations }, spec: { ...claim.spec, volumeName } };
}

/** The claim's status with a volume, or without one; undefined when it is that already. */
export function claimStatus(
  claim: PersistentVolumeClaim,
  phase: PersistentVolumeClaimStatus["phase"],
  volume?: PersistentVolume,
): PersistentVolumeClaimStatus | undefined {
  const status: Partial<PersistentVolumeClaimStatus> = claim.status ?? {};
  if (volume === undefined) {
    const isSaid = status.phase === phase && status.accessModes === undefined && status.capacity === undefined;
    const { accessModes: _modes, capacity: _capacity, currentVolumeAttributesClassName: _class, ...kept } = status;
    return isSaid ? undefined : { ...kept, phase };
  }
  const { accessModes = [], capacity, volumeAttributesClassName } = volume.spec;
  if (status.phase === phase && accessModes.join() === status.accessModes?.join()) return undefined;
  return {
    ...status,
    phase,
    accessModes,
    // The capacity is only set when the claim becomes bound: later the component that resizes the volume reports it.
    ...(status.phase !== phase && capacity !== undefined && { capacity }),
    ...(volumeAttributesClassName !== undefined && { currentVolumeAttributesClassName: volumeAttributesClassName }),
  };
}
