import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { alternate, type BenchOptions } from "./options.ts";
import { certificates, processorSeconds, residentBytes, type System, startEtcd, startTrimastEtcd } from "./systems.ts";
import { type Row, summarise, tableText } from "./table.ts";

interface Workload {
  readonly name: string;
  /** The arguments of etcd's `benchmark` program. `''` is an empty one. */
  readonly command: string;
  readonly setup?: string;
}

const fill = (keys: number, bytes: number): string =>
  `put --conns 10 --clients 200 --sequential-keys --key-space-size ${keys} --total ${keys} --val-size ${bytes}`;

const WORKLOADS: readonly Workload[] = [
  { name: "put, one client", command: "put --total 1500 --val-size 256 --key-space-size 100000" },
  { name: "put, 1,000 clients", command: "put --conns 100 --clients 1000 --total 25000 --val-size 256 --key-space-size 100000" },
  { name: "put of 8 KB", command: "put --conns 10 --clients 100 --total 6000 --val-size 8192 --key-space-size 1000" },
  { name: "put of 256 KB", command: "put --conns 4 --clients 8 --total 300 --val-size 262144 --key-space-size 100" },
  { name: "range of one key", command: "range '' --prefix --limit 1 --conns 100 --clients 1000 --total 40000", setup: fill(1, 256) },
  { name: "range of 1,000 keys", command: "range '' --prefix --conns 4 --clients 8 --total 600", setup: fill(1000, 1024) },
  { name: "range of 50,000 keys", command: "range '' --prefix --conns 3 --clients 3 --total 9", setup: fill(50000, 1024) },
  {
    name: "page of 500 in 50,000 keys",
    command: "range '' --prefix --limit 500 --conns 4 --clients 8 --total 600",
    setup: fill(50000, 1024),
  },
  {
    name: "mixed transactions",
    command: "txn-mixed '' --conns 10 --clients 100 --total 5000 --limit 100 --key-space-size 1000 --val-size 256",
  },
  { name: "STM", command: "stm --conns 10 --clients 50 --keys 1000 --keys-per-txn 4 --total 2000" },
  { name: "lock service", command: "stm --conns 5 --clients 10 --stm-locker lock-rpc --total 300" },
  { name: "lease keep-alive", command: "lease-keepalive --conns 10 --clients 100 --total 15000" },
  {
    name: "1,000 watchers of one key",
    command: "watch --conns 10 --clients 10 --streams 10 --watch-per-stream 100 --put-total 300 --put-rate 10000",
  },
  { name: "5,000 watchers that catch up", command: "watch-get --conns 2 --clients 2 --watchers 5000 --events 50" },
  { name: "watch latency", command: "watch-latency --precise --conns 10 --clients 10 --put-total 300 --put-rate 100" },
];

const RUN_MS_MAX = 120_000;
const OUTPUT_BYTES_MAX = 256 * 1024 * 1024;
const MIB = 1024 * 1024;

/** Plays each workload on new clusters of `trimast etcd` and of etcd, which get the same flags. */
export async function etcdToolBench(options: BenchOptions): Promise<Row[]> {
  const program = join(options.peers ?? "", "benchmark");
  if (options.peers === undefined || !existsSync(program))
    throw new Error("--peers must name a folder with etcd's benchmark program: build go.etcd.io/etcd/v3/tools/benchmark");
  const chosen = WORKLOADS.filter(({ name }) => options.only?.test(name) ?? true);
  if (chosen.length === 0) throw new Error(`--only matches none of: ${WORKLOADS.map(({ name }) => name).join("; ")}`);
  const rows: Row[] = [];
  for (const workload of chosen) {
    const played = await play(program, workload, options);
    rows.push(...played);
    // The whole run takes long, so each result is shown at once.
    options.progress(tableText(played.map(summarise), workload.name));
  }
  return rows;
}

async function play(program: string, { name, command, setup }: Workload, options: BenchOptions): Promise<Row[]> {
  const { peerBinary } = options;
  const [ours, peer] = await Promise.all([
    startTrimastEtcd(options),
    peerBinary === undefined ? undefined : startEtcd(peerBinary, options),
  ]);
  const load = (words: string, pairs: number) => alternate({ ours, peer }, pairs, (system) => run(program, system, words, options.tls));
  try {
    if (setup !== undefined) await load(setup, 1);
    // The first run is not counted.
    await load(command, 1);
    const runs = await load(command, options.pairs);
    const row = (label: string, unit: string, key: keyof Run): Row => ({
      name: label,
      unit,
      better: "lower",
      ours: runs.ours.map((each) => each[key]),
      peer: runs.peer.map((each) => each[key]),
    });
    return [
      command.startsWith("watch-latency") ? row(`${name}, from a put's start`, "ms mean", "meanMs") : row(name, "s", "seconds"),
      row("- CPU time of the servers", "s", "cpu"),
      { ...row("- peak memory of a member", "MiB", "peakMib"), figure: "worst" },
    ];
  } finally {
    await Promise.all([ours.stop(), peer?.stop()]);
  }
}

type Run = Readonly<Record<"seconds" | "cpu" | "peakMib" | "meanMs", number>>;

async function run(program: string, { name, members }: System, command: string, tls: boolean): Promise<Run> {
  const words = command.split(" ").map((word) => (word === "''" ? "" : word));
  const flags = [
    `--endpoints=${members.map(({ endpoint }) => endpoint)}`,
    ...(tls ? [`--cacert=${certificates().ca.caFile}`, "--insecure-skip-tls-verify"] : []),
  ];
  const cpu = (): number => sum(members.map(processorSeconds));
  const [cpuBefore, startMs] = [cpu(), performance.now()];
  const { stdout } = await promisify(execFile)(program, [...words, ...flags], { timeout: RUN_MS_MAX, maxBuffer: OUTPUT_BYTES_MAX });
  const seconds = (performance.now() - startMs) / 1_000;
  // The program exits with 0 even if requests have failed.
  const errorsAt = stdout.indexOf("Error distribution");
  if (errorsAt >= 0) throw new Error(`${name}: ${command}: ${stdout.slice(errorsAt)}`);
  return {
    seconds,
    cpu: cpu() - cpuBefore,
    peakMib: sum(members.map((member) => residentBytes(member, "VmHWM"))) / members.length / MIB,
    // For watches it prints the time of a put, and then the time from the put's response to the event.
    meanMs: 1_000 * sum([...stdout.matchAll(/Average:\s+(\S+) secs/g)].map(([, mean]) => Number(mean))),
  };
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
