import { existsSync } from "node:fs";
import { nearest } from "../../lib/base/index.ts";
import { readText } from "../../lib/host/text/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { readAsEarlierReleases } from "./earlier-readings.ts";
import { FORMER_NAMES, keyOfFlag, NESTED_KEYS, PROTECTIONS } from "./file-keys.ts";
import { etcdSettings, flagKind, isTrue, type Note, type ParsedEtcd, type UnknownSetting } from "./flags.ts";
import { DEFAULT_CLUSTER } from "./initial-cluster.ts";
import { DEFAULT_CLIENT } from "./member-config.ts";
import { SECURITY_SECTIONS } from "./tls.ts";

/** A value of the file, with the keys that lead to it. */
interface Entry {
  readonly path: readonly string[];
  readonly value: unknown;
}

const LOADED = "loaded server configuration, other configuration command line flags and environment variables will be ignored";
/** etcd reads YAML 1.1, which has more words for a switch. */
const ON = /^(y|yes|on|true)$/i;
const OFF = /^(n|no|off|false)$/i;

/** etcd's own configuration file. As etcd has it: with a file, flags and variables count for nothing. */
export async function readConfigFile(file: string): Promise<ParsedEtcd> {
  const { text, content, overridden, aliasedPaths } = await parseFile(file);
  const notes: Note[] = [{ level: "info", message: LOADED, fields: { path: file } }];
  const warn = (message: string, fields: Note["fields"]) => notes.push({ level: "warn", message, fields });
  for (const [path] of overridden) warn("duplicate key in the configuration file; the last one counts", { key: path.join(".") });

  const values = new Map<string, string>();
  // A later key replaces an earlier one, which must not drop a protection or the members.
  const strays = overridden.flatMap(([path, value]) =>
    flatten(
      path.map((key) => key.toLowerCase()),
      value,
    ),
  );
  for (const entry of flatten([], content)) {
    const flag = flagAt(entry.path);
    if (flag === undefined) strays.push(entry);
    else if (PROTECTIONS.has(flag)) values.set(flag, mergeProtection(file, entry, { flag, existing: values.get(flag) }));
    else values.set(flag, toFlagValue(flag, entry.value));
  }

  const unknown: UnknownSetting[] = [];
  for (const entry of strays) {
    const key = entry.path.join(".");
    const isTemplate = isInTemplate(entry, aliasedPaths) && !isInMisspeltSection(entry, values);
    const protection = readStray(file, entry, { values, isTemplate });
    if (protection === undefined) {
      if (flagAt(entry.path) === undefined) warn("unknown key in the configuration file", { key });
      const names = isTemplate ? [] : entry.path;
      unknown.push(...names.map((name) => ({ name: name.replaceAll("_", "-"), written: key })));
    } else {
      const { flag, value } = protection;
      values.set(flag, value);
      warn("misplaced key in the configuration file; etcd ignores it, but it takes effect here", { key, as: keyOfFlag(flag) });
    }
  }

  if (values.has("listen-client-urls") && !values.has("advertise-client-urls")) {
    values.set("advertise-client-urls", DEFAULT_CLIENT);
    warn("the configuration file has listen-client-urls but no advertise-client-urls", { advertised: DEFAULT_CLIENT });
  }
  const hasDiscovery = values.has("discovery-srv") || values.has("discovery-endpoints");
  if (hasDiscovery && values.get("initial-cluster") === DEFAULT_CLUSTER) values.delete("initial-cluster");
  const args = [...values].map(([flag, value]) => `--${flag}=${value}`);
  const parsed = etcdSettings(args, {});
  return { settings: parsed.settings, notes: [...notes, ...parsed.notes], unknown, earlierReadings: await readAsEarlierReleases(text) };
}

async function parseFile(file: string) {
  if (!existsSync(file)) throw fileError(file, "no such file", "correct the path in --config-file or ETCD_CONFIG_FILE");
  const { listAliasedPaths, listOverridden, readYaml } = await import("../../lib/base/yaml/index.ts");
  const text = readText(file);
  const withoutEmptyDocument = text.replace(/\n---\s*$/, "\n");
  const read = readYaml(withoutEmptyDocument, { uniqueKeys: false, merge: true, goSyntax: true });
  if (read.kind === "error") throw fileError(file, `line ${read.line}: ${read.message}`, `correct line ${read.line} of ${file}`);
  const content: unknown = read.document.toJS() ?? {};
  if (!isMapping(content)) throw fileError(file, "it is no mapping", "write `name: m1`, one setting a line");
  return { text, content, overridden: listOverridden(read.document), aliasedPaths: listAliasedPaths(read.document) };
}

const fileError = (file: string, why: string, fix: string): OperationError =>
  new OperationError("wrongSettings", `error loading config file ${file}: ${why}`, { fix });
const isMapping = (value: unknown): value is object => typeof value === "object" && value !== null && !Array.isArray(value);
const isSecuritySection = (key: string): boolean => Object.hasOwn(SECURITY_SECTIONS, key);

