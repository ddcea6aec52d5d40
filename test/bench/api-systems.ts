import type { ChildProcess } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { Agent, request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TestApi } from "../kit/api.ts";
import { freePorts } from "../kit/ports.ts";
import { hasEnded, launchCommand } from "../kit/processes.ts";
import { until } from "../kit/until.ts";
import { POLL_MS, startEtcd } from "./systems.ts";

/** An apiserver and a token of an administrator. */
export interface ApiSystem {
  readonly server: string;
  readonly token: string;
  /** The metrics URL of a store member. Only Trimast sets it. */
  readonly metrics?: string;
  /** By `performance.now()`: when its first process was started, and when it was ready. */
  readonly startedMs: number;
  readonly readyMs: number;
  stop(): Promise<void>;
}
const READY_MS_MAX = 60_000;
const ALL_ROLES = "store,apiserver,scheduler,controllers,registry";

export async function within<T>(start: () => Promise<ApiSystem>, run: (side: ApiSystem) => Promise<T>): Promise<T> {
  const side = await start();
  try {
    return await run(side);
  } finally {
    await side.stop();
  }
}

const AGENT = new Agent({ keepAlive: true });
export interface Called {
  readonly code: number;
  readonly text: string;
}
export function made(answer: Called): Called {
  if (answer.code >= 300) throw new Error(`${answer.code}: ${answer.text.slice(0, 300)}`);
  return answer;
}
export function call(side: Pick<ApiSystem, "server" | "token">, method: string, path: string, body?: object | string): Promise<Called> {
  // A text is the YAML of a server-side apply.
  const type = typeof body === "string" ? "application/apply-patch+yaml" : "application/json";
  const headers = { authorization: `Bearer ${side.token}`, "content-type": type };
  return new Promise((done, fail) => {
    const req = request(`${side.server}${path}`, { method, headers, agent: AGENT, rejectUnauthorized: false }, (res) => {
      const chunks: Buffer[] = [];
      res.on("data", (c: Buffer) => chunks.push(c));
      res.on("error", fail);
      res.on("end", () => done({ code: res.statusCode ?? 0, text: Buffer.concat(chunks).toString("utf8") }));
    });
    req.on("error", fail);
    req.end(typeof body === "object" ? JSON.stringify(body) : body);
  });
}

/** Returns the token of a cluster-admin service account. Both servers must verify a token: a client certificate costs less. */
async function account(ask: (method: string, path: string, body: object) => Promise<Called>): Promise<string> {
  const binding = {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "ClusterRoleBinding",
    metadata: { name: "bench" },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" },
    subjects: [{ kind: "ServiceAccount", name: "bench", namespace: "default" }],
  };
  made(await ask("POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", binding));
  const serviceAccount = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "bench" } };
  made(await ask("POST", "/api/v1/namespaces/default/serviceaccounts", serviceAccount));
  const answer = made(await ask("POST", "/api/v1/namespaces/default/serviceaccounts/bench/token", { spec: {} }));
  return (JSON.parse(answer.text) as { readonly status: { readonly token: string } }).status.token;
}

/** `whole`: what a plain `trimast up` starts, at the address that all masters share. `api`: no controllers or nodes, at one master's address. */
export async function startOurs(what: "whole" | "api", masters: 1 | 3 = 3): Promise<ApiSystem> {
  const startedMs = performance.now();
  const api = await TestApi.start(masters, what === "whole" ? { nodes: 3, up: ["--roles", ALL_ROLES] } : {});
  const readyMs = performance.now();
  const token = await account((method, path, body) => api.request(method, path, body));
  const server = what === "whole" ? api.access.server : (api.servers[0] ?? "");
  return { server, token, metrics: `${api.stores[0]}/metrics`, startedMs, readyMs, stop: () => api.stop() };
}

export interface PeerSystem extends ApiSystem {
  /** This token belongs to a member of system:masters, whose requests are never queued. */
  readonly administratorToken: string;
  readonly processes: readonly ChildProcess[];
}

/** Throws if one of the processes has ended. `logOf` supplies its last output for the message. */
export function assertRunning(processes: readonly ChildProcess[], logOf?: (child: ChildProcess) => string | undefined): void {
  const ended = processes.find(hasEnded);
  if (ended !== undefined)
    throw new Error(`${ended.spawnfile} ended with ${ended.signalCode ?? `code ${ended.exitCode}`}\n${logOf?.(ended) ?? ""}`.trim());
}

/** Starts a kube-apiserver on three etcd members by default, so that an acknowledged write is on two of three disks, as in Trimast. */
export async function startPeer(binary: string, etcdBinary: string, members = 3, etcdFlags: readonly string[] = []): Promise<PeerSystem> {
  const directory = mkdtempSync(join(tmpdir(), "trimast-bench-api-"));
  const administrator = "administrator";
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const key = join(directory, "sa.key");
  writeFileSync(key, privateKey.export({ type: "pkcs1", format: "pem" }));
  writeFileSync(join(directory, "tokens.csv"), `${administrator},admin,admin,"system:masters"\n`);
  const startedMs = performance.now();
  const etcd = await startEtcd(etcdBinary, { members, flags: etcdFlags });
  const [port] = (await freePorts(1)) as [number];
  const flags = {
    "etcd-servers": etcd.members.map((m) => m.endpoint).join(","),
    "secure-port": `${port}`,
    "bind-address": "127.0.0.1",
    "cert-dir": join(directory, "certificates"),
    "service-account-issuer": "https://kubernetes.default.svc",
    "service-account-signing-key-file": key,
    "service-account-key-file": key,
    "token-auth-file": join(directory, "tokens.csv"),
    "authorization-mode": "RBAC",
    "service-cluster-ip-range": "10.96.0.0/16",
    "disable-admission-plugins": "ServiceAccount",
  };
  const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
  const child = launchCommand([binary, ...args], { logFile: join(directory, "log") });
  process.once("exit", () => child.kill("SIGKILL"));
  const side = { server: `https://127.0.0.1:${port}`, token: administrator };
  const stop = async (): Promise<void> => {
    const gone = new Promise((done) => child.once("exit", done));
    if (child.exitCode === null && child.kill("SIGKILL")) await gone;
    await etcd.stop();
    rmSync(directory, { recursive: true, force: true });
  };
  const processes = [child, ...etcd.members.flatMap((member) => member.process ?? [])];
  const isReadyOrDead = async (): Promise<boolean> => processes.some(hasEnded) || (await call(side, "GET", "/readyz")).code === 200;
  await until("kube-apiserver is ready", isReadyOrDead, { timeoutMs: READY_MS_MAX, everyMs: POLL_MS })
    .then(() => assertRunning(processes))
    .catch(async (error) => {
      await stop();
      throw error;
    });
  const readyMs = performance.now();
  // No controller runs here to create the default service account.
  const token = await account((method, path, body) => call(side, method, path, body));
  return { server: side.server, token, administratorToken: administrator, processes, startedMs, readyMs, stop };
}
