import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdtempSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "../kit/until.ts";
import { ended } from "./alone.ts";
import { loadHttp } from "./h2load.ts";
import { whereIs } from "./systems.ts";

/** Where the pod listens: connections that stay, and those that end with each answer. */
export const POD_PORTS = { kept: 8_080, single: 8_081 } as const;
/** In the range of the cluster's pods, where no node has any. */
export const POD_ADDRESS = "10.244.200.2";
const CLIENT_ADDRESS = "10.244.200.1";
const GATEWAY = "169.254.1.1";
/** About as many as a machine makes. */
const SINGLE_A_SECOND = 5_000;
const SHAPE = { connections: 50, streams: 1 };
const serverAt = (port: number, keptS: number): string =>
  `server { listen ${POD_ADDRESS}:${port}; keepalive_timeout ${keptS}; location / { return 200 "ok"; } }`;
const config = (folder: string): string => `
worker_processes 1;
pid ${folder}/nginx.pid;
error_log ${folder}/nginx.log;
events { worker_connections 4096; }
http {
  access_log off;
  keepalive_requests 1000000;
  ${serverAt(POD_PORTS.kept, 60)}
  ${serverAt(POD_PORTS.single, 0)}
}`;

/** Two pods of this machine, whichever proxy it has: a network each, and a route to it. One of them serves, the other asks. */
export class PodPair {
  readonly #pods: readonly [client: Pod, server: Pod];
  readonly #folder: string;
  readonly #nginx: ChildProcess;
  private constructor(pods: readonly [Pod, Pod], folder: string, nginx: ChildProcess) {
    this.#pods = pods;
    this.#folder = folder;
    this.#nginx = nginx;
  }
  static async start(): Promise<PodPair> {
    execFileSync("sysctl", ["-qw", "net.ipv4.ip_forward=1"]);
    const pods = [await Pod.start("client", CLIENT_ADDRESS), await Pod.start("server", POD_ADDRESS)] as const;
    const folder = mkdtempSync(join(tmpdir(), "trimast-bench-"));
    const file = join(folder, "nginx.conf");
    writeFileSync(file, config(folder));
    const [enter, ...args] = [...pods[1].within, whereIs("nginx") ?? "nginx", "-c", file, "-g", "daemon off;"];
    return new PodPair(pods, folder, spawn(enter, args, { stdio: "ignore" }));
  }
  async stop(): Promise<void> {
    await ended(this.#nginx);
    for (const pod of this.#pods) await ended(pod.holder);
    rmSync(this.#folder, { recursive: true, force: true });
  }
  /** Requests a second. */
  async load(url: string, kind: keyof typeof POD_PORTS, seconds: number): Promise<number> {
    const load = { url, headers: [], shape: SHAPE, seconds, isHttp1: true, within: this.#pods[0].within };
    const { perSecond, failed } = await loadHttp(kind === "kept" ? load : { ...load, requests: seconds * SINGLE_A_SECOND });
    if (failed > 0) throw new Error(`${url}: ${failed} requests failed`);
    return perSecond;
  }
}

/** A network that lasts as long as its process. */
class Pod {
  readonly holder: ChildProcess;
  /** What runs a command in it. */
  readonly within: readonly [string, ...string[]];
  private constructor(holder: ChildProcess) {
    this.holder = holder;
    this.within = ["nsenter", "--net", "--target", `${holder.pid}`];
  }
  static async start(link: string, address: string): Promise<Pod> {
    const holder = spawn("unshare", ["--net", "sleep", "infinity"], { stdio: "ignore" });
    const pod = new Pod(holder);
    const isIts = (): boolean => readlinkSync(`/proc/${holder.pid}/ns/net`) !== readlinkSync("/proc/self/ns/net");
    await until("a pod has its network", isIts);
    const [enter, ...args] = pod.within;
    const ip = (line: string): unknown => execFileSync("ip", line.split(" "));
    const ipWithin = (line: string): unknown => execFileSync(enter, [...args, "ip", ...line.split(" ")]);
    ip(`link add ${link} type veth peer name eth0 netns ${holder.pid}`);
    ip(`address add ${GATEWAY}/32 dev ${link}`);
    ip(`link set ${link} up`);
    ip(`route add ${address}/32 dev ${link}`);
    ipWithin("link set lo up");
    ipWithin(`address add ${address}/32 dev eth0`);
    ipWithin("link set eth0 up");
    ipWithin(`route add ${GATEWAY}/32 dev eth0`);
    ipWithin(`route add default via ${GATEWAY}`);
    return pod;
  }
}
