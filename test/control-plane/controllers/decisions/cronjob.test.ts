import { type Plan, plan } from "../../../../src/control-plane/controllers/cronjob/plan.ts";
import type { CronJob, Draft, Job } from "../../../../src/kube/api/index.ts";
import { stored } from "../../../kit/stored.ts";
import { decisions, words } from "./table.ts";

interface Given {
  /** Of the day on which it was made at 10:00:30. */
  readonly at: string;
  readonly spec?: Draft<CronJob["spec"]>;
  readonly status?: Draft<NonNullable<CronJob["status"]>>;
  readonly jobs?: readonly Job[];
  readonly isDeleted?: boolean;
  /** When its schedule changed. */
  readonly changed?: string;
}
const on = (time: string): string => `2026-03-01T${time}Z`;
const job = (name: string, end?: "Complete" | "Failed", startTime = on("09:00:00")): Job =>
  stored<Job>({
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name, namespace: "ns", uid: `u-${name}`, creationTimestamp: startTime },
    spec: { selector: {}, template: { spec: { containers: [] } } },
    status: { startTime, ...(end === undefined ? {} : { completionTime: startTime, conditions: [{ type: end, status: "True" }] }) },
  });
const listed = (...names: readonly string[]) => ({ active: names.map((name) => ({ name, uid: `u-${name}` })) });

function decide({ at, spec = {}, status = {}, jobs = [], isDeleted = false, changed }: Given): string {
  const cron = stored<CronJob>({
    metadata: { name: "c", namespace: "ns", uid: "uc", creationTimestamp: on("10:00:30"), ...(isDeleted && { deletionTimestamp: on(at) }) },
    spec: { schedule: "*/5 * * * *", jobTemplate: { spec: {} }, ...spec },
    status,
  });
  const changedMs = changed === undefined ? undefined : Date.parse(on(changed));
  return inWords(plan({ cron, jobs, nowMs: Date.parse(on(at)), changedMs }));
}
const names = (jobs: readonly Job[]): string => jobs.map((j) => j.metadata.name).join(" ");
const inWords = (p: Plan): string =>
  words(
    p.forget.length > 0 && `forget ${names(p.forget)}`,
    p.replace.length > 0 && `end ${names(p.replace)}`,
    p.create !== undefined && `start for ${new Date(p.create.scheduledMs).toISOString().slice(11, 16)}`,
    ...p.events.map((e) => e.reason),
    p.status.active !== undefined && `active ${p.status.active.map((a) => a.name).join(" ")}`,
  );

