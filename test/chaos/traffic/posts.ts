import { type ChildProcess, spawn } from "node:child_process";
import { resolve } from "node:path";
import { httpGateway, httpRoute, installGatewayApi } from "../../kit/gateway-api.ts";
import { type NodeCluster, webService } from "../../kit/node-cluster.ts";
import { until } from "../../kit/until.ts";
import { ended, type Said } from "./client.ts";

const [INGRESS_PORT, GATEWAY_PORT] = [80, 81];
export const POSTS_SERVICE = "posts";
export const POSTS_PORT = 8_081;
/** While this file exists in a pod, the pod answers POSTs with 500. */
export const BROKEN_FILE = "/dev/shm/broken";
/** A shell script that serves one connection and keeps it open. Each request has a body of at most one line. */
export const POSTS_SERVER = `
while read -r method rest; do
  while read -r line && [ \${#line} -gt 1 ]; do :; done
  [ $method = POST ] && read -r body
  status=200; [ -e ${BROKEN_FILE} ] && status=500
  printf 'HTTP/1.1 %s X\\r\\nContent-Length: %s\\r\\n\\r\\n%s' $status \${#HOSTNAME} $HOSTNAME
done`;

/** Sends POSTs through an Ingress and a Gateway. The proxy never repeats a POST, so it cannot hide a wrong endpoint. */
export class Posts {
  readonly failures: Said["failures"][number][] = [];
  answered = 0;
  readonly #cluster: NodeCluster;
  #client: ChildProcess | undefined;
  private constructor(cluster: NodeCluster) {
    this.#cluster = cluster;
  }

  static async install(cluster: NodeCluster): Promise<Posts> {
    const defaultBackend = { service: { name: POSTS_SERVICE, port: { number: 80 } } };
    await installGatewayApi(cluster);
    await cluster.api.apply(
      webService(POSTS_SERVICE, "web", { ports: [{ port: 80, targetPort: POSTS_PORT }] }),
      { apiVersion: "networking.k8s.io/v1", kind: "Ingress", metadata: { name: POSTS_SERVICE }, spec: { defaultBackend } },
      httpGateway("posts", GATEWAY_PORT),
      httpRoute(POSTS_SERVICE, "posts"),
    );
    return new Posts(cluster);
  }
  /** Does nothing if the client is running. */
  async start(): Promise<void> {
    if (this.#client !== undefined) return;
    const ports = [INGRESS_PORT, GATEWAY_PORT].map(String);
    for (const port of ports)
      await until(`port ${port} answers`, () => this.#cluster.on("node", "busybox", "wget", "-qO-", `http://127.0.0.1:${port}`));
    const [program = "", ...args] = this.#cluster.inside(process.execPath, resolve("test/chaos/traffic/posts.mjs"), ...ports);
    this.#client = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
  }
  async stop(): Promise<void> {
    const client = this.#client;
    this.#client = undefined;
    if (client === undefined) return;
    const { answered, failures } = await ended(client);
    this.answered += answered;
    this.failures.push(...failures);
  }
}
