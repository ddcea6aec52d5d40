import type { ChildProcess } from "node:child_process";
import { createPublicKey } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { temporaryPki } from "../../src/cluster/pki/index.ts";
import { RESOURCES } from "../../src/kube/api/index.ts";
import { httpsTransport, RestClient, readKubeconfig, type Transport } from "../../src/kube/client/index.ts";
import { KUBERNETES_VERSION } from "../../src/kube/meta/index.ts";
import type { Log } from "../../src/lib/host/index.ts";
import { createNodeClock, createNodeRandom } from "../../src/lib/host/node/index.ts";
import { HollowNodes, hollowNode } from "../../src/node/kubelet/index.ts";
import { clusterFlag, memberFlags } from "../kit/etcd-member.ts";
import { freePorts } from "../kit/ports.ts";
import { launchCommand } from "../kit/processes.ts";
import { until } from "../kit/until.ts";
import { type Relay, relayWithLateWatches } from "./late-watches.ts";
import { NODES, type Plane, STAGES } from "./plane.ts";

const LOOPBACK = "127.0.0.1";
/** An address of documentation (RFC 5737): the API is never asked there. */
const ADVERTISED = "192.0.2.1";
/** Ends the program when its own input ends: so it never outlives the player, whatever becomes of that. */
const WITH_PLAYER = '"$@" </dev/null & while read -r _; do :; done; kill -9 $!; wait $! 2>/dev/null';
const SILENT: Log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {}, with: () => SILENT };

/** A control plane of Kubernetes' own programs, all on loopback, with hollow nodes. Its logs go with it. */
export async function startKubernetes(programs: string, { hasLateWatches = false } = {}): Promise<Plane> {
  const directory = mkdtempSync(join(tmpdir(), "trimast-beside-"));
  const running = new Programs(programs, directory);
  try {
    const { client, files } = await startApi(running, directory, { hasLateWatches });
    await startLoops(running, files);
    const nodes = hollowNodesOf(client);
    nodes.start();
    await nodes.registered();
    await until("the controllers run", () => client.resource(RESOURCES.serviceAccounts, "default").get("default"));
    return {
      client,
      pause: (ms) => new Promise((done) => setTimeout(done, ms)),
      stop: async () => {
        await nodes.stop();
        client.close();
        await running.stop();
      },
    };
  } catch (error) {
    await running.stop();
    throw error;
  }
}

export interface KubeApiserver {
  /** The path of the administrator's kubeconfig. */
  readonly kubeconfig: string;
  readonly transport: Transport;
  stop(): Promise<void>;
}

/** Starts etcd and kube-apiserver without nodes, and with `hasControllers` also kube-controller-manager and kube-scheduler. */
export async function startKubeApiserver(programs: string, { hasControllers = false } = {}): Promise<KubeApiserver> {
  const directory = mkdtempSync(join(tmpdir(), "trimast-beside-"));
  const running = new Programs(programs, directory);
  try {
    const { client, transport, files } = await startApi(running, directory, {});
    if (hasControllers) await startLoops(running, files);
    const stop = (): Promise<void> => {
      client.close();
      return running.stop();
    };
    return { kubeconfig: files.kubeconfig, transport, stop };
  } catch (error) {
    await running.stop();
    throw error;
  }
}

/** Runs `use` against etcd and kube-apiserver alone. */
export async function withKubeApiserver<T>(programs: string, use: (transport: Transport) => Promise<T>): Promise<T> {
  const { transport, stop } = await startKubeApiserver(programs);
  return use(transport).finally(stop);
}

class Programs {
  relay: Relay | undefined;
  readonly #folder: string;
  readonly #directory: string;
  readonly #running: ChildProcess[] = [];
  constructor(folder: string, directory: string) {
    this.#folder = folder;
    this.#directory = directory;
  }
  start(program: string, flags: Readonly<Record<string, string | number | boolean>>, moreEnv = {}): void {
    const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    this.run(program, args, moreEnv);
  }
  run(program: string, args: readonly string[], moreEnv = {}): void {
    const logFile = join(this.#directory, `${program}.log`);
    // Without the machine's proxies: all that these programs ask is on loopback.
    const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/proxy$/i.test(name)));
    const command = ["sh", "-c", WITH_PLAYER, "sh", join(this.#folder, program), ...args];
    this.#running.push(launchCommand(command, { cwd: this.#directory, env: { ...env, ...moreEnv }, stdio: ["pipe"], logFile }));
  }
  async stop(): Promise<void> {
    this.relay?.stop();
    const ends = this.#running.map((child) => new Promise((done) => child.once("exit", done)));
    for (const child of this.#running) child.stdin?.end();
    await Promise.all(ends);
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 });
  }
}

