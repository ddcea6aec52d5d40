import { isIP } from "node:net";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { parseHostAndPort } from "../../lib/base/index.ts";
import { parseIp, unmappedBytes } from "../../lib/base/ip/index.ts";
import { CIPHER_SUITES, type TlsVersion } from "../../lib/host/index.ts";
import { REQUEST_BYTES_SETTING_MAX } from "../limits/index.ts";
import { ROLES, type Role, refuseRoles } from "./components.ts";
import { parseDuration } from "./duration.ts";
import { InvalidValue, type JsonSchema, type Scalar, type ValueType } from "./key.ts";
import { isLoopback } from "./loopback.ts";

/** A type with one value. A number or a boolean is read as its usual spelling, unless the type is `literal`. */
const single = <T>(schema: JsonSchema, read: (text: string, file: string) => T | InvalidValue): ValueType<T> => ({
  schema,
  read: (written, file) => {
    if (written === null) return undefined;
    return isList(written) ? new InvalidValue("write one value, no list") : read(String(written), file);
  },
});
/** A list, or one of its values alone. An empty key is refused: in a list of what is allowed it could mean nothing or everything. */
const list = <T>(schema: JsonSchema, read: (texts: readonly string[], file: string) => T | InvalidValue): ValueType<T> => ({
  schema,
  read: (written, from) => {
    if (written === null) return new InvalidValue("write a list of texts, or leave the key out");
    return read((isList(written) ? written : [written]).map(String), from);
  },
});
const isList = (written: Scalar | readonly Scalar[]): written is readonly Scalar[] => Array.isArray(written);
const whole = (texts: readonly string[]): readonly string[] => texts;

/** YAML reads `0010` and `1.10` as numbers. A type of strings gets them as they were written. */
const literal = <T>(type: ValueType<T>): ValueType<T> => ({ ...type, isLiteral: true });
/** A list of values that cannot contain a comma, which therefore separates them as it does in flags. */
const commaList = <T>(schema: JsonSchema, read: (texts: readonly string[]) => T | InvalidValue): ValueType<T> =>
  literal(list(schema, (texts) => read(texts.flatMap((one) => one.split(",").map((value) => value.trim())))));

export const text = literal(single({ type: "string" }, (value) => value));
export const constant = <const T extends string>(expected: T): ValueType<T> =>
  single({ const: expected }, (value) => (value === expected ? expected : new InvalidValue(`${value}: this version reads ${expected}`)));
export const oneOf = <const T extends string>(...choices: readonly T[]): ValueType<T> =>
  single(
    { enum: choices },
    (value) => choices.find((choice) => choice === value) ?? new InvalidValue(`${value}: write ${choices.join(" or ")}`),
  );
/** `fits` replaces the error text for numbers out of bounds. */
export const integer = (bounds: { readonly minimum: number; readonly maximum?: number }, fits?: string): ValueType<number> =>
  single({ type: "integer", ...bounds }, (value) => {
    if (!/^-?\d+$/.test(value) || !Number.isSafeInteger(Number(value))) return new InvalidValue(`${value} is not a whole number`);
    const { minimum, maximum = Number.MAX_SAFE_INTEGER } = bounds;
    if (Number(value) >= minimum && Number(value) <= maximum) return Number(value);
    return new InvalidValue(`${value}: ${fits ?? `write a number from ${minimum}${bounds.maximum === undefined ? "" : ` to ${maximum}`}`}`);
  });
export const positive = single({ type: "number", exclusiveMinimum: 0 }, (value) =>
  /^\d{1,9}(\.\d{1,9})?$/.test(value) && Number(value) > 0 ? Number(value) : new InvalidValue(`${value}: write a number above zero`),
);
export const boolean: ValueType<boolean> = {
  schema: { type: "boolean" },
  read: (written) => (written === null ? undefined : typeof written === "boolean" ? written : new InvalidValue("write true or false")),
};

export const duration = single(
  { type: "string", pattern: "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$" },
  (value) => parseDuration(value) ?? new InvalidValue(`${value} is not a duration such as 100ms, 5s, 10m or 1h`),
);
export const durationUpTo = (maximumMs: number) =>
  single(duration.schema, (value) => {
    const ms = parseDuration(value);
    return ms !== undefined && ms <= maximumMs ? ms : new InvalidValue(`${value} is not a duration from 0s to ${maximumMs / 1_000}s`);
  });
