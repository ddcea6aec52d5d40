// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { dashboardLink } from "../../../src/cluster/processes/index.ts";
import { FEED_PROTOCOL, packed, unpacked } from "../../../src/dashboard/server/feed/index.ts";
import { TestApi } from "../../kit/api.ts";
import { TestDashboard } from "../../kit/dashboard.ts";
import { until } from "../../kit/until.ts";
import { isOpen, webSocket } from "../../kit/upgrades.ts";

let api: TestApi;
let dashboard: TestDashboard;
const newLink = (): string => (dashboardLink(api.directory) as string).split("#")[1] as string;

beforeAll(async () => {
  api = await TestApi.start(3);
  dashboard = new TestDashboard(api.directory);
});
afterAll(() => api?.stop());

test("a link opens the dashboard once, whichever master is asked", async () => {
  const link = newLink();
  const page = await dashboard.signIn({ link });
  expect((await dashboard.ask("/api/v1/namespaces/default", { headers: page })).json).toMatchObject({ kind: "Namespace" });
  // Each connection goes to whichever master accepts it first.
  for (let i = 0; i < 6; i++) await expect(dashboard.signIn({ link })).rejects.toThrow("used already");
});

test("one half of a session is none", async () => {
  const page = await dashboard.signIn({ link: newLink() });
  const path = "/api/v1/secrets";
  expect((await dashboard.ask(path, { headers: page })).code).toBe(200);
  const { cookie = "", "x-trimast-page": secret = "" } = page;
  for (const headers of [{}, { cookie }, { "x-trimast-page": secret }, { cookie, "x-trimast-page": "0".repeat(32) }]) {
    const { code, json } = await dashboard.ask(path, { headers });
    expect([code, json["message"]]).toEqual([401, "open the dashboard with a new link: trimast dashboard"]);
  }
});

test("pages of other origins and foreign names get nothing, not even with a session", async () => {
  const page = await dashboard.signIn({ link: newLink() });
  const of = async (headers: Readonly<Record<string, string>>) => (await dashboard.ask("/api", { headers: { ...page, ...headers } })).code;
  expect(await of({ origin: dashboard.url })).toBe(200);
  expect(await of({ origin: "http://127.0.0.1:3000" })).toBe(403);
  expect(await of({ origin: "https://example.com" })).toBe(403);
  expect(await of({ host: "rebound.example.com" })).toBe(421);
});

test("YAML is parsed only for a session, and within limits", async () => {
  const page = await dashboard.signIn({ link: newLink() });
  const parse = async (body: string, headers = page): Promise<string> => {
    const { code, text } = await dashboard.ask("/manifests", { method: "POST", headers, body });
    return `${code} ${text.slice(0, 200)}`;
  };
  expect(await parse("a: 9223372036854775807")).toBe('200 [{"a":9223372036854775807}]');
  expect(await parse("a: 1", {})).toMatch(/^401 /);
  expect(await parse("a: 1", { ...page, origin: "http://127.0.0.1:3000" })).toMatch(/^403 /);
  // Each of these documents expands to 5 MB, which is within the limit.
  const aliased = `a: &a ${"x".repeat(50_000)}\nb: [${"*a, ".repeat(100)}]\n---\n`;
  expect(await parse(aliased.repeat(2))).toMatch(/^422 .*document 2: .*excessive aliasing/);
  expect(await parse("#".repeat(3 * 1024 * 1024 + 1))).toMatch(/^413 .*too large/);
});

test("with a service account's token the page may do what the account may", async () => {
  const [accounts, rbac] = ["/api/v1/namespaces/default/serviceaccounts", "/apis/rbac.authorization.k8s.io/v1"];
  const metadata = { name: "masters-watcher" };
  await api.request("POST", accounts, { metadata: { name: "reader" } });
  await api.request("POST", `${rbac}/clusterroles`, { metadata, rules: [{ verbs: ["get"], nonResourceURLs: ["/trimast/quorum"] }] });
  const subjects = [{ kind: "ServiceAccount", namespace: "default", name: "reader" }];
  await api.request("POST", `${rbac}/clusterrolebindings`, { metadata, subjects, roleRef: { kind: "ClusterRole", ...metadata } });
  const { token } = (await api.request("POST", `${accounts}/reader/token`, { spec: {} })).json()["status"] as { token: string };
  const page = await dashboard.signIn({ token });
  const answer = await dashboard.ask("/api/v1/namespaces/default/secrets", { headers: page });
  expect([answer.code, answer.json["message"]]).toEqual([
    403,
    'secrets is forbidden: User "system:serviceaccount:default:reader" cannot list resource "secrets" in API group "" in the namespace "default"',
  ]);
  expect((await dashboard.ask("/trimast/quorum", { headers: page })).json).toMatchObject({ voters: 3, up: 3, canLose: 1 });
  const kill = { method: "POST", headers: page, body: '{"act":"kill"}' };
  expect((await dashboard.ask("/trimast/masters/m1", kill)).code).toBe(403);
  await expect(dashboard.signIn({ token: `${token}x` })).rejects.toThrow("401 the API does not accept this token");
});

