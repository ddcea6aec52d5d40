// Measures what a suite in Python or Go waits for its clusters. It sends the requests that the bindings send.
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { type DriverClient, spawnDriver, widgetDefinition } from "../kit/driver.ts";
import { call as callOnNewConnection } from "../kit/envtest.ts";
import { until } from "../kit/until.ts";
import { call, made, startPeer } from "./api-systems.ts";
import type { BenchOptions } from "./options.ts";
import { POLL_MS, residentBytes } from "./systems.ts";
import { median, type Row } from "./table.ts";

const DEFINITIONS = Array.from({ length: 20 }, (_, i) => widgetDefinition(i + 1));
const FIRST_REQUEST = `/apis/example.com/v1/namespaces/default/widget${DEFINITIONS.length}s`;
const EARLY_TESTS = 20;
const ALL_TESTS = 200;
const MIB = 1024 * 1024;

interface Suite {
  readonly firstMs: number;
  readonly eachMs: number;
  readonly earlyMib: number;
  readonly lastMib: number;
}

export async function testClustersBench({ pairs, peerBinary, apiPeerBinary, progress }: BenchOptions): Promise<Row[]> {
  using folder = mkdtempDisposableSync(join(tmpdir(), "trimast-bench-crds-"));
  for (const each of DEFINITIONS) writeFileSync(join(folder.path, `${each.metadata.name}.json`), JSON.stringify(each));
  const suites: Suite[] = [];
  const peer: number[] = [];
  for (let pair = 1; pair <= pairs; pair++) {
    suites.push(await runSuite(folder.path));
    if (apiPeerBinary !== undefined && peerBinary !== undefined) peer.push(await timeEnvtest(apiPeerBinary, peerBinary));
    progress(`suite ${pair} of ${pairs}`);
  }
  const row = (name: string, unit: string, select: (suite: Suite) => number, peerRuns: readonly number[] = []): Row => ({
    name,
    unit,
    better: "lower",
    ours: suites.map(select),
    peer: peerRuns,
  });
  return [
    row("a test's fresh cluster -> first request", "ms", ({ eachMs }) => eachMs, peer),
    row("the suite's first cluster -> first request", "ms", ({ firstMs }) => firstMs, peer),
    row(`the driver's memory after ${EARLY_TESTS} tests`, "MiB", ({ earlyMib }) => earlyMib),
    row(`the driver's memory after ${ALL_TESTS} tests`, "MiB", ({ lastMib }) => lastMib),
    row("- the second over the first", "times", ({ earlyMib, lastMib }) => lastMib / earlyMib),
  ];
}

/** The first cluster's time includes the start of the driver, and the preparation. */
async function runSuite(manifests: string): Promise<Suite> {
  const startedMs = performance.now();
  await using driver = spawnDriver();
  const { client, child } = driver;
  await client.call("hello", { protocol: 1 });
  const original = await client.call("startCluster", { masters: 3, apply: [manifests] });
  const prepared = await client.call("clone", { cluster: original });
  await client.call("stopCluster", { cluster: original });
  const preparationMs = performance.now() - startedMs;
  const times: number[] = [];
  const runTestsUpTo = async (count: number): Promise<number> => {
    while (times.length < count) times.push(await timeTest(client, prepared));
    return residentBytes({ process: child }) / MIB;
  };
  const earlyMib = await runTestsUpTo(EARLY_TESTS);
  const lastMib = await runTestsUpTo(ALL_TESTS);
  return { firstMs: preparationMs + (times[0] ?? Number.NaN), eachMs: median(times.slice(1)), earlyMib, lastMib };
}

async function timeTest(client: DriverClient, prepared: unknown): Promise<number> {
  const startedMs = performance.now();
  const cluster = await client.call("clone", { cluster: prepared });
  const { server, kubeconfig } = await client.call<{ server: string; kubeconfig: string }>("https", { cluster });
  const { clusters, users } = parse(kubeconfig);
  const decode = (base64: string): Buffer => Buffer.from(base64, "base64");
  const caller = {
    ca: decode(clusters[0].cluster["certificate-authority-data"]),
    cert: decode(users[0].user["client-certificate-data"]),
    key: decode(users[0].user["client-key-data"]),
  };
  const { code } = await callOnNewConnection(Number(new URL(server).port), caller, `GET ${FIRST_REQUEST}`);
  const elapsedMs = performance.now() - startedMs;
  if (code !== 200) throw new Error(`a clone responded to its first request with ${code}`);
  await client.call("stopCluster", { cluster });
  return elapsedMs;
}

/** envtest starts one etcd without fsync and one kube-apiserver, creates the CRDs in turn, and waits until they are served. */
async function timeEnvtest(apiserver: string, etcd: string): Promise<number> {
  const peer = await startPeer(apiserver, etcd, 1, ["--unsafe-no-fsync=true"]);
  try {
    const administrator = { server: peer.server, token: peer.administratorToken };
    const installingMs = performance.now();
    for (const each of DEFINITIONS)
      made(await call(administrator, "POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", each));
    await until("the CRDs are served", async () => (await call(administrator, "GET", FIRST_REQUEST)).code === 200, { everyMs: POLL_MS });
    return peer.readyMs - peer.startedMs + (performance.now() - installingMs);
  } finally {
    await peer.stop();
  }
}
