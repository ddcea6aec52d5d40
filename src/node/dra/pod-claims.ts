import type { Container, Pod, ResourceClaim } from "../../kube/api/index.ts";

/** A claim of a pod. */
export interface PodClaim {
  /** Of the object. */
  readonly claimName: string;
  /** As containers name it; undefined: it stands for extended resources. */
  readonly name: string | undefined;
  /** It was made for this pod alone, from a template. */
  readonly isOwn: boolean;
}

/** Claims that the pod has. One that its template was not needed for is left out. */
export function claimsOf({ spec, status }: Pod): readonly PodClaim[] {
  const made = new Map((status?.resourceClaimStatuses ?? []).map(({ name, resourceClaimName }) => [name, resourceClaimName]));
  const named = (spec.resourceClaims ?? []).flatMap(({ name, resourceClaimName }): readonly PodClaim[] => {
    const claimName = resourceClaimName ?? made.get(name);
    return claimName === undefined ? [] : [{ claimName, name, isOwn: resourceClaimName === undefined }];
  });
  const extended = status?.extendedResourceClaimStatus?.resourceClaimName;
  return extended === undefined ? named : [...named, { claimName: extended, name: undefined, isOwn: false }];
}

/** Why a pod cannot use a claim, in the kubelet's words. */
export function refuseClaim(pod: Pod, { isOwn }: PodClaim, claim: ResourceClaim): string | undefined {
  const { name, uid, namespace } = pod.metadata;
  const isMade = claim.metadata.ownerReferences?.some((owner) => owner.controller === true && owner.uid === uid) === true;
  if (isOwn && !isMade)
    return `ResourceClaim ${namespace}/${claim.metadata.name} was not created for pod ${namespace}/${name} (pod is not owner)`;
  if (claim.status?.reservedFor?.some((user) => user.uid === uid) !== true)
    return `pod ${name} (${uid}) is not allowed to use ResourceClaim ${claim.metadata.name} (${claim.metadata.uid})`;
  return claim.status.allocation === undefined ? `ResourceClaim ${claim.metadata.name}: not allocated` : undefined;
}

/** Which requests of which claims a container uses; "": all of a claim. */
export function requestsOf(pod: Pod, container: Pick<Container, "name" | "resources">): ReadonlyMap<string, readonly string[]> {
  const { claims = [], requests = {} } = container.resources ?? {};
  const { requestMappings = [] } = pod.status?.extendedResourceClaimStatus ?? {};
  const found = new Map<string, readonly string[]>();
  for (const { claimName, name } of claimsOf(pod)) {
    const own =
      name === undefined
        ? requestMappings
            .filter((one) => one.containerName === container.name && Object.hasOwn(requests, one.resourceName))
            .map((one) => one.requestName)
        : claims.filter((one) => one.name === name).map(({ request = "" }) => request);
    if (own.length > 0) found.set(claimName, [...(found.get(claimName) ?? []), ...own]);
  }
  return found;
}
