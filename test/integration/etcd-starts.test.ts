import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { get } from "node:http";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { ENGINE_FLAGS } from "../../src/cluster/processes/index.ts";
import { NO_BYTES, utf8 } from "../../src/lib/base/index.ts";
import { putRequest, rangeRequest } from "../../src/store/etcd/api/index.ts";
import { RemoteEtcd, type RemoteOptions } from "../../src/store/etcd/rpc/client/index.ts";
import { TestCa } from "../kit/certificates.ts";
import { clusterFlag, memberFlags } from "../kit/etcd-member.ts";
import { missingLinux, missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { freePorts } from "../kit/ports.ts";
import { stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";

/** `trimast etcd` as units, manifests and scripts that were made for etcd start it. */

const PROGRAM = process.env["TRIMAST_CLI"] ?? resolve(import.meta.dirname, "../../dist/trimast.js");
const READY = "ready to serve client requests";

let directory: string;
let children: ChildProcess[];
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "trimast-starts-"));
  children = [];
});
afterEach(async () => {
  await Promise.all(children.map(end));
  rmSync(directory, { recursive: true, force: true });
});

function begin(
  program: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): { readonly child: ChildProcess; said(): string } {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(ETCD|TRIMAST|NOTIFY|WATCHDOG)_/.test(name));
  const options = { cwd: directory, env: { ...Object.fromEntries(inherited), ...env }, stdio: ["ignore", "pipe", "pipe"] as const };
  const child = spawn(program, args, { ...options, stdio: [...options.stdio] });
  children.push(child);
  let text = "";
  for (const stream of [child.stdout, child.stderr]) stream?.on("data", (part: Buffer) => (text += part.toString()));
  return { child, said: () => text };
}
const etcd = (args: readonly string[], env?: Readonly<Record<string, string>>) => begin(process.execPath, [PROGRAM, "etcd", ...args], env);

async function end(child: ChildProcess): Promise<number | string | null> {
  await stopProcess(child, "SIGTERM");
  return child.exitCode ?? child.signalCode;
}

/** Flags of one member on free ports. */
async function alone(name = "m") {
  const [client = 0, peer = 0, other = 0] = await freePorts(3);
  const member = { name, dataDir: `${name}.etcd`, endpoint: `http://127.0.0.1:${client}`, peerUrl: `http://127.0.0.1:${peer}` };
  return { ...member, client, other, flags: [...memberFlags(member), ...clusterFlag([member])] };
}

/** Writes a key, reads it, and answers with what it read. */
async function roundTrip(options: RemoteOptions): Promise<string> {
  const api = new RemoteEtcd(options);
  const context = () => ({ deadlineMonotonicMs: performance.now() + 20_000 });
  try {
    await api.put(context(), putRequest({ key: utf8("k"), value: utf8("v") }));
    return Buffer.from((await api.range(context(), rangeRequest({ key: utf8("k") }))).kvs[0]?.value ?? []).toString();
  } finally {
    api.close();
  }
}

const page = (url: string): Promise<string> =>
  new Promise((done, reject) => {
    get(url, { agent: false }, (response) => {
      let text = "";
      response.on("data", (part: Buffer) => (text += part.toString()));
      response.on("end", () => done(`${response.statusCode} ${text}`));
    }).on("error", reject);
  });

