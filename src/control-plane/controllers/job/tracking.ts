import type { Job, JobCondition } from "../../../kube/api/index.ts";

/** Finalizer by which a finished pod is counted before it may go. */
export const TRACKING = "batch.kubernetes.io/job-tracking";
export const INDEX = "batch.kubernetes.io/job-completion-index";
export const INDEX_FAILURES = "batch.kubernetes.io/job-index-failure-count";
/** Failures of the index that its policy ignores: they only make the next pod wait longer. */
export const INDEX_IGNORED = "batch.kubernetes.io/job-index-ignored-failure-count";
/** Kubernetes' own value of managedBy. */
export const MANAGER = "kubernetes.io/job-controller";
export const finishedCondition = (job: Job): JobCondition | undefined =>
  job.status?.conditions?.find((c) => (c.type === "Complete" || c.type === "Failed") && c.status === "True");
