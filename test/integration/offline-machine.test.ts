// A laptop without a network: services work there all the same.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { lacks } from "../kit/needs.ts";
import { missingForNodeCluster, NodeCluster, pod, WEB } from "../kit/node-cluster.ts";
import { until } from "../kit/until.ts";

const missing = missingForNodeCluster();

describe.skipIf(lacks(missing))("a machine that has its loopback alone", () => {
  let cluster: NodeCluster;
  beforeAll(async () => {
    cluster = await NodeCluster.start({ isOffline: true });
    const labels = { app: "web" };
    const spec = { type: "LoadBalancer", selector: labels, ports: [{ port: 8081, targetPort: 8080 }] };
    await cluster.apply(pod("web", WEB, { labels }), { apiVersion: "v1", kind: "Service", metadata: { name: "web" }, spec });
    await cluster.kubectl("wait", "--for=condition=Ready", "pod/web", "--timeout=30s");
  });
  afterAll(() => cluster?.stop());

  const of = (what: string, path: string): Promise<string> => cluster.kubectl("get", ...what.split(" "), "-o", `jsonpath={${path}}`);
  const addresses = async (): Promise<readonly string[]> => [
    `${await of("service web", ".spec.clusterIP")}:8081`,
    `127.0.0.1:${await of("service web", ".spec.ports[0].nodePort")}`,
    `${await until("the service has a balancer", () => of("service web", ".status.loadBalancer.ingress[0].ip"))}:8081`,
    "127.0.0.1:8081",
  ];
  const get = (address: string): Promise<string> => cluster.on("node", "curl", "-sS", "--max-time", "3", address).catch(String);

  test("reaches services at each of their addresses", async () => {
    for (const address of await addresses()) await until(`${address} answers`, async () => (await get(address)) === "web\n");
  });

  test("keeps its address when the node's process starts beside its pods", async () => {
    const address = await of("nodes", ".items[0].status.addresses[0].address");
    const file = join(cluster.directory, "data/cluster.json");
    const { nodes } = JSON.parse(readFileSync(file, "utf8")) as { readonly nodes: readonly { readonly pid: number }[] };
    process.kill(nodes[0]?.pid ?? Number.NaN, "SIGKILL");
    await until("the process is gone", async () => (await cluster.trimast("status").catch(String)).includes("is down"));
    const heartbeat = (): Promise<string> => of("lease --namespace=kube-node-lease", ".items[0].spec.renewTime");
    const last = await heartbeat();
    await cluster.trimast("start", "--all");
    await until("the node is back", async () => (await heartbeat()) !== last);
    expect(await of("nodes", ".items[0].status.addresses[0].address")).toBe(address);
    for (const address of await addresses()) await until(`${address} answers`, async () => (await get(address)) === "web\n");
  });
});