describe("configuration", () => {
  test("a file with empty keys, lists, bare nanoseconds and keys that no release knows", async () => {
    const { client } = await alone();
    writeFileSync(
      join(directory, "etcd.yml"),
      `# as packages ship it
name: 'from-file'
data-dir: data
wal-dir:
snapshot-count: 10000
heartbeat-interval: 100
quota-backend-bytes: 0
listen-peer-urls: http://127.0.0.1:${(await alone()).client}
listen-client-urls: http://127.0.0.1:${client}
advertise-client-urls: http://127.0.0.1:${client}
cors:
discovery:
discovery-fallback: 'proxy'
experimental-watch-progress-notify-interval: 5000000000
warning-unary-request-duration: 1
feature-gates: InitialCorruptCheck=true
log-outputs: [stderr, etcd.log]
log-level: debug
auto-compaction-retention: "1"
client-transport-security: { cert-file: , client-cert-auth: false, auto-tls: false }
cipher-suites: [TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]
max-request-bytes: 104857600
some-day: soon
`,
    );
    // Flags beside a file count for nothing.
    const { said } = etcd(["--config-file", "etcd.yml", "--name", "from-flags"]);
    await until(READY, () => said().includes(READY));
    expect(said()).toContain('"unknown key in the configuration file","key":"some-day"');
    expect(said()).toContain("maxRequest is lowered");
    expect(said()).toContain('"quota-backend-bytes":2147483648');
    expect(await roundTrip({ endpoints: [`http://127.0.0.1:${client}`] })).toBe("v");
    const log = readFileSync(join(directory, "etcd.log"), "utf8");
    expect(log).toContain('"request stats","member":"from-file","method":"/etcdserverpb.KV/Put"');
    expect(log).toContain('"name":"from-file"');
  });

  test("kubeadm's manifest: TLS, probes and metrics on a port of their own, and plain text beside TLS", async () => {
    const ca = new TestCa();
    try {
      const { certFile, keyFile } = ca.issue("etcd");
      const { client, other, ...member } = await alone("default");
      const tls = ["--cert-file", certFile, "--key-file", keyFile, "--trusted-ca-file", ca.caFile, "--client-cert-auth=true"];
      const gates = ["--feature-gates=InitialCorruptCheck=true", "--watch-progress-notify-interval=5s", "--snapshot-count=10000"];
      const urls = `--listen-client-urls=https://127.0.0.1:${client}, http://127.0.0.1:${client}`;
      const { said } = etcd([
        ...[...memberFlags(member), ...tls, ...gates, urls],
        ...[`--advertise-client-urls=https://127.0.0.1:${client}`, `--listen-metrics-urls=http://127.0.0.1:${other}`],
      ]);
      await until(READY, () => said().includes(READY));
      for (const probe of ["readyz", "livez", "health?serializable=true"])
        expect(await page(`http://127.0.0.1:${other}/${probe}`)).toMatch(/^200 /);
      expect(await page(`http://127.0.0.1:${other}/metrics`)).toContain("etcd_server_has_leader 1");
      expect(await page(`http://127.0.0.1:${other}/v3/kv/range`)).toMatch(/^404 /);
      const files = { ca: readFileSync(ca.caFile), cert: readFileSync(certFile), key: readFileSync(keyFile) };
      expect(await roundTrip({ endpoints: [`https://127.0.0.1:${client}`], tls: files })).toBe("v");
      expect(await roundTrip({ endpoints: [`http://127.0.0.1:${client}`] })).toBe("v");
      expect(await page(`http://127.0.0.1:${client}/version`)).toMatch(/^200 /);
      await expect(roundTrip({ endpoints: [`https://127.0.0.1:${client}`], tls: { ca: files.ca } })).rejects.toThrow();
      // Its name would be the user of all clients of the proxy.
      const proxy = etcd([
        "grpc-proxy",
        "start",
        `--endpoints=127.0.0.1:${client}`,
        "--cert",
        certFile,
        "--key",
        keyFile,
        "--cacert",
        ca.caFile,
      ]);
      await until("the proxy ends", () => proxy.child.exitCode !== null);
      expect(proxy.said()).toContain("cert has non empty Common Name (etcd)");
    } finally {
      ca.remove();
    }
  });

  test("HTTP on an address of its own, without the JSON gateway", async () => {
    const { client, other, flags } = await alone();
    const { said } = etcd([...flags, `--listen-client-http-urls=http://127.0.0.1:${other}`, "--enable-grpc-gateway=false"]);
    await until(READY, () => said().includes(READY));
    expect(await roundTrip({ endpoints: [`http://127.0.0.1:${client}`] })).toBe("v");
    expect(await page(`http://127.0.0.1:${client}/version`)).toMatch(/^404 /);
    expect(await page(`http://127.0.0.1:${other}/version`)).toMatch(/^200 /);
    expect(await page(`http://127.0.0.1:${other}/v3/kv/range`)).toMatch(/^404 /);
    await expect(roundTrip({ endpoints: [`http://127.0.0.1:${other}`] })).rejects.toThrow();
  });

  test("the log on another disk is found again there, and not begun anew elsewhere", async () => {
    const { client, flags } = await alone();
    const place = ["--data-dir", "data", "--wal-dir", "fast/log"];
    for (let start = 0; start < 2; start++) {
      const { child, said } = etcd([...flags, ...place]);
      await until(READY, () => said().includes(READY));
      expect(await roundTrip({ endpoints: [`http://127.0.0.1:${client}`] })).toBe("v");
      expect(await end(child)).toBe("SIGTERM");
    }
    expect(readlinkSync(join(directory, "data", "member", "wal"))).toBe(join(directory, "fast", "log"));
    expect(readdirSync(join(directory, "fast", "log")).some((name) => name.endsWith(".wal"))).toBe(true);
    const { child, said } = etcd([...flags, "--data-dir", "data", "--wal-dir", "slow"]);
    await until("it refuses", () => child.exitCode !== null);
    expect(said()).toContain("--wal-dir ");
    expect(existsSync(join(directory, "slow"))).toBe(false);
  });

  test("a log file that is full is put aside, and so many are kept", async () => {
    const { flags } = await alone();
    writeFileSync(join(directory, "etcd.log"), "x".repeat(1024 * 1024));
    for (const day of ["01", "02"]) writeFileSync(join(directory, `etcd-2020-01-${day}T00-00-00.000.log`), "old");
    const rotation = '{"maxsize": 1, "maxbackups": 2, "compress": false}';
    const { said } = etcd([...flags, "--log-outputs", "stderr,etcd.log", "--enable-log-rotation", "--log-rotation-config-json", rotation]);
    await until(READY, () => said().includes(READY));
    const logs = readdirSync(directory).filter((name) => name.endsWith(".log"));
    expect(logs.toSorted()).toEqual(["etcd-2020-01-02T00-00-00.000.log", expect.stringMatching(/^etcd-2\d{3}-.*\.log$/), "etcd.log"]);
    await until("the line is in the file too", () => readFileSync(join(directory, "etcd.log"), "utf8").includes(READY));
  });
});

