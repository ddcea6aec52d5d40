import { execFile, spawn } from "node:child_process";
import { Resolver } from "node:dns/promises";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { type EndpointSlice, RESOURCES, type Service } from "../../src/kube/api/index.ts";
import { httpsTransport, RestClient, readKubeconfig } from "../../src/kube/client/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";
import { TestApi } from "../kit/api.ts";
import { until } from "../kit/until.ts";
import { aloneInNetwork, ended, startNode } from "./alone.ts";
import { alternate, type BenchOptions } from "./options.ts";
import type { Row } from "./table.ts";

const SERVICES = 500;
const AT_ONCE = 50;
const PEER_PORT = 5_353;
/** Questions a second that neither side has trouble with, for the time of an answer. */
const CALM_RATE = 1_000;
const domainOf = (i: number): string => `s${i}.default.svc.cluster.local`;
/** That of clusters made by kubeadm, without what needs a pod. */
const corefile = (kubeconfig: string): string => `.:${PEER_PORT} {
  errors
  kubernetes cluster.local in-addr.arpa {
    kubeconfig ${kubeconfig}
    pods insecure
    ttl 30
  }
  prometheus 127.0.0.1:9153
  cache 30
  loadbalance
}
`;

interface NameServer {
  readonly address: string;
  readonly port: number;
}

/** Names of services, asked for over and over: by `dnsperf`, beside CoreDNS on the same API. */
export const namesBench = (options: BenchOptions): Promise<Row[]> => aloneInNetwork("names", () => measured(options));

async function measured(options: BenchOptions): Promise<Row[]> {
  const api = await TestApi.start(1, { loops: true });
  const root = mkdtempSync(join(tmpdir(), "trimast-bench-"));
  const questions = join(root, "questions");
  writeFileSync(questions, Array.from({ length: SERVICES }, (_, i) => `${domainOf(i)} A\n`).join(""));
  writeFileSync(join(root, "Corefile"), corefile(api.kubeconfig));
  const node = startNode(api.kubeconfig, root);
  const peer = options.dnsPeer === undefined ? undefined : spawn(options.dnsPeer, ["-conf", join(root, "Corefile")], { stdio: "ignore" });
  try {
    const ours = await fill(api.kubeconfig);
    const field = { ours, peer: peer && { address: "127.0.0.1", port: PEER_PORT } };
    for (const server of [field.ours, field.peer]) if (server !== undefined) await knows(server, domainOf(SERVICES - 1));
    const load = (server: NameServer, ...more: readonly string[]) =>
      dnsperf(server, ["-d", questions, "-l", `${options.seconds}`, ...more]);
    // Both get to know the questions.
    await alternate(field, 1, (server) => load(server));
    const all = await alternate(field, options.pairs, async (server) =>
      Number(/Queries per second:\s+([\d.]+)/.exec(await load(server, "-c", "10"))?.[1]),
    );
    const calm = await alternate(field, options.pairs, async (server) => slowest(await load(server, "-v", "-Q", `${CALM_RATE}`)));
    return [
      { name: "answers", unit: "/s", better: "higher", ...all },
      { name: `99 of 100 answers come within, at ${CALM_RATE} a second`, unit: "ms", better: "lower", ...calm },
    ];
  } finally {
    if (peer !== undefined) await ended(peer);
    await ended(node);
    await api.stop();
    rmSync(root, { recursive: true, force: true });
  }
}

/** Resolves with our node's server when there are all services. */
async function fill(kubeconfig: string): Promise<NameServer> {
  const client = new RestClient({ transport: httpsTransport(readKubeconfig(kubeconfig)), clock: createNodeClock(), userAgent: "bench" });
  const services = client.resource<Service>(RESOURCES.services, "default");
  for (let at = 0; at < SERVICES; at += AT_ONCE)
    await Promise.all(
      Array.from({ length: AT_ONCE }, (_, i) =>
        services.create({ metadata: { name: `s${at + i}` }, spec: { ports: [{ port: 80 }] } } as never),
      ),
    );
  const slices = client.resource<EndpointSlice>(RESOURCES.endpointSlices, "kube-system");
  const { endpoints, ports } = await until("the node answers names", () => slices.get("kube-dns-ours"));
  return { address: endpoints?.[0]?.addresses[0] ?? "", port: ports?.find(({ name }) => name === "dns")?.port ?? 0 };
}
async function knows({ address, port }: NameServer, name: string): Promise<void> {
  const resolver = new Resolver({ timeout: 1_000, tries: 1 });
  resolver.setServers([`${address}:${port}`]);
  await until(`${address} knows ${name}`, () => resolver.resolve4(name));
}
async function dnsperf({ address, port }: NameServer, args: readonly string[]): Promise<string> {
  const command = ["-s", address, "-p", `${port}`, ...args];
  return (await promisify(execFile)("dnsperf", command, { maxBuffer: 256 * 1024 * 1024 })).stdout;
}
/** Milliseconds within which 99 of 100 answers came. */
function slowest(text: string): number {
  const seconds = [...text.matchAll(/^> \S+ \S+ \S+ ([\d.]+)$/gm)].map(([, time]) => Number(time)).sort((a, b) => a - b);
  return (seconds[Math.floor(seconds.length * 0.99)] ?? Number.NaN) * 1_000;
}
