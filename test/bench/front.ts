import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type EndpointSlice, type Ingress, RESOURCES, type Service } from "../../src/kube/api/index.ts";
import { httpsTransport, RestClient, readKubeconfig } from "../../src/kube/client/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";
import { TestApi } from "../kit/api.ts";
import { until } from "../kit/until.ts";
import { aloneInNetwork, ended, startNode } from "./alone.ts";
import { loadHttp } from "./h2load.ts";
import { alternate, type BenchOptions } from "./options.ts";
import { whereIs } from "./systems.ts";
import type { Row } from "./table.ts";

/** Of the program behind both. */
const BACKEND = "198.51.100.1";
const [BACKEND_PORT, PEER_PORT] = [8_080, 8_081];
const SHAPE = { connections: 50, streams: 1 };
const ANSWER_BYTES = 1_024;
const config = (folder: string): string => `
worker_processes auto;
pid ${folder}/nginx.pid;
error_log ${folder}/nginx.log;
events { worker_connections 4096; }
http {
  access_log off;
  keepalive_requests 1000000;
  upstream backend { server ${BACKEND}:${BACKEND_PORT}; keepalive 64; }
  server { listen ${BACKEND}:${BACKEND_PORT}; location / { return 200 "${"x".repeat(ANSWER_BYTES)}"; } }
  server {
    listen 127.0.0.1:${PEER_PORT};
    location / { proxy_pass http://backend; proxy_http_version 1.1; proxy_set_header Connection ""; }
  }
}`;

/** Requests through an Ingress, beside nginx as a proxy of the same program: connections that stay open, HTTP/1.1. */
export const ingressBench = (options: BenchOptions): Promise<Row[]> => aloneInNetwork("ingress", () => measured(options));

async function measured(options: BenchOptions): Promise<Row[]> {
  const program = whereIs("nginx");
  if (program === undefined) throw new Error("ingress needs nginx: install nginx-light (Debian)");
  execFileSync("ip", ["address", "add", `${BACKEND}/32`, "dev", "lo"]);
  const api = await TestApi.start(1, { loops: true });
  const root = mkdtempSync(join(tmpdir(), "trimast-bench-"));
  writeFileSync(join(root, "nginx.conf"), config(root));
  const nginx = spawn(program, ["-c", join(root, "nginx.conf"), "-g", "daemon off;"], { stdio: "ignore" });
  const node = startNode(api.kubeconfig, root);
  try {
    await fill(api.kubeconfig);
    const field = { ours: "http://127.0.0.1:80/", peer: `http://127.0.0.1:${PEER_PORT}/` };
    for (const url of Object.values(field)) await until(`${url} answers`, async () => (await fetch(url)).status === 200);
    const load = async (url: string): Promise<number> => {
      const { perSecond, failed } = await loadHttp({ url, headers: [], shape: SHAPE, seconds: options.seconds, isHttp1: true });
      if (failed > 0) throw new Error(`${url}: ${failed} requests failed`);
      return perSecond;
    };
    await alternate(field, 2, load);
    return [{ name: "requests", unit: "/s", better: "higher", ...(await alternate(field, options.pairs, load)) }];
  } finally {
    await ended(nginx);
    await ended(node);
    await api.stop();
    rmSync(root, { recursive: true, force: true });
  }
}

async function fill(kubeconfig: string): Promise<void> {
  const client = new RestClient({ transport: httpsTransport(readKubeconfig(kubeconfig)), clock: createNodeClock(), userAgent: "bench" });
  await client.resource<Service>(RESOURCES.services, "default").create({
    metadata: { name: "web" },
    spec: { ports: [{ port: 80, targetPort: BACKEND_PORT }] },
  } as never);
  await client.resource<EndpointSlice>(RESOURCES.endpointSlices, "default").create({
    metadata: { name: "web", labels: { "kubernetes.io/service-name": "web" } },
    addressType: "IPv4",
    ports: [{ name: "", port: BACKEND_PORT, protocol: "TCP" }],
    endpoints: [{ addresses: [BACKEND], conditions: { ready: true } }],
  } as never);
  await client.resource<Ingress>(RESOURCES.ingresses, "default").create({
    metadata: { name: "web" },
    spec: { ingressClassName: "trimast", defaultBackend: { service: { name: "web", port: { number: 80 } } } },
  } as never);
}
