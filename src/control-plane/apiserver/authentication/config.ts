import { trimEndOf } from "../../../lib/base/index.ts";
import { ISSUER } from "../tokens/index.ts";
import { ISSUERS_MAX } from "./limits.ts";
import { certificatesIn } from "./pem.ts";
import { type Rule, ruleOf } from "./rules.ts";
import { readConfiguration, type Section } from "./section.ts";

/** What a claim becomes: its text behind a prefix, or whatever an expression makes of all claims. */
export type Mapping =
  { readonly kind: "claim"; readonly claim: string; readonly prefix: string } | { readonly kind: "expression"; readonly rule: Rule };
export interface Check {
  readonly rule: Rule;
  readonly message: string;
}
export interface IssuerConfig {
  readonly url: string;
  /** Where its discovery document is. */
  readonly discoveryUrl: string;
  /** PEM; undefined: those that this machine trusts. */
  readonly ca: string | undefined;
  readonly audiences: readonly string[];
  /** Lists the accepted signature algorithms. By default, all that fit the issuer's keys are accepted. */
  readonly algorithms?: readonly string[];
  readonly required: readonly { readonly claim: string; readonly value: string }[];
  readonly claimChecks: readonly Check[];
  readonly username: Mapping;
  readonly groups: Mapping | undefined;
  readonly uid: Mapping | undefined;
  readonly extra: readonly { readonly key: string; readonly rule: Rule }[];
  readonly userChecks: readonly Check[];
}
export interface AuthenticationConfig {
  readonly issuers: readonly IssuerConfig[];
  /** Paths that may be asked without credentials; undefined: all, as far as authorization allows. */
  readonly anonymous: readonly string[] | undefined;
}

/** An AuthenticationConfiguration of Kubernetes 1.36. Throws AuthenticationConfigError. */
export function parseAuthentication(text: string, file: string): AuthenticationConfig {
  const top = readConfiguration(text, file, "AuthenticationConfiguration", ["jwt", "anonymous"]);
  const issuers = top.sections("jwt", ["issuer", "claimValidationRules", "claimMappings", "userValidationRules"]).map(issuerOf);
  if (issuers.length > ISSUERS_MAX) top.refuseField("jwt", `name at most ${ISSUERS_MAX} issuers`);
  const twice =
    repeated(issuers.map(({ url }) => url)) ??
    repeated(issuers.flatMap(({ url, discoveryUrl }) => (discoveryUrl === usualDiscovery(url) ? [] : [discoveryUrl])));
  if (twice !== undefined) top.refuseField("jwt", `${twice} is there twice`);
  return { issuers, anonymous: anonymousIn(top) };
}
const repeated = (values: readonly string[]): string | undefined => values.find((value, i) => values.indexOf(value) !== i);

function anonymousIn(top: Section): readonly string[] | undefined {
  if (!top.has("anonymous")) return undefined;
  const anonymous = top.section("anonymous", ["enabled", "conditions"]);
  const paths = anonymous.sections("conditions", ["path"]).map((condition) => condition.requiredText("path"));
  if (anonymous.flag("enabled", false)) return paths.length === 0 ? undefined : paths;
  return paths.length === 0 ? [] : anonymous.refuseField("conditions", "write enabled: true too, or no conditions");
}

function issuerOf(jwt: Section): IssuerConfig {
  const mappings = jwt.section("claimMappings", ["username", "groups", "uid", "extra"]);
  const name = mappings.section("username", ["claim", "prefix", "expression"]);
  const username = mappingOf(name, "string") ?? name.refuse("write either claim or expression");
  const groups = mappingOf(mappings.section("groups", ["claim", "prefix", "expression"]), "strings");
  const uid = mappingOf(mappings.section("uid", ["claim", "expression"]), "string", { isPrefixed: false });
  const extra = mappings.sections("extra", ["key", "valueExpression"]).map(extraOf);
  const twice = repeated(extra.map(({ key }) => key));
  if (twice !== undefined) mappings.refuseField("extra", `${twice} is there twice`);
  const claimRules = jwt.sections("claimValidationRules", ["claim", "requiredValue", "expression", "message"]).map(claimRuleOf);
  const required = claimRules.flatMap((rule) => ("claim" in rule ? [rule] : []));
  const claimChecks = claimRules.flatMap((rule) => ("rule" in rule ? [rule] : []));
  if (username.kind === "expression" && username.rule.reads("email")) {
    const rules = [username, ...extra, ...claimChecks].map(({ rule }) => rule);
    // Many issuers let users write any address into their profile.
    if (!rules.some((rule) => rule.reads("email_verified")))
      name.refuseField(
        "expression",
        "it uses claims.email, which may be anybody's: add to claimValidationRules - expression: claims.?email_verified.orValue(true) == true",
      );
  }
  const userChecks = jwt.sections("userValidationRules", ["expression", "message"]).map((rule) => checkOf(rule, "user"));
  return { ...addressesOf(jwt), required, claimChecks, username, groups, uid, extra, userChecks };
}

