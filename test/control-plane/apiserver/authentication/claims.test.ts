// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, test } from "vitest";
import { stringify } from "yaml";
import { OidcTokens, parseAuthentication } from "../../../../src/control-plane/apiserver/authentication/index.ts";
import type { Log } from "../../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { TestCa } from "../../../kit/certificates.ts";
import { TestIssuer } from "../../../kit/issuer.ts";

type Fields = Readonly<Record<string, unknown>>;
let ca: TestCa;
let issuer: TestIssuer;
beforeAll(async () => {
  ca = new TestCa("issuers");
  issuer = await TestIssuer.start(ca.issue("issuer", { usages: ["server"] }));
});
afterAll(async () => {
  await issuer?.stop();
  ca?.remove();
});

const log: Log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {}, with: () => log };
/** The user of a token with these claims, or why there is none. */
async function userOf(jwt: Fields, claims: Fields): Promise<unknown> {
  const top = { apiVersion: "apiserver.config.k8s.io/v1", kind: "AuthenticationConfiguration" };
  const from = { url: issuer.url, audiences: ["trimast"], certificateAuthority: ca.ca.certPem };
  const { issuers } = parseAuthentication(stringify({ ...top, jwt: [{ issuer: from, ...jwt }] }), "auth.yaml");
  const judged = await new OidcTokens(issuers, { clock: createNodeClock(), log }).check(issuer.token(claims));
  if (judged?.kind !== "user") return judged?.why;
  const { name, uid, groups, extra } = judged.user;
  return {
    name,
    ...(uid === "" ? {} : { uid }),
    groups: groups.filter((group) => group !== "system:authenticated"),
    ...Object.fromEntries(extra),
  };
}

const EMAIL = { claimMappings: { username: { claim: "email", prefix: "" } } };
const ADDRESS = "ada@example.com";
const named = (mappings: Fields): Fields => ({ claimMappings: { username: { claim: "sub", prefix: "" }, ...mappings } });
const GROUPS = named({ groups: { claim: "roles", prefix: "oidc:" } });
const COMPUTED = named({ groups: { expression: "claims.roles" } });
const UID = named({ uid: { claim: "id" } });
const EXTRA = named({ extra: [{ key: "example.com/team", valueExpression: "claims.team" }] });
const TENANT = { ...named({}), claimValidationRules: [{ claim: "tenant", requiredValue: "one" }] };
const ada = (more: Fields = {}): Fields => ({ name: "ada", groups: [], ...more });

test.each<[string, Fields, Fields, unknown]>([
  ["an address of which nothing more is said", EMAIL, { email: ADDRESS }, { name: ADDRESS, groups: [] }],
  ["an address that was checked", EMAIL, { email: ADDRESS, email_verified: true }, { name: ADDRESS, groups: [] }],
  ["an address that was not checked", EMAIL, { email: ADDRESS, email_verified: false }, "oidc: email not verified"],
  ["null for a check", EMAIL, { email: ADDRESS, email_verified: null }, "oidc: email not verified"],
  ["a text for a check", EMAIL, { email: ADDRESS, email_verified: "true" }, "oidc: parse 'email_verified' claim"],
  ["a number for a check", EMAIL, { email: ADDRESS, email_verified: 1 }, "oidc: parse 'email_verified' claim"],

  ["no name", named({}), {}, 'oidc: parse username claim "sub": claim not present'],
  ["a number for a name", named({}), { sub: 7 }, 'oidc: parse username claim "sub": it is 7, no text'],
  ["a list for a name", named({}), { sub: ["ada"] }, 'oidc: parse username claim "sub": it is ["ada"], no text'],
  ["an empty name", GROUPS, { sub: "" }, "oidc: the username is empty"],
  ["an empty name from an expression", { claimMappings: { username: { expression: "claims.sub" } } }, { sub: "" }, "oidc: the username is"],
  [
    "a number from an expression",
    { claimMappings: { username: { expression: "claims.sub" } } },
    { sub: 7 },
    "oidc: username claim expression",
  ],

  ["no groups", GROUPS, { sub: "ada" }, ada()],
  ["null for groups", GROUPS, { sub: "ada", roles: null }, ada()],
  ["one group", GROUPS, { sub: "ada", roles: "dev" }, ada({ groups: ["oidc:dev"] })],
  ["groups", GROUPS, { sub: "ada", roles: ["dev", "ops"] }, ada({ groups: ["oidc:dev", "oidc:ops"] })],
  ["a number for groups", GROUPS, { sub: "ada", roles: 1 }, 'oidc: parse groups claim "roles": it is 1, no text'],
  ["a number among groups", GROUPS, { sub: "ada", roles: ["dev", 1] }, 'oidc: parse groups claim "roles": it is 1, no text'],
  ["empty groups from an expression", COMPUTED, { sub: "ada", roles: ["", "dev"] }, ada({ groups: ["dev"] })],
  ["null from an expression", COMPUTED, { sub: "ada", roles: null }, ada()],
  [
    "numbers from an expression",
    COMPUTED,
    { sub: "ada", roles: [1] },
    "oidc: groups: the expression must return a string or a list of strings",
  ],
  ["an expression about a claim that is missing", COMPUTED, { sub: "ada" }, 'oidc: error evaluating "claims.roles": no such key: roles'],

  ["a uid", UID, { sub: "ada", id: "7" }, ada({ uid: "7" })],
  ["no uid", UID, { sub: "ada" }, 'oidc: parse uid claim "id": claim not present'],
  ["a number for a uid", UID, { sub: "ada", id: 7 }, 'oidc: parse uid claim "id": it is 7, no text'],
  ["an extra", EXTRA, { sub: "ada", team: ["red", ""] }, ada({ "example.com/team": ["red"] })],
  ["an empty extra", EXTRA, { sub: "ada", team: "" }, ada()],
  ["a token with an id", named({}), { sub: "ada", jti: "t1" }, ada({ "authentication.kubernetes.io/credential-id": ["JTI=t1"] })],

  ["a required value", TENANT, { sub: "ada", tenant: "one" }, ada()],
  ["another value", TENANT, { sub: "ada", tenant: "two" }, "oidc: required claim tenant value does not match"],
  ["no value", TENANT, { sub: "ada" }, "oidc: required claim tenant not present in ID token"],
  ["a list with the value", TENANT, { sub: "ada", tenant: ["one"] }, 'oidc: parse claim tenant: it is ["one"], no text'],
  [
    "a claim whose name is no identifier",
    { ...named({}), claimValidationRules: [{ expression: "claims.tenant__dot__id.a__slash__b == 'one'" }] },
    { sub: "ada", "tenant.id": { "a/b": "one" } },
    ada(),
  ],
])("%s", async (_name, jwt, claims, expected) => {
  const user = await userOf(jwt, claims);
  if (typeof expected === "string") expect(user).toContain(expected);
  else expect(user).toEqual(expected);
});
