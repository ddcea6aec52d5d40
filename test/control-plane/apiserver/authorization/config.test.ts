import { expect, test } from "vitest";
import { stringify } from "yaml";
import { parseAuthorization } from "../../../../src/control-plane/apiserver/index.ts";

type Fields = Readonly<Record<string, unknown>>;
const WEBHOOK = {
  timeout: "3s",
  subjectAccessReviewVersion: "v1",
  matchConditionSubjectAccessReviewVersion: "v1",
  failurePolicy: "Deny",
  connectionInfo: { type: "KubeConfigFile", kubeConfigFile: "/etc/webhook.kubeconfig" },
};
const RBAC = { type: "RBAC", name: "rbac" };
const parse = (authorizers: readonly unknown[], more: Fields = {}) =>
  parseAuthorization(
    stringify({ apiVersion: "apiserver.config.k8s.io/v1", kind: "AuthorizationConfiguration", authorizers, ...more }),
    "authz.yaml",
  );
const withWebhook = (fields: Fields) => parse([{ type: "Webhook", name: "guests", webhook: { ...WEBHOOK, ...fields } }]);

test("what is absent has its usual value", () => {
  expect(withWebhook({})).toEqual([
    {
      kind: "Webhook",
      name: "guests",
      kubeconfig: "/etc/webhook.kubeconfig",
      reviewVersion: "v1",
      timeoutMs: 3_000,
      allowedMs: 300_000,
      refusedMs: 30_000,
      deniesWithoutAnswer: true,
      conditions: [],
    },
  ]);
});

test.each<[string, Fields, Fields]>([
  ["times of zero, as Go programs write them", { authorizedTTL: "0s", unauthorizedTTL: "0s" }, { allowedMs: 300_000, refusedMs: 30_000 }],
  ["other times", { authorizedTTL: "1m30s", unauthorizedTTL: "1s" }, { allowedMs: 90_000, refusedMs: 1_000 }],
  ["no memory", { cacheAuthorizedRequests: false, cacheUnauthorizedRequests: false }, { allowedMs: 0, refusedMs: 0 }],
  ["nulls", { cacheAuthorizedRequests: null, matchConditions: null }, { allowedMs: 300_000, conditions: [] }],
  ["reviews of v1beta1", { subjectAccessReviewVersion: "v1beta1" }, { reviewVersion: "v1beta1" }],
  ["no opinion without an answer", { failurePolicy: "NoOpinion" }, { deniesWithoutAnswer: false }],
  ["conditions without a version", { matchConditionSubjectAccessReviewVersion: "", matchConditions: [] }, { conditions: [] }],
])("valid: %s", (_name, fields, expected) => {
  expect(withWebhook(fields)).toMatchObject([expected]);
});

const CONDITION = { expression: "request.user == 'a'" };
test.each<[string, Fields, string]>([
  ["an unknown key", { matchCondition: [CONDITION] }, ": there is no matchCondition"],
  ["no failure policy", { failurePolicy: undefined }, ".failurePolicy: write NoOpinion or Deny"],
  ["no time", { timeout: "0s" }, ".timeout: write a time up to 30s"],
  ["a time without a unit", { timeout: "3" }, ".timeout: write a time such as 3s"],
  ["a time before now", { authorizedTTL: "-1s" }, ".authorizedTTL: write a time such as 3s"],
  ["too long a time", { timeout: "1m" }, ".timeout: write a time up to 30s"],
  ["a text for a truth value", { cacheAuthorizedRequests: "false" }, ".cacheAuthorizedRequests: write true or false"],
  ["reviews of another version", { subjectAccessReviewVersion: "v2" }, ".subjectAccessReviewVersion: write v1 or v1beta1"],
  [
    "conditions of another version",
    { matchConditionSubjectAccessReviewVersion: "v1beta1" },
    ".matchConditionSubjectAccessReviewVersion: write v1",
  ],
  ["a connection to the API itself", { connectionInfo: { type: "InClusterConfig" } }, ".connectionInfo.type: InClusterConfig would have"],
  ["no kubeconfig", { connectionInfo: { type: "KubeConfigFile" } }, ".connectionInfo: write type: KubeConfigFile and kubeConfigFile"],
  ["a condition that is none", { matchConditions: [{ expression: "1" }] }, ".matchConditions[0].expression: "],
  ["an empty condition", { matchConditions: [CONDITION, { expression: "" }] }, ".matchConditions[1].expression: write an expression"],
  ["a condition about no field", { matchConditions: [{ expression: "request.name == 'a'" }] }, ".matchConditions[0].expression: "],
  ["too many conditions", { matchConditions: Array.from({ length: 65 }, () => CONDITION) }, ".matchConditions: write at most 64"],
])("a webhook with %s is refused, with its place", (_what, fields, message) => {
  expect(() => withWebhook(fields)).toThrow(`authz.yaml: authorizers[0].webhook${message}`);
});

test.each<[string, readonly unknown[], string]>([
  ["no authorizers", [], "authorizers: name at least one"],
  ["two of one name", [RBAC, { type: "Node", name: "rbac" }], "authorizers[1].name: write a name of its own"],
  ["one without a name", [{ type: "RBAC" }], "authorizers[0].name: write a name of its own"],
  [
    "a type that is not here",
    [{ type: "AlwaysAllow", name: "all" }],
    "authorizers[0].type: AlwaysAllow: bind the ClusterRole cluster-admin",
  ],
  ["an unknown type", [{ type: "rbac", name: "rbac" }], "authorizers[0].type: rbac: write Node, RBAC or Webhook"],
  ["a webhook of RBAC", [{ ...RBAC, webhook: WEBHOOK }], "authorizers[0].webhook: leave it out"],
  ["a webhook without settings", [{ type: "Webhook", name: "a" }], "authorizers[0].webhook: write a mapping"],
  ["an unknown key", [{ ...RBAC, rules: [] }], "authorizers[0]: there is no rules"],
])("%s: refused", (_what, authorizers, message) => {
  expect(() => parse(authorizers)).toThrow(`authz.yaml: ${message}`);
});
test("an unknown key of the file is refused", () => {
  expect(() => parse([RBAC], { authorizer: [] })).toThrow("authz.yaml: there is no authorizer");
});
