// Compares the plan with a plain model of Kubernetes' `mostRecentScheduleTime` and `nextScheduleTimeDuration`, which shares no code with it.
// Tier change: it is too slow for the quick tier.
import * as fc from "fast-check";
import { expect } from "vitest";
import { plan } from "../../../src/control-plane/controllers/cronjob/plan.ts";
import type { CronJob } from "../../../src/kube/api/index.ts";
import { property } from "../../kit/property.ts";
import { stored } from "../../kit/stored.ts";

const [SECOND, MINUTE, HALF_HOUR, HOUR, DAY] = [1_000, 60_000, 1_800_000, 3_600_000, 86_400_000];

/** An undefined field is a star. */
type Field = readonly number[] | undefined;
type Schedule = { readonly everySeconds: number } | Readonly<Record<"minutes" | "hours" | "days" | "months" | "weekdays", Field>>;
interface Case {
  readonly schedule: Schedule;
  readonly zone: string;
  readonly sinceMs: number;
  readonly nowMs: number;
  readonly deadlineSeconds: number | undefined;
  readonly hasRun: boolean;
}

/** Clocks change by an hour at night, at midnight (Santiago, Havana), by half an hour (Lord Howe), or never. */
const ZONES = ["UTC", "Europe/Berlin", "America/New_York", "America/Santiago", "America/Havana", "Australia/Lord_Howe", "Asia/Kolkata"];
const CLOCK_CHANGES = ["03-08", "03-29", "04-05", "09-06", "10-04", "10-25", "11-01"].map((day) => Date.parse(`2026-${day}T00:00:00Z`));
const CLOCKS = new Map(
  ZONES.map((timeZone) => [timeZone, new Intl.DateTimeFormat("sv-SE", { timeZone, dateStyle: "short", timeStyle: "short" })]),
);

/** Reads the zone's wall clock every half hour, which is the finest step by which these zones differ or change. */
function next({ schedule, zone }: Case, afterMs: number): number {
  if ("everySeconds" in schedule) return afterMs - (afterMs % SECOND) + schedule.everySeconds * SECOND;
  const { minutes, hours, days, months, weekdays } = schedule;
  const has = (field: Field, value: number): boolean => field?.includes(value) ?? true;
  for (let block = afterMs - (afterMs % HALF_HOUR); ; block += HALF_HOUR) {
    const wall = new Date(`${CLOCKS.get(zone)?.format(block).replace(" ", "T")}Z`);
    const [byDay, byWeekday] = [has(days, wall.getUTCDate()), has(weekdays, wall.getUTCDay())];
    const isDay = days !== undefined && weekdays !== undefined ? byDay || byWeekday : byDay && byWeekday;
    if (!isDay || !has(months, wall.getUTCMonth() + 1) || !has(hours, wall.getUTCHours())) continue;
    for (let i = 0; i < 30; i++) if (block + i * MINUTE > afterMs && has(minutes, wall.getUTCMinutes() + i)) return block + i * MINUTE;
  }
}
function mostRecent(given: Case, earliestMs: number): { readonly ms: number | undefined; readonly missed: number } {
  const first = next(given, earliestMs);
  const gap = next(given, first) - first;
  const missed = Math.max(0, Math.floor((given.nowMs - first) / gap) + 1);
  if (missed < 2) return { ms: missed === 1 ? first : undefined, missed };
  const times = [];
  for (let t = next(given, first + (missed - 2) * gap); t <= given.nowMs; t = next(given, t)) times.push(t);
  return { ms: times.at(-1), missed };
}
function model(given: Case) {
  const { sinceMs, nowMs, deadlineSeconds } = given;
  const due = mostRecent(given, deadlineSeconds === undefined ? sinceMs : Math.max(sinceMs, nowMs - deadlineSeconds * SECOND));
  const withoutDeadline = mostRecent(given, sinceMs);
  return {
    startsFor: due.ms,
    events: due.ms !== undefined && due.missed > 100 ? ["TooManyMissedTimes"] : [],
    wakesAt: next(given, withoutDeadline.ms ?? (withoutDeadline.missed === 0 ? sinceMs : nowMs)) + 100,
  };
}