decisions("cronjob", decide, [
  ["nextScheduleTime", "no time has come yet", { at: "10:04:00" }, "nothing"],
  ["syncCronJob", "a time has come", { at: "10:05:00" }, "start for 10:05"],
  ["mostRecentScheduleTime", "several were missed: the last one counts", { at: "10:22:00" }, "start for 10:20"],
  [
    "mostRecentScheduleTime",
    "more than a hundred were missed",
    { at: "12:00:00", spec: { schedule: "* * * * *" } },
    "start for 12:00; TooManyMissedTimes",
  ],
  ["mostRecentScheduleTime", "only times within the deadline count", { at: "10:08:00", spec: { startingDeadlineSeconds: 60 } }, "nothing"],
  [
    "mostRecentScheduleTime",
    "an uneven schedule has missed its times, and the last is long ago",
    { at: "18:00:00", spec: { schedule: "*/5 10,11,12 * * *" } },
    "nothing",
  ],
  [
    "mostRecentScheduleTime",
    "an uneven schedule has missed its times, and the last has just passed",
    { at: "12:57:00", spec: { schedule: "*/5 10,12 * * *" } },
    "start for 12:55",
  ],
  [
    "formatSchedule",
    "a zone in the schedule counts before the field",
    { at: "10:30:00", spec: { schedule: "CRON_TZ=Asia/Kolkata 0 16 * * *", timeZone: "Europe/Berlin" } },
    "start for 10:30; UnsupportedSchedule",
  ],
  [
    "formatSchedule",
    "a zone in the schedule does not exist",
    { at: "10:30:00", spec: { schedule: "TZ=Nowhere/None * * * * *" } },
    "UnsupportedSchedule; UnparseableSchedule",
  ],
  [
    "syncCronJob",
    "it is suspended, so its schedule is not read",
    { at: "10:05:00", spec: { schedule: "often", suspend: true } },
    "nothing",
  ],
  ["mostRecentScheduleTime", "the schedule has no date", { at: "10:05:00", spec: { schedule: "0 0 31 2 *" } }, "InvalidSchedule"],
  ["syncCronJob", "the time was seen to already", { at: "10:05:01", status: { lastScheduleTime: on("10:05:00") } }, "nothing"],
  [
    "inActiveListByName",
    "its job runs, but its time is not in the status",
    { at: "10:05:01", status: listed("c-29539325"), jobs: [job("c-29539325")] },
    "active c-29539325",
  ],
  ["updateCronJob", "a time before the schedule changed", { at: "10:06:00", changed: "10:05:30" }, "nothing"],
  ["syncCronJob", "it is suspended", { at: "10:05:00", spec: { suspend: true } }, "nothing"],
  ["syncCronJob", "it is being deleted", { at: "10:05:00", isDeleted: true }, "nothing"],
  ["syncCronJob", "its time zone does not exist", { at: "10:05:00", spec: { timeZone: "Nowhere/None" } }, "UnknownTimeZone"],
  ["syncCronJob", "its schedule cannot be read", { at: "10:05:00", spec: { schedule: "often" } }, "UnparseableSchedule"],
  ["syncCronJob", "one runs, and others may", { at: "10:05:00", status: listed("a"), jobs: [job("a")] }, "start for 10:05; active a"],
  [
    "syncCronJob",
    "one runs, and no other may",
    { at: "10:05:00", spec: { concurrencyPolicy: "Forbid" }, status: listed("a"), jobs: [job("a")] },
    "JobAlreadyActive; active a",
  ],
  [
    "syncCronJob",
    "one runs, and the next replaces it",
    { at: "10:05:00", spec: { concurrencyPolicy: "Replace" }, status: listed("a"), jobs: [job("a")] },
    "end a; start for 10:05; active a",
  ],
  ["syncCronJob", "one is done", { at: "10:04:00", status: listed("a"), jobs: [job("a", "Complete")] }, "SawCompletedJob"],
  ["syncCronJob", "one is done that the status did not list", { at: "10:04:00", jobs: [job("a", "Complete")] }, "nothing"],
  ["syncCronJob", "one runs that the status does not list", { at: "10:04:00", jobs: [job("a")] }, "UnexpectedJob"],
  ["syncCronJob", "one is gone", { at: "10:04:00", status: listed("a") }, "MissingJob"],
  [
    "cleanupFinishedJobs",
    "more are done than are kept, the oldest go",
    { at: "10:04:00", spec: { successfulJobsHistoryLimit: 1 }, jobs: [job("a", "Complete", on("09:30:00")), job("b", "Complete")] },
    "forget b",
  ],
  [
    "cleanupFinishedJobs",
    "failed ones have a limit of their own",
    { at: "10:04:00", spec: { successfulJobsHistoryLimit: 0 }, jobs: [job("a", "Failed")] },
    "nothing",
  ],
  [
    "cleanupFinishedJobs",
    "one that goes at once is not reported",
    { at: "10:04:00", spec: { successfulJobsHistoryLimit: 0 }, status: listed("a"), jobs: [job("a", "Complete")] },
    "forget a",
  ],
  [
    "syncCronJob",
    "an earlier release stored a zone that is refused today",
    { at: "10:05:00", spec: { timeZone: "BST", schedule: "5 16 * * *" } },
    "start for 10:05",
  ],
]);
