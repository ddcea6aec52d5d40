import { type ChildProcess, execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { programPath } from "../../src/cluster/processes/index.ts";
import type { GrpcAdapter } from "../../src/cluster/settings/index.ts";
import { isSecure } from "../../src/lib/host/index.ts";
import { RemoteEtcd, type RemoteTls } from "../../src/store/etcd/rpc/client/index.ts";
import type { Links } from "../chaos/sick/relays.ts";
import { TestCa } from "../kit/certificates.ts";
import { clusterFlag, launchEtcd } from "../kit/etcd-member.ts";
import { type ClusterTls, TestCluster } from "../kit/masters.ts";
import { freePorts } from "../kit/ports.ts";
import { stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";
import { cpuSeconds } from "./usage.ts";

/** History is kept by both while they are measured: neither may run into its quota. */
const QUOTA_BYTES = 8 * 1024 ** 3;
const ETCD_FLAGS = [
  "--initial-cluster-token=bench",
  "--initial-cluster-state=new",
  `--quota-backend-bytes=${QUOTA_BYTES}`,
  "--log-level=error",
];
/** Six processes begin at once, beside other tests that do the same. */
const READY_MS_MAX = 180_000;
/** Waits that are measured poll evenly. */
export const POLL_MS = 50;
const STATUS_MS_MAX = 2_000;

/** The members of one kind on this machine. */
export interface System {
  readonly name: "trimast" | "etcd";
  readonly members: readonly Member[];
  start(member: Member): void;
  kill(member: Member, signal?: NodeJS.Signals): Promise<void>;
  stop(): Promise<void>;
}
export interface Member {
  readonly name: string;
  readonly endpoint: string;
  process: ChildProcess | undefined;
}

export interface StartOptions {
  readonly wait?: boolean;
  /** Only for members that are started with etcd's flags. Default: 3. */
  readonly members?: number | undefined;
  /** These are added to etcd's flags. */
  readonly flags?: readonly string[];
  /** A command that runs each member, which follows it as its arguments. */
  readonly wrapper?: Command;
  /** The peers reach each member through one of these relays. */
  readonly relays?: Links;
  /** TLS to clients and between members, both sides of which show certificates. */
  readonly tls?: boolean;
  /** Ours alone. */
  readonly grpcServer?: GrpcAdapter;
}

/** The same files for both systems. */
let authority: { readonly ca: TestCa; readonly member: { readonly certFile: string; readonly keyFile: string } } | undefined;
export function certificates(): NonNullable<typeof authority> {
  if (authority !== undefined) return authority;
  const ca = new TestCa();
  process.once("exit", () => ca.remove());
  authority = { ca, member: ca.issue("member") };
  return authority;
}
const remoteOf = (endpoint: string): { readonly tls?: RemoteTls } => (isSecure(endpoint) ? { tls: { insecureSkipVerify: true } } : {});

function clusterTls(): ClusterTls {
  const { ca, member } = certificates();
  const client = { kind: "files", ...member } as const;
  return { settings: { client, peer: { ...client, trustedCaFile: ca.caFile } }, remote: { insecureSkipVerify: true } };
}

export async function startTrimast(options: StartOptions = {}): Promise<System> {
  const cluster = await TestCluster.create(
    3,
    { quotaBytes: QUOTA_BYTES },
    { tls: options.tls ? clusterTls() : undefined, grpcServer: options.grpcServer },
  );
  const system: System = {
    name: "trimast",
    members: cluster.masters,
    start: (m) => cluster.startMaster(cluster.master(m.name)),
    kill: (m, signal) => cluster.kill(cluster.master(m.name), signal),
    stop: () => cluster.stop(),
  };
  return started(system, options);
}

type Command = readonly [program: string, ...words: string[]];

export const startEtcd = (binary: string, options: StartOptions = {}): Promise<System> => startWithFlags("etcd", [binary], options);
export const startTrimastEtcd = (options: StartOptions, program = programPath("trimast")): Promise<System> =>
  startWithFlags("trimast", [process.execPath, program, "etcd"], options);

async function startWithFlags(name: System["name"], command: Command, options: StartOptions): Promise<System> {
  const { members: length = 3 } = options;
  const ports = await freePorts(3 * length);
  const directory = mkdtempSync(join(tmpdir(), "trimast-bench-"));
  const url = (port: number | undefined): string => `${options.tls ? "https" : "http"}://127.0.0.1:${port}`;
  const members = Array.from({ length }, (_, i) => ({
    name: `e${i + 1}`,
    endpoint: url(ports[i * 2]),
    peerUrl: url(ports[i * 2 + 1]),
    ...(options.relays && { listenPeerUrl: url(ports[2 * length + i]) }),
    dataDir: join(directory, `e${i + 1}`),
    process: undefined as ChildProcess | undefined,
  }));
  for (const i of members.keys()) options.relays?.relay(i, ports[i * 2 + 1] as number, ports[2 * length + i] as number);
  const flags = [...clusterFlag(members), ...ETCD_FLAGS, ...(options.flags ?? []), ...(options.tls ? etcdTls() : [])];
  const system: System = {
    name,
    members,
    start: ({ name }) => {
      const m = members.find((x) => x.name === name);
      if (m !== undefined) m.process = launchEtcd([...(options.wrapper ?? []), ...command], m, flags, { logFile: `${m.dataDir}.log` });
    },
    kill: killMember,
    stop: async () => {
      await Promise.all(members.map((m) => killMember(m)));
      rmSync(directory, { recursive: true, force: true });
    },
  };
  return started(system, options);
}

function etcdTls(): readonly string[] {
  const { ca, member } = certificates();
  const own = ["--", "--peer-"].flatMap((prefix) => [`${prefix}cert-file=${member.certFile}`, `${prefix}key-file=${member.keyFile}`]);
  return [...own, `--peer-trusted-ca-file=${ca.caFile}`, "--peer-client-cert-auth=true"];
}

/** Nothing outlives this process, however it ends. */
const STARTED = new Set<System>();
process.once("exit", () => {
  for (const m of [...STARTED].flatMap((s) => s.members)) m.process?.kill("SIGKILL");
});

async function started(system: System, options: StartOptions): Promise<System> {
  STARTED.add(system);
  if (options.wait === false) return system;
  for (const m of system.members) system.start(m);
  await ready(system);
  return system;
}

async function killMember(m: Member, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
  await stopProcess(m.process, signal);
  m.process = undefined;
}

export async function withApi<T>(member: Member, use: (api: RemoteEtcd) => Promise<T>): Promise<T> {
  const api = new RemoteEtcd({ endpoints: [member.endpoint], ...remoteOf(member.endpoint) });
  try {
    return await use(api);
  } finally {
    api.close();
  }
}
export const inTime = (ms = STATUS_MS_MAX): { readonly deadlineMonotonicMs: number } => ({ deadlineMonotonicMs: performance.now() + ms });

/** Every running member knows a leader. */
export async function ready(system: System): Promise<void> {
  const knowsLeader = (m: Member) => () => withApi(m, async (api) => (await api.status(inTime())).leader !== 0n);
  const running = system.members.filter((m) => m.process);
  const polling = { timeoutMs: READY_MS_MAX, everyMs: POLL_MS };
  await Promise.all(running.map((m) => until(`${system.name} ${m.name} knows a leader`, knowsLeader(m), polling)));
}
export async function leaderOf(system: System): Promise<Member> {
  return until(`${system.name} has a leader`, async () => {
    for (const m of system.members.filter((x) => x.process)) {
      const s = await withApi(m, (api) => api.status(inTime())).catch(() => undefined);
      if (s && s.leader !== 0n && s.leader === s.header.memberId) return m;
    }
    return undefined;
  });
}
export const others = (system: System, member: Member): Member[] => system.members.filter((m) => m !== member);

export const whereIs = (program: string): string | undefined => {
  try {
    return execFileSync("sh", ["-c", 'command -v -- "$1"', "sh", program], { encoding: "utf8" }).trim() || undefined;
  } catch {
    return undefined;
  }
};
export function versionOf(binary: string): string {
  try {
    return /etcd Version: (\S+)/.exec(execFileSync(binary, ["--version"], { encoding: "utf8" }))?.[1] ?? "unknown";
  } catch {
    return "unknown";
  }
}

/** Resident size of a process, in bytes: now, or at its peak. */
export function residentBytes(m: Pick<Member, "process">, field: "VmRSS" | "VmHWM" = "VmRSS"): number {
  const line = new RegExp(`${field}:\\s+(\\d+) kB`).exec(readFileSync(`/proc/${m.process?.pid}/status`, "utf8"));
  return Number(line?.[1] ?? Number.NaN) * 1024;
}
/** Processor time used so far, in seconds. */
export const processorSeconds = (m: Member): number => cpuSeconds([m.process?.pid ?? 0]);
