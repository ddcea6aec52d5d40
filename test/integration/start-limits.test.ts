import { afterEach, beforeEach, expect, test } from "vitest";
import * as CLUSTER_LIMITS from "../../src/cluster/limits/index.ts";
import { utf8 } from "../../src/lib/base/index.ts";
import { putRequest } from "../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { RECORD_BYTES_MAX } from "../../src/store/wal/limits.ts";
import { Workshop } from "../kit/command-line.ts";
import { memberFlags } from "../kit/etcd-member.ts";
import { TestCluster } from "../kit/masters.ts";
import { freePorts } from "../kit/ports.ts";
import { until } from "../kit/until.ts";

let at: Workshop;
beforeEach(() => {
  at = new Workshop();
});
afterEach(() => at.close());

async function etcd(flags: readonly string[]) {
  const [endpoint = "", peerUrl = ""] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  return at.run(["etcd", ...memberFlags({ name: "default", dataDir: "e", endpoint, peerUrl }), ...flags]);
}
const MANY_URLS = Array.from({ length: 1_000 }, (_, i) => `http://127.0.0.1:${20_000 + i}`).join();

test.each([
  ["a request too small to publish the member", "--max-request-bytes=20", "the member needs at least"],
  ["a long name", `--name=${"n".repeat(256)}`, "choose one of at most 255"],
  ["many client URLs", `--advertise-client-urls=${MANY_URLS}`, "advertise at most 16384"],
])("%s is refused at the start", async (_, flag, message) => {
  expect((await etcd([flag])).stderr).toContain(message);
});

test("maxRequest in a file is refused with its place", async () => {
  expect(CLUSTER_LIMITS.REQUEST_BYTES_SETTING_MAX).toBe(RECORD_BYTES_MAX);
  const spec = { store: { maxRequest: "65Mi" }, masters: [{ name: "m1", client: "127.0.0.1:1", peer: "127.0.0.1:2" }] };
  at.write("c.yaml", JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec }));
  expect((await at.run(["config", "print", "--config", "c.yaml"])).stderr).toMatch(/c\.yaml:1:.*write at most 64Mi/s);
});

test("masters elect a leader over the other peer transport", async () => {
  const up = ["up", "--detach", "--ports", "auto", "--roles", "store", "--data-dir", "d"];
  const started = await at.run(up, { env: { TRIMAST_PEER_NET: "grpc-js" } });
  const put = await at.run(["kv", "put", "a", "b", "--data-dir", "d"]);
  await at.run(["down", "--data-dir", "d"]);
  expect([started.code, put.code], started.stderr + put.stderr).toEqual([0, 0]);
});

test("a request that maxRequest allows reaches the other members", async () => {
  const bytes = 20 * 1024 * 1024;
  const cluster = await TestCluster.start(3, { requestBytesMax: 2 * bytes });
  const api = new RemoteEtcd({ endpoints: cluster.masters.map((m) => m.endpoint) });
  try {
    const request = putRequest({ key: utf8("large"), value: Buffer.alloc(bytes) });
    await until("it is stored", () => api.put({ deadlineMonotonicMs: performance.now() + 20_000 }, request), 30_000);
  } finally {
    api.close();
    await cluster.stop();
  }
});
