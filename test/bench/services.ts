import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type EndpointSlice, type Node, RESOURCES, type Service } from "../../src/kube/api/index.ts";
import { httpsTransport, type ResourceClient, RestClient, readKubeconfig } from "../../src/kube/client/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";
import { TestApi } from "../kit/api.ts";
import { until } from "../kit/until.ts";
import { ADDRESS, aloneInNetwork, ended, startNode } from "./alone.ts";
import type { BenchOptions } from "./options.ts";
import { POD_ADDRESS, POD_PORTS, PodPair } from "./pod-pair.ts";
import { whereIs } from "./systems.ts";
import type { Row } from "./table.ts";

const [SERVICES, ENDPOINTS] = [5_000, 10];
const SHORT = { services: 50, changes: 3 };
const CHANGES = 20;
const AT_ONCE = 50;
/** Between two changes: what a proxy puts off for a while is done by then. */
const CALM_MS = 2_000;
const DONE_MS_MAX = 180_000;
/** Where a service leads before and after a change: both answer with their name. */
const PLACES = ["198.51.100.1", "198.51.100.2"] as const;
const PORT = 8_080;

/** What carries the services of this machine. */
interface Proxy {
  readonly name: "ours" | "peer";
  start(kubeconfig: string, root: string): ChildProcess;
}
const OURS: Proxy = { name: "ours", start: startNode };
/** In a namespace it may not change the size of the machine's table of connections. */
const PEER_FLAGS = [
  "--proxy-mode",
  "nftables",
  "--hostname-override",
  "peer",
  "--cluster-cidr",
  "10.244.0.0/16",
  "--conntrack-max-per-core",
  "0",
];
const kubeProxy = (program: string): Proxy => ({
  name: "peer",
  start: (kubeconfig) => spawn(program, ["--kubeconfig", kubeconfig, ...PEER_FLAGS], { stdio: "ignore" }),
});

/** A machine that carries many services: until it carries the first ones, and until a connection notices that an endpoint has changed. */
export const servicesBench = (options: BenchOptions): Promise<Row[]> => aloneInNetwork("services", () => measured(options));

async function measured(options: BenchOptions): Promise<Row[]> {
  const isShort = options.settleSeconds <= 1;
  const services = isShort ? SHORT.services : SERVICES;
  const changes = isShort ? SHORT.changes : CHANGES;
  const api = await TestApi.start(1, { loops: true });
  const root = mkdtempSync(join(tmpdir(), "trimast-bench-"));
  const closeEndpoints = await openEndpoints();
  const pods = whereIs("nginx") === undefined || !options.h2load ? undefined : await PodPair.start();
  try {
    const cluster = await Cluster.fill(api.kubeconfig, services, options.progress);
    const first = { ours: [] as number[], peer: [] as number[] };
    const change = { ours: [] as number[], peer: [] as number[] };
    const carried = { kept: { ours: [] as number[], peer: [] as number[] }, single: { ours: [] as number[], peer: [] as number[] } };
    const proxies = options.proxyPeer === undefined ? [OURS] : [OURS, kubeProxy(options.proxyPeer)];
    for (let pair = 0; pair < options.pairs; pair++)
      for (const proxy of proxies) {
        const began = performance.now();
        const child = proxy.start(api.kubeconfig, root);
        try {
          await cluster.reached(() => child.exitCode === null);
          first[proxy.name].push((performance.now() - began) / 1_000);
          for (let i = 0; i < changes; i++) change[proxy.name].push(await cluster.change());
          for (const kind of ["kept", "single"] as const)
            if (pods !== undefined) carried[kind][proxy.name].push(await pods.load(cluster.urlOf(kind), kind, options.seconds));
        } finally {
          await ended(child);
          execFileSync("nft", ["flush", "ruleset"]);
        }
        options.progress(`${proxy.name}, ${pair + 1} of ${options.pairs}`);
      }
    const what = `${services.toLocaleString("en-US")} services with ${(services * ENDPOINTS).toLocaleString("en-US")} endpoints`;
    return [
      { name: `${what}: from the start until they are carried`, unit: "s", better: "lower", ...first },
      { name: "one endpoint changes, until connections go to the new one", unit: "ms", better: "lower", ...change },
      ...(pods === undefined
        ? []
        : [
            { name: "requests between pods, over connections that stay", unit: "/s", better: "higher", ...carried.kept } as const,
            { name: "requests between pods, each with a connection of its own", unit: "/s", better: "higher", ...carried.single } as const,
          ]),
    ];
  } finally {
    await pods?.stop();
    closeEndpoints();
    await api.stop();
    rmSync(root, { recursive: true, force: true });
  }
}

