import type { PersistentVolume, PersistentVolumeClaim } from "../../../../kube/api/index.ts";
import { isBound, SELECTED_NODE } from "../../../../kube/volumes/index.ts";
import type { NodeInfo } from "../node-info.ts";
import type { BeforeBinding } from "../types.ts";
import { isNear } from "./volume-binding.ts";

/** What the API shows, without what this scheduler only assumes. */
export interface ShownVolumes {
  volume(name: string): PersistentVolume | undefined;
  claim(namespace: string, name: string): PersistentVolumeClaim | undefined;
  /** A write of this scheduler is under way, or not shown yet: what is shown says nothing about its outcome. */
  isUnderWay(step: BeforeBinding): boolean;
}
export type BindingProgress = { readonly kind: "bound" | "waits" } | { readonly kind: "failed"; readonly why: string };
const WAITS: BindingProgress = { kind: "waits" };
const tooFar = (volume: string, { name }: NodeInfo): string =>
  `pv "${volume}" node affinity doesn't match node "${name}": no matching NodeSelectorTerms`;
const failed = (why: string): BindingProgress => ({ kind: "failed", why });

/** Whether a pod's claim is bound to a volume that its node can use, may still be, or never will. Source: kube-scheduler's checkBindings. */
export function checkBinding(step: BeforeBinding, node: NodeInfo, shown: ShownVolumes): BindingProgress {
  const claim = shown.claim(step.namespace, step.claim);
  if (claim === undefined)
    return failed(
      `failed to check ${step.kind === "provision" ? "provisioning pvc" : "binding"}: persistentvolumeclaims "${step.namespace}/${step.claim}" not found`,
    );
  if (shown.isUnderWay(step)) return WAITS;
  return step.kind === "bindVolume" ? checkVolume(step.volume, claim, node, shown) : checkProvision(claim, node, shown);
}

function checkVolume(name: string, claim: PersistentVolumeClaim, node: NodeInfo, shown: ShownVolumes): BindingProgress {
  const volume = shown.volume(name);
  if (volume === undefined) return failed(`failed to check binding: persistentvolumes "${name}" not found`);
  if (!isNear(volume, node)) return failed(tooFar(name, node));
  if (!volume.spec.claimRef?.uid) return failed(`ClaimRef got reset for pv "${name}"`);
  if (volume.spec.claimRef.uid !== claim.metadata.uid) return failed(`pv "${name}" was bound to another claim`);
  if (!isBound(claim)) return WAITS;
  // The volume controller was faster, and its choice may be on another node.
  return claim.spec.volumeName === name ? { kind: "bound" } : failed(`PVC "${claim.metadata.name}" was bound to another volume`);
}

function checkProvision(claim: PersistentVolumeClaim, node: NodeInfo, shown: ShownVolumes): BindingProgress {
  const { name, annotations } = claim.metadata;
  // A provisioner that fails removes the annotation, so that the pod is tried elsewhere.
  if (annotations?.[SELECTED_NODE] !== node.name) return failed(`provisioning failed for PVC "${name}"`);
  const { volumeName } = claim.spec;
  if (!volumeName) return WAITS;
  const volume = shown.volume(volumeName);
  // Its event may come later than the claim's.
  if (volume === undefined) return WAITS;
  if (!isNear(volume, node)) return failed(tooFar(volumeName, node));
  return isBound(claim) ? { kind: "bound" } : WAITS;
}
