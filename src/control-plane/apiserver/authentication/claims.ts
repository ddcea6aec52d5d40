import { encodeJson, isObject, type Json, type JsonObject } from "../../../kube/meta/index.ts";
import { userOf } from "../chain/index.ts";
import type { User } from "../resources/index.ts";
import type { Check, IssuerConfig, Mapping } from "./config.ts";
import { SKEW_SECONDS } from "./limits.ts";

export type Judged =
  { readonly kind: "user"; readonly user: User; readonly untilMs: number } | { readonly kind: "refused"; readonly why: string };

/** Why a token is refused. */
class Refusal extends Error {}

/** Why a token is refused for its time or audience, before anything else of it counts; undefined: it is not. */
export function termsFault(claims: JsonObject, config: IssuerConfig, nowMs: number): string | undefined {
  try {
    refuseWrongTime(claims, nowMs);
    refuseOtherAudience(claims, config);
    return undefined;
  } catch (error) {
    if (error instanceof Refusal) return error.message;
    throw error;
  }
}

/** The user that the claims of a verified token stand for. */
export function userFrom(claims: JsonObject, config: IssuerConfig, nowMs: number): Judged {
  const fault = termsFault(claims, config, nowMs);
  if (fault !== undefined) return { kind: "refused", why: `oidc: ${fault}` };
  try {
    const username = usernameIn(claims, config.username);
    const groups = config.groups === undefined ? [] : groupsIn(claims, config.groups);
    const uid = config.uid === undefined ? "" : textOf(claims, config.uid, "uid");
    const extra = extraIn(claims, config);
    for (const rule of config.required) requireValue(rule, claims);
    for (const check of config.claimChecks) enforce(check, claims);
    const told = { username, uid, groups: [...groups], extra: Object.fromEntries([...extra].map(([key, values]) => [key, [...values]])) };
    for (const check of config.userChecks) enforce(check, told);
    return { kind: "user", user: userOf(username, groups, { uid, extra }), untilMs: Number(claims["exp"]) * 1_000 };
  } catch (error) {
    if (error instanceof Refusal) return { kind: "refused", why: `oidc: ${error.message}` };
    throw error;
  }
}

function refuseWrongTime({ exp, nbf }: JsonObject, nowMs: number): void {
  const now = nowMs / 1_000;
  if (typeof exp !== "number" || exp <= now) throw new Refusal("token is expired");
  if (typeof nbf === "number" && nbf > now + SKEW_SECONDS) throw new Refusal("token is not valid yet");
}
function refuseOtherAudience({ aud }: JsonObject, { audiences }: IssuerConfig): void {
  const found = Array.isArray(aud) ? aud : [aud];
  if (!found.some((one) => typeof one === "string" && audiences.includes(one)))
    throw new Refusal(`expected audience in ${encodeJson(audiences)} got ${encodeJson(found)}`);
}
function enforce({ rule, message }: Check, value: JsonObject): void {
  if (resultOf(rule, value) !== true)
    throw new Refusal(`validation expression '${rule.text}' failed${message === "" ? "" : `: ${message}`}`);
}
function requireValue({ claim, value }: IssuerConfig["required"][number], claims: JsonObject): void {
  if (!Object.hasOwn(claims, claim)) throw new Refusal(`required claim ${claim} not present in ID token`);
  if (textIn(claims[claim], `claim ${claim}`) !== value) throw new Refusal(`required claim ${claim} value does not match`);
}

// ---------------------------------------------------------------- what claims become

function usernameIn(claims: JsonObject, mapping: Mapping): string {
  // Anybody can write the address of another user into a profile: if the issuer says whether it was checked, it must have been.
  if (mapping.kind === "claim" && mapping.claim === "email" && Object.hasOwn(claims, "email_verified")) {
    const verified = claims["email_verified"] ?? false;
    if (typeof verified !== "boolean") throw new Refusal("parse 'email_verified' claim: it is neither true nor false");
    if (!verified) throw new Refusal("email not verified");
  }
  const name = textOf(claims, mapping, "username");
  if (name === "") throw new Refusal("the username is empty");
  return name;
}
function groupsIn(claims: JsonObject, mapping: Mapping): readonly string[] {
  if (mapping.kind === "expression") return textsFrom(mapping.rule, claims, "groups");
  const value = claims[mapping.claim] ?? [];
  return (Array.isArray(value) ? value : [value]).map((group) => `${mapping.prefix}${textIn(group, `groups claim "${mapping.claim}"`)}`);
}
function extraIn(claims: JsonObject, { extra }: IssuerConfig): ReadonlyMap<string, readonly string[]> {
  const all = new Map<string, readonly string[]>();
  const { jti } = claims;
  if (typeof jti === "string" && jti !== "") all.set("authentication.kubernetes.io/credential-id", [`JTI=${jti}`]);
  for (const { key, rule } of extra) {
    const values = textsFrom(rule, claims, `extra ${key}`);
    if (values.length > 0) all.set(key, values);
  }
  return all;
}

function textOf(claims: JsonObject, mapping: Mapping, what: string): string {
  if (mapping.kind === "claim") {
    if (!Object.hasOwn(claims, mapping.claim)) throw new Refusal(`parse ${what} claim "${mapping.claim}": claim not present`);
    const text = textIn(claims[mapping.claim], `${what} claim "${mapping.claim}"`);
    return text === "" ? "" : `${mapping.prefix}${text}`;
  }
  const value = resultOf(mapping.rule, claims);
  if (typeof value !== "string") throw new Refusal(`${what} claim expression must return a string`);
  return value;
}
/** A text alone is a list of one. null and "" count as absent, in a list too. */
function textsFrom(rule: Check["rule"], claims: JsonObject, what: string): readonly string[] {
  const value = resultOf(rule, claims) ?? [];
  const list = Array.isArray(value) ? value : [value];
  if (!list.every((item) => typeof item === "string"))
    throw new Refusal(`${what}: the expression must return a string or a list of strings`);
  return list.filter((item) => item !== "");
}
function resultOf(rule: Check["rule"], value: JsonObject): Json | undefined {
  const outcome = rule.run(value);
  if (outcome.kind === "error") throw new Refusal(`error evaluating "${rule.text}": ${outcome.message}`);
  return outcome.value;
}
/** Numbers and lists are no texts; null is an empty one, as Go decodes it. */
function textIn(value: Json | undefined, what: string): string {
  if (value === null) return "";
  if (typeof value !== "string") throw new Refusal(`parse ${what}: it is ${isObject(value) ? "a mapping" : encodeJson(value)}, no text`);
  return value;
}
