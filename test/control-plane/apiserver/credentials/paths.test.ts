import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { asked } from "../asked.ts";

/** What is authorized is what is done, however a path is written. */

let at: SecureApi;
beforeAll(async () => {
  at = await openSecureApi();
  const root = at.as("root", ["system:masters"]);
  const path = "/apis/rbac.authorization.k8s.io/v1";
  const grant = async (name: string, rules: readonly object[]): Promise<void> => {
    await root.json({ method: "POST", path: `${path}/clusterroles`, body: { metadata: { name }, rules } });
    const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name };
    const subjects = [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name }];
    await root.json({ method: "POST", path: `${path}/clusterrolebindings`, body: { metadata: { name }, roleRef, subjects } });
  };
  await grant("reader", [{ apiGroups: ["*"], resources: ["*"], verbs: ["get", "list", "watch"] }]);
  await grant("cleaner", [{ apiGroups: [""], resources: ["configmaps"], resourceNames: ["a"], verbs: ["list", "deletecollection"] }]);
});
afterAll(() => at.stop());

const said = (user: string, method: string, path: string): Promise<string> =>
  at
    .as(user)
    .json({ method: method as "GET", path, ...(method === "GET" || method === "DELETE" ? {} : { body: {} }) })
    .then(
      () => "done",
      (error: Error) => error.message,
    );

describe("a path that says watch", () => {
  const PROXY = "/api/v1/watch/namespaces/default/services/web/proxy/x";
  const NOT_FOUND = "the server could not find the requested resource";
  const NOT_ALLOWED = "the server does not allow this method on the requested resource";
  test.each([
    ["POST", PROXY, NOT_FOUND],
    ["DELETE", PROXY, NOT_FOUND],
    ["GET", PROXY, NOT_FOUND],
    ["PUT", "/api/v1/watch/nodes/n/proxy/run", NOT_FOUND],
    ["GET", "/api/v1/watch/namespaces/default/pods/p/log", NOT_FOUND],
    ["POST", "/api/v1/watch/namespaces/default/pods/p/exec", NOT_FOUND],
    [
      "GET",
      "/api/v1/proxy/nodes/n",
      `nodes "n" is forbidden: User "reader" cannot proxy resource "nodes" in API group "" at the cluster scope`,
    ],
    ["POST", "/api/v1/watch/pods", NOT_ALLOWED],
    ["DELETE", "/api/v1/watch/namespaces/default/pods/p", NOT_ALLOWED],
    ["DELETE", "/apis/apps/v1/watch/deployments", NOT_ALLOWED],
  ])("%s %s: %s", async (method, path, message) => expect(await said("reader", method, path)).toBe(message));
});

test("a field selector gives no right to delete a collection by the name in it", async () => {
  const path = "/api/v1/namespaces/default/configmaps?fieldSelector=metadata.name%3Da";
  expect(await said("cleaner", "GET", path)).toBe("done");
  expect(await said("cleaner", "DELETE", path)).toBe(
    'configmaps is forbidden: User "cleaner" cannot deletecollection resource "configmaps" in API group "" in the namespace "default"',
  );
});

describe("names that every object of the language answers to", () => {
  const NAMES = ["constructor", "toString", "__proto__", "valueOf", "hasOwnProperty"];
  test.each(NAMES)("%s as a method has no verb", async (method) => {
    const { request } = asked("/api/v1/pods");
    const response = await at.api.server.handle({ ...request, method, header: () => undefined, headerNames: () => [] });
    expect(response.code).toBe(403);
    const body = response.kind === "bytes" ? Buffer.concat(response.body).toString() : "";
    expect(JSON.parse(body).message).toBe(
      'pods is forbidden: User "system:anonymous" cannot  resource "pods" in API group "" at the cluster scope',
    );
  });
  test.each(NAMES)("%s as a secret's type, a selector's operator, a body's type", async (name) => {
    const root = at.as("root", ["system:masters"]);
    const secrets = "/api/v1/namespaces/default/secrets";
    const secret = { metadata: { generateName: "s-" }, type: name };
    expect(await root.json({ method: "POST", path: secrets, body: secret })).toMatchObject({ type: name });
    await expect(root.json({ method: "POST", path: secrets, body: {}, contentType: name })).rejects.toThrow("unknown format");
    const selector = { matchExpressions: [{ key: "a", operator: name }] };
    const spec = { selector, template: { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "c", image: "i" }] } } };
    const path = "/apis/apps/v1/namespaces/default/replicasets";
    await expect(root.json({ method: "POST", path, body: { metadata: { name: "r" }, spec } })).rejects.toThrow(
      "not a valid selector operator",
    );
  });
});

test("extras whose names are not escaped well are taken as they are", async () => {
  const headers = { "impersonate-user": "ann", "impersonate-extra-%zz": "y", "impersonate-extra-%ff": "z" };
  const { request } = asked("/apis/authentication.k8s.io/v1/selfsubjectreviews", headers, "POST");
  const identity = { name: "root", uid: "", groups: ["system:masters"], extra: new Map() };
  const response = await at.api.server.handle({ ...request, identity, body: async () => Buffer.from("{}") });
  const body = response.kind === "bytes" ? Buffer.concat(response.body).toString() : "";
  expect(JSON.parse(body).status.userInfo).toMatchObject({ username: "ann", extra: { "%zz": ["y"], "%ff": ["z"] } });
});
