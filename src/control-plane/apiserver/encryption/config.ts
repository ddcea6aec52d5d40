import { isObject, type Json, type JsonObject, parseDuration } from "../../../kube/meta/index.ts";
import { parseStrictYaml } from "../../../kube/schema/index.ts";
import { CALL_MS } from "./limits.ts";

export interface NamedKey {
  readonly name: string;
  readonly secret: Buffer;
}
export type Provider =
  | { readonly kind: "identity" }
  | { readonly kind: "aesgcm" | "aescbc" | "secretbox"; readonly keys: readonly NamedKey[] }
  | { readonly kind: "kms"; readonly name: string; readonly socketPath: string; readonly timeoutMs: number };

/** "*" stands for any. */
export interface GroupResource {
  readonly group: string;
  readonly resource: string;
}
export interface Rule {
  readonly resources: readonly GroupResource[];
  /** The first one writes. */
  readonly providers: readonly Provider[];
}

/** A configuration that cannot be used; the message says where, and what to write. It never has a key's text. */
export class EncryptionConfigError extends Error {
  override readonly name = "EncryptionConfigError";
}
const refuse = (at: string, what: string): never => {
  throw new EncryptionConfigError(`${at}: ${what}`);
};

const API = "apiserver.config.k8s.io/v1";
const KIND = "EncryptionConfiguration";
const KEY_BYTES = { aesgcm: [16, 24, 32], aescbc: [16, 24, 32], secretbox: [32] } as const;
const PROVIDERS = ["identity", "aesgcm", "aescbc", "secretbox", "kms"] as const;
const NANOSECONDS_IN_MS = 1_000_000n;

/** An EncryptionConfiguration. Throws EncryptionConfigError. */
export function parseEncryption(text: string, file: string): readonly Rule[] {
  let top: Json;
  try {
    top = parseStrictYaml(text);
  } catch (error) {
    return refuse(file, (error as Error).message);
  }
  if (!isObject(top) || top["kind"] !== KIND || top["apiVersion"] !== API)
    return refuse(file, `write apiVersion: ${API} and kind: ${KIND}`);
  onlyKeys(top, ["apiVersion", "kind", "resources"], file);
  const names = new Set<string>();
  const rules = listOf(top["resources"], `${file}: resources`, "a rule: what is encrypted, and how").map((rule, i) =>
    ruleOf(rule, `${file}: resources[${i}]`, names),
  );
  refuseMasked(rules, file);
  return rules;
}

function ruleOf(value: Json, at: string, kmsNames: Set<string>): Rule {
  const rule = mappingOf(value, at, ["resources", "providers"]);
  const resources = listOf(rule["resources"], `${at}.resources`, "a resource, such as secrets").map((resource, i) =>
    resourceOf(resource, `${at}.resources[${i}]`),
  );
  refuseOverlap(resources, `${at}.resources`);
  const providers = listOf(rule["providers"], `${at}.providers`, `a provider: ${PROVIDERS.join(", ")}`).map((provider, i) =>
    providerOf(provider, `${at}.providers[${i}]`, kmsNames),
  );
  return { resources, providers };
}

// ---------------------------------------------------------------- resources

/** Kept by Kubernetes' apiservers beside the resources: they have no API. */
const INTERNAL = new Set(["apiserveripinfo", "serviceipallocations", "servicenodeportallocations"]);

function resourceOf(value: Json, at: string): GroupResource {
  if (typeof value !== "string" || value === "") return refuse(at, "write a resource, such as secrets or deployments.apps");
  const dot = value.indexOf(".");
  const resource = dot < 0 ? value : value.slice(0, dot);
  const group = dot < 0 ? "" : value.slice(dot + 1);
  if (value !== value.toLowerCase()) return refuse(at, `${value}: write it in lower case, as kubectl api-resources does`);
  if (value === "*") return refuse(at, "* is not clear: write *.* for all resources, or *. for those of the core group");
  if (INTERNAL.has(value)) return refuse(at, `${value} has no API and cannot be named; *. and *.* include it`);
  if (group === "events.k8s.io") return refuse(at, `${value}: events are stored in the core group: write events`);
  if (group === "extensions") return refuse(at, `${value}: the group extensions is gone: write the group that has the resource today`);
  if (group === "*" && resource !== "*") return refuse(at, `${value}: one resource of all groups cannot be named: write its group, or *.*`);
  return { group, resource };
}
const isAny = ({ group, resource }: GroupResource): boolean => group === "*" && resource === "*";
export const nameOf = ({ group, resource }: GroupResource): string =>
  group !== "" ? `${resource}.${group}` : resource === "*" ? "*." : resource;

/** Refuses a list in which one name includes another. */
function refuseOverlap(resources: readonly GroupResource[], at: string): void {
  for (const [i, one] of resources.entries())
    for (const other of resources.slice(i + 1)) {
      if (nameOf(one) === nameOf(other)) refuse(at, `${nameOf(one)} stands there twice: remove one`);
      const isWithin = one.group === other.group && (one.resource === "*" || other.resource === "*");
      if (isAny(one) || isAny(other) || isWithin)
        refuse(at, `${nameOf(one)} and ${nameOf(other)} overlap: give the narrower one a rule of its own, before this one`);
    }
}
/** The first rule that fits counts, so a rule after a wider one would never be used. */
function refuseMasked(rules: readonly Rule[], file: string): void {
  const wide: GroupResource[] = [];
  for (const [i, { resources }] of rules.entries())
    for (const [j, resource] of resources.entries()) {
      const earlier = wide.find((one) => isAny(one) || one.group === resource.group);
      if (earlier !== undefined)
        refuse(
          `${file}: resources[${i}].resources[${j}]`,
          `${nameOf(resource)} is in ${nameOf(earlier)} of an earlier rule: move this rule before that one`,
        );
      if (resource.resource === "*") wide.push(resource);
    }
}