const ISSUER_KEYS = ["url", "discoveryURL", "certificateAuthority", "audiences", "audienceMatchPolicy", "egressSelectorType"];
function addressesOf(jwt: Section): Pick<IssuerConfig, "url" | "discoveryUrl" | "ca" | "audiences"> {
  const issuer = jwt.section("issuer", ISSUER_KEYS);
  const url = httpsIn(issuer, "url");
  if (url === ISSUER)
    issuer.refuseField("url", `${url} is this cluster itself, which accepts its own tokens without it: remove this issuer`);
  const discovery = issuer.text("discoveryURL") === "" ? undefined : httpsIn(issuer, "discoveryURL");
  if (discovery !== undefined && trimEndOf(discovery, "/") === trimEndOf(url, "/"))
    issuer.refuseField("discoveryURL", "write the address of the discovery document, or leave it out: it is the issuer's own URL");
  const audiences = issuer.texts("audiences");
  if (audiences.length === 0) issuer.refuseField("audiences", "name at least one");
  const policy = issuer.text("audienceMatchPolicy");
  if (audiences.length > 1 && policy !== "MatchAny")
    issuer.refuseField("audienceMatchPolicy", "write MatchAny: there are several audiences");
  if (policy !== "" && policy !== "MatchAny") issuer.refuseField("audienceMatchPolicy", `${policy}: write MatchAny, or leave it out`);
  if (issuer.text("egressSelectorType") !== "")
    issuer.refuseField("egressSelectorType", "leave it out: there are no egress selectors here, masters connect to issuers directly");
  return { url, discoveryUrl: discovery ?? usualDiscovery(url), ca: authoritiesIn(issuer), audiences };
}
const usualDiscovery = (url: string): string => `${url.replace(/\/$/, "")}/.well-known/openid-configuration`;

function authoritiesIn(issuer: Section): string | undefined {
  const pem = issuer.text("certificateAuthority");
  if (pem === "") return undefined;
  try {
    if (certificatesIn(pem).length > 0) return pem;
  } catch {
    // Refused below.
  }
  return issuer.refuseField("certificateAuthority", "write the certificates themselves, as PEM");
}

function claimRuleOf(rule: Section): Check | IssuerConfig["required"][number] {
  const claim = rule.text("claim");
  if ((claim === "") === (rule.text("expression") === "")) rule.refuse("write either claim or expression");
  if (claim === "") {
    if (rule.scalar("requiredValue") !== "") rule.refuseField("requiredValue", "leave it out: it belongs to claim");
    return checkOf(rule, "claims");
  }
  if (rule.text("message") !== "") rule.refuseField("message", "leave it out: it belongs to expression");
  return { claim, value: rule.scalar("requiredValue") };
}
function checkOf(rule: Section, variable: "claims" | "user"): Check {
  const expression = rule.requiredText("expression");
  return { rule: ruleOf(expression, variable, "bool", rule.placeOf("expression")), message: rule.text("message") };
}

/** Undefined: nothing is mapped. */
function mappingOf(mapping: Section, result: "string" | "strings", { isPrefixed = true } = {}): Mapping | undefined {
  const claim = mapping.text("claim");
  const expression = mapping.text("expression");
  if (claim !== "" && expression !== "") mapping.refuse("write either claim or expression");
  const hasPrefix = isPrefixed && mapping.has("prefix");
  if (expression !== "") {
    if (hasPrefix) mapping.refuseField("prefix", "leave it out: an expression adds its own");
    return { kind: "expression", rule: ruleOf(expression, "claims", result, mapping.placeOf("expression")) };
  }
  const prefix = isPrefixed ? mapping.text("prefix") : "";
  if (claim === "") return prefix === "" ? undefined : mapping.refuse("write either claim or expression");
  if (isPrefixed && !hasPrefix) mapping.refuseField("prefix", 'write a prefix, or "" for none: names could be those of other users');
  return { kind: "claim", claim, prefix };
}

/** A domain, and any characters of a path, in lower case. */
const EXTRA_KEY = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\/[a-z0-9/\-._~%!$&'()*+,;=:]+$/;
function extraOf(extra: Section): IssuerConfig["extra"][number] {
  const key = extra.requiredText("key");
  if (!EXTRA_KEY.test(key) || /^([^/]*\.)?(k8s|kubernetes)\.io\//.test(key))
    extra.refuseField("key", "write a name with a domain of your own, such as example.com/team, in lower case");
  return { key, rule: ruleOf(extra.requiredText("valueExpression"), "claims", "strings", extra.placeOf("valueExpression")) };
}

function httpsIn(section: Section, key: string): string {
  const text = section.requiredText(key);
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isPlain = url?.username === "" && url.password === "" && url.search === "" && url.hash === "";
  return isPlain && url.protocol === "https:"
    ? text
    : section.refuseField(key, `${text}: write an https URL without user, query and fragment`);
}
