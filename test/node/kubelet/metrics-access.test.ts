import { get } from "node:https";
import type { ConnectionOptions } from "node:tls";
import { afterAll, beforeAll, expect, test } from "vitest";
import { temporaryFrontProxy } from "../../../src/cluster/pki/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock, createNodeRandom } from "../../../src/lib/host/node/index.ts";
import { selfSigned } from "../../../src/lib/pki/index.ts";
import { METRICS_SERVER_NAME, type MetricsServer, serveMetrics } from "../../../src/node/kubelet/index.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";
import { until } from "../../kit/until.ts";

/** Whom the server of metrics.k8s.io believes, and what it lets them read. */

const frontProxy = temporaryFrontProxy();
let at: SecureApi;
let metrics: MetricsServer;
let port: number;
beforeAll(async () => {
  at = await openSecureApi({ frontProxy });
  const client = at.as("root", ["system:masters"]);
  const own = selfSigned({ commonName: METRICS_SERVER_NAME, dnsNames: [METRICS_SERVER_NAME], usages: ["server"] });
  metrics = await serveMetrics({
    client,
    clock: createNodeClock(),
    random: createNodeRandom(),
    log: SILENT,
    pods: () => [],
    tls: { key: own.keyPem, cert: own.certPem, ca: at.ca.ca.certPem },
    host: "127.0.0.1",
    name: "localhost",
  });
  const path = "/api/v1/namespaces/kube-system/services/hollow-metrics";
  const found = () => client.json<{ spec: { ports: { port: number }[] } }>({ method: "GET", path });
  port = await until("it is registered", () => found().then(({ spec }) => spec.ports[0]?.port));
  const rbac = "/apis/rbac.authorization.k8s.io/v1";
  const rules = [{ apiGroups: ["metrics.k8s.io"], resources: ["pods"], verbs: ["get", "list"] }];
  await client.json({ method: "POST", path: `${rbac}/namespaces/default/roles`, body: { metadata: { name: "ann" }, rules } });
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: "ann" };
  const subjects = [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "ann" }];
  const body = { metadata: { name: "ann" }, roleRef, subjects };
  await client.json({ method: "POST", path: `${rbac}/namespaces/default/rolebindings`, body });
});
afterAll(async () => {
  await metrics.close();
  await at.stop();
});

const ROOT = "/apis/metrics.k8s.io/v1beta1";
const code = (path: string, how: ConnectionOptions, headers: Record<string, string | string[]> = {}) =>
  new Promise<number>((resolve, reject) => {
    get({ host: "127.0.0.1", port, path, ...how, headers, agent: false, rejectUnauthorized: false }, (response) => {
      response.resume();
      resolve(response.statusCode ?? 0);
    }).on("error", reject);
  });
const user = (name: string, more = {}): ConnectionOptions => {
  const { certPem: cert, keyPem: key } = at.ca.issue(name, more);
  return { cert, key };
};
const asRoot = { "x-remote-user": "root", "x-remote-group": ["system:masters", "system:authenticated"] };

test("users are asked about by the names in their certificates", async () => {
  expect(await code(`${ROOT}/pods`, {})).toBe(401);
  expect(await code(`${ROOT}/pods`, user("nobody"))).toBe(403);
  expect(await code(`${ROOT}/namespaces/default/pods`, user("ann"))).toBe(200);
  expect(await code(`${ROOT}/namespaces/kube-system/pods`, user("ann"))).toBe(403);
  expect(await code(`${ROOT}/pods`, user("ann"))).toBe(403);
  expect(await code(`${ROOT}//namespaces/default/pods`, user("ann"))).toBe(403);
  expect(await code(`${ROOT}/nodes`, user("root", { organizations: ["system:masters"] }))).toBe(200);
});

test("the apiserver says who asks; nobody else can, whatever the name in its certificate", async () => {
  const proxy = { cert: frontProxy.cert, key: frontProxy.key };
  expect(await code(`${ROOT}/nodes`, proxy, asRoot)).toBe(200);
  expect(await code(`${ROOT}/nodes`, proxy, { "x-remote-user": "nobody" })).toBe(403);
  expect(await code(`${ROOT}/nodes`, proxy)).toBe(401);
  expect(await code(`${ROOT}/nodes`, user("front-proxy-client"), asRoot)).toBe(403);
  expect(await code(`${ROOT}/nodes`, user("kube-apiserver-kubelet-client"), asRoot)).toBe(403);
});
