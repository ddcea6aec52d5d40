import type { PersistentVolume, PersistentVolumeClaim } from "../api/index.ts";
import { compareQuantities, fromLabelSelector, type JsonObject, matchesLabels, parseQuantity } from "../meta/index.ts";
import { classOf, isFor } from "./binding.ts";

const FILESYSTEM = "Filesystem";
const sizeOf = (amounts: Readonly<Record<string, string>> | undefined) => parseQuantity(amounts?.["storage"] ?? "0");
const isTooSmall = (volume: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  compareQuantities(sizeOf(volume.spec.capacity), sizeOf(claim.spec.resources?.requests)) < 0;
export const hasOtherMode = (volume: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  (volume.spec.volumeMode ?? FILESYSTEM) !== (claim.spec.volumeMode ?? FILESYSTEM);
const hasOtherAttributes = (volume: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  (volume.spec.volumeAttributesClassName ?? "") !== (claim.spec.volumeAttributesClassName ?? "");
const lacksAccess = (volume: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  !(claim.spec.accessModes ?? []).every((mode) => volume.spec.accessModes?.includes(mode));

/** Why a volume that a claim asks for by name cannot be its own; the texts are Kubernetes'. */
export function whyUnfit(volume: PersistentVolume, claim: PersistentVolumeClaim): string | undefined {
  if (volume.metadata.deletionTimestamp) return `the volume is marked for deletion ${JSON.stringify(volume.metadata.name)}`;
  if (isTooSmall(volume, claim)) return "requested PV is too small";
  if (classOf(volume) !== classOf(claim)) return "storageClassName does not match";
  if (hasOtherAttributes(volume, claim)) return "volumeAttributesClassName does not match";
  if (hasOtherMode(volume, claim)) return "incompatible volumeMode";
  return lacksAccess(volume, claim) ? "incompatible accessMode" : undefined;
}

export interface Candidates {
  /** Reserved for the claim, by a user, a provisioner or the scheduler: if there are any, no other one will do. */
  readonly kept: readonly PersistentVolume[];
  /** The smallest first. */
  readonly free: readonly PersistentVolume[];
}
/** What the claim may be bound to, whatever its node. */
export function candidatesFor(claim: PersistentVolumeClaim, volumes: readonly PersistentVolume[]): Candidates {
  const fitting = volumes.filter(
    (v) =>
      // Most volumes of a large cluster belong to other claims: this is cheap, sizes are not.
      (v.spec.claimRef === undefined || isFor(v, claim)) &&
      !v.metadata.deletionTimestamp &&
      !hasOtherMode(v, claim) &&
      !hasOtherAttributes(v, claim) &&
      !lacksAccess(v, claim) &&
      !isTooSmall(v, claim),
  );
  const reserved = fitting.filter((v) => v.spec.claimRef !== undefined);
  // One with the claim's uid was chosen for good; the name alone may stand in several.
  const chosen = reserved.filter((v) => Boolean(v.spec.claimRef?.uid));
  const selector = claim.spec.selector && fromLabelSelector(claim.spec.selector as unknown as JsonObject);
  const isFree = (v: PersistentVolume): boolean =>
    v.spec.claimRef === undefined &&
    v.status?.phase === "Available" &&
    classOf(v) === classOf(claim) &&
    (claim.spec.selector === undefined || (selector !== undefined && matchesLabels(selector, v.metadata.labels)));
  return { kept: chosen.length > 0 ? chosen : reserved, free: fitting.filter(isFree).sort(bySize) };
}

/** The volume kept for the claim; else, unless it waits for a pod, the smallest free one that fits, of those with the fewest access modes. */
export function bestVolume(
  volumes: readonly PersistentVolume[],
  claim: PersistentVolumeClaim,
  waitsForPod: boolean,
): PersistentVolume | undefined {
  const { kept, free } = candidatesFor(claim, volumes);
  if (kept.length > 0 || waitsForPod) return kept[0];
  return [...free].sort(byModes)[0];
}
const modesOf = ({ spec }: PersistentVolume): number => spec.accessModes?.length ?? 0;
const byModes = (a: PersistentVolume, b: PersistentVolume): number => modesOf(a) - modesOf(b);
const bySize = (a: PersistentVolume, b: PersistentVolume): number =>
  compareQuantities(sizeOf(a.spec.capacity), sizeOf(b.spec.capacity)) || (a.metadata.name < b.metadata.name ? -1 : 1);
