import { type ChildProcess, execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { ENGINE_FLAGS, MASTER_ENVIRONMENT } from "../../src/cluster/processes/index.ts";
import { type ClusterSpec, DEFAULT_STORE, type GrpcAdapter, type StoreSettings } from "../../src/cluster/settings/index.ts";
import type { TlsSettings } from "../../src/lib/host/index.ts";
import type { EtcdApi } from "../../src/store/etcd/api/index.ts";
import { RemoteEtcd, type RemoteTls } from "../../src/store/etcd/rpc/client/index.ts";
import { freePorts } from "./ports.ts";
import { launchCommand, stopProcess } from "./processes.ts";
import { until } from "./until.ts";

/** TRIMAST_PROGRAM: another build of the same. */
const PROGRAM = process.env["TRIMAST_PROGRAM"] ?? resolve(import.meta.dirname, "../../dist/master-process.js");

const STATUS_MS_MAX = 5_000;
const ETCDCTL_MS_MAX = 90_000;
/** Without an answer by then a change of members is asked about: it may have been made. */
const MEMBERS_MS_MAX = 20_000;
/** Before what a test says itself, which then counts. */
export const ETCDCTL_PATIENCE = ["--command-timeout=60s", "--dial-timeout=20s"] as const;
/** Of a log, in a message. */
const LOG_TAIL = 4_000;

/** Every address https: what masters have, and what clients show. */
export interface ClusterTls {
  readonly settings: TlsSettings;
  readonly remote: RemoteTls;
}

/** Real master processes on loopback, for tests: started, killed, paused, cut off and started again. */
export interface TestMaster {
  readonly name: string;
  readonly endpoint: string;
  readonly peerUrl: string;
  readonly dataDir: string;
  process: ChildProcess | undefined;
}

export class TestCluster {
  readonly directory: string;
  readonly masters: TestMaster[];
  readonly spec: ClusterSpec;

  readonly tls: ClusterTls | undefined;

  private constructor(at: Pick<TestCluster, "directory" | "masters" | "spec" | "tls">) {
    this.directory = at.directory;
    this.masters = at.masters;
    this.spec = at.spec;
    this.tls = at.tls;
  }

  static async create(
    count: number,
    store: Partial<StoreSettings> = {},
    { tls, grpcServer = "wire" }: { readonly tls?: ClusterTls | undefined; readonly grpcServer?: GrpcAdapter | undefined } = {},
  ): Promise<TestCluster> {
    const scheme = tls === undefined ? "http" : "https";
    const ports = await freePorts(count * 2);
    const directory = mkdtempSync(join(tmpdir(), "trimast-test-"));
    const masters = Array.from({ length: count }, (_, i): TestMaster => {
      const name = `m${i + 1}`;
      return {
        name,
        endpoint: `${scheme}://127.0.0.1:${ports[i * 2]}`,
        peerUrl: `${scheme}://127.0.0.1:${ports[i * 2 + 1]}`,
        dataDir: join(directory, name),
        process: undefined,
      };
    });
    const spec: ClusterSpec = {
      name: "test",
      store: { ...DEFAULT_STORE, ...store },
      masters: masters.map((m) => ({
        name: m.name,
        clientUrls: [m.endpoint],
        advertiseClientUrls: [m.endpoint],
        peerUrls: [m.peerUrl],
        advertisePeerUrls: [m.peerUrl],
        serving: { grpcServer },
        ...(tls === undefined ? {} : { tls: tls.settings }),
      })),
    };
    return new TestCluster({ directory, masters, spec, tls });
  }

  /** Started and with a leader that all of them know. */
  static async start(...args: Parameters<typeof TestCluster.create>): Promise<TestCluster> {
    const cluster = await TestCluster.create(...args);
    for (const m of cluster.masters) cluster.startMaster(m);
    try {
      await cluster.ready();
    } catch (error) {
      // Whoever called has no cluster yet that it could stop.
      await cluster.stop();
      throw error;
    }
    return cluster;
  }

  get endpoints(): string {
    return this.masters.map((m) => m.endpoint).join(",");
  }
  master(name: string): TestMaster {
    const found = this.masters.find((m) => m.name === name);
    if (!found) throw new Error(`no master ${name}`);
    return found;
  }

  startMaster(m: TestMaster, more: Readonly<Record<string, unknown>> = {}): void {
    const file = join(this.directory, `${m.name}.json`);
    writeFileSync(file, JSON.stringify({ cluster: this.spec, name: m.name, dataDir: m.dataDir, initialState: "new", ...more }));
    const options = { env: { ...MASTER_ENVIRONMENT, ...process.env }, logFile: join(this.directory, `${m.name}.log`) };
    m.process = launchCommand([process.execPath, ...ENGINE_FLAGS, PROGRAM, file], options);
  }

  /** Starts those that a test killed: the next one gets a whole cluster. */
  async mend(): Promise<void> {
    for (const m of this.masters) if (m.process === undefined) this.startMaster(m);
    await this.ready();
  }

  async ready(masters: readonly TestMaster[] = this.masters): Promise<void> {
    const isReady = (m: TestMaster) => until(`${m.name} knows a leader`, async () => (await this.status(m)).leader !== 0n);
    await Promise.all(
      masters.map((m) =>
        isReady(m).catch((error: Error) => {
          throw new Error(`${error.message}\n${this.log(m).slice(-LOG_TAIL)}`);
        }),
      ),
    );
  }

  async status(m: TestMaster) {
    const api = new RemoteEtcd({ endpoints: [m.endpoint], ...(this.tls === undefined ? {} : { tls: this.tls.remote }) });
    try {
      return await api.status({ deadlineMonotonicMs: performance.now() + STATUS_MS_MAX });
    } finally {
      api.close();
    }
  }

  async leader(): Promise<TestMaster> {
    return until("a master says that it leads", async () => {
      for (const m of this.masters.filter((x) => x.process)) {
        const s = await this.status(m).catch(() => undefined);
        if (s && s.leader !== 0n && s.leader === s.header.memberId) return m;
      }
      return undefined;
    });
  }

  /** Grows with each election. */
  async term(): Promise<number> {
    return (await this.status(await this.leader())).raftTerm;
  }

  async kill(m: TestMaster, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    const child = m.process;
    m.process = undefined;
    await stopProcess(child, signal);
  }

  log(m: TestMaster): string {
    try {
      return readFileSync(join(this.directory, `${m.name}.log`), "utf8");
    } catch {
      return "";
    }
  }

  /** etcdctl by itself waits for two and for five seconds: an election on a busy machine may take longer. */
  async etcdctl(args: readonly string[], options: { readonly endpoints?: string; readonly input?: string } = {}): Promise<string> {
    const child = promisify(execFile)("etcdctl", [...ETCDCTL_PATIENCE, ...args], {
      env: { ...process.env, ETCDCTL_API: "3", ETCDCTL_ENDPOINTS: (options.endpoints ?? this.endpoints).replaceAll("http://", "") },
      timeout: ETCDCTL_MS_MAX,
    });
    if (options.input !== undefined) child.child.stdin?.end(options.input);
    return (await child).stdout;
  }

  async stop(): Promise<void> {
    await Promise.all(this.masters.map((m) => this.kill(m)));
    rmSync(this.directory, { recursive: true, force: true });
  }
}

const soon = () => ({ deadlineMonotonicMs: performance.now() + MEMBERS_MS_MAX });
/** Until the member is there, however often an answer is lost or members that just met are not yet "healthy". */
export async function addMember(
  api: EtcdApi,
  request: { readonly peerUrls: readonly string[]; readonly isLearner: boolean },
): Promise<void> {
  await until(`${request.peerUrls} is added`, async () => {
    const { members } = await api.memberList(soon(), { linearizable: true });
    return (
      members.some((m) => m.peerUrls.some((url) => request.peerUrls.includes(url))) || (await api.memberAdd(soon(), request)) !== undefined
    );
  });
}
/** Until it is no member any more. */
export async function removeMember(api: EtcdApi, name: string): Promise<void> {
  await until(`${name} is removed`, async () => {
    const found = (await api.memberList(soon(), { linearizable: true })).members.find((m) => m.name === name);
    return found === undefined || (await api.memberRemove(soon(), found.id)) !== undefined;
  });
}
