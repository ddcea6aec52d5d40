import type { CronJob, Job } from "../../../kube/api/index.ts";
import { controllerOf, msOf } from "../../../kube/client/index.ts";

export const SCHEDULED_ANNOTATION = "batch.kubernetes.io/cronjob-scheduled-timestamp";

export const scheduledJobName = (cron: CronJob, scheduledMs: number): string => `${cron.metadata.name}-${Math.floor(scheduledMs / 60_000)}`;

/**
 * Returns the time for which the CronJob started this Job, if the CronJob's status does not have that time yet. Until it does, only the
 * Job's existence prevents a second run.
 */
export function findUnrecordedRun(cron: CronJob, job: Job, nowMs: number): number | undefined {
  const scheduledMs = msOf(job.metadata.annotations?.[SCHEDULED_ANNOTATION]);
  if (scheduledMs === undefined || scheduledMs > nowMs || controllerOf(job)?.uid !== cron.metadata.uid) return undefined;
  const isUnrecorded = scheduledMs > (msOf(cron.status?.lastScheduleTime) ?? 0);
  return isUnrecorded && job.metadata.name === scheduledJobName(cron, scheduledMs) ? scheduledMs : undefined;
}
