import { expect, test } from "vitest";
import { stringify } from "yaml";
import { parseAuthentication } from "../../../../src/control-plane/apiserver/authentication/index.ts";
import { selfSigned } from "../../../../src/lib/pki/index.ts";

type Fields = Readonly<Record<string, unknown>>;
const ISSUER = { url: "https://issuer.example.com", audiences: ["trimast"] };
const SUBJECT = { claim: "sub", prefix: "oidc:" };
const JWT = { issuer: ISSUER, claimMappings: { username: SUBJECT } };
const parse = (jwt: Fields, more: Fields = {}) =>
  parseAuthentication(
    stringify({ apiVersion: "apiserver.config.k8s.io/v1", kind: "AuthenticationConfiguration", jwt: [jwt], ...more }),
    "auth.yaml",
  );
const withIssuer = (fields: Fields): Fields => ({ ...JWT, issuer: { ...ISSUER, ...fields } });
const withMappings = (fields: Fields): Fields => ({ ...JWT, claimMappings: { username: SUBJECT, ...fields } });
const withRule = (...claimValidationRules: readonly Fields[]): Fields => ({ ...JWT, claimValidationRules });

test("what is absent has its usual value", () => {
  expect(parse(JWT)).toMatchObject({
    issuers: [{ discoveryUrl: "https://issuer.example.com/.well-known/openid-configuration", ca: undefined, groups: undefined, extra: [] }],
    anonymous: undefined,
  });
});

const VERIFIED = { expression: "claims.?email_verified.orValue(true) == true" };
const EMAIL = { expression: "claims.email" };
test.each<[string, Fields, Fields?]>([
  ["empty mappings, as Go programs write them", withMappings({ groups: {}, uid: {} })],
  ["nulls", withMappings({ groups: null, uid: null, extra: null }), { anonymous: null }],
  [
    "empty lists and texts",
    {
      issuer: { ...ISSUER, discoveryURL: null, certificateAuthority: "", audienceMatchPolicy: "", egressSelectorType: "" },
      claimValidationRules: [],
      claimMappings: {
        username: { claim: "sub", prefix: "", expression: "" },
        groups: { claim: "", expression: "" },
        uid: { claim: "", expression: "" },
        extra: [],
      },
      userValidationRules: null,
    },
  ],
  ["no issuers", {}, { jwt: null }],
  ["v1beta1", JWT, { apiVersion: "apiserver.config.k8s.io/v1beta1" }],
  ["v1alpha1", JWT, { apiVersion: "apiserver.config.k8s.io/v1alpha1" }],
  ["one audience and its policy", withIssuer({ audienceMatchPolicy: "MatchAny" })],
  ["an authority", withIssuer({ certificateAuthority: selfSigned({ commonName: "ca", usages: ["server"] }).certPem })],
  ["a required value without quotes", withRule({ claim: "level", requiredValue: 3 })],
  ["email beside a rule about its check", { ...withMappings({ username: EMAIL }), claimValidationRules: [VERIFIED] }],
  [
    "email and its check in one expression",
    withMappings({ username: { expression: "claims.email_verified ? claims.email : claims.sub" } }),
  ],
  [
    "email, and its check as an extra",
    withMappings({ username: EMAIL, extra: [{ key: "example.com/checked", valueExpression: "string(claims.email_verified)" }] }),
  ],
  ["any path as a key of extra", withMappings({ extra: [{ key: "example.com/a:b/c_d", valueExpression: "'x'" }] })],
])("valid: %s", (_name, jwt, more) => {
  expect(() => parse(jwt, more)).not.toThrow();
});