/** Says each datagram that comes, and the process that sent it. */
const LISTEN = `import socket,struct,sys
p=sys.argv[1]
s=socket.socket(socket.AF_UNIX,socket.SOCK_DGRAM)
s.setsockopt(socket.SOL_SOCKET,socket.SO_PASSCRED,1)
s.bind("\\0"+p[1:] if p[0]=="@" else p)
print("listening",flush=True)
while True:
  data,control,_,_=s.recvmsg(4096,256)
  print(data.decode().strip(),[struct.unpack("iii",c[2][:12])[0] for c in control if c[1]==socket.SCM_CREDENTIALS],flush=True)`;
const missing = missingLinux() ?? missingProgram("python3");

describe.skipIf(lacks(missing))("systemd's Type=notify", () => {
  test.each(["path", "abstract"])(
    "readiness, watchdog and stop are told at a socket with a name (%s), by the main process",
    async (kind) => {
      const socket = kind === "path" ? join(directory, "notify.sock") : `@${directory}`;
      const manager = begin("python3", ["-c", LISTEN, socket]);
      await until("the manager listens", () => manager.said().includes("listening"));
      if (kind === "path") chmodSync(socket, 0o666);
      const { flags } = await alone();
      const { child } = etcd(flags, { NOTIFY_SOCKET: socket, WATCHDOG_USEC: "400000" });
      await until("ready", () => manager.said().includes("READY=1"));
      await until("the watchdog is fed", () => manager.said().split("WATCHDOG=1").length > 2);
      expect(await end(child)).toBe("SIGTERM");
      await until("stopping", () => manager.said().includes("STOPPING=1"));
      expect(manager.said()).toContain(`READY=1 [${child.pid}]`);
    },
  );

  test.skipIf(lacks(missingProgram("systemd-notify")))("without Perl and Python, systemd-notify reports readiness", async () => {
    const socket = join(directory, "notify.sock");
    const manager = begin("python3", ["-c", LISTEN, socket]);
    await until("the manager listens", () => manager.said().includes("listening"));
    const programs = join(directory, "programs");
    mkdirSync(programs);
    symlinkSync(execFileSync("sh", ["-c", "command -v systemd-notify"], { encoding: "utf8" }).trim(), join(programs, "systemd-notify"));
    etcd((await alone()).flags, { NOTIFY_SOCKET: socket, PATH: programs });
    await until("ready", () => manager.said().includes("READY=1"));
    expect(manager.said()).not.toContain("STOPPING=1");
  });
});

