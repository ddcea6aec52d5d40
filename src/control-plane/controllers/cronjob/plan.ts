import type { CronJob, CronJobStatus, Job } from "../../../kube/api/index.ts";
import { controllerOf, msOf, referenceTo, timeText } from "../../../kube/client/index.ts";
import type { CronSchedule } from "../../../kube/meta/index.ts";
import { maxOf } from "../../../lib/base/index.ts";
import type { PlannedEvent } from "../framework/types.ts";
import { finishedCondition } from "../job/tracking.ts";
import { ownerReference } from "../shared/claim.ts";
import { findUnrecordedRun, SCHEDULED_ANNOTATION, scheduledJobName } from "../shared/scheduled-jobs.ts";
import { isZone, nextTime, offsetAt, parseSchedule, zoneInSchedule } from "./schedule.ts";

interface Observed {
  readonly cron: CronJob;
  /** Its own. */
  readonly jobs: readonly Job[];
  readonly nowMs: number;
  /** When its schedule was last seen to change: no job is started for a time of the new schedule before that. */
  readonly changedMs?: number | undefined;
}
export interface Plan {
  /** The job to create, after those in `replace` are deleted. */
  readonly create: { readonly name: string; readonly scheduledMs: number; readonly object: object } | undefined;
  readonly replace: readonly Job[];
  /** Finished ones beyond the history. */
  readonly forget: readonly Job[];
  readonly status: CronJobStatus;
  readonly events: readonly PlannedEvent[];
  readonly requeueAfterMs: number | undefined;
}
const MANUAL = "https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/";
/** More missed starts than this are worth a warning. */
const MISSED_MAX = 100;
/** Check this much later: a check just before the full minute would find no job due. */
const LATE_MS = 100;

export function plan({ cron, jobs, nowMs, changedMs = 0 }: Observed): Plan {
  const events: PlannedEvent[] = [];
  const forget = [
    ...beyond(jobs, "Complete", cron.spec.successfulJobsHistoryLimit ?? 3),
    ...beyond(jobs, "Failed", cron.spec.failedJobsHistoryLimit ?? 1),
  ];
  const status = { ...statusOf(cron, jobs, new Set(forget), events), ...recordFinishedRuns(cron, jobs, nowMs) };
  const rest: Plan = { create: undefined, replace: [], forget, status, events, requeueAfterMs: undefined };
  if (cron.metadata.deletionTimestamp !== undefined) return rest;
  const times = timesOf(cron, events);
  if (times === undefined) return rest;
  const sinceMs = msOf(cron.status?.lastScheduleTime) ?? msOf(cron.metadata.creationTimestamp) ?? nowMs;
  const deadlineMs = Number(cron.spec.startingDeadlineSeconds ?? Number.POSITIVE_INFINITY) * 1_000;
  const due = lastDue(times, { fromMs: Math.max(sinceMs, nowMs - deadlineMs), nowMs });
  const next = nextDue(times, { fromMs: sinceMs, nowMs });
  if (due.isNever) {
    const why = "time difference between two schedules is less than 1 second";
    events.push({ type: "Warning", reason: "InvalidSchedule", message: `invalid schedule: ${cron.spec.schedule} : ${why}` });
    return rest;
  }
  const waiting: Plan = { ...rest, requeueAfterMs: next === undefined ? undefined : next + LATE_MS - nowMs };
  if (due.ms === undefined || due.ms < changedMs) return waiting;
  if (due.missed > MISSED_MAX) {
    const message = "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew";
    events.push({ type: "Warning", reason: "TooManyMissedTimes", message });
  }
  const name = scheduledJobName(cron, due.ms);
  const active = status.active ?? [];
  if (active.some((a) => a.name === name) || msOf(cron.status?.lastScheduleTime) === due.ms) return waiting;
  if (cron.spec.concurrencyPolicy === "Forbid" && active.length > 0) {
    const message = "Not starting job because prior execution is running and concurrency policy is Forbid";
    events.push({ type: "Normal", reason: "JobAlreadyActive", message });
    return waiting;
  }
  const replaced = new Set(cron.spec.concurrencyPolicy === "Replace" ? active.map((a) => a.uid) : []);
  const create = { name, scheduledMs: due.ms, object: jobOf(cron, name, due.ms) };
  // Until the status has this time, only its job's name prevents a second run.
  const expendable = forget.filter((job) => job.metadata.name !== name);
  return { ...waiting, forget: expendable, create, replace: jobs.filter((j) => replaced.has(j.metadata.uid)) };
}