test.each<[string, Fields, string]>([
  ["an unknown key", { ...JWT, claimMapping: {} }, "jwt[0]: there is no claimMapping"],
  ["an unknown key of a rule", withRule({ claim: "a", value: "b" }), "jwt[0].claimValidationRules[0]: there is no value"],
  ["an unknown key of a mapping", withMappings({ groups: { claims: "a" } }), "jwt[0].claimMappings.groups: there is no claims"],
  ["a number for a text", withIssuer({ url: 1 }), "jwt[0].issuer.url: write a text, in quotes"],

  ["no URL", withIssuer({ url: "" }), "jwt[0].issuer.url: write a text"],
  ["plain text", withIssuer({ url: "http://a.example.com" }), "jwt[0].issuer.url: http://a.example.com: write an https URL"],
  ["a password in the URL", withIssuer({ url: "https://:p@a.example.com" }), "jwt[0].issuer.url: "],
  ["a query", withIssuer({ url: "https://a.example.com?a" }), "jwt[0].issuer.url: "],
  [
    "the cluster itself",
    withIssuer({ url: "https://kubernetes.default.svc.cluster.local" }),
    "jwt[0].issuer.url: https://kubernetes.default.svc.cluster.local is this cluster itself",
  ],
  ["the issuer's URL as its discovery", withIssuer({ discoveryURL: `${ISSUER.url}/` }), "jwt[0].issuer.discoveryURL: write the address"],
  ["no certificate", withIssuer({ certificateAuthority: "ca.crt" }), "jwt[0].issuer.certificateAuthority: write the certificates"],
  ["no audience", withIssuer({ audiences: null }), "jwt[0].issuer.audiences: name at least one"],
  ["audiences without a policy", withIssuer({ audiences: ["a", "b"] }), "jwt[0].issuer.audienceMatchPolicy: write MatchAny"],
  ["another policy", withIssuer({ audienceMatchPolicy: "MatchAll" }), "jwt[0].issuer.audienceMatchPolicy: MatchAll: write MatchAny"],
  ["an egress selector", withIssuer({ egressSelectorType: "cluster" }), "jwt[0].issuer.egressSelectorType: leave it out"],

  ["no username", { issuer: ISSUER }, "jwt[0].claimMappings.username: write either claim or expression"],
  ["a username without a prefix", withMappings({ username: { claim: "sub" } }), "jwt[0].claimMappings.username.prefix: write a prefix"],
  [
    "claim and expression",
    withMappings({ username: { claim: "sub", expression: "claims.sub" } }),
    "jwt[0].claimMappings.username: write either claim or expression",
  ],
  [
    "a prefix beside an expression",
    withMappings({ groups: { expression: "claims.a", prefix: "" } }),
    "jwt[0].claimMappings.groups.prefix: leave it out",
  ],
  ["a prefix of nothing", withMappings({ groups: { prefix: "a:" } }), "jwt[0].claimMappings.groups: write either claim or expression"],
  ["a prefix of a uid", withMappings({ uid: { claim: "a", prefix: "a:" } }), "jwt[0].claimMappings.uid: there is no prefix"],
  ["email without its check", withMappings({ username: EMAIL }), "jwt[0].claimMappings.username.expression: it uses claims.email"],
  [
    "optional email without its check",
    withMappings({ username: { expression: "claims.?email.orValue('')" } }),
    "jwt[0].claimMappings.username.expression: it uses claims.email",
  ],

  ["a rule with claim and expression", withRule({ claim: "a", expression: "true" }), "jwt[0].claimValidationRules[0]: write either"],
  ["a rule without both", withRule({ message: "m" }), "jwt[0].claimValidationRules[0]: write either"],
  ["a message beside a claim", withRule({ claim: "a", message: "m" }), "jwt[0].claimValidationRules[0].message: leave it out"],
  [
    "a value beside an expression",
    withRule({ expression: "true", requiredValue: "a" }),
    "jwt[0].claimValidationRules[0].requiredValue: leave it out",
  ],
  ["a broken expression", withRule({ expression: "claims.", message: "m" }), "jwt[0].claimValidationRules[0].expression: "],
  [
    "a rule that is not true or false",
    withRule({ expression: "claims.a" }),
    "jwt[0].claimValidationRules[0].expression: write an expression",
  ],
  [
    "an expression of another type",
    { ...JWT, userValidationRules: [{ expression: "user.username" }] },
    "jwt[0].userValidationRules[0].expression: write an expression whose value is a bool, not string",
  ],
  [
    "a field that users do not have",
    { ...JWT, userValidationRules: [{ expression: "user.name == 'a'" }] },
    "jwt[0].userValidationRules[0].expression: ",
  ],
  [
    "extra under Kubernetes' own domain",
    withMappings({ extra: [{ key: "kubernetes.io/a", valueExpression: "claims.a" }] }),
    "jwt[0].claimMappings.extra[0].key: write a name with a domain of your own",
  ],
  [
    "extra twice",
    withMappings({ extra: [1, 2].map((n) => ({ key: "example.com/a", valueExpression: `'${n}'` })) }),
    "jwt[0].claimMappings.extra: example.com/a is there twice",
  ],
])("%s is refused, with its place", (_what, jwt, message) => {
  expect(() => parse(jwt)).toThrow(`auth.yaml: ${message}`);
});

test.each<[string, Fields, string]>([
  ["an issuer twice", { jwt: [JWT, JWT] }, "jwt: https://issuer.example.com is there twice"],
  [
    "a discovery document of two issuers",
    { jwt: ["a", "b"].map((name) => withIssuer({ url: `https://${name}.example.com`, discoveryURL: "https://c.example.com/d" })) },
    "jwt: https://c.example.com/d is there twice",
  ],
  ["a text for a truth value", { anonymous: { enabled: "true" } }, "anonymous.enabled: write true or false"],
  [
    "conditions of nothing",
    { anonymous: { enabled: false, conditions: [{ path: "/livez" }] } },
    "anonymous.conditions: write enabled: true",
  ],
])("%s is refused", (_what, fields, message) => {
  expect(() => parse(JWT, fields)).toThrow(`auth.yaml: ${message}`);
});

test("other files are refused, and keys that stand twice", () => {
  expect(() => parseAuthentication("kind: Policy", "auth.yaml")).toThrow("kind: AuthenticationConfiguration");
  expect(() => parseAuthentication("a: [", "auth.yaml")).toThrow("auth.yaml: ");
  const twice = "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\njwt: []\njwt: []";
  expect(() => parseAuthentication(twice, "auth.yaml")).toThrow('auth.yaml: yaml: line 4: key "jwt" already set in map: remove one');
});
