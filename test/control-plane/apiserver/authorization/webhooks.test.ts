import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { stringify } from "yaml";
import { type FileAuthorizer, parseAuthorization } from "../../../../src/control-plane/apiserver/index.ts";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import type { JsonObject } from "../../../../src/kube/meta/index.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";
import { serveWebhook, type TestWebhook } from "../../../kit/webhook.ts";

const clock = new MovableClock();
let webhook: TestWebhook;
let secure: SecureApi;
let authorization: readonly FileAuthorizer[];
const WEBHOOK = {
  timeout: "3s",
  authorizedTTL: "60s",
  unauthorizedTTL: "10s",
  subjectAccessReviewVersion: "v1",
  matchConditionSubjectAccessReviewVersion: "v1",
  failurePolicy: "Deny",
  connectionInfo: { type: "KubeConfigFile", kubeConfigFile: "webhook.kubeconfig" },
  matchConditions: [{ expression: "request.user.startsWith('guest:')" }],
};
const configuration = (webhook: object = WEBHOOK, more: readonly object[] = []): string =>
  stringify({
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "AuthorizationConfiguration",
    authorizers: [{ type: "Webhook", name: "guests", webhook }, { type: "RBAC", name: "rbac" }, ...more],
  });

/** Guests may read config maps; the token "known" is carol's. */
const answer = ({ body }: { readonly body: JsonObject }) => {
  const spec = body["spec"] as JsonObject;
  if (body["kind"] === "TokenReview")
    return { status: spec["token"] === "known" ? { authenticated: true, user: { username: "guest:carol", groups: ["guests"] } } : {} };
  const { resource, verb } = (spec["resourceAttributes"] ?? {}) as JsonObject;
  return { status: resource === "configmaps" && verb === "list" ? { allowed: true } : { denied: true, reason: "guests only look" } };
};

beforeAll(async () => {
  webhook = await serveWebhook(answer);
  const at = { server: webhook.url, ca: Buffer.from(webhook.caBundle, "base64").toString() };
  authorization = parseAuthorization(configuration(), "authz.yaml").map(
    (one): FileAuthorizer => (one.kind === "Webhook" ? { ...one, at } : one),
  );
  secure = await openSecureApi({ clock, authorization, tokenReviewer: at });
});
afterAll(async () => {
  await secure?.stop();
  await webhook?.stop();
});
beforeEach(() => {
  webhook.answer = answer;
  webhook.asked.length = 0;
});

const maps = (user: string) => secure.as(user).resource(RESOURCES.configMaps, "default");

test("a webhook decides about those whom its conditions name, and is not asked again for a while", async () => {
  for (let i = 0; i < 3; i++) await maps("guest:ada").list();
  expect(webhook.asked.map((a) => a.body["spec"])).toEqual([
    {
      resourceAttributes: { namespace: "default", verb: "list", version: "v1", resource: "configmaps" },
      user: "guest:ada",
      groups: ["system:authenticated"],
    },
  ]);
  clock.advance(61_000);
  await maps("guest:ada").list();
  expect(webhook.asked).toHaveLength(2);
});
test("it learns which objects a request selects", async () => {
  const query = { fieldSelector: "metadata.name!=a", labelSelector: "app=web,tier in (front,back),!old" };
  await secure.as("guest:eve").json({ method: "GET", path: "/api/v1/namespaces/default/configmaps", query });
  expect(webhook.asked[0]?.body["spec"]).toMatchObject({
    resourceAttributes: {
      fieldSelector: { requirements: [{ key: "metadata.name", operator: "NotIn", values: ["a"] }] },
      labelSelector: {
        requirements: [
          { key: "app", operator: "In", values: ["web"] },
          { key: "old", operator: "DoesNotExist" },
          { key: "tier", operator: "In", values: expect.arrayContaining(["back", "front"]) },
        ],
      },
    },
  });
});
test("what it denies is refused with its reason; others go on to RBAC", async () => {
  await expect(maps("guest:ada").delete("a")).rejects.toThrow("guests only look");
  webhook.asked.length = 0;
  await expect(maps("eve").list()).rejects.toThrow('User "eve" cannot list');
  expect(webhook.asked).toHaveLength(0);
});
test("without an answer its failure policy decides, and administrators stay in", async () => {
  webhook.answer = (_asked, response) => {
    response.writeHead(503).end();
    return undefined;
  };
  await expect(maps("guest:new").list()).rejects.toThrow("webhook guests");
  const admin = secure.as("admin", ["system:masters"]);
  await admin.resource(RESOURCES.configMaps, "default").list();
  expect(await admin.text({ method: "GET", path: "/metrics" })).toContain(
    'apiserver_authorization_webhook_evaluations_total{name="guests",result="error"} 1',
  );
});