interface Times {
  readonly schedule: CronSchedule;
  readonly zone: string;
}
/** Returns undefined if the CronJob is suspended or its schedule cannot be used. */
function timesOf({ spec }: CronJob, events: PlannedEvent[]): Times | undefined {
  const warn = (reason: string, message: string): undefined => void events.push({ type: "Warning", reason, message });
  const { timeZone = "" } = spec;
  if (!isZone(timeZone)) return warn("UnknownTimeZone", `invalid timeZone: "${timeZone}": unknown time zone ${timeZone}`);
  if (spec.suspend) return undefined;
  // Validation refuses a zone in a new schedule, but data that was imported from an older cluster may have one.
  const ownZone = zoneInSchedule(spec.schedule);
  if (ownZone !== undefined)
    warn(
      "UnsupportedSchedule",
      `CRON_TZ or TZ used in schedule "${spec.schedule}" is not officially supported, see ${MANUAL} for more details`,
    );
  const schedule = parseSchedule(spec.schedule);
  if (schedule === undefined) return warn("UnparseableSchedule", `unparseable schedule: "${spec.schedule}" : no such schedule`);
  return { schedule, zone: ownZone ?? timeZone };
}

interface Period {
  readonly fromMs: number;
  readonly nowMs: number;
}
/**
 * Finds the latest time in the period as Kubernetes does (`mostRecentScheduleTime`). The gap between the first two times gives an estimate of how
 * many were missed, and only the last one or two such gaps before now are searched. If an uneven schedule has no time there, no job is started.
 */
function lastDue(
  { schedule, zone }: Times,
  { fromMs, nowMs }: Period,
): { readonly ms: number | undefined; readonly missed: number; readonly isNever: boolean } {
  const first = nextTime(schedule, fromMs, zone);
  if (first === undefined) return { ms: undefined, missed: 0, isNever: true };
  if (nowMs < first) return { ms: undefined, missed: 0, isNever: false };
  const second = nextTime(schedule, first, zone);
  if (second === undefined || nowMs < second) return { ms: first, missed: 1, isNever: false };
  const missed = Math.floor((nowMs - first) / (second - first)) + 1;
  const searchMs = first + (missed - 2) * (second - first);
  let last: number | undefined;
  for (let t = nextTime(schedule, searchMs, zone); t !== undefined && t <= nowMs; t = nextTime(schedule, t, zone)) last = t;
  return { ms: last, missed, isNever: false };
}
/** Finds the first time after the period. An `@every` schedule counts its intervals from the period's start, and not from now. */
function nextDue({ schedule, zone }: Times, { fromMs, nowMs }: Period): number | undefined {
  const elapsedMs = Math.max(0, nowMs - fromMs);
  return nextTime(schedule, fromMs + elapsedMs - (schedule.kind === "every" ? elapsedMs % schedule.ms : 0), zone);
}

