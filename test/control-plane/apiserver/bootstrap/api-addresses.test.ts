// Tier change: it is too slow for the quick tier.
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { temporaryPki } from "../../../../src/cluster/pki/index.ts";
import { type Advertised, type RunningApiServer, startApiServer } from "../../../../src/control-plane/apiserver/index.ts";
import { loopbackTransport, loopbackUser, RestClient } from "../../../../src/kube/client/index.ts";
import { utf8 } from "../../../../src/lib/base/index.ts";
import { SILENT } from "../../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { type MemoryMember, openInMemory } from "../../../../src/master/memory/index.ts";
import { rangeRequest } from "../../../../src/store/etcd/api/index.ts";
import { until } from "../../../kit/until.ts";

const keys = temporaryPki();
const clock = createNodeClock();
const running = new Set<RunningApiServer>();
let store: MemoryMember;

beforeEach(async () => {
  store = await openInMemory();
});
afterEach(async () => {
  for (const api of running) await api.stop();
  running.clear();
  await store.stop();
});

async function serve(advertise: Advertised, electionMs?: number): Promise<RunningApiServer> {
  const api = await startApiServer({
    etcd: store.api,
    clock,
    log: SILENT,
    tokenKey: keys.serviceAccountKey,
    caPem: keys.ca,
    advertise,
    electionMs,
    tls: { key: "", cert: "", ca: keys.ca },
    listen: [],
  });
  running.add(api);
  await api.ready;
  return api;
}
async function stop(api: RunningApiServer): Promise<void> {
  running.delete(api);
  await api.stop();
}
/** "ip:port" as both objects have them. */
async function endpoints(api: RunningApiServer): Promise<readonly string[]> {
  const transport = loopbackTransport({ handle: (r) => api.server.handle(r), identity: loopbackUser("admin", ["system:masters"]) });
  const client = new RestClient({ transport, clock, userAgent: "test" });
  type Ports = readonly { readonly port: number }[];
  const old = await client.json<{ subsets: readonly { addresses: readonly { ip: string }[]; ports: Ports }[] }>({
    method: "GET",
    path: "/api/v1/namespaces/default/endpoints/kubernetes",
  });
  const slice = await client.json<{ endpoints: readonly { addresses: readonly string[] }[]; ports: Ports }>({
    method: "GET",
    path: "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes",
  });
  const here = slice.endpoints.flatMap(({ addresses }) => addresses).map((ip) => `${ip}:${slice.ports[0]?.port}`);
  const same = old.subsets.flatMap(({ addresses, ports }) => addresses.map(({ ip }) => `${ip}:${ports[0]?.port}`));
  return JSON.stringify(here) === JSON.stringify(same) ? here : ["the two objects differ"];
}

describe("pods find the API", () => {
  test("at each living master, where masters have addresses of their own", async () => {
    const first = await serve({ ip: "192.0.2.1", port: 6443, scope: "own" });
    const second = await serve({ ip: "192.0.2.2", port: 6443, scope: "own" });
    await until("both are there", async () => (await endpoints(second)).join() === "192.0.2.1:6443,192.0.2.2:6443");
    await stop(first);
    await until("one is left", async () => (await endpoints(second)).join() === "192.0.2.2:6443");
  });

  test.each([
    { electionMs: 100, ttl: 6 },
    { electionMs: 5_000, ttl: 30 },
  ])("for $ttl s after a master's last renewal, with an election timeout of $electionMs ms", async ({ electionMs, ttl }) => {
    await serve({ ip: "192.0.2.1", port: 6443, scope: "own" }, electionMs);
    const request = rangeRequest({ key: utf8("/registry/masterleases/192.0.2.1") });
    const { lease } = await until("it is registered", async () => (await store.api.range({}, request)).kvs[0]);
    expect(await store.api.leaseTimeToLive({}, { id: lease, keys: false })).toMatchObject({ grantedTtl: ttl });
  });

  test("at the address that all share, also when it was another one before", async () => {
    await stop(await serve({ ip: "192.0.2.1", port: 6443, scope: "shared" }));
    const api = await serve({ ip: "192.0.2.9", port: 7443, scope: "shared" });
    await until("it is the new one", async () => (await endpoints(api)).join() === "192.0.2.9:7443");
  });

  test("nowhere that changes, where masters listen on loopback alone", async () => {
    await stop(await serve({ ip: "192.0.2.1", port: 1, scope: "none" }));
    const api = await serve({ ip: "192.0.2.1", port: 2, scope: "none" });
    expect(await endpoints(api)).toEqual(["192.0.2.1:1"]);
  });
});
