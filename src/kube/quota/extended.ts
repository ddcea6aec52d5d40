import { type Amounts, isObject, type KubeObject, signOf, subtractQuantities, ZERO_QUANTITY } from "../meta/index.ts";
import { specOf, statusOf } from "./objects.ts";
import { usageOf } from "./usage.ts";

const PODS = { group: "", resource: "pods" };

/** Marks the claim that the scheduler makes for a pod's extended resources. */
const EXTENDED_CLAIM = "resource.kubernetes.io/extended-resource-claim";
const BY_CLASS = ".deviceclass.resource.k8s.io/devices";
const OF_CLASS = "requests.deviceclass.resource.kubernetes.io/";

/** What decides how much a claim takes of extended resources. */
export interface ClaimPlace {
  readonly classes: readonly KubeObject[];
  /** The pod that `podOfExtended` names. */
  readonly pod: KubeObject | undefined;
  /** All claims of the namespace. */
  readonly claims: readonly KubeObject[];
}
/** Adds to a claim's usage what it takes of extended resources that DeviceClasses stand for, unless its pod has taken them already. */
export function withExtended(claim: KubeObject, usage: Amounts, { classes, pod, claims }: ClaimPlace): Amounts {
  const podTook: Amounts = pod !== undefined && isMadeFor(pod, claim, claims) ? usageOf(PODS, pod) : new Map();
  const all = new Map(usage);
  for (const deviceClass of classes) {
    const devices = usage.get(`${deviceClass.metadata.name}${BY_CLASS}`);
    const extended = specOf(deviceClass)["extendedResourceName"];
    if (devices === undefined || typeof extended !== "string") continue;
    for (const name of [`${OF_CLASS}${deviceClass.metadata.name}`, `requests.${extended}`]) {
      const left = subtractQuantities(devices, podTook.get(name) ?? ZERO_QUANTITY);
      if (signOf(left) > 0) all.set(name, left);
    }
  }
  return all;
}

const ownerOf = ({ metadata }: KubeObject) => (metadata.ownerReferences ?? []).find((o) => o.controller === true && o.kind === "Pod");
const isExtended = ({ metadata }: KubeObject): boolean => metadata.annotations?.[EXTENDED_CLAIM] === "true";
/** The name of the pod for whose extended resources a claim says that it was made. */
export const podOfExtended = (claim: KubeObject): string | undefined => (isExtended(claim) ? ownerOf(claim)?.name : undefined);
/** Whether it was: of several such claims the pod's status names one, and before that only the first counts. */
function isMadeFor(pod: KubeObject, claim: KubeObject, claims: readonly KubeObject[]): boolean {
  if (ownerOf(claim)?.uid !== pod.metadata.uid) return false;
  const named = statusOf(pod)["extendedResourceClaimStatus"];
  if (isObject(named)) return named["resourceClaimName"] === claim.metadata.name;
  const age = ({ metadata }: KubeObject): string => `${metadata.creationTimestamp ?? "~"} ${metadata.name}`;
  return !claims.some((other) => isExtended(other) && ownerOf(other)?.uid === pod.metadata.uid && age(other) < age(claim));
}
