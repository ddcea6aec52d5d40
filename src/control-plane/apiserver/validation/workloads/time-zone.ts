import { ZONE_NAMES } from "./zone-names.ts";

/**
 * Whether the name is in the IANA database, and the CronJob controller can compute its times. `Temporal` alone cannot tell, because it
 * ignores case and accepts offsets. The list of `Intl` has no links, but adds zones that are newer than the table.
 */
export const isTimeZone = (name: string): boolean =>
  (ZONE_NAMES.has(name) || Intl.supportedValuesOf("timeZone").includes(name)) && isKnownToTemporal(name);

function isKnownToTemporal(timeZone: string): boolean {
  try {
    new Temporal.ZonedDateTime(0n, timeZone);
    return true;
  } catch {
    return false;
  }
}
