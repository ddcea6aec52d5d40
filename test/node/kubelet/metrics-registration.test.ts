// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, test } from "vitest";
import { temporaryFrontProxy } from "../../../src/cluster/pki/index.ts";
import { RESOURCES, type Service } from "../../../src/kube/api/index.ts";
import type { RestClient } from "../../../src/kube/client/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeRandom } from "../../../src/lib/host/node/index.ts";
import { selfSigned } from "../../../src/lib/pki/index.ts";
import { METRICS_SERVER_NAME, type MetricsServer, serveMetrics } from "../../../src/node/kubelet/index.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";
import { until } from "../../kit/until.ts";

/** Nodes answer for metrics.k8s.io, and leave its APIService to whoever installs a server. */

const GROUP = "/apis/metrics.k8s.io/v1beta1";
const NAME = "v1beta1.metrics.k8s.io";
const clock = new MovableClock();
let at: SecureApi;
let client: RestClient;
const running: MetricsServer[] = [];
beforeAll(async () => {
  at = await openSecureApi({ frontProxy: temporaryFrontProxy() });
  client = at.as("root", ["system:masters"]);
});
afterAll(async () => {
  for (const server of running) await server.close();
  await at.stop();
});

async function serve(): Promise<MetricsServer> {
  const own = selfSigned({ commonName: METRICS_SERVER_NAME, dnsNames: [METRICS_SERVER_NAME], usages: ["server"] });
  const tls = { key: own.keyPem, cert: own.certPem, ca: at.ca.ca.certPem };
  const server = await serveMetrics({
    client,
    clock,
    random: createNodeRandom(),
    log: SILENT,
    pods: () => [],
    tls,
    host: "127.0.0.1",
    name: "localhost",
  });
  running.push(server);
  return server;
}
const services = () => client.resource(RESOURCES.apiServices);
const answers = () =>
  client.json<{ kind: string }>({ method: "GET", path: `${GROUP}/nodes` }).then(({ kind }) => kind === "NodeMetricsList");
const listVersions = async (): Promise<string> =>
  (await client.json<{ versions: { version: string }[] }>({ method: "GET", path: "/apis/metrics.k8s.io" })).versions
    .map(({ version }) => version)
    .join();
const apiService = (service: object) => ({
  metadata: { name: NAME },
  spec: { group: "metrics.k8s.io", version: "v1beta1", groupPriorityMinimum: 100, versionPriority: 100, ...service },
});

test("what an earlier release registered makes room, and metrics are served without an APIService", async () => {
  await services().create(apiService({ service: { namespace: "kube-system", name: "hollow-metrics", port: 1 }, caBundle: "" }) as never);
  await serve();
  await until("metrics are served", answers);
  expect((await services().listAll()).items.map((s) => s.metadata.name)).not.toContain(NAME);
  const groups = await client.json<{ groups: { name: string }[] }>({ method: "GET", path: "/apis" });
  expect(groups.groups.map((g) => g.name)).toContain("metrics.k8s.io");
  await until("v1 is the preferred version", async () => (await listVersions()) === "v1,v1beta1");
  expect(await client.json({ method: "GET", path: "/apis/metrics.k8s.io/v1/pods" })).toMatchObject({ apiVersion: "metrics.k8s.io/v1" });
});

test("a metrics-server can be installed: while its pods are hollow the nodes answer behind it", async () => {
  const node = {
    metadata: { name: "n1", labels: { "trimast.dev/hollow": "true" } },
    status: { nodeInfo: { containerRuntimeVersion: "hollow://1" } },
  };
  await client.resource(RESOURCES.nodes).create(node as never);
  await client.resource(RESOURCES.serviceAccounts, "kube-system").create({ metadata: { name: "default" } });
  const pod = { metadata: { name: "m" }, spec: { nodeName: "n1", containers: [{ name: "m", image: "m" }] } };
  await client.resource(RESOURCES.pods, "kube-system").create(pod as never);
  const service = { metadata: { name: "metrics-server" }, spec: { ports: [{ port: 443 }] } };
  await client.resource(RESOURCES.services, "kube-system").create(service as never);
  const slice = {
    metadata: { name: "metrics-server-1", labels: { "kubernetes.io/service-name": "metrics-server" } },
    addressType: "IPv4",
    endpoints: [{ addresses: ["10.200.0.9"], nodeName: "n1", targetRef: { kind: "Pod", namespace: "kube-system", name: "m" } }],
    ports: [{ name: "", port: 10250 }],
  };
  await client.resource(RESOURCES.endpointSlices, "kube-system").create(slice as never);
  const installed = apiService({ insecureSkipTLSVerify: true, service: { namespace: "kube-system", name: "metrics-server" } });
  await services().create(installed as never);
  const isAvailable = async () => (await services().get(NAME)).status?.conditions?.[0]?.status === "True";
  await until("it is available", isAvailable);
  await until("metrics are served", answers);
  expect(await listVersions()).toBe("v1beta1");
  await services().delete(NAME);
  await until("they are served without it again", answers);
});

test("when the process that serves ends without a word, another one takes over", async () => {
  const records = client.resource<Service>(RESOURCES.services, "kube-system");
  const port = async () => (await records.get("hollow-metrics")).spec.ports?.[0]?.port;
  const first = await port();
  const second = await serve();
  await until("the new one is registered", async () => (await port()) !== first);
  const { metadata, spec } = await records.get("hollow-metrics");
  await second.close();
  // As a process that was killed leaves it.
  const { annotations } = metadata;
  const { type, externalName, ports } = spec;
  await records.create({ metadata: { name: "hollow-metrics", annotations }, spec: { type, externalName, ports } } as never);
  clock.advance(60_000);
  await until("the first one is registered again", async () => (await port()) === first);
  await until("metrics are served", answers);
});