const UNITS_BYTES: Readonly<Record<string, number>> = { "": 1, Ki: 1024, Mi: 1024 ** 2, Gi: 1024 ** 3 };
export const bytes = single({ type: ["string", "integer"], pattern: "^[0-9]+(Ki|Mi|Gi)?$" }, (value) => {
  const match = /^(\d+)(Ki|Mi|Gi|)$/.exec(value);
  return match
    ? Number(match[1]) * (UNITS_BYTES[match[2] as string] as number)
    : new InvalidValue(`${value} is not a size such as 1500000, 512Mi or 2Gi`);
});

export const requestBytes: ValueType<number> = {
  schema: bytes.schema,
  read: (written, from) => {
    const size = bytes.read(written, from);
    const isTooLarge = typeof size === "number" && size > REQUEST_BYTES_SETTING_MAX;
    return isTooLarge
      ? new InvalidValue(`${written}: write at most ${REQUEST_BYTES_SETTING_MAX / 1024 ** 2}Mi, the largest entry of the log`)
      : size;
  },
};

/** Which of the two depends on another key, which checks it. */
export const durationOrNumber = single({ type: ["string", "integer"] }, (value) => value);

const DNS_LABEL = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;
export const MASTER_NAME = "a master needs a `name` of lower-case letters, digits and dashes";
export const masterName = single({ type: "string", pattern: DNS_LABEL.source }, (value) =>
  DNS_LABEL.test(value) ? value : new InvalidValue(`${value}: ${MASTER_NAME}`),
);

/** A relative path begins beside the configuration file, so that the file means the same from every working directory. */
function pathOf(value: string, from: string): string | InvalidValue {
  if (/^~($|[\\/])/.test(value)) return join(homedir(), value.slice(1));
  if (value === "true" || value === "false") return new InvalidValue(`${value} is no path; for a file of that name write ./${value}`);
  return resolve(dirname(from), value);
}
export const file = literal(single({ type: "string" }, pathOf));

/** Accepts a path or `off`. YAML's `false` also means `off`. */
export const folderOrOff = literal(
  single({ type: ["string", "boolean"] }, (value, from) => (value === "off" || value === "false" ? "off" : pathOf(value, from))),
);