test("a topic or a watch ends with its right, and the feed and the session end with the token", async () => {
  const [accounts, rbac] = ["/api/v1/namespaces/default/serviceaccounts", "/apis/rbac.authorization.k8s.io/v1"];
  const metadata = { name: "leaver" };
  const quorum = { verbs: ["get"], nonResourceURLs: ["/trimast/quorum"] };
  const watches = { verbs: ["list", "watch"], apiGroups: [""], resources: ["namespaces"] };
  await api.request("POST", accounts, { metadata });
  await api.request("POST", `${rbac}/clusterroles`, {
    metadata,
    rules: [quorum, watches, { ...quorum, nonResourceURLs: ["/trimast/clients"] }],
  });
  const subjects = [{ kind: "ServiceAccount", namespace: "default", ...metadata }];
  await api.request("POST", `${rbac}/clusterrolebindings`, { metadata, subjects, roleRef: { kind: "ClusterRole", ...metadata } });
  const { token } = (await api.request("POST", `${accounts}/leaver/token`, { spec: {} })).json()["status"] as { token: string };
  const headers = await dashboard.signIn({ token });
  const protocols = [FEED_PROTOCOL, `page.${headers["x-trimast-page"]}`];
  const feed = await webSocket(new URL("/feed", dashboard.url).href, {}, protocols, { cookie: headers["cookie"] ?? "" });
  isOpen(feed);
  onTestFinished(() => feed.close());
  const path = "/api/v1/namespaces?watch=1";
  for (const [id, topic] of ["quorum", "clients", "get"].entries()) feed.send(packed({ op: "open", id, topic, args: { path } }));
  const received = (op: string) =>
    feed.events
      .flatMap((e) => (e.kind === "message" ? [unpacked(e.bytes) as { op: string; id: number; code?: number }] : []))
      .filter((m) => m.op === op);
  await until("each topic has data", () => new Set(received("data").map(({ id }) => id)).size === 3);
  const watch = await fetch(new URL(path, dashboard.url), { headers });

  await api.request("PUT", `${rbac}/clusterroles/leaver`, { metadata, rules: [quorum] });
  expect(await watch.text()).toContain("ADDED");
  await until("two topics end", () => received("end").length === 2);
  expect(
    received("end")
      .map(({ id, code }) => `${id}: ${code}`)
      .sort(),
  ).toEqual(["1: 403", "2: 403"]);
  expect(feed.socket.destroyed).toBe(false);

  await api.request("DELETE", `${accounts}/leaver`);
  await until("the feed is closed", () => feed.socket.destroyed || feed.socket.readableEnded);
  const { code, json } = await dashboard.ask("/session", { headers });
  expect([code, json["message"]]).toEqual([401, expect.stringContaining("the token has expired or was revoked")]);
});

test.each([
  ["no JSON", "{", 400],
  ["no act", "{}", 400],
  ["an unknown act", '{"act":"burn"}', 400],
])("an order to a master with %s is refused", async (_what, body, code) => {
  const page = await dashboard.signIn({ link: newLink() });
  const answer = await dashboard.ask("/trimast/masters/m1", { method: "POST", headers: page, body });
  expect([answer.code, answer.json["message"]]).toEqual([code, expect.stringContaining('POST {"act": "kill"}, or pause, resume, cut, ')]);
  const unknown = await dashboard.ask("/trimast/masters/m9", { method: "POST", headers: page, body: '{"act":"kill"}' });
  expect([unknown.code, unknown.json["message"]]).toEqual([409, "no master named m9"]);
});

test("a fault of a disk or a clock is ordered, shown and healed; a link needs its other end", async () => {
  const headers = await dashboard.signIn({ link: newLink() });
  const order = (act: string) => dashboard.ask("/trimast/masters/m1", { method: "POST", headers, body: JSON.stringify({ act }) });
  const shown = async (): Promise<string> => JSON.stringify((await dashboard.ask("/trimast/quorum", { headers })).json);
  expect([(await order("slowDisk")).code, (await order("jumpClock")).code, (await order("cutOneWay")).code]).toEqual([200, 200, 409]);
  expect(await shown()).toMatch(/"hasOwnFault":true.*the disk of m1 is slowed by 200 ms.*the clock of m1 is 300 s ahead/);
  await order("heal");
  expect(await shown()).not.toContain("hasOwnFault");
});

test("Sign out ends the session on every master, also on one that is cut off, and ends its streams", async () => {
  const [headers, other] = [await dashboard.signIn({ link: newLink() }), await dashboard.signIn({ link: newLink() })];
  const watch = await fetch(new URL("/api/v1/namespaces?watch=1", dashboard.url), { headers });
  await api.trimast("partition", "follower");
  onTestFinished(() => api.trimast("heal").then(() => {}));
  expect((await dashboard.ask("/session", { method: "DELETE", headers })).code).toBe(200);
  // Each connection goes to whichever master accepts it first.
  for (let i = 0; i < 12; i++) expect((await dashboard.ask("/trimast/quorum", { headers })).code).toBe(401);
  expect(await watch.text()).toContain("ADDED");
  expect((await dashboard.ask("/session", { headers: other })).code).toBe(200);
});