async function openEndpoints(): Promise<() => void> {
  const servers = PLACES.map((address) => {
    execFileSync("ip", ["address", "add", `${address}/32`, "dev", "lo"]);
    const server = createServer((socket) => socket.on("error", () => {}).end(address));
    server.listen(PORT, address);
    return server;
  });
  return () => {
    for (const server of servers) server.close();
  };
}
/** Services whose endpoints are made up, but for the first endpoint of each. */
class Cluster {
  readonly #slices: ResourceClient<EndpointSlice>;
  readonly #watched: { readonly address: string; place: 0 | 1 };
  readonly #pod: string;
  private constructor(slices: ResourceClient<EndpointSlice>, address: string, pod: string) {
    this.#slices = slices;
    this.#watched = { address, place: 0 };
    this.#pod = pod;
  }
  /** Of the service of a `PodPair`. */
  urlOf(kind: keyof typeof POD_PORTS): string {
    return `http://${this.#pod}:${POD_PORTS[kind]}/`;
  }

  static async fill(kubeconfig: string, count: number, progress: (line: string) => void): Promise<Cluster> {
    const client = new RestClient({ transport: httpsTransport(readKubeconfig(kubeconfig)), clock: createNodeClock(), userAgent: "bench" });
    const services = client.resource<Service>(RESOURCES.services, "default");
    const slices = client.resource<EndpointSlice>(RESOURCES.endpointSlices, "default");
    // The peer wants to know its node.
    const status = { addresses: [{ type: "InternalIP", address: ADDRESS }] };
    await client.resource<Node>(RESOURCES.nodes).create({ metadata: { name: "peer" }, spec: {}, status } as never);
    let watched = "";
    for (let at = 0; at < count; at += AT_ONCE) {
      const names = Array.from({ length: Math.min(AT_ONCE, count - at) }, (_, i) => at + i);
      const made = await Promise.all(
        names.map(async (i) => {
          await slices.create(sliceOf(i, 0) as never);
          return services.create({ metadata: { name: `s${i}` }, spec: { ports: [{ port: 80, targetPort: PORT }] } } as never);
        }),
      );
      watched ||= made[0]?.spec.clusterIP ?? "";
    }
    const ports = Object.entries(POD_PORTS).map(([name, port]) => ({ name, port, protocol: "TCP" }));
    const metadata = { name: "pod", labels: { "kubernetes.io/service-name": "pod" } };
    const endpoints = [{ addresses: [POD_ADDRESS], conditions: { ready: true } }];
    await slices.create({ metadata, addressType: "IPv4", ports, endpoints } as never);
    const pod = await services.create({ metadata: { name: "pod" }, spec: { ports } } as never);
    progress(`${count} services`);
    return new Cluster(slices, watched, pod.spec.clusterIP ?? "");
  }

  /** Moves the first service's endpoint. Milliseconds until a connection goes there. */
  async change(): Promise<number> {
    await new Promise((done) => setTimeout(done, CALM_MS));
    this.#watched.place = this.#watched.place === 0 ? 1 : 0;
    const { endpoints } = sliceOf(0, this.#watched.place);
    await this.#slices.patch("s0", "merge", { endpoints } as never);
    const began = performance.now();
    await this.reached();
    return performance.now() - began;
  }
  async reached(isAlive = () => true): Promise<void> {
    const { address, place } = this.#watched;
    const isReached = async (): Promise<boolean> => !isAlive() || (await answerOf(address)) === PLACES[place];
    await until("connections reach the endpoint", isReached, DONE_MS_MAX);
  }
}
const sliceOf = (i: number, place: 0 | 1) => ({
  metadata: { name: `s${i}`, labels: { "kubernetes.io/service-name": `s${i}` } },
  addressType: "IPv4",
  ports: [{ name: "", port: PORT, protocol: "TCP" }],
  endpoints: Array.from({ length: i === 0 ? 1 : ENDPOINTS }, (_, n) => ({
    addresses: [n === 0 ? PLACES[place] : `10.244.${i % 250}.${n + (Math.floor(i / 250) % 25) * 10}`],
    conditions: { ready: true },
  })),
});
/** "": there is no answer. */
function answerOf(address: string): Promise<string> {
  return new Promise((done) => {
    let text = "";
    const socket = connect({ host: address, port: 80, timeout: 200 });
    socket.on("data", (part) => (text += part.toString()));
    socket.on("timeout", () => socket.destroy());
    socket.on("error", () => {});
    socket.on("close", () => done(text));
  });
}
