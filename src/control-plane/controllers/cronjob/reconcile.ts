import { type CronJob, type Job, RESOURCES } from "../../../kube/api/index.ts";
import { controllerOf, isAlreadyExists, isConflict, isNamespaceTerminating, isNotFound, keyOf } from "../../../kube/client/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../framework/types.ts";
import { createNamed } from "../shared/create.ts";
import { deleteDependent } from "../shared/delete-dependent.ts";
import { ignoreNotFoundError } from "../shared/gone.ts";
import { indexOwners } from "../shared/indexes.ts";
import { isJsonEqual } from "../shared/same.ts";
import { isOwnedBy, type Plan, plan, started } from "./plan.ts";

export const cronJobRow: ControllerDefinition = {
  name: "cronjob",
  account: "cronjob-controller",
  workers: 5,
  reads: [RESOURCES.cronJobs, RESOURCES.jobs],
  create,
};

const isSameSchedule = ({ spec: a }: CronJob, { spec: b }: CronJob): boolean => a.schedule === b.schedule && a.timeZone === b.timeZone;

async function isCurrent(client: ControllerContext["client"], { metadata }: CronJob): Promise<boolean> {
  const stored = await client.metadata(RESOURCES.cronJobs, metadata.namespace).get(metadata.name).catch(ignoreNotFoundError);
  return stored?.metadata.resourceVersion === metadata.resourceVersion;
}

function create({ informers, client, clock, events }: ControllerContext): RunningController {
  const crons = informers.of<CronJob>(RESOURCES.cronJobs);
  const jobs = indexOwners(informers.of<Job>(RESOURCES.jobs));

  /** By key: when the schedule of one changed. */
  const changed = new Map<string, number>();

  const remove = async (cron: CronJob, job: Job): Promise<void> => {
    try {
      if (await deleteDependent(client.resource(RESOURCES.jobs, job.metadata.namespace), job, "Background"))
        events.event(cron, "Normal", "SuccessfulDelete", `Deleted job ${job.metadata.name}`);
    } catch (error) {
      if (isNotFound(error) || isConflict(error)) return;
      events.event(cron, "Warning", "FailedDelete", `Deleted job: ${(error as Error).message}`);
      throw error;
    }
  };
  /** Returns undefined if the job cannot be created. */
  const make = async (cron: CronJob, due: NonNullable<Plan["create"]>): Promise<Job | undefined> => {
    const target = client.resource<Job>(RESOURCES.jobs, cron.metadata.namespace);
    try {
      const job = await createNamed(target, due.object as { metadata: { name: string } }, cron.metadata.uid);
      events.event(cron, "Normal", "SuccessfulCreate", `Created job ${job.metadata.name}`);
      return job;
    } catch (error) {
      if (isNamespaceTerminating(error)) return undefined;
      if (isAlreadyExists(error)) {
        // The job was created before, but its time was not written to the status.
        const there = await target.get(due.name);
        return isOwnedBy(there, cron) ? there : undefined;
      }
      events.event(cron, "Warning", "FailedCreate", `Error creating job: ${(error as Error).message}`);
      throw error;
    }
  };

  /** Jobs that the status lists but the cache does not show are read from the server, because they may be new. */
  const jobsOf = async (cron: CronJob): Promise<readonly Job[]> => {
    const seen = jobs.lister.by("controller", cron.metadata.uid);
    const uids = new Set(seen.map((j) => j.metadata.uid));
    const missing = (cron.status?.active ?? []).filter((a) => !uids.has(a.uid ?? ""));
    const asked = missing.map((a) => client.resource<Job>(RESOURCES.jobs, cron.metadata.namespace).get(a.name ?? ""));
    const answers = await Promise.all(asked.map((a) => a.catch(ignoreNotFoundError)));
    return [...seen, ...answers.filter((j): j is Job => j !== undefined && missing.some((a) => a.uid === j.metadata.uid))];
  };

  return {
    watches: [
      watching(crons, (cron, { old }) => {
        if (old !== undefined && !isSameSchedule(old, cron)) changed.set(keyOf(cron), clock.wallMs());
        return [keyOf(cron)];
      }),
      watching(jobs, (job) => {
        const owner = controllerOf(job);
        return owner?.kind === "CronJob" ? [`${job.metadata.namespace}/${owner.name}`] : undefined;
      }),
    ],
    reconcile: async (key) => {
      const cron = crons.lister.get(key);
      if (cron === undefined) {
        changed.delete(key);
        return undefined;
      }
      const planned = plan({ cron, jobs: await jobsOf(cron), nowMs: clock.wallMs(), changedMs: changed.get(key) });
      // A stale status may lack a run whose job is already gone. The event of the newer version enqueues the key again.
      if (planned.create !== undefined && !(await isCurrent(client, cron))) return undefined;
      for (const { type, reason, message } of planned.events) events.event(cron, type, reason, message);
      for (const job of [...planned.replace, ...planned.forget]) await remove(cron, job);
      const job = planned.create === undefined ? undefined : await make(cron, planned.create);
      const replaced = new Set(planned.replace.map((j) => j.metadata.uid));
      const left = (planned.status.active ?? []).filter((a) => !replaced.has(a.uid ?? ""));
      const { active: _, ...rest } = planned.status;
      const kept = left.length === 0 ? rest : { ...rest, active: left };
      const status = job === undefined || planned.create === undefined ? kept : started(kept, job, planned.create.scheduledMs);
      if (!isJsonEqual(status, cron.status ?? {})) {
        const target = client.resource<CronJob>(RESOURCES.cronJobs, cron.metadata.namespace);
        await target.updateStatus({ ...cron, status }).catch(ignoreNotFoundError);
      }
      return planned.requeueAfterMs;
    },
  };
}
