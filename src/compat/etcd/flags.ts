import {
  AUTO_COMPACTION,
  type FlagKind,
  InvalidValue,
  type Keys,
  SERVING,
  type Settings,
  STORE,
  type StoreSettings,
  TLS,
  TLS_CLIENT,
  TLS_PEER,
} from "../../cluster/settings/index.ts";
import { parseDuration } from "../../kube/meta/index.ts";
import { nearest } from "../../lib/base/index.ts";
import type { LogFields } from "../../lib/host/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { ACCEPTED, OBSOLETE, REFUSED } from "./accepted.ts";
import { DISCOVERY } from "./discovery-flags.ts";

type Flags = Readonly<Record<string, FlagKind>>;

/** Flags of settings that are also keys of a cluster's file: the table of keys names them. */
const flagsOf = (keys: Keys): Flags =>
  Object.fromEntries(Object.values(keys).flatMap(({ etcd }) => (etcd?.names ?? []).map((name) => [name, etcd?.form.kind ?? "string"])));

/** etcd's flags that do here what they do there, and Trimast's own --early-suspicion. */
export const SUPPORTED: Flags = {
  ...flagsOf({ ...STORE, ...AUTO_COMPACTION, ...SERVING }),
  ...flagsOf(TLS),
  ...flagsOf(TLS_CLIENT),
  ...flagsOf(TLS_PEER),
  name: "string",
  "data-dir": "string",
  "wal-dir": "string",
  "listen-peer-urls": "string",
  "listen-client-urls": "string",
  "listen-client-http-urls": "string",
  "listen-metrics-urls": "string",
  "initial-advertise-peer-urls": "string",
  "initial-cluster": "string",
  "initial-cluster-state": "string",
  "advertise-client-urls": "string",
  "log-outputs": "string",
  "log-level": "string",
  "log-format": "string",
  "enable-log-rotation": "bool",
  "log-rotation-config-json": "string",
  "force-new-cluster": "bool",
  "config-file": "string",
  "feature-gates": "string",
  "experimental-compact-hash-check-enabled": "bool",
  "compact-hash-check-time": "duration",
  "experimental-compact-hash-check-time": "duration",
  "enable-grpc-gateway": "bool",
  "grpc-keepalive-min-time": "duration",
  "grpc-keepalive-interval": "duration",
  "grpc-keepalive-timeout": "duration",
  "max-concurrent-streams": "number",
  "warning-unary-request-duration": "duration",
  "experimental-warning-unary-request-duration": "duration",
  version: "bool",
  ...DISCOVERY,
  // Flags of etcd 3.4.
  "log-output": "string",
  debug: "bool",
};

export type EtcdSettings = ReadonlyMap<string, string>;
export type Env = Readonly<Record<string, string | undefined>>;
export interface ParsedEtcd {
  readonly settings: EtcdSettings;
  readonly notes: readonly Note[];
  readonly unknown: readonly UnknownSetting[];
  /** The top-level settings that earlier releases found in the same file. It is absent for flags and variables. */
  readonly earlierReadings?: readonly EtcdSettings[];
}
/** A variable or a key of the file that has no effect. */
export interface UnknownSetting {
  /** Its name in the style of a flag. */
  readonly name: string;
  readonly written: string;
}
/** A line for the log. */
export interface Note {
  readonly level: "info" | "warn";
  readonly message: string;
  readonly fields: Readonly<Record<string, string>>;
}

const KINDS: ReadonlyMap<string, FlagKind> = new Map([
  ...Object.entries(SUPPORTED),
  ...Object.entries(ACCEPTED).map(([name, { kind }]) => [name, kind] as const),
  ...Object.keys(REFUSED).map((name) => [name, "string"] as const),
]);
/** Undefined for what is no flag of any release. */
export const flagKind = (name: string): FlagKind | undefined => KINDS.get(name);

/** How Go writes a switch that is on. */
export const isTrue = (value: string | undefined): boolean => /^(1|t|true)$/i.test(value ?? "");
export const listOf = (text = ""): readonly string[] =>
  text
    .split(",")
    .map((item) => item.trim())
    .filter((item) => item !== "");

/** `--flag=value`, `--flag value` and the same with one dash; a switch alone is true. */
export function parseEtcdArgs(args: readonly string[]): Map<string, string> {
  const values = new Map<string, string>();
  for (let i = 0; i < args.length; i++) {
    if (args[i] === "--" && i === args.length - 1) break;
    const match = /^--?([A-Za-z][\w-]*)(?:=([\s\S]*))?$/.exec(args[i] ?? "");
    if (!match) throw new OperationError("etcdFlagUnknown", `'${args[i]}' is not a valid flag`);
    const name = match[1] ?? "";
    if (OBSOLETE.has(name)) {
      values.set(name, match[2] ?? "true");
      continue;
    }
    const kind = knownKind(name);
    if (match[2] !== undefined) values.set(name, match[2]);
    else if (kind === "bool") values.set(name, "true");
    else if (i + 1 < args.length) values.set(name, args[++i] ?? "");
    else throw new OperationError("wrongValue", `flag --${name} needs a value`, { fix: `--${name}=VALUE` });
    values.set(name, readValue(name, kind, values.get(name) ?? ""));
  }
  return values;
}

