import { utf8 } from "../../src/lib/base/index.ts";
import { rangeRequest } from "../../src/store/etcd/api/index.ts";
import { wait } from "../chaos/clients.ts";
import { putOf } from "../chaos/requests.ts";
import { alternate, type BenchOptions } from "./options.ts";
import { leaderOf, type Member, others, type System, startEtcd, startTrimastEtcd, withApi } from "./systems.ts";
import { percentiles, type Row, type Times, toTimeRows } from "./table.ts";

const SYNC_MS = 20;
const WRITERS = 16;
const READ_PAUSE_MS = 5;

/** With -D, the member keeps its process ID, and strace ends with it. */
const delaying = (calls: string) =>
  [
    "strace",
    "-D",
    "-f",
    "--seccomp-bpf",
    "-qq",
    "-o",
    "/dev/null",
    `--trace=${calls}`,
    `--inject=${calls}:delay_enter=${SYNC_MS}ms`,
  ] as const;

/** Times linearizable reads at a follower. Trimast's durable write is a pwrite to a file with O_DSYNC, so that call is delayed too. */
export async function slowSyncsBench(options: BenchOptions): Promise<Row[]> {
  const { peerBinary } = options;
  const [ours, peer] = await Promise.all([
    startTrimastEtcd({ wrapper: delaying("fsync,fdatasync,pwrite64") }),
    peerBinary === undefined ? undefined : startEtcd(peerBinary, { wrapper: delaying("fsync,fdatasync") }),
  ]);
  try {
    await alternate({ ours, peer }, 1, (system) => load(system, options));
    return toTimeRows(await alternate({ ours, peer }, options.pairs, (system) => load(system, options)));
  } finally {
    await Promise.all([ours.stop(), peer?.stop()]);
  }
}

async function load(system: System, { seconds }: BenchOptions): Promise<Times> {
  const [follower] = others(system, await leaderOf(system));
  const endMs = performance.now() + seconds * 1_000;
  const repeat = async (call: () => PromiseLike<unknown>, pauseMs: number): Promise<number[]> => {
    const timesMs: number[] = [];
    for (let startMs = performance.now(); startMs < endMs; startMs = performance.now()) {
      await call();
      timesMs.push(performance.now() - startMs);
      if (pauseMs > 0) await wait(pauseMs);
    }
    return timesMs;
  };
  const writers = Array.from({ length: WRITERS }, (_, i) =>
    withApi(system.members[i % system.members.length] as Member, (api) => repeat(() => api.put({}, putOf(`key-${i}`, "v".repeat(256))), 0)),
  );
  const reader = withApi(follower as Member, (api) => repeat(() => api.range({}, rangeRequest({ key: utf8("absent") })), READ_PAUSE_MS));
  const [reads = [], ...puts] = await Promise.all([reader, ...writers]);
  const [read, put] = [percentiles(reads), percentiles(puts.flat())];
  return new Map([
    ["linearizable read, p50", read.p50],
    ["linearizable read, p99", read.p99],
    ["put, p50", put.p50],
    ["put, p99", put.p99],
  ]);
}