/** `forgotten`: their end is not reported, because they are deleted at once. */
function statusOf(cron: CronJob, jobs: readonly Job[], forgotten: ReadonlySet<Job>, events: PlannedEvent[]): CronJobStatus {
  const known = new Map(jobs.map((j) => [j.metadata.uid, j]));
  let active = [...(cron.status?.active ?? [])];
  let lastSuccess = cron.status?.lastSuccessfulTime;
  for (const job of jobs) {
    const finished = finishedCondition(job);
    const isListed = active.some((a) => a.uid === job.metadata.uid);
    if (finished === undefined) {
      if (!isListed)
        events.push({
          type: "Warning",
          reason: "UnexpectedJob",
          message: `Saw a job that the controller did not create or forgot: ${job.metadata.name}`,
        });
      continue;
    }
    if (isListed) {
      active = active.filter((a) => a.uid !== job.metadata.uid);
      const message = `Saw completed job: ${job.metadata.name}, condition: ${finished.type}`;
      if (!forgotten.has(job)) events.push({ type: "Normal", reason: "SawCompletedJob", message });
    }
    const done = job.status?.completionTime;
    if (finished.type === "Complete" && done !== undefined && (msOf(done) ?? 0) > (msOf(lastSuccess) ?? 0)) lastSuccess = done;
  }
  for (const { uid, name } of active)
    if (!known.has(uid ?? "")) events.push({ type: "Normal", reason: "MissingJob", message: `Active job went missing: ${name}` });
  active = active.filter((a) => known.has(a.uid ?? ""));
  return {
    ...(active.length === 0 ? {} : { active }),
    ...(cron.status?.lastScheduleTime === undefined ? {} : { lastScheduleTime: cron.status.lastScheduleTime }),
    ...(lastSuccess === undefined ? {} : { lastSuccessfulTime: lastSuccess }),
  };
}
/** The TTL controller keeps a finished Job until its time is in the status, so that time is written even if no run is due any more. */
function recordFinishedRuns(cron: CronJob, jobs: readonly Job[], nowMs: number): Pick<CronJobStatus, "lastScheduleTime"> {
  const times = jobs.flatMap((job) => (finishedCondition(job) && findUnrecordedRun(cron, job, nowMs)) ?? []);
  return times.length === 0 ? {} : { lastScheduleTime: timeText(maxOf(times)) };
}
/** The status after its job was made. */
export const started = (status: CronJobStatus, job: Job, scheduledMs: number): CronJobStatus => ({
  ...status,
  active: [...(status.active ?? []).filter((a) => a.uid !== job.metadata.uid), referenceTo(job)],
  lastScheduleTime: timeText(scheduledMs),
});

function beyond(jobs: readonly Job[], type: "Complete" | "Failed", limit: number): readonly Job[] {
  const begun = (job: Job): number => msOf(job.status?.startTime) ?? msOf(job.metadata.creationTimestamp) ?? 0;
  const finished = jobs.filter((j) => finishedCondition(j)?.type === type && j.metadata.deletionTimestamp === undefined);
  const sorted = [...finished].sort((a, b) => begun(a) - begun(b) || (a.metadata.name < b.metadata.name ? -1 : 1));
  return sorted.slice(0, Math.max(0, sorted.length - limit));
}

function jobOf(cron: CronJob, name: string, scheduledMs: number): object {
  const { metadata, spec } = cron.spec.jobTemplate;
  return {
    metadata: {
      name,
      namespace: cron.metadata.namespace,
      ...(metadata?.labels === undefined ? {} : { labels: metadata.labels }),
      annotations: { ...metadata?.annotations, [SCHEDULED_ANNOTATION]: localText(scheduledMs, cron.spec.timeZone ?? "") },
      ownerReferences: [ownerReference(cron)],
    },
    spec,
  };
}
/** RFC 3339 in the place's own time. */
function localText(ms: number, zone: string): string {
  const offset = Math.round(offsetAt(ms, zone) / 60_000);
  const local = timeText(ms + offset * 60_000);
  if (offset === 0) return local;
  const two = (n: number): string => String(n).padStart(2, "0");
  return `${local.slice(0, -1)}${offset < 0 ? "-" : "+"}${two(Math.floor(Math.abs(offset) / 60))}:${two(Math.abs(offset) % 60)}`;
}
export const isOwnedBy = (job: Job, cron: CronJob): boolean => controllerOf(job)?.uid === cron.metadata.uid;