describe.skipIf(lacks(missingLinux()))("the settings of Node.js", () => {
  async function startFromShell(script: string, env: Readonly<Record<string, string>> = {}) {
    const { flags } = await alone();
    const { child, said } = begin("sh", ["-c", script, "sh", process.execPath, PROGRAM, "etcd", ...flags], env);
    await until(READY, () => said().includes(READY));
    const read = (name: string) => readFileSync(`/proc/${child.pid}/${name}`, "utf8").split("\0");
    return { pid: child.pid, args: read("cmdline"), env: read("environ") };
  }

  test("are those of up's masters, but the user's own win", async () => {
    const { args, env } = await startFromShell('node=$1; shift; exec "$node" --min_semi_space_size=2 "$@"', { UV_THREADPOOL_SIZE: "5" });
    const added = ENGINE_FLAGS.filter((flag) => !flag.startsWith("--min-semi-space-size"));
    expect(args.slice(1, args.indexOf(PROGRAM))).toEqual([...added, "--min_semi_space_size=2"]);
    expect(env).toContain("UV_THREADPOOL_SIZE=5");
    expect(env).toContain("MALLOC_ARENA_MAX=1");
  });

  test("do not cost a script the lock that it has passed on", async () => {
    const { pid } = await startFromShell('exec 9>lock; exec "$@"');
    expect(readlinkSync(`/proc/${pid}/fd/9`)).toBe(join(directory, "lock"));
  });

  test("do not replace a script that imports the program with other arguments", async () => {
    const script = `process.argv = [process.execPath, process.argv[2], "etcd", "--version"];
      process.on("exit", () => console.log("the script ends"));
      await import(process.argv[1]);`;
    writeFileSync(join(directory, "host.mjs"), script);
    const { said } = begin(process.execPath, ["host.mjs", PROGRAM], {});
    await until("the script ends", () => said().includes("the script ends"));
    expect(said()).toContain("etcd Version");
  });
});

describe("etcd's other programs", () => {
  test("gateway and grpc-proxy serve a cluster's clients, also when a member is away", async () => {
    const { client, flags } = await alone();
    const member = etcd(flags);
    await until(READY, () => member.said().includes(READY));
    const [tcp = 0, grpc = 0, nobody = 0] = await freePorts(3);
    const endpoints = `--endpoints=127.0.0.1:${nobody},127.0.0.1:${client}`;
    const gateway = etcd(["gateway", endpoints, "start", "--listen-addr", `127.0.0.1:${tcp}`]);
    const proxy = etcd(["grpc-proxy", "start", endpoints, "--listen-addr", `127.0.0.1:${grpc}`, "--advertise-client-url", "proxy.test:1"]);
    await until("the gateway is ready", () => gateway.said().includes("ready to proxy client requests"));
    await until("the proxy is ready", () => proxy.said().includes("started gRPC proxy"));
    for (const port of [tcp, grpc]) expect(await roundTrip({ endpoints: [`http://127.0.0.1:${port}`] })).toBe("v");
    const api = new RemoteEtcd({ endpoints: [`http://127.0.0.1:${grpc}`] });
    expect((await api.memberList({}, { linearizable: true })).members.map((m) => m.clientUrls)).toEqual([["proxy.test:1"]]);
    await expect(api.put({}, putRequest({ key: utf8(""), value: utf8("") }))).rejects.toThrow("etcdserver: key is not provided");
    api.close();
  });

  test("a watch through grpc-proxy stays open while its only member restarts, and misses nothing", async () => {
    const { client, other, flags } = await alone();
    const member = etcd(flags);
    const proxy = etcd(["grpc-proxy", "start", `--endpoints=127.0.0.1:${client}`, "--listen-addr", `127.0.0.1:${other}`]);
    await until("both are ready", () => member.said().includes(READY) && proxy.said().includes("started gRPC proxy"));
    // With one endpoint, this client does not resume watches itself.
    const api = new RemoteEtcd({ endpoints: [`http://127.0.0.1:${other}`] });
    onTestFinished(() => api.close());
    const seen: string[] = [];
    const stream = api.watch(
      {},
      {
        deliver: ({ created, events }) => seen.push(...(created ? ["created"] : events.map(({ kv }) => `version ${kv.version}`))),
        closed: (error) => seen.push(`closed: ${error?.message}`),
      },
    );
    const plain = { startRevision: 0, progressNotify: false, filters: [], prevKv: false, watchId: 0n, fragment: false };
    stream.create({ ...plain, key: utf8("k"), rangeEnd: NO_BYTES });
    await until("the watch is created", () => seen.length === 1);

    await end(member.child);
    const restarted = etcd(flags);
    await until(READY, () => restarted.said().includes(READY));
    await roundTrip({ endpoints: [`http://127.0.0.1:${client}`] });

    await until("the watch reports something", () => seen.length === 2);
    expect(seen).toEqual(["created", "version 1"]);
    stream.close();
  });

  test.each([
    [["gateway", "stop"], "gateway has one command, start"],
    [["grpc-proxy", "start", "--namespace=a"], "--namespace is not supported by this proxy"],
    [["gateway", "start", "--endpoint=a"], "unknown flag --endpoint of gateway"],
  ])("%j is refused", (args, says) => {
    try {
      execFileSync(process.execPath, [PROGRAM, "etcd", ...args], { stdio: "pipe", cwd: directory });
    } catch (error) {
      return expect(String((error as { readonly stderr: Buffer }).stderr)).toContain(says);
    }
    throw new Error("it was accepted");
  });
});

