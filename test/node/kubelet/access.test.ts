// Tier change: it is too slow for the quick tier.
import { get } from "node:https";
import tls, { type ConnectionOptions } from "node:tls";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { SILENT } from "../../../src/lib/host/index.ts";
import { KeptAnswers } from "../../../src/node/kubelet/access/answers.ts";
import { ApiReviewAuthorizer, type NodeRuntime, type NodeServer, serveNode } from "../../../src/node/kubelet/index.ts";
import { TestCa } from "../../kit/certificates.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";
import { type Tls, webSocket } from "../../kit/upgrades.ts";

/** A node's endpoint that asks a real apiserver who may do what. */

const clock = new MovableClock();
let at: SecureApi;
let strange: TestCa;
let node: NodeServer;
const runtime: NodeRuntime = {
  pods: () => [{ metadata: { name: "secret-keeper" } }],
  nodeOf: (_namespace, pod) => (pod === "web" ? "node-1" : "node-2"),
  refuses: () => ({ kind: "refused", code: 404, message: "no such pod" }),
  logs: () => {
    throw new Error("never asked");
  },
  exec: () => Promise.reject(new Error("never asked")),
  attach: () => Promise.reject(new Error("never asked")),
  connect: () => Promise.reject(new Error("never asked")),
};

/** Whom a role of that name is bound to, and what it allows. */
const ROLES: Readonly<Record<string, { readonly verbs: string[]; readonly resources: string[]; readonly resourceNames?: string[] }>> = {
  nobody: { verbs: ["get", "list"], resources: ["nodes", "pods"] },
  proxy: { verbs: ["*"], resources: ["nodes/proxy"] },
  "proxy-reader": { verbs: ["get"], resources: ["nodes/proxy"] },
  "proxy-of-one": { verbs: ["*"], resources: ["nodes/proxy"], resourceNames: ["node-1"] },
  pods: { verbs: ["get"], resources: ["nodes/pods"] },
  health: { verbs: ["get"], resources: ["nodes/healthz"] },
  metrics: { verbs: ["get"], resources: ["nodes/metrics", "nodes/stats"] },
  log: { verbs: ["get"], resources: ["nodes/log"] },
  config: { verbs: ["get"], resources: ["nodes/configz"] },
};
const RBAC = "/apis/rbac.authorization.k8s.io/v1";
beforeAll(async () => {
  at = await openSecureApi({ clock });
  strange = new TestCa("test-ca");
  const client = at.as("root", ["system:masters"]);
  for (const [name, rule] of Object.entries(ROLES)) {
    const rules = [{ apiGroups: [""], ...rule }];
    await client.json({ method: "POST", path: `${RBAC}/clusterroles`, body: { metadata: { name }, rules } });
    const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name };
    const subjects = [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name }];
    await client.json({ method: "POST", path: `${RBAC}/clusterrolebindings`, body: { metadata: { name }, roleRef, subjects } });
  }
  const { keyPem: key, certPem: cert } = at.ca.issue("localhost");
  const access = new ApiReviewAuthorizer({ client, clock });
  node = await serveNode({ runtime, access, tls: { key, cert, ca: at.ca.ca.certPem }, host: "127.0.0.1", port: 0 });
});
afterAll(async () => {
  await node.close();
  strange.remove();
  await at.stop();
});

const certified = (name: string, more = {}, by = at.ca): ConnectionOptions => {
  const { certPem: cert, keyPem: key } = by.issue(name, { usages: ["client"], ...more });
  return { cert, key };
};
const asked = (path: string, how: ConnectionOptions & { readonly headers?: Record<string, string>; readonly method?: string } = {}) =>
  new Promise<{ code: number; text: string }>((resolve, reject) => {
    get(`https://localhost:${node.port}${path}`, { ...how, agent: false, rejectUnauthorized: false }, (response) => {
      let text = "";
      response.setEncoding("utf8").on("data", (piece: string) => {
        text += piece;
      });
      response.on("end", () => resolve({ code: response.statusCode ?? 0, text }));
    }).on("error", reject);
  });

