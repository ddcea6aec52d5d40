import type { Pod, ResourceClaim, ResourceClaimTemplate } from "../../../kube/api/index.ts";
import { controllerOf } from "../../../kube/client/index.ts";
import { CLAIM_IN_USE } from "../../../kube/meta/index.ts";
import { isBeingDeleted, isOver } from "../shared/pods.ts";

/** Which of a pod's claims was made from its template. */
export const POD_CLAIM_NAME = "resource.kubernetes.io/pod-claim-name";

/** `missing`: claims that are still to be created from templates. `made`: the names of the created ones, by the pod's name for them. */
interface PodPlan {
  readonly missing: readonly { readonly name: string; readonly template: string }[];
  readonly made: Readonly<Record<string, string>>;
}
export function planPod(pod: Pod, claims: readonly ResourceClaim[]): PodPlan {
  const made: Record<string, string> = {};
  const missing: { name: string; template: string }[] = [];
  for (const { name, resourceClaimTemplateName: template } of pod.spec.resourceClaims ?? []) {
    if (template === undefined) continue;
    const claim = claims.find((c) => isOf(c, pod) && c.metadata.annotations?.[POD_CLAIM_NAME] === name);
    const recorded = pod.status?.resourceClaimStatuses?.find((s) => s.name === name);
    if (claim !== undefined) made[name] = claim.metadata.name;
    // The cache may be late: what the pod's status names was made.
    else if (recorded?.resourceClaimName !== undefined) made[name] = recorded.resourceClaimName;
    else missing.push({ name, template });
  }
  return { missing, made };
}
const isOf = (claim: ResourceClaim, pod: Pod): boolean => controllerOf(claim)?.uid === pod.metadata.uid;

/** Leaves room for a hyphen and five random characters in a name of 63. */
const NAME_MAX = 57;
/** Both names are cut in proportion: otherwise that of a long pod would leave none of the claim's. */
function nameStart(pod: string, claim: string): string {
  const whole = `${pod}-${claim}-`;
  const cut = (name: string): string => name.slice(0, Math.floor((name.length * NAME_MAX) / whole.length));
  return whole.length > NAME_MAX ? `${cut(pod)}-${cut(claim)}` : whole;
}
export function claimFor(pod: Pod, name: string, { spec }: ResourceClaimTemplate) {
  const { labels, annotations } = spec.metadata ?? {};
  const owner = { apiVersion: "v1", kind: "Pod", name: pod.metadata.name, uid: pod.metadata.uid, controller: true };
  return {
    metadata: {
      generateName: nameStart(pod.metadata.name, name),
      ...(labels === undefined ? {} : { labels }),
      annotations: { ...annotations, [POD_CLAIM_NAME]: name },
      ownerReferences: [owner],
    },
    spec: spec.spec,
  };
}

/** The names of all claims of a pod: its own, those of its templates, and that for its extended resources. */
export function claimNames({ spec, status }: Pod): readonly string[] {
  const named = [...(spec.resourceClaims ?? []), ...(status?.resourceClaimStatuses ?? [])].flatMap((one) => one.resourceClaimName ?? []);
  const extended = status?.extendedResourceClaimStatus?.resourceClaimName;
  return extended === undefined ? named : [...named, extended];
}
/** Devices that a pod uses without a reservation: it was given its node by something else than the scheduler. */
export const isUnreserved = ({ status }: ResourceClaim, { metadata: { uid } }: Pod): boolean =>
  status?.allocation !== undefined && !(status.reservedFor ?? []).some((user) => user.uid === uid);

/** A pod that ended, or never will begin, needs its devices no more. */
const needsDevices = (pod: Pod): boolean => !isOver(pod) && !(isBeingDeleted(pod) && !pod.spec.nodeName);

export interface ClaimPlan {
  /** Undefined: it stays as it is. */
  readonly status: ResourceClaim["status"] | undefined;
  readonly dropsFinalizer: boolean;
  /** It was made for a pod that is over. */
  readonly deletes: boolean;
}
/** What becomes of a claim whose pods may be gone. `podWith`: the pod with that uid, if it is there. */
export function planClaim(claim: ResourceClaim, podWith: (name: string, uid: string) => Pod | undefined): ClaimPlan {
  const { reservedFor = [], allocation, ...rest } = claim.status ?? {};
  const users = reservedFor.filter(({ resource, apiGroup = "", name, uid }) => {
    if (resource !== "pods" || apiGroup !== "") return true;
    const pod = podWith(name, uid);
    return pod !== undefined && needsDevices(pod);
  });
  const isFree = users.length === 0;
  const isHeld = claim.metadata.finalizers?.includes(CLAIM_IN_USE) === true;
  const owner = controllerOf(claim);
  const ownerPod = owner?.kind === "Pod" ? podWith(owner.name, owner.uid) : undefined;
  const isUnneeded = ownerPod !== undefined && !needsDevices(ownerPod);
  // Devices stay with a claim until its last user is gone; then it may go to another node.
  const givesBack = allocation !== undefined && isFree && reservedFor.length > 0;
  const isOrphaned = allocation !== undefined && isFree && isBeingDeleted(claim);
  const isChanged = users.length !== reservedFor.length || isOrphaned;
  const { devices: _, ...freed } = rest;
  const status =
    givesBack || isOrphaned ? freed : { ...rest, ...(allocation && { allocation }), ...(isFree ? {} : { reservedFor: users }) };
  return {
    status: isChanged ? status : undefined,
    // The scheduler holds a claim before it writes the devices: that is no reason to let go of it.
    dropsFinalizer: isHeld && isFree && (users.length < reservedFor.length || isBeingDeleted(claim)),
    deletes: isUnneeded && isFree && !isBeingDeleted(claim),
  };
}
