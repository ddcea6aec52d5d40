import { type ApiObject, DIFFERENCE_REASON } from "../../../kube/client/index.ts";
import type { ControllerContext } from "../framework/types.ts";

/**
 * In these cases Kubernetes can delete data, fail a Job or stay stuck, and Trimast does not. Each gets a warning event, because a workload
 * that is tested here may be deployed there. docs/compatibility.md lists them.
 */
const MESSAGES = {
  claimReleasedFromPod: (claim: string) =>
    `PersistentVolumeClaim ${claim} is kept. Kubernetes may delete it with its pod, because it corrects a claim's owners only up to the first unhealthy pod`,
  claimReleasedFromSet: (claim: string) =>
    `PersistentVolumeClaim ${claim} is retained. Kubernetes may still delete it with the StatefulSet, because it corrects a claim's owners only up to the first unhealthy pod`,
  claimOfRefusedPod: (claim: string) =>
    `PersistentVolumeClaim ${claim} has no owner until its pod can be created. Kubernetes may delete it with the StatefulSet before then`,
  stoppedPodMatchesFailJob: (pod: string) =>
    `Pod ${pod} matches a FailJob rule, which is not applied because the Job stopped this pod itself. Kubernetes may fail the Job`,
  recreateScaledMidway: (sets: string) =>
    `The Deployment was scaled with the strategy Recreate while the replica sets ${sets} were active. The rollout continues, but Kubernetes may stay stuck`,
  scaledToActiveSet: (set: string) =>
    `The Deployment was scaled to the size of its only active replica set, ${set}. The rollout continues, but Kubernetes may stay stuck`,
};

export interface Difference {
  readonly kind: keyof typeof MESSAGES;
  /** This names the dependents that the message is about. */
  readonly subject: string;
}

export function warnOfDifference({ events }: ControllerContext, workload: ApiObject, { kind, subject }: Difference): void {
  events.event(workload, "Warning", DIFFERENCE_REASON, MESSAGES[kind](subject));
}
