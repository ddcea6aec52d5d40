import { dnsSubdomainErrors, isObject, type Json, type JsonObject } from "../../../kube/meta/index.ts";
import { parseStrictYaml } from "../../../kube/schema/index.ts";
import type { RequestInfo } from "../chain/index.ts";
import type { User } from "../resources/index.ts";

export const LEVELS = ["None", "Metadata", "Request", "RequestResponse"] as const;
export type Level = (typeof LEVELS)[number];
export const STAGES = ["RequestReceived", "ResponseStarted", "ResponseComplete", "Panic"] as const;
export type Stage = (typeof STAGES)[number];

interface ResourceRule {
  readonly group: string;
  readonly resources: readonly string[];
  readonly names: readonly string[];
}
interface Rule {
  readonly level: Level;
  readonly users: readonly string[];
  readonly userGroups: readonly string[];
  readonly verbs: readonly string[];
  readonly resources: readonly ResourceRule[];
  readonly namespaces: readonly string[];
  readonly nonResourceURLs: readonly string[];
  readonly omitStages: readonly Stage[];
  readonly omitManagedFields: boolean;
}
export type Policy = readonly Rule[];
export type Verdict = Pick<Rule, "level" | "omitStages" | "omitManagedFields">;
const NOTHING: Verdict = { level: "None", omitStages: [], omitManagedFields: false };

/** A policy that cannot be read; the message says where, and what to write. */
export class AuditPolicyError extends Error {
  override readonly name = "AuditPolicyError";
}

/** What is recorded of a request: the first rule that matches decides. */
export function verdictOn(policy: Policy, user: User, info: RequestInfo): Verdict {
  return policy.find((rule) => matches(rule, user, info)) ?? NOTHING;
}
const allows = (list: readonly string[], value: string): boolean => list.length === 0 || list.includes(value);
function matches(rule: Rule, user: User, info: RequestInfo): boolean {
  if (!allows(rule.users, user.name) || !allows(rule.verbs, info.verb)) return false;
  if (rule.userGroups.length > 0 && !user.groups.some((group) => rule.userGroups.includes(group))) return false;
  if (rule.nonResourceURLs.length > 0) return !info.isResource && rule.nonResourceURLs.some((url) => pathMatches(url, info.path));
  if (rule.resources.length === 0 && rule.namespaces.length === 0) return true;
  if (!info.isResource || !allows(rule.namespaces, info.namespace)) return false;
  return rule.resources.length === 0 || rule.resources.some((resource) => resourceMatches(resource, info));
}
const pathMatches = (pattern: string, path: string): boolean =>
  pattern === "*" || pattern === path || (pattern.endsWith("*") && path.startsWith(pattern.slice(0, -1)));
function resourceMatches({ group, resources, names }: ResourceRule, info: RequestInfo): boolean {
  if (group !== "*" && group !== info.group) return false;
  if (resources.length === 0) return true;
  const whole = info.subresource === "" ? info.resource : `${info.resource}/${info.subresource}`;
  // "pods/*" is all of pods, the resource itself included.
  const patterns = ["*", whole, `${info.resource}/*`, ...(info.subresource === "" ? [] : [`*/${info.subresource}`])];
  const isNamed = resources.some((resource) => patterns.includes(resource));
  return isNamed && (names.length === 0 || names.includes(info.name));
}

const TOP_KEYS = ["kind", "apiVersion", "metadata", "rules", "omitStages", "omitManagedFields"];
const KEYS = ["level", "users", "userGroups", "verbs", "resources", "namespaces", "nonResourceURLs", "omitStages", "omitManagedFields"];
const RESOURCE_KEYS = ["group", "resources", "resourceNames"];
/** A key that is dropped would make its rule match more: `resourceName` would be all names. */
function refuseUnknown(value: JsonObject, keys: readonly string[], at: string): void {
  const unknown = Object.keys(value).find((key) => !keys.includes(key));
  if (unknown !== undefined) throw new AuditPolicyError(`${at}: unknown key ${unknown}; known are ${keys.join(", ")}`);
}

