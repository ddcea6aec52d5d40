// Tier change: it is too slow for the quick tier.
import type { ServerResponse } from "node:http";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { stringify } from "yaml";
import { WebhookAuthorizer, WebhookMeasures } from "../../../../src/control-plane/apiserver/authorization/index.ts";
import { type Attributes, RequestContext, userOf } from "../../../../src/control-plane/apiserver/chain/index.ts";
import { parseAuthorization } from "../../../../src/control-plane/apiserver/index.ts";
import type { Json } from "../../../../src/kube/meta/index.ts";
import { familiesText } from "../../../../src/lib/base/index.ts";
import type { Log } from "../../../../src/lib/host/index.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { sumOf } from "../../../kit/samples.ts";
import { serveWebhook, type TestWebhook } from "../../../kit/webhook.ts";

let webhook: TestWebhook;
beforeAll(async () => {
  webhook = await serveWebhook(() => ({ status: { denied: true } }));
});
afterAll(() => webhook?.stop());
beforeEach(() => {
  webhook.asked.length = 0;
  webhook.answer = () => ({ status: { denied: true } });
});

const clock = new MovableClock();
const measures = new WebhookMeasures();
const log: Log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {}, with: () => log };
function authorizerWith(fields: object): WebhookAuthorizer {
  const settings = {
    timeout: "3s",
    subjectAccessReviewVersion: "v1",
    failurePolicy: "NoOpinion",
    connectionInfo: { type: "KubeConfigFile", kubeConfigFile: "a" },
    ...fields,
  };
  const top = { apiVersion: "apiserver.config.k8s.io/v1", kind: "AuthorizationConfiguration" };
  const text = stringify({ ...top, authorizers: [{ type: "Webhook", name: "guests", webhook: settings }] });
  const [config] = parseAuthorization(text, "authz.yaml");
  if (config?.kind !== "Webhook") throw new Error("there is no webhook");
  const at = { server: webhook.url, ca: Buffer.from(webhook.caBundle, "base64").toString() };
  return new WebhookAuthorizer(config, at, { clock, log, measures });
}

const BOB = userOf("bob", ["dev"]);
const NODES: Attributes = {
  user: BOB,
  verb: "list",
  isResource: true,
  path: "/api/v1/nodes",
  group: "",
  version: "v1",
  resource: "nodes",
  subresource: "",
  namespace: "",
  name: "",
};
const VERSION: Attributes = { ...NODES, verb: "get", isResource: false, path: "/version", version: "", resource: "" };

const FAILS = "request.extra['team'][0] == 'red'";
test.each<[string, Attributes, readonly string[], "asked" | "passed over" | "failed"]>([
  ["no conditions", NODES, [], "asked"],
  ["an empty namespace", NODES, ["request.resourceAttributes.namespace != 'kube-system'"], "asked"],
  [
    "an empty group, subresource and name",
    NODES,
    ["request.resourceAttributes.group + request.resourceAttributes.subresource + request.resourceAttributes.name == ''"],
    "asked",
  ],
  ["an empty uid", NODES, ["request.uid == ''"], "asked"],
  ["no extra", NODES, ["!('team' in request.extra)"], "asked"],
  ["fields that are always there", NODES, ["has(request.uid) && has(request.extra) && has(request.resourceAttributes.name)"], "asked"],
  ["a selector that is not there", NODES, ["!has(request.resourceAttributes.fieldSelector)"], "asked"],
  [
    "a selector",
    { ...NODES, fieldSelector: "spec.nodeName=a" },
    ["request.resourceAttributes.fieldSelector.requirements.exists(r, r.key == 'spec.nodeName' && 'a' in r.values)"],
    "asked",
  ],
  ["another user", NODES, ["request.user == 'eve'"], "passed over"],
  ["a path", VERSION, ["has(request.nonResourceAttributes) && request.nonResourceAttributes.path == '/version'"], "asked"],
  ["a path without a resource", VERSION, ["has(request.resourceAttributes)"], "passed over"],
  ["an error", NODES, [FAILS], "failed"],
  ["an error about a path", VERSION, ["request.resourceAttributes.namespace == ''"], "failed"],
  ["an error before a false one", NODES, [FAILS, "false"], "passed over"],
  ["a false one before an error", NODES, ["false", FAILS], "passed over"],
  ["an error beside a true one", NODES, ["true", FAILS], "failed"],
])("match conditions: %s", async (_name, attributes, expressions, expected) => {
  const matchConditions = expressions.map((expression) => ({ expression }));
  const outcomes = { asked: ["deny", "deny"], "passed over": ["none", "none"], failed: ["none", "deny"] };
  const kinds: string[] = [];
  for (const failurePolicy of ["NoOpinion", "Deny"])
    kinds.push((await authorizerWith({ matchConditions, failurePolicy }).authorize(attributes)).kind);
  expect([kinds, webhook.asked.length]).toEqual([outcomes[expected], expected === "asked" ? 2 : 0]);
});