function knownKind(name: string): FlagKind {
  const kind = flagKind(name);
  if (kind) return kind;
  const near = nearest(name, [...Object.keys(SUPPORTED), ...Object.keys(ACCEPTED)]);
  throw new OperationError("etcdFlagUnknown", `unknown flag --${name}${near ? `, did you mean --${near}?` : ""}`);
}

export function checkKind(name: string, kind: FlagKind, value: string): void {
  const fits = {
    string: true,
    bool: /^(1|0|t|f|true|false|T|F|TRUE|FALSE|True|False)$/.test(value),
    number: /^-?\d+$/.test(value),
    duration: parseDuration(value) !== undefined,
  };
  if (!fits[kind])
    throw new OperationError("wrongValue", `invalid value "${value}" for flag --${name}: it is a ${kind}`, { fix: `--${name}=VALUE` });
}

/** Go also reads numbers such as `+5`, `0x400` and `1_000`. */
function readValue(name: string, kind: FlagKind, text: string): string {
  const digits = text.replaceAll("_", "");
  const value = kind === "number" && /^(\+?\d+|0x[\da-f]+|0o[0-7]+|0b[01]+)$/i.test(digits) ? String(BigInt(digits)) : text;
  checkKind(name, kind, value);
  return value;
}

/** Flags and ETCD_ variables together; the same setting from both is refused, as etcd refuses it. With a configuration file variables count
 *  for nothing. */
export function etcdSettings(args: readonly string[], env: Env): ParsedEtcd {
  const flags = parseEtcdArgs(args);
  const file = flags.get("config-file") || env["ETCD_CONFIG_FILE"];
  if (file) return { settings: new Map([...flags, ["config-file", file]]), notes: [], unknown: [] };
  const unknown: UnknownSetting[] = [];
  const notes: Note[] = [];
  const settings = new Map(flags);
  for (const [variable, value] of Object.entries(env)) {
    if (!variable.startsWith("ETCD_") || IGNORED_VARIABLES.has(variable) || value === undefined || value === "") continue;
    const name = variable.slice(5).toLowerCase().replaceAll("_", "-");
    const kind = flagKind(name);
    if (kind === undefined) {
      unknown.push({ name, written: variable });
      // etcd logs the value too, but that may be a password.
      notes.push({ level: "warn", message: "unrecognized environment variable", fields: { "environment-variable": variable } });
      continue;
    }
    if (flags.has(name)) {
      throw new OperationError(
        "etcdFlagConflict",
        `conflicting environment variable ${variable} is shadowed by the command-line flag --${name} (either unset the environment variable or disable the flag)`,
      );
    }
    settings.set(name, readValue(name, kind, value));
    notes.push({
      level: "info",
      message: "recognized and used environment variable",
      fields: { "variable-name": variable, "variable-value": SECRET_FLAGS.has(name) ? "[redacted]" : value },
    });
  }
  return { settings, notes: [...notes, ...meaningsOf(settings.keys())], unknown };
}
/** The user may be given as NAME:PASSWORD. */
const SECRET_FLAGS: ReadonlySet<string> = new Set(["discovery-password", "discovery-user"]);
const IGNORED_VARIABLES: ReadonlySet<string> = new Set([
  "ETCD_UNSUPPORTED_ARCH",
  "ETCD_VERIFY",
  "ETCD_ENDPOINT",
  // In scripts these name the release to install; neither is the flag --version.
  "ETCD_VER",
  "ETCD_VERSION",
  // These are not flags. `bitnami.ts` reads them.
  "ETCD_ROOT_PASSWORD",
  "ETCD_ROOT_PASSWORD_FILE",
]);

/** What the flags mean here that etcd needs and this store does not. */
const meaningsOf = (names: Iterable<string>): readonly Note[] =>
  [...names].flatMap((name) => {
    if (OBSOLETE.has(name)) return [noEffectNote(`--${name}`, "etcd ignores it too")];
    const means = Object.hasOwn(ACCEPTED, name) ? ACCEPTED[name]?.means : undefined;
    return means === undefined ? [] : [noEffectNote(`--${name}`, means)];
  });

export const noEffectNote = (flag: string, instead: string): Note => ({
  level: "info",
  message: "the setting has no effect here",
  fields: { flag, instead },
});

/** Returns the store's numbers and texts as etcd's flags would set them. */
export const storeFlags = (store: StoreSettings): LogFields =>
  Object.fromEntries(
    Object.entries(STORE).flatMap(([setting, { etcd }]) => {
      const value = store[setting as keyof StoreSettings];
      if (etcd === undefined || typeof value === "object") return [];
      return [[etcd.names[0], typeof value === "number" ? (etcd.form.write?.(value) ?? value) : value]];
    }),
  );

/** The settings of these keys that flags or variables name, and those whose default is another in etcd. */
export function readFlags<K extends Keys>(keys: K, settings: EtcdSettings): Partial<Settings<K>> {
  const values = Object.entries(keys).flatMap(([setting, { etcd }]) => {
    const name = etcd?.names.find((n) => settings.has(n)) ?? etcd?.names[0] ?? "";
    const text = settings.get(name) ?? etcd?.default;
    const value = text === undefined ? undefined : etcd?.form.read(text);
    if (value instanceof InvalidValue) throw new OperationError("wrongValue", value.why, { fix: `--${name} ${value.fix ?? "VALUE"}` });
    return value === undefined ? [] : [[setting, value]];
  });
  return Object.fromEntries(values) as Partial<Settings<K>>;
}