/** An audit.k8s.io/v1 Policy. Throws AuditPolicyError. */
export function parsePolicy(text: string, file: string): Policy {
  let top: Json;
  try {
    top = parseStrictYaml(text);
  } catch (error) {
    throw new AuditPolicyError(`${file}: ${(error as Error).message}`);
  }
  if (!isObject(top) || top["kind"] !== "Policy" || top["apiVersion"] !== "audit.k8s.io/v1")
    throw new AuditPolicyError(`${file}: write apiVersion: audit.k8s.io/v1 and kind: Policy`);
  refuseUnknown(top, TOP_KEYS, file);
  const { rules } = top;
  if (!Array.isArray(rules) || rules.length === 0) throw new AuditPolicyError(`${file}: rules: name at least one rule`);
  const stages = stagesOf(top["omitStages"], `${file}: omitStages`);
  return rules.map((rule, i) => ruleOf(rule, `${file}: rules[${i}]`, stages, top["omitManagedFields"] === true));
}
function ruleOf(value: Json, at: string, stages: readonly Stage[], omitsManagedFields: boolean): Rule {
  if (!isObject(value)) throw new AuditPolicyError(`${at}: write a mapping with a level`);
  refuseUnknown(value, KEYS, at);
  const level = value["level"] as Level;
  if (!LEVELS.includes(level)) throw new AuditPolicyError(`${at}.level: write one of ${LEVELS.join(", ")}`);
  const list = (key: string): readonly string[] => textsOf(value[key], `${at}.${key}`);
  const resources = value["resources"] ?? [];
  if (!Array.isArray(resources)) throw new AuditPolicyError(`${at}.resources: write a list`);
  const own = value["omitManagedFields"];
  const urls = list("nonResourceURLs");
  for (const [i, url] of urls.entries()) checkUrl(url, `${at}.nonResourceURLs[${i}]`);
  if (urls.length > 0 && (resources.length > 0 || list("namespaces").length > 0))
    throw new AuditPolicyError(`${at}.nonResourceURLs: a rule is about resources or about paths: write two rules`);
  return {
    level,
    users: list("users"),
    userGroups: list("userGroups"),
    verbs: list("verbs"),
    namespaces: list("namespaces"),
    nonResourceURLs: urls,
    resources: resources.map((resource, i) => resourceOf(resource, `${at}.resources[${i}]`)),
    omitStages: [...new Set([...stages, ...stagesOf(value["omitStages"], `${at}.omitStages`)])],
    omitManagedFields: typeof own === "boolean" ? own : omitsManagedFields,
  };
}
function resourceOf(value: Json, at: string): ResourceRule {
  if (!isObject(value)) throw new AuditPolicyError(`${at}: write a mapping with group and resources`);
  refuseUnknown(value, RESOURCE_KEYS, at);
  const group = String(value["group"] ?? "");
  if (group !== "" && group !== "*" && dnsSubdomainErrors(group, false).length > 0)
    throw new AuditPolicyError(`${at}.group: ${group} is no group: write it without a version, such as apps, "" or "*"`);
  const resources = textsOf(value["resources"], `${at}.resources`);
  const names = textsOf(value["resourceNames"], `${at}.resourceNames`);
  if (names.length > 0 && resources.length === 0) throw new AuditPolicyError(`${at}.resourceNames: name their resources too`);
  return { group, resources, names };
}
function checkUrl(url: string, at: string): void {
  if (url !== "*" && !url.startsWith("/")) throw new AuditPolicyError(`${at}: begin ${url} with a slash`);
  if (url.slice(0, -1).includes("*")) throw new AuditPolicyError(`${at}: * can only be the last character of ${url}`);
}
function textsOf(value: Json | undefined, at: string): readonly string[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value)) throw new AuditPolicyError(`${at}: write a list`);
  return value.map(String);
}
function stagesOf(value: Json | undefined, at: string): readonly Stage[] {
  const found = textsOf(value, at);
  const wrong = found.find((stage) => !(STAGES as readonly string[]).includes(stage));
  if (wrong !== undefined) throw new AuditPolicyError(`${at}: ${wrong} is none of ${STAGES.join(", ")}`);
  return found as readonly Stage[];
}
