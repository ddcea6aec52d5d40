import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { temporaryPki } from "../../../../src/cluster/pki/index.ts";
import { isExpired, leaseNameOf } from "../../../../src/control-plane/apiserver/identity/index.ts";
import { type RunningApiServer, startApiServer } from "../../../../src/control-plane/apiserver/index.ts";
import type { Lease } from "../../../../src/kube/api/index.ts";
import { loopbackTransport, loopbackUser, RestClient } from "../../../../src/kube/client/index.ts";
import { SILENT } from "../../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { type MemoryMember, openInMemory } from "../../../../src/master/memory/index.ts";
import { until } from "../../../kit/until.ts";

describe("the name of an apiserver's Lease", () => {
  test("is Kubernetes' hash of the machine's name", () => {
    // Computed with the code of test/e2e/apimachinery/apiserver_identity.go.
    expect(leaseNameOf({ hostname: "control-plane" })).toBe("apiserver-6vzvajxlkf7lcarzgdc4jnyaru");
  });
  test("differs among the masters of one machine", () => {
    const names = ["https://127.0.0.1:1", "https://127.0.0.1:2"].map((among) => leaseNameOf({ hostname: "a", among }));
    expect(new Set(names).size).toBe(2);
  });
});

describe("a Lease is expired", () => {
  const nowMs = Date.parse("2026-01-01T01:00:00Z");
  const renewTime = "2026-01-01T00:00:00.000000Z";
  test.each([
    { name: "when its duration is over", spec: { renewTime, leaseDurationSeconds: 3_599 }, expired: true },
    { name: "not before", spec: { renewTime, leaseDurationSeconds: 3_600 }, expired: false },
    { name: "when it has no time", spec: { leaseDurationSeconds: 3_600 }, expired: true },
    { name: "when it has no duration", spec: { renewTime }, expired: true },
  ])("$name", ({ spec, expired }) => {
    expect(isExpired({ spec }, nowMs)).toBe(expired);
  });
});

describe("apiservers over one store", () => {
  const keys = temporaryPki();
  const clock = createNodeClock();
  const running = new Set<RunningApiServer>();
  const path = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
  let store: MemoryMember;
  beforeEach(async () => {
    store = await openInMemory();
  });
  afterEach(async () => {
    for (const api of running) await api.stop();
    running.clear();
    await store.stop();
  });
  async function serve(hostname: string): Promise<RunningApiServer> {
    const api = await startApiServer({
      etcd: store.api,
      clock,
      log: SILENT,
      tokenKey: keys.serviceAccountKey,
      caPem: keys.ca,
      advertise: { ip: "192.0.2.1", port: 6443, scope: "none" },
      tls: { key: "", cert: "", ca: keys.ca },
      listen: [],
      identity: { hostname, address: "192.0.2.1:6443" },
    });
    running.add(api);
    await api.ready;
    return api;
  }
  async function stop(api: RunningApiServer): Promise<void> {
    running.delete(api);
    await api.stop();
  }
  const clientOf = (api: RunningApiServer): RestClient =>
    new RestClient({
      transport: loopbackTransport({ handle: (r) => api.server.handle(r), identity: loopbackUser("admin", ["system:masters"]) }),
      clock,
      userAgent: "test",
    });
  async function leases(api: RunningApiServer): Promise<readonly Lease[]> {
    const query = "labelSelector=apiserver.kubernetes.io/identity%3Dkube-apiserver";
    return (await clientOf(api).json<{ items: readonly Lease[] }>({ method: "GET", path: `${path}?${query}` })).items;
  }
  const hosts = async (api: RunningApiServer): Promise<string> =>
    (await leases(api)).map(({ metadata }) => metadata.labels?.["kubernetes.io/hostname"]).join();

  test("hold a Lease each, and delete it when they end", async () => {
    const first = await serve("a");
    const second = await serve("b");
    await until("both are there", async () => (await leases(first)).length === 2);
    const lease = (await leases(first)).find(({ metadata }) => metadata.name === leaseNameOf({ hostname: "a" }));
    expect(lease?.metadata.annotations).toEqual({ "kubernetes.io/peer-advertise-address": "192.0.2.1:6443" });
    expect(lease?.spec?.leaseDurationSeconds).toBe(3_600);
    expect(lease?.spec?.holderIdentity).toMatch(new RegExp(`^${lease?.metadata.name}_[0-9a-f-]{36}$`));
    await stop(second);
    expect(await hosts(first)).toBe("a");
  });

  test("take over what an earlier process left, with a new holder, and remove what has expired", async () => {
    const first = await serve("a");
    await until("its Lease is there", async () => (await leases(first)).length === 1);
    const [left] = await leases(first);
    const old = { ...left, metadata: { name: "apiserver-old", labels: left?.metadata.labels } } as Lease;
    await stop(first);
    // What a process that was killed leaves behind.
    const writer = clientOf(await serve("c"));
    const renewTime = "2020-01-01T00:00:00.000000Z";
    await writer.json({ method: "POST", path, body: { ...left, metadata: { ...old.metadata, name: left?.metadata.name } } });
    await writer.json({ method: "POST", path, body: { ...old, spec: { ...old.spec, renewTime } } });
    const again = await serve("a");
    await until("the old one is gone", async () => (await leases(again)).every(({ metadata }) => metadata.name !== "apiserver-old"));
    await until("the holder is another", async () => {
      const mine = (await leases(again)).find(({ metadata }) => metadata.name === left?.metadata.name);
      return mine !== undefined && mine.spec?.holderIdentity !== left?.spec?.holderIdentity;
    });
  });
});
