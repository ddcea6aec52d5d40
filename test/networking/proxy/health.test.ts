import { afterEach, expect, test } from "vitest";
import type { Node } from "../../../src/kube/api/index.ts";
import { machineNetwork } from "../../../src/networking/network/index.ts";
import { HealthServer } from "../../../src/networking/proxy/health-server.ts";
import { isEligible, ProxyHealth } from "../../../src/networking/proxy/proxy-health.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { until } from "../../kit/until.ts";
import { silent } from "../../kube/client/scripted.ts";

const open: HealthServer[] = [];
afterEach(() => {
  for (const server of open.splice(0)) server.close();
});
/** At a port that is free, or the given one. */
async function serve(health: ProxyHealth, node: object = {}, port = 0) {
  const network = machineNetwork();
  const server = new HealthServer({
    network,
    clock: new MovableClock(),
    log: silent,
    health,
    isEligible: () => isEligible({ metadata: { name: "n" }, ...node } as Node),
  });
  open.push(server);
  await server.open(port);
  const get = async (path: string, at = server.port) => {
    const response = await fetch(`http://127.0.0.1:${at}${path}`);
    const text = await response.text();
    return { code: response.status, text, body: text.startsWith("{") ? JSON.parse(text) : undefined, headers: response.headers };
  };
  return { server, get };
}

test("the node's health is that of kube-proxy: a change that waits for a minute is a fault", async () => {
  const clock = new MovableClock();
  const health = new ProxyHealth(clock, ["IPv4", "IPv6"]);
  const { get } = await serve(health);
  expect((await get("/healthz")).body).toEqual({
    lastUpdated: expect.stringMatching(/Z$/),
    currentTime: expect.any(String),
    nodeEligible: true,
    healthy: true,
  });
  for (const family of ["IPv4", "IPv6"] as const) health.updated(family, clock.monotonicMs());
  health.changed();
  clock.advance(59_000);
  expect((await get("/livez")).code).toBe(200);
  clock.advance(1_000);
  health.updated("IPv6", clock.monotonicMs());
  const late = await get("/livez");
  expect([late.code, late.body.healthy, late.body.nodeEligible]).toEqual([503, false, undefined]);
  expect([late.body.status.IPv4.healthy, late.body.status.IPv6.healthy]).toEqual([false, true]);
  health.updated("IPv4", clock.monotonicMs());
  expect((await get("/healthz")).code).toBe(200);
  expect((await get("/metrics")).code).toBe(404);
});

test("a change that came while rules were written is still to come", () => {
  const clock = new MovableClock();
  const health = new ProxyHealth(clock, ["IPv4"]);
  const readMs = clock.monotonicMs();
  clock.advance(10);
  health.changed();
  health.updated("IPv4", readMs);
  clock.advance(60_000);
  expect(health.isHealthy).toBe(false);
});

const leaving = [
  { name: "is being deleted", node: { metadata: { name: "n", deletionTimestamp: "2026-01-01T00:00:00Z" } } },
  {
    name: "is about to be removed by an autoscaler",
    node: { spec: { taints: [{ key: "ToBeDeletedByClusterAutoscaler", effect: "NoSchedule" }] } },
  },
];
for (const { name, node } of leaving)
  test(`a node that ${name} gets no more connections, and lives`, async () => {
    const { get } = await serve(new ProxyHealth(new MovableClock(), ["IPv4"]), node);
    const { code, body } = await get("/healthz");
    expect([code, body.nodeEligible, body.healthy]).toEqual([503, false, true]);
    expect((await get("/livez")).code).toBe(200);
  });

test("a second node of the machine takes another port", async () => {
  const health = new ProxyHealth(new MovableClock(), ["IPv4"]);
  const first = await serve(health);
  const second = await serve(health, undefined, first.server.port);
  expect(second.server.port).not.toBe(first.server.port);
  expect((await second.get("/healthz")).code).toBe(200);
});

test("a service's port tells balancers how many endpoints are here", async () => {
  const clock = new MovableClock();
  const health = new ProxyHealth(clock, ["IPv4"]);
  const { server, get } = await serve(health);
  const { server: free } = await serve(health);
  const port = free.port ?? 0;
  free.close();
  const service = { namespace: "default", name: "web" };
  server.set([{ port, service, localEndpoints: 2 }]);
  const answer = await until("it answers", () => get("/", port).catch(() => undefined));
  expect([answer.code, answer.headers.get("x-load-balancing-endpoint-weight")]).toEqual([200, "2"]);
  expect(answer.text).toBe(
    '{\n\t"service": {\n\t\t"namespace": "default",\n\t\t"name": "web"\n\t},\n\t"localEndpoints": 2,\n\t"serviceProxyHealthy": true\n}',
  );
  server.set([{ port, service, localEndpoints: 0 }]);
  expect((await get("/", port)).code).toBe(503);
});