function flagAt(path: readonly string[]): string | undefined {
  const key = path.join(".");
  return flagKind(key) === undefined ? NESTED_KEYS.get(key) : key;
}

/** Leaves empty values out. Keys are put in lower case, because etcd matches them regardless of case. */
function flatten(path: readonly string[], value: unknown): Entry[] {
  if (isMapping(value) && flagAt(path) === undefined)
    return Object.entries(value).flatMap(([key, inner]) => flatten([...path, key.toLowerCase()], inner));
  const isEmptyStrayList = Array.isArray(value) && value.length === 0 && flagAt(path) === undefined;
  return value === null || value === "" || isEmptyStrayList ? [] : [{ path, value }];
}

/** Lists as flags write them. A bare number where a time is expected counts nanoseconds, since it is Go that reads it. */
function toFlagValue(flag: string, value: unknown): string {
  const text = Array.isArray(value) ? value.join() : typeof value === "object" ? JSON.stringify(value) : String(value);
  if (flagKind(flag) === "bool") return text.replace(ON, "true").replace(OFF, "false");
  return flagKind(flag) === "duration" && /^\d+$/.test(text) && text !== "0" ? `${text}ns` : text;
}

/** A template is a value under an unknown key, such as `x-tls: &tls`, that an alias copies to another place. */
function isInTemplate({ path }: Entry, aliasedPaths: readonly (readonly string[])[]): boolean {
  const [topKey = ""] = path;
  if (isSecuritySection(topKey) || flagAt([topKey]) !== undefined) return false;
  return aliasedPaths.some((aliased) => aliased.every((key, depth) => key.toLowerCase() === path[depth]));
}

/** An anchor on a misspelt section must not hide that its side stays without certificates. */
function isInMisspeltSection({ path: [topKey = ""] }: Entry, values: ReadonlyMap<string, string>): boolean {
  const sections = Object.keys(SECURITY_SECTIONS);
  const sideOf = (key: string) => key.split(/[-_]/)[0];
  const meant = sections.find((section) => sideOf(section) === sideOf(topKey)) ?? nearest(topKey, sections);
  return meant !== undefined && !topKey.startsWith("x-") && !values.has(flagAt([meant, "cert-file"]) ?? "");
}

/** Returns the protection that a stray key sets, if any. A template's key is never refused, because each copy is checked at its own place. */
function readStray(file: string, entry: Entry, { values, isTemplate }: { values: ReadonlyMap<string, string>; isTemplate: boolean }) {
  try {
    const flag = findProtection(file, entry);
    if (flag === undefined) return undefined;
    throwIfWithoutEffect(file, entry.path.join("."), flag, values);
    return { flag, value: mergeProtection(file, entry, { flag, existing: values.get(flag) }) };
  } catch (error) {
    if (isTemplate && error instanceof OperationError) return undefined;
    throw error;
  }
}

/** Returns the security flag that a misplaced key was meant to set. Throws if it is unclear which flag that is. */
function findProtection(file: string, { path, value }: Entry): string | undefined {
  if (OFF.test(String(value))) return undefined;
  const names = path.map((name) => name.replaceAll("_", "-"));
  const written = names.at(-1) ?? "";
  const key = FORMER_NAMES.get(written) ?? written;
  const section = names.findLast(isSecuritySection);
  const flag = flagAt([section ?? "", key]) ?? flagAt([key]);
  // The keys that both sections have name no side, except at the top level, where they are the flags for clients.
  const needsSide = PROTECTIONS.has(flagAt(["peer-transport-security", key]) ?? "") && (flag === undefined || path.length > 1);
  if (section === undefined && needsSide)
    throw fileError(file, `${path.join(".")} is in no security section`, `move it into ${Object.keys(SECURITY_SECTIONS).join(" or ")}`);
  if (section !== undefined && flag === undefined) {
    const keys = Object.keys(SECURITY_SECTIONS[section] ?? {}).join(", ");
    throw fileError(file, `${section} has no key ${written}, which may ask for a protection`, `remove it, or write one of ${keys}`);
  }
  return flag !== undefined && PROTECTIONS.has(flag) ? flag : undefined;
}

/** Certificates are checked only on a side that has certificate files of its own. */
function throwIfWithoutEffect(file: string, key: string, flag: string, values: ReadonlyMap<string, string>): void {
  const [section = ""] = keyOfFlag(flag).split(".");
  const certFlag = flagAt([section, "cert-file"]);
  if (certFlag !== undefined && !values.has(certFlag))
    throw fileError(
      file,
      `${key} asks to check certificates, but ${section} has no cert-file`,
      "add cert-file and key-file there, or remove it",
    );
}

function mergeProtection(file: string, entry: Entry, { flag, existing }: { flag: string; existing: string | undefined }): string {
  const value = toFlagValue(flag, entry.value);
  if (existing === undefined || existing === value || (flagKind(flag) === "bool" && isTrue(value))) return value;
  if (flagKind(flag) === "bool" && value === "false") return existing;
  throw fileError(file, `${entry.path.join(".")} is ${value}, but ${keyOfFlag(flag)} is ${existing}`, "remove one of them");
}