// ---------------------------------------------------------------- providers

function providerOf(value: Json, at: string, kmsNames: Set<string>): Provider {
  const provider = mappingOf(value, at, PROVIDERS);
  const kinds = PROVIDERS.filter((kind) => provider[kind] !== undefined);
  const [kind, another] = kinds;
  if (kind === undefined) return refuse(at, `write one of ${PROVIDERS.join(", ")}; identity is written identity: {}`);
  if (another !== undefined) return refuse(at, `${kind} and ${another} are two providers: write each as an item of its own`);
  const inside = `${at}.${kind}`;
  if (kind === "identity") {
    mappingOf(provider[kind] as Json, inside, []);
    return { kind };
  }
  if (kind === "kms") return kmsOf(provider[kind] as Json, inside, kmsNames);
  const { keys } = mappingOf(provider[kind] as Json, inside, ["keys"]);
  return { kind, keys: listOf(keys, `${inside}.keys`, "a key").map((key, i) => keyOf(key, `${inside}.keys[${i}]`, KEY_BYTES[kind])) };
}

function keyOf(value: Json, at: string, bytes: readonly number[]): NamedKey {
  const { name, secret } = mappingOf(value, at, ["name", "secret"]);
  if (typeof name !== "string" || name === "") return refuse(`${at}.name`, "give the key a name; stored values carry it");
  const make = `head -c ${bytes.at(-1)} /dev/urandom | base64`;
  if (typeof secret !== "string" || secret === "") return refuse(`${at}.secret`, `write the key in base64: ${make}`);
  const decoded = Buffer.from(secret, "base64");
  if (decoded.toString("base64") !== secret.replace(/[\r\n]/g, "")) return refuse(`${at}.secret`, `is not base64; a new key: ${make}`);
  if (!bytes.includes(decoded.length))
    return refuse(`${at}.secret`, `has ${decoded.length} bytes instead of ${bytes.join(", ")}; a new key: ${make}`);
  return { name, secret: decoded };
}

function kmsOf(value: Json, at: string, names: Set<string>): Provider {
  const { apiVersion = "v1", name, endpoint, timeout, cachesize } = mappingOf(value, at, KMS_KEYS);
  if (apiVersion !== "v2") return refuse(`${at}.apiVersion`, "write v2; Kubernetes turned v1, which it takes where none is named, off");
  if (typeof name !== "string" || name === "") return refuse(`${at}.name`, "give the provider a name; stored values carry it");
  if (name.includes(":")) return refuse(`${at}.name`, `${name} must not contain ":"`);
  if (names.has(name)) return refuse(`${at}.name`, `${name} is the name of another provider too: each needs its own`);
  names.add(name);
  if (cachesize !== undefined) return refuse(`${at}.cachesize`, "remove it: v2 has no such limit");
  const path = typeof endpoint === "string" ? /^unix:(?:\/\/)?(\/.+)$/.exec(endpoint)?.[1] : undefined;
  if (path === undefined) return refuse(`${at}.endpoint`, "write the plugin's socket, such as unix:///run/kms.sock");
  return { kind: "kms", name, socketPath: path, timeoutMs: timeoutOf(timeout, `${at}.timeout`) };
}
const KMS_KEYS = ["apiVersion", "name", "endpoint", "timeout", "cachesize"] as const;
function timeoutOf(value: Json | undefined, at: string): number {
  if (value === undefined || value === null) return CALL_MS;
  const nanoseconds = typeof value === "string" ? parseDuration(value) : undefined;
  if (nanoseconds === undefined || nanoseconds < NANOSECONDS_IN_MS) return refuse(at, "write a duration above zero, such as 3s");
  return Number(nanoseconds / NANOSECONDS_IN_MS);
}

// ---------------------------------------------------------------- shapes

function mappingOf<K extends string>(value: Json, at: string, keys: readonly K[]): { readonly [key in K]?: Json } {
  const mapping = value === null ? {} : value;
  if (!isObject(mapping)) return refuse(at, keys.length === 0 ? "write {}" : `write a mapping with ${keys.join(", ")}`);
  onlyKeys(mapping, keys, at);
  return mapping as { readonly [key in K]?: Json };
}
function onlyKeys(mapping: JsonObject, keys: readonly string[], at: string): void {
  const unknown = Object.keys(mapping).find((key) => !keys.includes(key));
  if (unknown !== undefined) refuse(at, `unknown key ${unknown}; ${keys.length === 0 ? "it has none" : `known are ${keys.join(", ")}`}`);
}
function listOf(value: Json | undefined, at: string, what: string): readonly Json[] {
  return Array.isArray(value) && value.length > 0 ? value : refuse(at, `name at least one: ${what}`);
}
