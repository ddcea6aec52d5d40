// This uses Intl, because many builds of Node.js 26 have no Temporal: all that link the system's ICU, such as that of Homebrew.

/** Users choose the names, and each has many spellings, so the cache needs a limit. */
const FORMATS_MAX = 1_000;
const FORMATS = new Map<string, Intl.DateTimeFormat>();
const OFFSET = /GMT(?:([+-])(\d\d):(\d\d)(?::(\d\d))?)?$/;

/** Returns a time zone's offset from UTC at a time, both in milliseconds. Throws RangeError for an unknown zone. */
export function zoneOffsetMs(ms: number, timeZone: string): number {
  let format = FORMATS.get(timeZone);
  if (format === undefined) {
    format = new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
    if (FORMATS.size >= FORMATS_MAX) FORMATS.clear();
    FORMATS.set(timeZone, format);
  }
  const text = format.format(ms);
  const match = OFFSET.exec(text);
  if (match === null) throw new Error(`cannot read the offset of ${timeZone} in "${text}"`);
  const [, sign, hours = 0, minutes = 0, seconds = 0] = match;
  return (sign === "-" ? -1_000 : 1_000) * (Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds));
}