describe("each path of a node has its own right", () => {
  // 200 and 404: let in, whether there is such a page or not.
  test.each([
    ["nobody", "/pods", 403],
    ["nobody", "/healthz", 403],
    ["nobody", "/containerLogs/default/web/main", 403],
    ["nobody", "/stats/summary", 403],
    ["proxy", "/pods", 200],
    ["proxy", "/healthz", 200],
    ["proxy", "/containerLogs/default/web/main", 404],
    ["proxy", "/metrics", 403],
    ["proxy", "/logs/syslog", 403],
    ["proxy", "/stats/summary", 403],
    ["proxy-of-one", "/containerLogs/default/web/main", 404],
    ["proxy-of-one", "/containerLogs/default/other/main", 403],
    ["proxy-of-one", "/pods", 403],
    ["pods", "/pods", 200],
    ["pods", "/%70ods", 200],
    ["pods", "/runningpods/", 404],
    ["pods", "/healthz", 403],
    ["pods", "/containerLogs/default/web/main", 403],
    ["health", "/healthz", 200],
    ["health", "/pods", 403],
    ["metrics", "/metrics/resource", 404],
    ["metrics", "/stats/summary", 404],
    ["metrics", "/pods", 403],
    ["log", "/logs/syslog", 404],
    ["config", "/configz", 404],
    ["config", "/pods", 403],
  ])("%s asks for %s: %i", async (name, path, code) => expect((await asked(path, certified(name))).code).toBe(code));

  test.each([
    ["node-1", 200],
    ["node-2", 403],
  ])("at the endpoint of %s alone, a right to node-1 by name gives %i", async (nodeName, code) => {
    const { keyPem: key, certPem: cert } = at.ca.issue("localhost");
    const access = new ApiReviewAuthorizer({ client: at.as("root", ["system:masters"]), clock });
    const tls = { key, cert, ca: at.ca.ca.certPem };
    const single = await serveNode({ runtime: { ...runtime, nodeName }, access, tls, host: "127.0.0.1", port: 0 });
    try {
      for (const path of ["/pods", "/healthz"])
        expect((await asked(path, { ...certified("proxy-of-one"), port: single.port })).code).toBe(code);
    } finally {
      await single.close();
    }
  });

  test.each([
    ["identify", 401, "cannot authenticate a request"],
    ["allows", 500, "cannot authorize a request"],
  ] as const)("if %s fails, the request gets %i and the cause is logged", async (method, code, message) => {
    const { keyPem: key, certPem: cert } = at.ca.issue("localhost");
    const access = new ApiReviewAuthorizer({ client: at.as("root", ["system:masters"]), clock });
    access[method] = (): Promise<never> => Promise.reject(new Error("no API"));
    const log = { ...SILENT, warn: vi.fn() };
    const failing = await serveNode({ runtime, access, log, tls: { key, cert, ca: at.ca.ca.certPem }, host: "127.0.0.1", port: 0 });
    const response = await asked("/pods", { ...certified("pods"), port: failing.port }).finally(() => failing.close());
    expect([response.code, log.warn.mock.calls]).toEqual([code, [[message, { why: "Error: no API" }]]]);
  });

  test("a refusal says what was asked for", async () => {
    expect(await asked("/pods", certified("nobody"))).toEqual({
      code: 403,
      text: "Forbidden (user=nobody, verb=get, resource=nodes, subresource(s)=[pods proxy])\n",
    });
    const reader = certified("proxy-reader");
    expect((await asked("/run/default/web/main", { ...reader, method: "POST" })).code).toBe(403);
  });
  test("a foreign page has none, with whatever certificate its browser shows; the apiserver passes pages on", async () => {
    const headers = { origin: "https://pages.example" };
    expect((await asked("/pods", { ...certified("pods"), headers })).code).toBe(403);
    expect(
      (await asked("/pods", { ...certified("kube-apiserver-kubelet-client", { organizations: ["system:masters"] }), headers })).code,
    ).toBe(200);
  });
  test("commands too", async () => {
    const url = `https://localhost:${node.port}/exec/default/web/main?output=1&command=sh`;
    expect(await webSocket(url, certified("nobody") as Tls, ["v5.channel.k8s.io"])).toMatchObject({ kind: "refused", code: 403 });
    expect(await webSocket(url, certified("proxy") as Tls, ["v5.channel.k8s.io"])).toMatchObject({ kind: "refused", code: 404 });
  });
});

