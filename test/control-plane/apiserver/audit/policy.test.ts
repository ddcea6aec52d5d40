import { describe, expect, test } from "vitest";
import { parsePolicy, verdictOn } from "../../../../src/control-plane/apiserver/audit/policy.ts";
import { asked } from "../asked.ts";
import { user } from "../reader.ts";

const policy = (rules: string, more = "") =>
  parsePolicy(`apiVersion: audit.k8s.io/v1\nkind: Policy\n${more}rules:\n${rules}`, "audit.yaml");
const RULES = policy(`
- {level: None, users: ["system:kube-proxy"], verbs: [watch]}
- {level: None, nonResourceURLs: ["/healthz*", /version]}
- {level: Metadata, resources: [{group: "", resources: [secrets, configmaps, "serviceaccounts/token"]}]}
- {level: RequestResponse, resources: [{group: apps}], namespaces: [shop]}
- {level: Request, resources: [{group: "", resources: ["pods/*", "*/scale"]}, {group: "", resources: [pods], resourceNames: [db]}]}
- {level: Metadata, userGroups: [auditors], omitStages: [RequestReceived]}
`);
const level = (url: string, who = user("ann")): string => verdictOn(RULES, who, asked(url).info).level;

test.each([
  ["/api/v1/namespaces/shop/secrets/a", "Metadata"],
  ["/api/v1/namespaces/shop/serviceaccounts/a/token", "Metadata"],
  ["/api/v1/namespaces/shop/serviceaccounts/a", "None"],
  ["/apis/apps/v1/namespaces/shop/deployments/a", "RequestResponse"],
  ["/apis/apps/v1/namespaces/bank/deployments/a", "None"],
  ["/api/v1/namespaces/shop/pods/a/log", "Request"],
  ["/api/v1/namespaces/shop/replicationcontrollers/a/scale", "Request"],
  ["/api/v1/namespaces/shop/pods/db", "Request"],
  ["/api/v1/namespaces/shop/pods/web", "Request"],
  ["/healthz/etcd", "None"],
])("%s is recorded at level %s", (url, expected) => {
  expect(level(url)).toBe(expected);
});

// Kubernetes 1.36: pkg/audit/policy/checker.go.
const core = "/api/v1/namespaces/shop";
test.each<readonly [string, string, boolean]>([
  ['{group: "*"}', "/apis/apps/v1/namespaces/shop/deployments/a", true],
  ['{group: "*", resources: [pods]}', `${core}/pods/a`, true],
  ['{group: "", resources: ["pods/*"]}', `${core}/pods/a`, true],
  ['{group: "", resources: ["pods/*"]}', `${core}/pods/a/log`, true],
  ['{group: "", resources: ["secrets/*"]}', `${core}/secrets`, true],
  ['{group: "", resources: ["*/log"]}', `${core}/pods/a`, false],
  ['{group: "", resources: [pods]}', `${core}/pods/a/log`, false],
  ['{group: "", resources: ["*"], resourceNames: [a]}', `${core}/pods/a/log`, true],
  ['{group: "", resources: ["*"]}', "/version", false],
])("a rule about %s matches %s: %s", (resource, url, expected) => {
  const rules = policy(`- {level: Metadata, resources: [${resource}]}`);
  expect(verdictOn(rules, user("ann"), asked(url).info).level).toBe(expected ? "Metadata" : "None");
});

test("the first rule that matches decides, by user and group too", () => {
  expect(level("/api/v1/namespaces/shop/secrets?watch=true", user("system:kube-proxy"))).toBe("None");
  expect(level("/api/v1/nodes", user("eve", "auditors"))).toBe("Metadata");
  expect(verdictOn(RULES, user("eve", "auditors"), asked("/api/v1/nodes").info).omitStages).toEqual(["RequestReceived"]);
});

describe("a policy that cannot be read says where", () => {
  test.each([
    ["- {level: Loud}", "audit.yaml: rules[0].level: write one of None, Metadata, Request, RequestResponse"],
    ["- {level: None, user: a}", "audit.yaml: rules[0]: unknown key user"],
    ["- {level: None, verbs: get}", "audit.yaml: rules[0].verbs: write a list"],
    ["- {level: None, omitStages: [Late]}", "audit.yaml: rules[0].omitStages: Late is none of"],
    ["- {level: None, nonResourceURLs: [version]}", "audit.yaml: rules[0].nonResourceURLs[0]: begin version with a slash"],
    ['- {level: None, nonResourceURLs: ["/a*b"]}', "* can only be the last character"],
    ["- {level: None, nonResourceURLs: [/version], namespaces: [a]}", "a rule is about resources or about paths"],
    ["- {level: None, resources: [{group: apps/v1}]}", "audit.yaml: rules[0].resources[0].group: apps/v1 is no group"],
    ['- {level: None, resources: [{group: "", resourceNames: [a]}]}', "name their resources too"],
    [
      '- {level: None, resources: [{group: "", resources: [secrets], resourceName: [a]}]}',
      "resources[0]: unknown key resourceName; known are group",
    ],
    ["- {level: None, level: Metadata}", "remove one"],
    [" []", "audit.yaml: rules: name at least one rule"],
  ])("%s", (rules, message) => {
    expect(() => policy(rules)).toThrow(message);
  });
  test("beside its rules too", () => {
    expect(() => policy("- {level: None}", "omitStage: [RequestReceived]\n")).toThrow("audit.yaml: unknown key omitStage");
    expect(() => policy("- {level: None}", "metadata: {name: a}\n")).not.toThrow();
  });
  test("of another kind", () => {
    expect(() => parsePolicy("kind: Pod", "p.yaml")).toThrow("p.yaml: write apiVersion: audit.k8s.io/v1 and kind: Policy");
  });
});