test("two members of a new cluster find each other through a third one", async () => {
  const registry = await alone();
  const known = etcd(registry.flags);
  await until(READY, () => known.said().includes(READY));
  const api = new RemoteEtcd({ endpoints: [registry.endpoint] });
  await api.put({}, putRequest({ key: utf8("/_etcd/registry/t1/_config/size"), value: utf8("2") }));
  api.close();
  const discovery = ["--discovery-token", "t1", "--discovery-endpoints", registry.endpoint];
  const members = await Promise.all([alone("d0"), alone("d1")]);
  const started = members.map((member) => etcd([...memberFlags(member), ...discovery]));
  await until("both are ready", () => started.every(({ said }) => said().includes(READY)));
  expect(await roundTrip({ endpoints: members.map(({ endpoint }) => endpoint) })).toBe("v");
  // A third one is too many.
  const { child, said } = etcd([...memberFlags(await alone("d9")), ...discovery]);
  await until("it ends", () => child.exitCode !== null);
  expect(said()).toContain("discovery: cluster is full");
});

test("a member joins under another name of its address, and logs the lines for which start scripts wait", async () => {
  const [first, second] = await Promise.all([alone(), alone("n")]);
  const founder = etcd(first.flags);
  await until(READY, () => founder.said().includes(READY));
  expect(founder.said().split(READY)[0]).toContain("waiting for members of an existing cluster");
  const call = async (path: string, body: object) => {
    const response = await fetch(`http://127.0.0.1:${first.client}/v3/cluster/member/${path}`, {
      method: "POST",
      body: JSON.stringify(body),
    });
    return response.ok && ((await response.json()) as { member: { ID: string } });
  };
  const { member } = await until("it is added", () => call("add", { peerURLs: [second.peerUrl.replace("127.0.0.1", "localhost")] }));
  const flags = [...memberFlags(second), ...clusterFlag([first, second]), "--initial-cluster-state=existing"];
  const joined = etcd(flags);
  await until("it serves or ends", () => joined.said().includes(READY) || joined.child.exitCode !== null);
  expect(joined.said()).toContain("established TCP streaming connection with remote peer");

  await until("it is removed", () => call("remove", { ID: member.ID }));
  await until("it ends", () => joined.child.exitCode !== null);
  const restarted = etcd(flags);
  await until("it logs its removal", () => restarted.said().includes("the member has been permanently removed from the cluster"));
});

test("a first member without its disk stops for good, also if its former peer dials only after it has begun to serve", async () => {
  const [first, second] = await Promise.all([alone(), alone("n")]);
  // These flags give other IDs than the member's own, as a restore does.
  const members = clusterFlag([first, second]);
  const [before, peer] = [etcd([...first.flags, ...members, "--data-dir=lost"]), etcd([...second.flags, ...members])];
  await until(READY, () => before.said().includes(READY) && peer.said().includes(READY));
  await end(before.child);
  peer.child.kill("SIGSTOP");
  const empty = etcd(first.flags);
  await until(READY, () => empty.said().includes(READY)).finally(() => peer.child.kill("SIGCONT"));
  await until("it ends", () => empty.child.exitCode !== null);
  expect(empty.said()).toMatch(/TE0119.*etcdctl member add m/);

  await end(peer.child);
  const again = etcd(first.flags);
  await until("it serves or ends", () => again.said().includes(READY) || again.child.exitCode !== null);
  expect(again.said()).not.toContain(READY);
});