describe("who counts as nobody", () => {
  const masters = { organizations: ["system:masters"] };
  test.each<readonly [string, () => ConnectionOptions]>([
    ["no certificate", () => ({})],
    ["one of another authority", () => certified("x", masters, strange)],
    ["one that has expired", () => certified("late", { ...masters, notBefore: new Date(Date.now() - 1e9), days: 1 })],
    ["one for servers", () => certified("server", { ...masters, usages: ["server"] })],
  ])("%s", async (_name, how) => {
    const pair = how();
    for (const path of ["/pods", "/healthz", "/nowhere"]) expect(await asked(path, pair)).toEqual({ code: 401, text: "Unauthorized" });
  });
  test("a session without a certificate that is resumed", async () => {
    const to: ConnectionOptions = { host: "localhost", port: node.port, rejectUnauthorized: false, minVersion: "TLSv1.3" };
    const first = await sessionOf(to);
    const second = await sessionOf({ ...to, session: first.session });
    expect([first.isReused, second.isReused]).toEqual([false, true]);
    expect([first.head, second.head]).toEqual(Array(2).fill("HTTP/1.1 401 Unauthorized"));
  });
});

function sessionOf(to: ConnectionOptions): Promise<{ readonly session: Buffer; readonly isReused: boolean; readonly head: string }> {
  return new Promise((resolve, reject) => {
    const socket = tls.connect(to);
    let [session, head] = [Buffer.alloc(0), ""];
    socket.on("session", (s) => {
      session = s;
    });
    socket.on("error", reject);
    const isReused = new Promise<boolean>((done) => socket.on("secureConnect", () => done(socket.isSessionReused())));
    socket.on("secureConnect", () => socket.write("GET /pods HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n"));
    socket.on("data", (chunk) => {
      head += chunk;
    });
    socket.on("end", async () => resolve({ session, isReused: await isReused, head: head.split("\r\n")[0] ?? "" }));
  });
}

test("a service account's token is asked about", async () => {
  const client = at.as("root", ["system:masters"]);
  const accounts = "/api/v1/namespaces/default/serviceaccounts";
  await client.json({ method: "POST", path: accounts, body: { metadata: { name: "scraper" } } });
  const made = await client.json<{ status: { token: string } }>({ method: "POST", path: `${accounts}/scraper/token`, body: {} });
  const headers = { authorization: `Bearer ${made.status.token}` };
  expect((await asked("/healthz", { headers })).text).toContain("Forbidden (user=system:serviceaccount:default:scraper, verb=get");
  const subjects = [{ kind: "ServiceAccount", namespace: "default", name: "scraper" }];
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "health" };
  await client.json({ method: "POST", path: `${RBAC}/clusterrolebindings`, body: { metadata: { name: "scraper" }, roleRef, subjects } });
  // A refusal is kept for half a minute.
  expect((await asked("/healthz", { headers })).code).toBe(403);
  clock.advance(31_000);
  expect((await asked("/healthz", { headers })).code).toBe(200);
  expect((await asked("/healthz", { headers: { authorization: `${headers.authorization}x` } })).code).toBe(401);
});

test("answers are kept for their time, no more than there is room for, and failures not at all", async () => {
  let nowMs = 0;
  const kept = new KeptAnswers<boolean>({ monotonicMs: () => nowMs }, (yes) => (yes ? 100 : 10));
  let count = 0;
  const ask = (answer: boolean) => async () => {
    count++;
    return answer;
  };
  await Promise.all([kept.of("a", ask(true)), kept.of("a", ask(false))]);
  expect([await kept.of("a", ask(false)), count]).toEqual([true, 1]);
  nowMs = 101;
  expect([await kept.of("a", ask(false)), count]).toEqual([false, 2]);
  await expect(kept.of("b", () => Promise.reject(new Error("no API")))).rejects.toThrow("no API");
  expect(await kept.of("b", ask(true))).toBe(true);
  for (let i = 0; i < 10_000; i++) await kept.of(`many-${i}`, ask(true));
  expect(kept.size).toBe(8_192);
});
