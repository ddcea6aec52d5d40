import { parseCron } from "../../../../kube/meta/index.ts";
import { isTimeZone } from "./time-zone.ts";

/** Validates a CronJob's `spec.schedule`. Returns the parse error, or undefined if it is valid. */
export function validateCronSchedule(schedule: string): string | undefined {
  const parsed = parseCron(schedule, isTimeZone);
  return parsed.kind === "invalid" ? parsed.message : undefined;
}