function planned({ schedule: s, zone, sinceMs, nowMs, deadlineSeconds, hasRun }: Case) {
  const since = new Date(sinceMs).toISOString();
  const fields = "everySeconds" in s ? ["@every", `${s.everySeconds}s`] : [s.minutes, s.hours, s.days, s.months, s.weekdays];
  const cron = stored<CronJob>({
    metadata: { name: "c", namespace: "ns", uid: "uc", creationTimestamp: hasRun ? "2020-01-01T00:00:00Z" : since },
    spec: {
      schedule: fields.map((field) => `${field ?? "*"}`).join(" "),
      timeZone: zone,
      ...(deadlineSeconds === undefined ? {} : { startingDeadlineSeconds: deadlineSeconds }),
      jobTemplate: { spec: {} },
    },
    status: hasRun ? { lastScheduleTime: since } : {},
  });
  const { create, events, requeueAfterMs = Number.NaN } = plan({ cron, jobs: [], nowMs });
  return { startsFor: create?.scheduledMs, events: events.map(({ reason }) => reason), wakesAt: nowMs + requeueAfterMs };
}

const between = (min: number, max: number) => fc.noBias(fc.integer({ min, max }));
const some = (min: number, max: number) => fc.uniqueArray(between(min, max), { minLength: 1, maxLength: 5 });
const rarely = <T>(values: fc.Arbitrary<T>) => fc.oneof({ arbitrary: fc.constant(undefined), weight: 3 }, values);
const calendars = fc.record({
  minutes: fc.oneof(some(0, 59), fc.constantFrom([0], [0, 15, 30, 45], undefined)),
  hours: fc.oneof(some(0, 23), some(0, 3), fc.constantFrom([7, 8, 9], undefined)),
  days: rarely(some(1, 28)),
  months: rarely(fc.constantFrom([1, 3, 5, 7, 9, 11], [2, 3, 4, 6, 8, 10, 12])),
  weekdays: rarely(some(0, 6)),
});
/** These are downtimes of the controller. A negative one means that the clock was set back. */
const absences = fc.oneof(
  between(-HOUR, 3 * HOUR),
  between(0, 3 * DAY),
  between(0, 24 * DAY),
  between(1, 3_000).map((days) => days * DAY),
);
const cases = (schedules: fc.Arbitrary<Schedule>): fc.Arbitrary<Case> =>
  fc
    .record({
      schedule: schedules,
      zone: fc.constantFrom(...ZONES),
      day: fc.constantFrom(...CLOCK_CHANGES),
      seconds: between((-2 * DAY) / SECOND, DAY / SECOND),
      absenceMs: absences,
      deadlineSeconds: rarely(fc.oneof(between(0, 600), between(0, (3 * DAY) / SECOND))),
      hasRun: fc.boolean(),
    })
    .map(({ day, seconds, absenceMs, ...rest }) => ({
      ...rest,
      sinceMs: day + seconds * SECOND,
      nowMs: day + seconds * SECOND + absenceMs,
    }));
const intervals = fc.record({ everySeconds: between(1, 100_000) });

for (const [name, schedules] of [
  ["a calendar", calendars],
  ["an interval", intervals],
] as const) {
  property([cases(schedules)])(`${name}: the job, the warning and the next check are those of Kubernetes`, (given) => {
    expect(planned(given)).toEqual(model(given));
  });
}

property([cases(calendars)])("no absence is followed by a second job for missed times", (given) => {
  const { startsFor = given.sinceMs } = planned(given);
  expect(planned({ ...given, sinceMs: startsFor, hasRun: true }).startsFor).toBeUndefined();
});

property([cases(calendars)])("after any absence, the job for the next time is started when the controller wakes", (given) => {
  const { wakesAt } = planned(given);
  expect(planned({ ...given, nowMs: wakesAt, deadlineSeconds: undefined }).startsFor).toBe(wakesAt - 100);
});