const ADDRESS_PATTERN = "^((https?://)?(\\[[0-9a-fA-F:]+\\]|[A-Za-z0-9.-]+):[0-9]{1,5}|unixs?://\\S+)$";
/** As it is written; `withScheme` makes it a URL. */
export const address = single({ type: "string", pattern: ADDRESS_PATTERN }, (value) => {
  if (/^unixs?:\/\/\S+$/.test(value)) return value;
  const match = /^(?:https?:\/\/)?(?:\[[0-9a-fA-F:]+\]|[A-Za-z0-9.-]+):(\d{1,5})$/.exec(value);
  return match && Number(match[1]) <= 65_535 ? value : new InvalidValue(`${value} is not host:port`);
});
export const withScheme = (at: string, scheme: "http" | "https"): string => (/^\w+:\/\//.test(at) ? at : `${scheme}://${at}`);
export const httpsAddress = single({ type: "string", pattern: ADDRESS_PATTERN }, (value, from) => {
  const at = address.read(value, from);
  return typeof at === "string" ? withScheme(at, "https") : (at ?? new InvalidValue("write host:port"));
});

/** In plain text, so on this machine alone. */
export const loopbackAddress = single({ type: "string", pattern: `^off$|${ADDRESS_PATTERN}` }, (value, from) => {
  if (value === "off") return value;
  const at = address.read(value, from);
  if (typeof at !== "string") return at ?? new InvalidValue("write host:port");
  const url = withScheme(at, "http");
  return isLoopback(parseHostAndPort(url).host) && url.startsWith("http:")
    ? url
    : new InvalidValue(`${value}: write a port of this machine, such as 127.0.0.1:6480, or off`);
});

const TEXTS = { type: ["array", "string"], items: { type: "string" } };
export const texts = commaList(TEXTS, whole);
/** Kubernetes' rules for a quantity are checked together with the other settings of a node. */
export const quantity = literal(single({ type: ["string", "number"] }, (value) => value));
/** Turns texts of the form KEY=VALUE into a mapping. */
export function parsePairs(pairs: readonly string[]): Readonly<Record<string, string>> | InvalidValue {
  const entries = new Map<string, string>();
  for (const pair of pairs) {
    const at = pair.indexOf("=");
    if (at < 1) return new InvalidValue(`${pair}: write KEY=VALUE`);
    if (entries.has(pair.slice(0, at))) return new InvalidValue(`${pair.slice(0, at)} is given twice`);
    entries.set(pair.slice(0, at), pair.slice(at + 1));
  }
  return Object.fromEntries(entries);
}
export const pairs: ValueType<Readonly<Record<string, string>>> = {
  ...literal(list({ type: "object", additionalProperties: { type: ["string", "number", "boolean"] } }, parsePairs)),
  isMapping: true,
};
/** A common name may contain commas. */
export const commonNames = literal(list(TEXTS, whole));
export const someOf = (choices: readonly string[]): ValueType<readonly string[]> =>
  commaList({ ...TEXTS, items: { enum: choices } }, (names) => {
    const unknown = names.find((name) => !choices.includes(name));
    return unknown === undefined ? names : new InvalidValue(`${unknown}: write some of ${choices.join(", ")}`);
  });
function isHost(host: string): boolean {
  const ip = isIP(host) === 0 ? undefined : parseIp(host);
  // A listener on the unspecified address, however it is spelled, would accept connections on every interface.
  if (ip !== undefined) return unmappedBytes(ip).some((byte) => byte !== 0);
  return host.length <= 253 && host.split(".").every((label) => DNS_LABEL.test(label)) && URL.canParse(`https://${host}`);
}
export const hosts = commaList<readonly string[]>(TEXTS, (written) => {
  const names = written.map((name) => name.toLowerCase());
  const wrong = names.find((name) => !isHost(name));
  return wrong === undefined ? names : new InvalidValue(`${wrong}: write a host name or one IP address, without a port`);
});
/** Each as `file`. */
export const files = literal(
  list<readonly string[]>(TEXTS, (written, from) => {
    const paths = written.map((path) => pathOf(path, from));
    return paths.find((path) => path instanceof InvalidValue) ?? (paths as readonly string[]);
  }),
);
/** Names or origins that are allowed besides the usual ones: an empty key adds none. */
const granted = (read: (texts: readonly string[]) => readonly string[]): ValueType<readonly string[]> => {
  const type = commaList(TEXTS, read);
  return { ...type, read: (written, from) => (written === null ? [] : type.read(written, from)) };
};
export const origins = granted(whole);
export const hostNames = granted((names) => names.map((name) => name.toLowerCase()));

export const users = commaList<readonly (number | "*")[]>(
  { type: ["array", "string", "integer"], items: { type: ["integer", "string"] } },
  (names) => {
    const wrong = names.find((name) => name !== "*" && !/^\d{1,10}$/.test(name));
    if (wrong !== undefined) return new InvalidValue(`${wrong}: write a user's number, as \`id -u ${wrong}\` prints it, or "*"`);
    return names.map((name) => (name === "*" ? name : Number(name)));
  },
);

/** In the order in which they start. */
export const roles = commaList<readonly Role[]>({ type: ["array", "string"], items: { enum: ROLES } }, (names) => {
  const why = refuseRoles(names);
  return why === undefined ? ROLES.filter((role) => names.includes(role)) : new InvalidValue(`${names.join(", ") || "none"}: ${why}`);
});

export const tlsVersion = single<TlsVersion>({ type: ["string", "number"], enum: ["1.2", "1.3", 1.2, 1.3] }, (value) =>
  value === "1.2" || value === "1.3" ? `TLSv${value}` : new InvalidValue(`${value}: write 1.2 or 1.3`),
);
export const cipherSuites = commaList(TEXTS, (names) => {
  const unknown = names.find((name) => !CIPHER_SUITES.includes(name));
  return unknown === undefined ? names : new InvalidValue(`${unknown} is not known, write names such as ${CIPHER_SUITES[0]}`);
});
