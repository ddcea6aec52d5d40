import type { ResourceClaim } from "../../../kube/api/index.ts";
import type { PodInfo } from "../cycle/index.ts";
import { areSame, type ClusterEvent, type EventOf } from "./events.ts";

export interface PodDevices {
  /** A text: the pod cannot have them yet. */
  claimsOf(pod: PodInfo): readonly ResourceClaim[] | string;
  /** A DeviceClass stands for this extended resource. */
  isDevice(resource: string): boolean;
}

export function deviceHint(event: ClusterEvent, pod: PodInfo, devices: PodDevices): boolean {
  switch (event.kind) {
    case "claim":
      return claimHelps(event, pod, devices);
    case "updated":
      return (
        !areSame(event.old.status.resourceClaimStatuses, event.pod.status.resourceClaimStatuses) &&
        typeof devices.claimsOf(pod) !== "string"
      );
    case "nodeChanged":
      return event.aspects.has("labels") || event.aspects.has("allocatable");
    default:
      return event.kind === "nodeAdded" || event.kind === "deviceClass" || event.kind === "resourceSlice";
  }
}
/** Devices were given back, or the claim that the pod waits for has changed. */
function claimHelps({ claim, old }: EventOf<"claim">, pod: PodInfo, devices: PodDevices): boolean {
  const claims = devices.claimsOf(pod);
  if (typeof claims === "string") return false;
  if (old?.status?.allocation !== undefined && claim.status?.allocation === undefined) return true;
  if (!claims.some(({ metadata }) => metadata.uid === claim.metadata.uid)) return false;
  return old === undefined || !areSame(old.status, claim.status);
}

/** A DeviceClass stands for a resource that the pod asks for now. A new class is a resource by its own name too. */
export function extendedHint(event: ClusterEvent, { requests: { actual } }: PodInfo): boolean {
  if (event.kind !== "deviceClass") return false;
  const { deviceClass, old } = event;
  const { extendedResourceName = "" } = deviceClass.spec;
  if (old !== undefined && (old.spec.extendedResourceName ?? "") === extendedResourceName) return false;
  const isNew = old === undefined && actual.others.has(`deviceclass.resource.kubernetes.io/${deviceClass.metadata.name}`);
  return isNew || actual.others.has(extendedResourceName);
}
