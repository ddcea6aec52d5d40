import type { ApiObject, Pod } from "../../../src/kube/api/index.ts";
import { isActive, isDeleting, outcomeOf } from "./objects.ts";
import { inView, isLiving, type Life, type Past, versionsOf } from "./past.ts";
import { demand, on, type Rule } from "./rule.ts";

const isRunning = (pod: Life<Pod>): boolean => isLiving(pod) && isActive(pod.now);
/** A pod that succeeds only after its deletion began may count as failed. */
const hasCompleted = (pod: Life<Pod>): boolean => versionsOf(pod).some((each) => each.status?.phase === "Succeeded" && !isDeleting(each));
/** A Job stops a pod by removing its finalizer and then deleting it. */
const wasStopped = (pod: Life<Pod>, past: Past): boolean =>
  hasCompleted(pod) &&
  ((!isLiving(pod) && !past.isDeletedOnRequest(pod)) ||
    versionsOf(pod).some((each) => isActive(each) && !each.metadata.finalizers?.length));
const isJustCounted = (pod: Life<Pod>, past: Past): boolean =>
  hasCompleted(pod) && past.isRecent(pod.changes.find(({ object }) => !object.metadata.finalizers?.length)?.atMs);
const indexOf = ({ now }: Life<Pod>): string | undefined => now.metadata.annotations?.["batch.kubernetes.io/job-completion-index"];
const scheduledTimeOf = (job: ApiObject): string | undefined =>
  job.metadata.annotations?.["batch.kubernetes.io/cronjob-scheduled-timestamp"];

export const COUNT_RULES = {
  "ReplicaSet creates no surplus": on("create", "Pod", (pod, past) => {
    const set = past.owner("ReplicaSet", pod);
    if (set === undefined) return undefined;
    const pods = past.owned("Pod", set).filter(isRunning).length;
    const wanted = Math.max(...inView(set).map(({ spec }) => spec.replicas));
    return demand(pods <= wanted, `it is pod ${pods} of ${wanted}`);
  }),

  "ReplicaSet deletes only surplus": on("delete", "Pod", (pod, past) => {
    const set = past.deleter("ReplicaSet", pod);
    if (set === undefined) return undefined;
    const left = past.owned("Pod", set).filter((each) => isRunning(each) || past.isRecent(each.harmedMs)).length;
    const wanted = Math.min(...inView(set).map(({ spec }) => spec.replicas));
    return demand(left >= wanted, `its deletion leaves ${left} pods of ${wanted}`);
  }),

  "Job creates no surplus": on("create", "Pod", (pod, past) => {
    const job = past.owner("Job", pod);
    if (job === undefined) return undefined;
    const pods = past.owned("Pod", job);
    const running = pods.filter(isRunning).length;
    const parallelism = Math.max(...past.recent(job).map(({ spec }) => spec.parallelism ?? 1));
    if (running > parallelism) return demand(false, `${running} pods run, and the parallelism is ${parallelism}`);
    const peers = pods.filter((each) => (isRunning(each) || hasCompleted(each)) && indexOf(each) === indexOf(pod));
    const wanted = indexOf(pod) === undefined ? (job.now.spec.completions ?? parallelism) : 1;
    return demand(peers.length <= wanted, `${peers.length} pods run or have succeeded for ${wanted} completions`, {
      succeededLate: peers.filter((each) => !wasStopped(each, past)).length <= wanted,
      unseenStatus: peers.filter((each) => !isJustCounted(each, past)).length <= wanted,
    });
  }),

  "Job counts each pod once": on("write", "Job", (job, past) => {
    if (!isLiving(job)) return undefined;
    const { succeeded = 0, failed = 0 } = job.now.status ?? {};
    const pods = past.owned("Pod", job);
    const successes = pods.filter(({ now }) => now.status?.phase === "Succeeded").length;
    const failures = pods.filter((pod) => !isRunning(pod) && !hasCompleted(pod)).length;
    const least = outcomeOf(job.now) === "Complete" ? (job.now.spec.completions ?? 1) : (job.before?.status?.succeeded ?? 0);
    const holds = least <= succeeded && succeeded <= successes && failed <= failures;
    return demand(
      holds,
      `it counts ${succeeded} of ${successes} successes (at least ${least} are due), and ${failed} of ${failures} failures`,
    );
  }),

  "CronJob Forbid": on("create", "Job", (job, past) => {
    const cron = past.owner("CronJob", job);
    if (cron?.now.spec.concurrencyPolicy !== "Forbid") return undefined;
    const other = past.owned("Job", cron).find((each) => each !== job && isLiving(each) && outcomeOf(each.now) === undefined);
    return demand(other === undefined, `${other?.now.metadata.name} still runs`);
  }),

  "CronJob starts one Job for a time": on("create", "Job", (job, past) => {
    const cron = past.owner("CronJob", job);
    if (cron === undefined) return undefined;
    const jobs = past.owned("Job", cron).filter(({ now }) => scheduledTimeOf(now) === scheduledTimeOf(job.now)).length;
    return demand(jobs === 1, `it is Job ${jobs} for ${scheduledTimeOf(job.now)}`);
  }),
} satisfies Record<string, Rule>;
