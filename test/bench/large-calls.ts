import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { programPath } from "../../src/cluster/processes/index.ts";
import { leaseId, revision, utf8 } from "../../src/lib/base/index.ts";
import { putRequest, rangeRequest } from "../../src/store/etcd/api/index.ts";
import type { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { alternate, type BenchOptions } from "./options.ts";
import { inTime, type Member, processorSeconds, residentBytes, type System, startEtcd, startTrimastEtcd, withApi } from "./systems.ts";
import { type Row, summarise, tableText } from "./table.ts";

// Times each call whose cost grows with the data. The clients are etcd's own programs wherever they can make the call.

const RUN_MS_MAX = 300_000;
const PUTS_PER_TXN = 100;
const LEASE = leaseId(0x7en);
const MIB = 1024 * 1024;

interface DataSize {
  readonly keys: number;
  readonly valueBytes: number;
}

/** Makes calls to one system. `etcdctl` and the API use its first member. */
class Client {
  readonly system: System;
  readonly size: DataSize;
  readonly #peers: string;
  /** For snapshots, and for what is restored from them. */
  readonly folder = mkdtempSync(join(tmpdir(), "trimast-bench-"));

  constructor(system: System, size: DataSize, peers: string) {
    this.system = system;
    this.size = size;
    this.#peers = peers;
  }
  get first(): Member {
    return this.system.members[0] as Member;
  }

  /** In `command`, `''` is an empty argument. If `read` returns true, the program has done its work, and is stopped. */
  async #run(program: string, command: string, { input = "", read }: Streams): Promise<void> {
    const words = command.split(" ").map((word) => (word === "''" ? "" : word));
    const child = spawn(resolve(this.#peers, program), words, { stdio: ["pipe", read ? "pipe" : "ignore", "pipe"], timeout: RUN_MS_MAX });
    let [errors, isDone] = ["", false];
    child.stdin?.on("error", () => {}).end(input);
    child.stderr?.on("data", (text) => {
      errors = `${errors}${text}`.slice(-1_000);
    });
    child.stdout?.setEncoding("latin1").on("data", (text: string) => {
      isDone ||= read?.(text) === true && child.kill();
    });
    const [code] = await once(child, "close");
    if (code !== 0 && !isDone) throw new Error(`${this.system.name}: ${program} ${command}: ${errors}`);
  }

  async etcdctl(command: string, { times = 1, ...streams }: Streams & { readonly times?: number } = {}): Promise<void> {
    const flags = `--endpoints=${this.first.endpoint} --command-timeout=${RUN_MS_MAX}ms`;
    for (let i = 0; i < times; i++) await this.#run("etcdctl", `${command} ${flags}`, streams);
  }

  /** Runs Trimast's own command for Trimast, and this program of etcd for etcd. */
  snapshot(program: "etcdctl" | "etcdutl", command: string, ourFlags = ""): Promise<void> {
    if (this.system.name === "etcd") return this.#run(program, `snapshot ${command}`, {});
    return this.#run(process.execPath, `${programPath("trimast")} snapshot ${command} ${ourFlags}`.trim(), {});
  }

  async benchmark(command: string): Promise<void> {
    let output = "";
    const read = (text: string): boolean => {
      output += text;
      return false;
    };
    await this.#run("benchmark", `${command} --endpoints=${this.system.members.map(({ endpoint }) => endpoint)}`, { read });
    // The program exits with 0 even if requests have failed.
    if (output.includes("Error distribution")) throw new Error(`${this.system.name}: ${command}: ${output}`);
  }

  /** Runs `count` calls, a hundred at a time. */
  inParallel(count: number, call: (api: RemoteEtcd, n: number) => Promise<unknown>): Promise<void> {
    return withApi(this.first, async (api) => {
      for (let from = 0; from < count; from += 100)
        await Promise.all(Array.from({ length: Math.min(100, count - from) }, (_, i) => call(api, from + i)));
    });
  }
}

interface Streams {
  readonly input?: string;
  readonly read?: (text: string) => boolean;
}

type Action = (client: Client) => Promise<unknown>;
interface Call {
  readonly name: string;
  readonly run: Action;
  /** This runs before each measurement, and is not timed. */
  readonly before?: Action;
  /** No server takes part. */
  readonly isOffline?: true;
}
/** The calls of a group share new clusters, which `setup` fills once. */
interface Group {
  readonly setup?: Action;
  readonly calls: readonly Call[];
}

/** The order of these keys is not that of their writes. */
const fill: Action = (client) => {
  const { keys, valueBytes } = client.size;
  const txns = `--txn-ops ${PUTS_PER_TXN} --total ${keys / PUTS_PER_TXN}`;
  return client.benchmark(`txn-put --conns 3 --clients 6 ${txns} --key-space-size ${keys} --val-size ${valueBytes}`);
};

const fillLease: Action = async (client) => {
  const value = Buffer.alloc(client.size.valueBytes, "v");
  await client.inParallel(1, (api) => api.leaseGrant(inTime(RUN_MS_MAX), { id: LEASE, ttl: 3_600 }));
  await withApi(client.first, async (api) => {
    for (let from = 0; from < client.size.keys; from += PUTS_PER_TXN) {
      const success = Array.from({ length: PUTS_PER_TXN }, (_, i) => putRequest({ key: utf8(`k${from + i}`), value, lease: LEASE }));
      await api.txn(inTime(RUN_MS_MAX), { kind: "txn", compare: [], success, failure: [] });
    }
  });
};

const get =
  (flags: string): Action =>
  (client) =>
    client.etcdctl(`get '' --prefix -w protobuf ${flags}`, { times: 3 });

const replay: Action = (client) => {
  let [puts, rest] = [0, ""];
  const read = (text: string): boolean => {
    puts += (rest + text).split("PUT\n").length - 1;
    rest = text.slice(-3);
    return puts >= client.size.keys;
  };
  return client.etcdctl("watch '' --prefix --rev=1 --hex", { read });
};

const remove =
  (name: string): Action =>
  async ({ folder }) =>
    rmSync(join(folder, name), { recursive: true, force: true });
const save: Action = (client) =>
  client.snapshot("etcdctl", `save ${client.folder}/saved.db --endpoints=${client.first.endpoint}`, `--timeout=${RUN_MS_MAX}ms`);
const saveOnce: Action = async (client) => existsSync(join(client.folder, "saved.db")) || save(client);
const restore: Action = (client) =>
  client.snapshot("etcdutl", `restore ${client.folder}/saved.db --data-dir=${client.folder}/restored`, "--masters=1");

const OLD_READS = 2_000;
const VERSIONED = utf8("versioned");
/** Each run reads versions that no earlier run has looked for. */
const addVersions: Action = (client) => {
  const value = Buffer.alloc(client.size.valueBytes, "v");
  return client.inParallel(client.size.keys, (api) => api.put(inTime(RUN_MS_MAX), putRequest({ key: VERSIONED, value })));
};
const readOldVersions: Action = async (client) => {
  const { header } = await withApi(client.first, (api) => api.range(inTime(RUN_MS_MAX), rangeRequest({ key: VERSIONED })));
  const oldest = header.revision - client.size.keys + 1;
  await client.inParallel(OLD_READS, (api, n) =>
    api.range(inTime(RUN_MS_MAX), rangeRequest({ key: VERSIONED, revision: revision(oldest + (n % 100)) })),
  );
};

const rangeOverHttp: Action = async ({ first }) => {
  const body = JSON.stringify({ key: btoa("\0"), range_end: btoa("\0") });
  const response = await fetch(`${first.endpoint}/v3/kv/range`, { method: "POST", body });
  if (!response.ok) throw new Error(`the gateway responded with ${response.status}`);
  await response.arrayBuffer();
};

/** etcdctl reads the compares and the two branches of a transaction as three paragraphs. */
const WRITE_AND_READ = '\nput other x\nget "" --prefix\n\n\n';

const compact: Action = (client) =>
  client.inParallel(1, async (api) => {
    const { revision } = (await api.put(inTime(RUN_MS_MAX), putRequest({ key: utf8("other"), value: utf8("x") }))).header;
    await api.compact(inTime(RUN_MS_MAX), { kind: "compact", revision, physical: true });
  });

/** Leases, users and roles are far fewer than keys in most stores. */
const KEYS_PER_LEASE = 10;
const KEYS_PER_USER = 100;
const addLeasesAndUsers: Action = async (client) => {
  const context = inTime(RUN_MS_MAX);
  await client.inParallel(client.size.keys / KEYS_PER_LEASE, (api) => api.leaseGrant(context, { id: leaseId(0n), ttl: 3_600 }));
  await client.inParallel(client.size.keys / KEYS_PER_USER, async (api, n) => {
    await api.auth.userAdd(context, { name: `user${n}`, password: "", noPassword: true });
    await api.auth.roleAdd(context, `role${n}`);
  });
};

const GROUPS: readonly Group[] = [
  {
    setup: fill,
    calls: [
      { name: "RangeStream", run: (client) => client.benchmark("range '' --prefix --stream --conns 3 --clients 3 --total 3") },
      { name: "all keys, without values", run: get("--keys-only") },
      { name: "snapshot save", before: remove("saved.db"), run: (client) => client.etcdctl(`snapshot save ${client.folder}/saved.db`) },
      { name: "hashkv", run: (client) => client.etcdctl("endpoint hashkv", { times: 3 }) },
      { name: "Hash", run: (client) => client.inParallel(1, (api) => api.hash(inTime(RUN_MS_MAX))) },
      { name: "the count of all keys", run: (client) => client.etcdctl("get '' --prefix --count-only -w fields", { times: 3 }) },
      { name: "the newest key", run: get("--sort-by CREATE --order DESCEND --limit 1") },
      { name: "all keys, sorted by revision", run: get("--sort-by MODIFY --order DESCEND") },
      { name: "all keys, through the gateway", run: rangeOverHttp },
      { name: "a watch replays all keys", run: replay },
      { name: "a put and all keys in one transaction", run: (client) => client.etcdctl("txn -w protobuf", { input: WRITE_AND_READ }) },
    ],
  },
  {
    setup: fill,
    calls: [
      { name: "own command: snapshot save", before: remove("saved.db"), run: save },
      {
        name: "own command: snapshot status",
        isOffline: true,
        before: saveOnce,
        run: (c) => c.snapshot("etcdutl", `status ${c.folder}/saved.db`),
      },
      {
        name: "own command: snapshot restore for one member",
        isOffline: true,
        before: (c) => saveOnce(c).then(() => remove("restored")(c)),
        run: restore,
      },
    ],
  },
  { calls: [{ name: "2,000 reads at old revisions of one key", before: addVersions, run: readOldVersions }] },
  { calls: [{ name: "delete all, with previous values", before: fill, run: (c) => c.etcdctl("del '' --prefix --prev-kv -w protobuf") }] },
  { calls: [{ name: "delete all keys", before: fill, run: (client) => client.etcdctl("del '' --prefix -w protobuf") }] },
  {
    setup: fill,
    calls: [
      { name: "physical compaction of one version of each key", before: fill, run: compact },
      { name: "defragment after such a compaction", before: (c) => fill(c).then(() => compact(c)), run: (c) => c.etcdctl("defrag") },
    ],
  },
  {
    setup: (client) => fillLease(client).then(() => addLeasesAndUsers(client)),
    calls: [
      { name: "the keys of a lease", run: (client) => client.etcdctl(`lease timetolive ${LEASE.toString(16)} --keys`, { times: 3 }) },
      { name: "list of leases", run: (client) => client.etcdctl("lease list", { times: 3 }) },
      { name: "lists of users and roles", run: (client) => client.etcdctl("user list").then(() => client.etcdctl("role list")) },
    ],
  },
  { calls: [{ name: "revoke a lease with all keys", before: fillLease, run: (c) => c.etcdctl(`lease revoke ${LEASE.toString(16)}`) }] },
];

function parseSize(text = "50000x1024"): DataSize {
  const [keys = 0, valueBytes = 0] = /^\d+x\d+$/.test(text) ? text.split("x").map(Number) : [];
  if (keys === 0 || keys % PUTS_PER_TXN !== 0)
    throw new Error(`--size must be KEYSxBYTES with a multiple of ${PUTS_PER_TXN} keys, as in 50000x1024`);
  return { keys, valueBytes };
}

export async function largeCallsBench(options: BenchOptions): Promise<Row[]> {
  const { peers, only } = options;
  if (peers === undefined || !["benchmark", "etcdctl", "etcdutl"].every((name) => existsSync(join(peers, name))))
    throw new Error(
      "--peers must name a folder with etcdctl, etcdutl and etcd's benchmark program: build go.etcd.io/etcd/v3/tools/benchmark",
    );
  const size = parseSize(options.size);
  const chosen = GROUPS.map((group) => ({ ...group, calls: group.calls.filter(({ name }) => only?.test(name) ?? true) }));
  const groups = chosen.filter(({ calls }) => calls.length > 0);
  if (groups.length === 0)
    throw new Error(`--only matches none of: ${GROUPS.flatMap(({ calls }) => calls.map(({ name }) => name)).join("; ")}`);
  const rows: Row[] = [];
  for (const group of groups) rows.push(...(await play(group, (system) => new Client(system, size, peers), options)));
  return rows;
}

async function play({ setup, calls }: Group, clientOf: (system: System) => Client, options: BenchOptions): Promise<Row[]> {
  const { peerBinary } = options;
  const [ours, peer] = await Promise.all([
    startTrimastEtcd(options),
    peerBinary === undefined ? undefined : startEtcd(peerBinary, options),
  ]);
  const field = { ours: clientOf(ours), peer: peer && clientOf(peer) };
  const rows: Row[] = [];
  try {
    if (setup !== undefined) await alternate(field, 1, setup);
    for (const call of calls) {
      // This resets the kernel's mark of a process's peak memory.
      await alternate(field, 1, async ({ first }) => writeFileSync(`/proc/${first.process?.pid}/clear_refs`, "5"));
      // The first run is not counted.
      await alternate(field, 1, (client) => measure(client, call));
      const runs = await alternate(field, options.pairs, (client) => measure(client, call));
      const row = (name: string, unit: string, key: keyof Run): Row => {
        const [ours, peer] = [runs.ours.map((run) => run[key]), runs.peer.map((run) => run[key])];
        return { name, unit, better: "lower", ours, peer };
      };
      const memory: Row = { ...row("- peak memory of the first member", "MiB", "peakMib"), figure: "worst" };
      const measured = [row(call.name, "s", "seconds"), ...(call.isOffline ? [] : [row("- CPU time of the servers", "s", "cpu"), memory])];
      options.progress(tableText(measured.map(summarise), call.name));
      rows.push(...measured);
    }
    return rows;
  } finally {
    await Promise.all([ours.stop(), peer?.stop()]);
    await alternate(field, 1, remove(""));
  }
}

type Run = Readonly<Record<"seconds" | "cpu" | "peakMib", number>>;

async function measure(client: Client, { before, run }: Call): Promise<Run> {
  await before?.(client);
  const cpu = (): number => client.system.members.reduce((sum, member) => sum + processorSeconds(member), 0);
  const [cpuBefore, startMs] = [cpu(), performance.now()];
  await run(client);
  const seconds = (performance.now() - startMs) / 1_000;
  return { seconds, cpu: cpu() - cpuBefore, peakMib: residentBytes(client.first, "VmHWM") / MIB };
}
