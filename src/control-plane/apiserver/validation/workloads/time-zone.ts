import { ZONE_NAMES } from "./zone-names.ts";

/**
 * Whether the name is in the IANA database, and the CronJob controller can compute its times. `Intl` alone cannot tell: it ignores case,
 * and has aliases of its own, such as BST for Bangladesh. Its list has no links, but adds zones that are newer than the table.
 */
export const isTimeZone = (name: string): boolean =>
  (ZONE_NAMES.has(name) || Intl.supportedValuesOf("timeZone").includes(name)) && isKnownToIntl(name);

function isKnownToIntl(timeZone: string): boolean {
  try {
    new Intl.DateTimeFormat("en", { timeZone });
    return true;
  } catch {
    return false;
  }
}