async function startApi(running: Programs, directory: string, { hasLateWatches = false }) {
  const [store = 0, peers = 0, api = 0] = await freePorts(3);
  const keys = temporaryPki();
  const file = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text, { mode: 0o600 });
    return join(directory, name);
  };
  const kubeconfig = file("kubeconfig", keys.kubeconfig(`https://${LOOPBACK}:${api}`));
  const ca = file("ca.crt", keys.ca);
  const tokens = file("tokens.key", keys.serviceAccountKey);
  const storeUrl = `http://${LOOPBACK}:${store}`;
  const member = { name: "e1", dataDir: join(directory, "etcd"), endpoint: storeUrl, peerUrl: `http://${LOOPBACK}:${peers}` };
  running.run("etcd", [...memberFlags(member), ...clusterFlag([member]), "--unsafe-no-fsync=true"]);
  running.start("kube-apiserver", {
    "etcd-servers": storeUrl,
    "bind-address": LOOPBACK,
    "secure-port": api,
    "advertise-address": ADVERTISED,
    "endpoint-reconciler-type": "none",
    "service-cluster-ip-range": "10.96.0.0/16",
    "client-ca-file": ca,
    "tls-cert-file": file("server.crt", keys.server.cert),
    "tls-private-key-file": file("server.key", keys.server.key),
    // Real clusters have a certificate for aggregated APIs, and it adds a health check.
    "proxy-client-cert-file": join(directory, "server.crt"),
    "proxy-client-key-file": join(directory, "server.key"),
    "service-account-issuer": "https://kubernetes.default.svc.cluster.local",
    "service-account-signing-key-file": tokens,
    "service-account-key-file": file(
      "tokens.pub",
      createPublicKey(keys.serviceAccountKey).export({ type: "spki", format: "pem" }) as string,
    ),
    "authorization-mode": "Node,RBAC",
    "allow-privileged": true,
  });
  const transport = httpsTransport(readKubeconfig(kubeconfig));
  const client = new RestClient({ transport, clock: createNodeClock(), userAgent: "beside" });
  await until("kube-apiserver is ready", async () => (await client.text({ method: "GET", path: "/readyz" })) === "ok");
  running.relay = hasLateWatches ? await relayWithLateWatches(api, createNodeRandom()) : undefined;
  const ofLoops = file("loops.kubeconfig", keys.kubeconfig(`https://${LOOPBACK}:${running.relay?.port ?? api}`));
  return { client, transport, files: { kubeconfig: ofLoops, ca, tokens, caKey: file("ca.key", keys.caKey ?? "") } };
}

async function startLoops(
  running: Programs,
  { kubeconfig, ca, tokens, caKey }: Record<"kubeconfig" | "ca" | "tokens" | "caKey", string>,
): Promise<void> {
  const [controllers = 0, scheduler = 0] = await freePorts(2);
  // Without HTTP/2, each watch has its own connection.
  const env = running.relay === undefined ? {} : { DISABLE_HTTP2: "1" };
  const access = { kubeconfig, "authentication-kubeconfig": kubeconfig, "authorization-kubeconfig": kubeconfig, "bind-address": LOOPBACK };
  // On a busy machine, a program that renews its Lease too late would exit.
  const common = { ...access, "leader-elect": false };
  running.start(
    "kube-controller-manager",
    {
      ...common,
      "secure-port": controllers,
      "service-account-private-key-file": tokens,
      "root-ca-file": ca,
      "cluster-signing-cert-file": ca,
      "cluster-signing-key-file": caKey,
      "use-service-account-credentials": true,
      "allocate-node-cidrs": true,
      "cluster-cidr": "10.244.0.0/16",
      "service-cluster-ip-range": "10.96.0.0/16",
      controllers: "*,bootstrapsigner,tokencleaner",
      // Many scenarios at a time ask more than one cluster's loops should.
      "kube-api-qps": 1_000,
      "kube-api-burst": 1_000,
    },
    env,
  );
  running.start("kube-scheduler", { ...common, "secure-port": scheduler }, env);
}

function hollowNodesOf(client: RestClient): HollowNodes {
  const nodes = Array.from({ length: NODES }, (_, i) => hollowNode(`node-${i + 1}`, i));
  const host = { clock: client.clock, random: createNodeRandom(), log: SILENT };
  return new HollowNodes({ client, ...host, nodes, stages: STAGES, version: KUBERNETES_VERSION });
}
