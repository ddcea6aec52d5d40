import { trimOf } from "../../base/index.ts";

/** Names in lower case. */
export type Fields = Readonly<Record<string, string | string[] | undefined>>;

/** Whole lines. One pass over all of them is several times as fast as one for each name and value. */
const LINES = /^(?:[!#$%&'*+\-.^_`|~0-9a-z]+:[\t\x20-\x7e\x80-\xff]*\r\n)*$/i;
const NAME = /^[!#$%&'*+\-.^_`|~0-9a-z]+$/i;
const VALUE = /^[\t\x20-\x7e\x80-\xff]*$/;
/**
 * Only these may surround a value (RFC 9110, 5.5). `trim()` would also remove the byte 0xA0, and so accept "chunked\xa0" or cut a UTF-8
 * character.
 */
const BLANKS = " \t";
/** If one of these fields comes twice, the first counts, as in Node.js: their values are no lists. */
const SINGLE: ReadonlySet<string> = new Set(
  `age authorization content-length content-type etag expires from host if-modified-since if-unmodified-since last-modified location max-forwards
  proxy-authorization referer retry-after server user-agent`.split(/\s+/),
);

export interface PartedLines {
  /** Those that go on as they are. */
  readonly kept: string;
  readonly apart: readonly (readonly [name: string, value: string])[];
}
/** `lines`: one character a byte, each line with its end. Takes out those with the names of `apart`. undefined: malformed. */
export function partLines(lines: string, apart: Pick<ReadonlySet<string>, "has">): PartedLines | undefined {
  if (!LINES.test(lines)) return undefined;
  const found: (readonly [string, string])[] = [];
  let kept = "";
  let keptTo = 0;
  for (let at = 0; at < lines.length;) {
    const end = lines.indexOf("\r\n", at);
    const colon = lines.indexOf(":", at);
    const name = lines.slice(at, colon).toLowerCase();
    if (apart.has(name)) {
      found.push([name, trimOf(lines.slice(colon + 1, end), BLANKS)]);
      kept += lines.slice(keptTo, at);
      keptTo = end + 2;
    }
    at = end + 2;
  }
  return { kept: keptTo === 0 ? lines : kept + lines.slice(keptTo), apart: found };
}

/** `lines`: those of `partLines`. */
export function readFields(lines: string): Record<string, string | string[]> {
  const fields: Record<string, string | string[]> = {};
  for (let at = 0; at < lines.length;) {
    const end = lines.indexOf("\r\n", at);
    const colon = lines.indexOf(":", at);
    const name = lines.slice(at, colon).toLowerCase();
    const value = trimOf(lines.slice(colon + 1, end), BLANKS);
    at = end + 2;
    const existing = fields[name];
    if (name === "set-cookie") fields[name] = existing === undefined ? [value] : [...existing, value];
    else if (existing === undefined) fields[name] = value;
    else if (!SINGLE.has(name)) fields[name] = `${existing}${name === "cookie" ? ";" : ","} ${value}`;
  }
  return fields;
}

/** Lines with their ends. Throws if a name or value would become another line: routes may ask for any. */
export function writeFields(fields: Fields): string {
  let lines = "";
  for (const name in fields) {
    const value = fields[name];
    if (value === undefined) continue;
    if (typeof value === "string") lines += lineOf(name, value);
    else for (const one of value) lines += lineOf(name, one);
  }
  return lines;
}
function lineOf(name: string, value: string): string {
  if (!NAME.test(name) || !VALUE.test(value)) throw new Error(`HTTP cannot say the header ${JSON.stringify(name)}`);
  return `${name}: ${value}\r\n`;
}

const TARGET = /^[\x21-\x7e\x80-\xff]+$/;
const HOST = /^[\x21-\x7e\x80-\xff]*$/;
/** The beginning of a request. Throws as `writeFields` does. */
export function writeRequestLine({
  method,
  path,
  authority,
}: {
  readonly method: string;
  readonly path: string;
  readonly authority: string;
}): string {
  if (!NAME.test(method) || !TARGET.test(path) || !HOST.test(authority)) throw new Error("HTTP cannot say the path or the host");
  return `${method} ${path} HTTP/1.1\r\nhost: ${authority}\r\n`;
}