test("other authorizers decide about the next request, and a request ends with those that it began with", async () => {
  const asked: (() => void)[] = [];
  webhook.answer = async (question) => {
    await new Promise<void>((go) => asked.push(go));
    return answer(question);
  };
  const begun = maps("guest:slow").list();
  await until("the webhook is asked", () => asked.length === 1);
  secure.api.use.authorization([{ kind: "RBAC" }]);
  await expect(maps("guest:slow").list()).rejects.toThrow('User "guest:slow" cannot list');
  asked[0]?.();
  await begun;
  expect(() => secure.api.use.authorization([{ kind: "Node" }])).toThrow("authorizers: RBAC cannot leave while the API runs");
  secure.api.use.authorization(authorization);
  webhook.answer = answer;
  await maps("guest:slow").list();
});

test("tokens that the cluster does not know are asked about once", async () => {
  const { api, trust } = secure;
  const { request } = await import("node:https");
  const list = (token: string): Promise<number> =>
    new Promise((resolve, reject) => {
      const headers = { authorization: `Bearer ${token}` };
      request({ ...trust, path: "/api/v1/namespaces/default/configmaps", headers, agent: false }, (response) => {
        response.resume();
        resolve(response.statusCode ?? 0);
      })
        .on("error", reject)
        .end();
    });
  expect(api.listeners).toHaveLength(1);
  expect([await list("known"), await list("known"), await list("unknown")]).toEqual([200, 200, 401]);
  expect(webhook.asked.filter((a) => a.body["kind"] === "TokenReview")).toHaveLength(2);
});

// Kubernetes 1.36: the webhook is told the audiences, and one that names none speaks for the API's own.
const API = "https://kubernetes.default.svc.cluster.local";
test.each<readonly [string, readonly string[], string[] | undefined, readonly string[] | undefined]>([
  ["no audiences, for the API", [], undefined, [API]],
  ["no audiences, for another server", ["vault"], undefined, undefined],
  ["the audience that is asked for", ["vault"], ["vault", "other"], ["vault"]],
  ["another audience", ["vault"], ["other"], undefined],
  ["another audience, for the API", [], ["https://other.example.com"], undefined],
])("a webhook that answers with %s", async (name, audiences, named, expected) => {
  const status = { authenticated: true, user: { username: "carol" }, ...(named && { audiences: named }) };
  webhook.answer = () => ({ status });
  const reviews = secure
    .as("admin", ["system:masters"])
    .resource({ group: "authentication.k8s.io", version: "v1", resource: "tokenreviews" } as never);
  const review = { kind: "TokenReview", apiVersion: "authentication.k8s.io/v1", metadata: {}, spec: { token: `for ${name}`, audiences } };
  const answered = (await reviews.create(review as never)) as unknown as {
    readonly status: { readonly authenticated?: boolean; readonly audiences?: unknown };
  };
  expect([answered.status.authenticated === true, answered.status.audiences]).toEqual([expected !== undefined, expected]);
  expect(webhook.asked.at(-1)?.body["spec"]).toMatchObject({ audiences: audiences.length === 0 ? [API] : audiences });
});
