import type { Pod, ResourceClaim } from "../../../kube/api/index.ts";
import type { PodInfo } from "../cycle/index.ts";
import { CONSUMERS_MAX } from "./limits.ts";

/** The claims that a pod names; a text: why it cannot have them yet. */
export function claimsOf(info: PodInfo, claimNamed: (name: string) => ResourceClaim | undefined): readonly ResourceClaim[] | string {
  const { spec, status } = info.object as unknown as Pod;
  const claims: ResourceClaim[] = [];
  for (const { name, resourceClaimName, resourceClaimTemplateName } of spec.resourceClaims ?? []) {
    const made = status?.resourceClaimStatuses?.find((one) => one.name === name);
    if (resourceClaimTemplateName !== undefined && made === undefined)
      return `pod "${info.namespace}/${info.name}": ResourceClaim not created yet`;
    const claimName = resourceClaimName ?? made?.resourceClaimName;
    // The status may name no claim: then none is needed.
    if (claimName === undefined) continue;
    const claim = claimNamed(claimName);
    if (claim === undefined) return `could not find ResourceClaim "${info.namespace}/${claimName}"`;
    if (claim.metadata.deletionTimestamp !== undefined) return `resourceclaim "${claimName}" is being deleted`;
    if (resourceClaimName === undefined && !isControlledBy(claim, info))
      return `ResourceClaim ${info.namespace}/${claimName} was not created for Pod ${info.namespace}/${info.name} (Pod is not owner)`;
    claims.push(claim);
  }
  return claims;
}
const isControlledBy = ({ metadata }: ResourceClaim, { uid }: PodInfo): boolean =>
  (metadata.ownerReferences ?? []).some((owner) => owner.controller === true && owner.uid === uid);

export const isReservedFor = ({ status }: ResourceClaim, { uid }: PodInfo): boolean =>
  (status?.reservedFor ?? []).some((user) => user.uid === uid);
export const isFullFor = (claim: ResourceClaim, pod: PodInfo): boolean =>
  (claim.status?.reservedFor ?? []).length >= CONSUMERS_MAX && !isReservedFor(claim, pod);
