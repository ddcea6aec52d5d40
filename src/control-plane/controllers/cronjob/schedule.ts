import { type CronSchedule, parseCron } from "../../../kube/meta/index.ts";
import { zoneOffsetMs } from "../../../lib/base/index.ts";

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
/** A schedule without a match in this many years has none, such as February 31. */
const YEARS_MAX = 5;

/** Returns undefined for a schedule that cannot be used. */
export function parseSchedule(spec: string): CronSchedule | undefined {
  const parsed = parseCron(spec.trim(), isZone);
  if (parsed.kind !== "fields") return parsed.kind === "every" ? parsed : undefined;
  // Validation accepts a field that is only a comma. `nextTime` would search every minute of five years for it.
  const { minutes, hours, days, months, weekdays } = parsed;
  return [minutes, hours, days, months, weekdays].some((values) => values.size === 0) ? undefined : parsed;
}

/** Returns the zone of a schedule that begins with `TZ=` or `CRON_TZ=`. The controller's local time is always UTC. */
export function zoneInSchedule(spec: string): string | undefined {
  const zone = /^(?:CRON_)?TZ=(\S*)/.exec(spec.trim())?.[1];
  return zone === "Local" ? "" : zone;
}
export function isZone(name: string): boolean {
  try {
    offsetAt(0, name);
    return true;
  } catch {
    return false;
  }
}

/** Offset from UTC in milliseconds. Throws RangeError for an unknown time zone. */
export const offsetAt = (ms: number, zone: string): number => (zone === "" || zone === "UTC" ? 0 : zoneOffsetMs(ms, zone));

/**
 * The first time after `afterMs`; undefined: never. It follows the zone's wall clock also where that changes at midnight or by half an hour. Kubernetes'
 * cron library misses a time on such days, or takes one that does not match.
 */
export function nextTime(schedule: CronSchedule, afterMs: number, zone: string): number | undefined {
  if (schedule.kind === "every") return Math.floor(afterMs / 1_000) * 1_000 + schedule.ms;
  const endMs = afterMs + YEARS_MAX * 366 * 24 * HOUR_MS;
  let at = Math.floor(afterMs / MINUTE_MS) * MINUTE_MS + MINUTE_MS;
  while (at < endMs) {
    const offset = offsetAt(at, zone);
    const local = new Date(at + offset);
    // Back to universal time: with the offset that holds there.
    const jump = (y: number, m: number, d: number): number => {
      const wall = Date.UTC(y, m, d);
      return Math.max(wall - offsetAt(wall - offset, zone), at + MINUTE_MS);
    };
    const [y, m, d] = [local.getUTCFullYear(), local.getUTCMonth(), local.getUTCDate()];
    if (!schedule.months.has(m + 1)) at = jump(y, m + 1, 1);
    else if (!dayFits(schedule, d, local.getUTCDay())) at = jump(y, m, d + 1);
    else if (!schedule.hours.has(local.getUTCHours())) at += HOUR_MS - ((at + offset) % HOUR_MS);
    else if (!schedule.minutes.has(local.getUTCMinutes())) at += MINUTE_MS;
    else return at;
  }
  return undefined;
}
function dayFits(schedule: CronSchedule & { readonly kind: "fields" }, day: number, weekday: number): boolean {
  const [byDay, byWeekday] = [schedule.days.has(day), schedule.weekdays.has(weekday)];
  return schedule.either ? byDay || byWeekday : byDay && byWeekday;
}
