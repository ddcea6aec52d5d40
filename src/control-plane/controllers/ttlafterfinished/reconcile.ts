import { type CronJob, type Job, RESOURCES } from "../../../kube/api/index.ts";
import { controllerOf, isNotFound, keyOf } from "../../../kube/client/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../framework/types.ts";
import { findUnrecordedRun } from "../shared/scheduled-jobs.ts";
import { leftMs } from "./plan.ts";

/** Throws finished jobs away when their time has come. */
export const ttlAfterFinishedRow: ControllerDefinition = {
  name: "ttl-after-finished",
  account: "ttl-after-finished-controller",
  workers: 5,
  reads: [RESOURCES.jobs, RESOURCES.cronJobs],
  create,
};

/** A Job that waits for its CronJob's status is checked this often. */
const STATUS_CHECK_MS = 1_000;

function create({ informers, client, clock }: ControllerContext): RunningController {
  const jobs = informers.of<Job>(RESOURCES.jobs);
  const crons = informers.of<CronJob>(RESOURCES.cronJobs);
  const wouldRunAgain = (job: Job): boolean => {
    const cron = crons.lister.named(job.metadata.namespace ?? "", controllerOf(job)?.name ?? "");
    return cron !== undefined && findUnrecordedRun(cron, job, clock.wallMs()) !== undefined;
  };
  return {
    watches: [watching(jobs, (job, { kind }) => (kind === "delete" ? undefined : [keyOf(job)]))],
    reconcile: async (key) => {
      const job = jobs.lister.get(key);
      const left = job === undefined ? undefined : leftMs(job, clock.wallMs());
      if (job === undefined || left === undefined || left > 0) return left;
      if (wouldRunAgain(job)) return STATUS_CHECK_MS;
      const target = client.resource<Job>(RESOURCES.jobs, job.metadata.namespace);
      try {
        // Ask the server, because the cache may be outdated and the job's TTL may have been extended.
        const now = await target.get(job.metadata.name);
        const still = leftMs(now, clock.wallMs());
        if (now.metadata.uid !== job.metadata.uid || still === undefined || still > 0) return still;
        // A later write may have extended the TTL, or begun a deletion with another policy.
        const { name, uid, resourceVersion } = now.metadata;
        await target.delete(name, { propagationPolicy: "Foreground", preconditions: { uid, resourceVersion } });
      } catch (error) {
        if (!isNotFound(error)) throw error;
      }
      return undefined;
    },
  };
}