test.each<[string, Json, string]>([
  ["allowed", { allowed: true }, "allow"],
  ["denied", { denied: true }, "deny"],
  ["both", { allowed: true, denied: true }, "deny"],
  ["neither", { allowed: false }, "none"],
  ["a text for allowed", { allowed: "true" }, "deny"],
  ["a text for denied", { denied: "true", allowed: true }, "deny"],
])("an answer with %s", async (_name, status, kind) => {
  webhook.answer = () => ({ status });
  expect(await authorizerWith({ failurePolicy: "Deny" }).authorize(NODES)).toMatchObject({ kind });
});

test("reviews of v1beta1 have their groups under its name", async () => {
  await authorizerWith({ subjectAccessReviewVersion: "v1beta1" }).authorize(NODES);
  expect(webhook.asked[0]?.body).toMatchObject({
    apiVersion: "authorization.k8s.io/v1beta1",
    spec: { user: "bob", group: expect.arrayContaining(["dev"]), resourceAttributes: { resource: "nodes" } },
  });
  expect(webhook.asked[0]?.body["spec"]).not.toHaveProperty("groups");
});

test("answers to very long questions are not remembered", async () => {
  const authorizer = authorizerWith({});
  for (const path of ["/short", `/${"a".repeat(10_000)}`]) for (let i = 0; i < 2; i++) await authorizer.authorize({ ...VERSION, path });
  expect(webhook.asked).toHaveLength(3);
});

test.each<[string, (response: ServerResponse) => void, number]>([
  ["an error of the server", (response) => response.writeHead(500).end(), 5],
  ["too many requests", (response) => response.writeHead(429).end(), 5],
  ["a time to come back", (response) => response.writeHead(503, { "retry-after": "1" }).end(), 5],
  ["a lost connection", (response) => response.destroy(), 5],
  ["an address that is not there", (response) => response.writeHead(404).end(), 1],
])("%s is asked about again if it may pass", async (_name, fail, attempts) => {
  webhook.answer = (_asked, response) => {
    fail(response);
    return undefined;
  };
  const running = setInterval(() => clock.advance(2_000), 5);
  try {
    expect(await authorizerWith({ failurePolicy: "Deny", timeout: "30s" }).authorize(NODES)).toMatchObject({ kind: "deny" });
  } finally {
    clearInterval(running);
  }
  expect(webhook.asked.length).toBe(attempts);
});

test.each<[string, number, number]>([
  ["all requests that share a question have ended", 2, 1],
  ["one of them still waits", 1, 5],
])("a failing webhook's attempts if %s", async (_name, leaving, attempts) => {
  const clients = [new AbortController(), new AbortController()];
  webhook.answer = (_asked, response) => {
    for (const client of clients.slice(0, leaving)) client.abort();
    return void response.writeHead(500).end();
  };
  const authorizer = authorizerWith({ failurePolicy: "Deny", timeout: "30s" });
  const running = setInterval(() => clock.advance(2_000), 5);
  const ends = await Promise.allSettled(
    clients.map(({ signal }) => authorizer.authorize({ ...NODES, work: new RequestContext({ signal }) })),
  );
  clearInterval(running);
  expect([ends.filter(({ status }) => status === "rejected").length, webhook.asked.length]).toEqual([leaving, attempts]);
});

test("what comes of questions is counted, and requests that went on without an answer", async () => {
  const counted = (metric: string, ...labels: readonly string[]): number =>
    sumOf(familiesText(measures.families()), [`apiserver_authorization_${metric}`, 'name="guests"', ...labels]) ?? 0;
  const all = (): readonly number[] => [
    counted("webhook_evaluations_total", 'result="success"'),
    counted("webhook_evaluations_total", 'result="error"'),
    counted("webhook_evaluations_fail_open_total", 'result="error"'),
    counted("match_condition_exclusions_total"),
    counted("match_condition_evaluation_errors_total"),
  ];
  const before = all();
  await authorizerWith({}).authorize(NODES);
  for (const expression of ["false", FAILS]) await authorizerWith({ matchConditions: [{ expression }] }).authorize(NODES);
  webhook.answer = (_asked, response) => void response.writeHead(404).end();
  for (const failurePolicy of ["NoOpinion", "Deny"]) await authorizerWith({ failurePolicy }).authorize(NODES);
  expect(all().map((count, i) => count - (before[i] ?? 0))).toEqual([1, 2, 1, 1, 1]);
});
