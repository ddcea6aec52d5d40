import { NO_BYTES } from "../../src/lib/base/index.ts";
import * as pb from "../../src/lib/wire/gen/etcd-rpc.ts";
import { rangeOf } from "../chaos/requests.ts";
import { underOneLeader } from "../kit/leaders.ts";
import { loadGrpc } from "./grpc-load.ts";
import { nameOf, SHAPES, type Shape } from "./h2load.ts";
import { alternate, type BenchOptions, type Field, warmUp } from "./options.ts";
import { inTime, leaderOf, type Member, others, type System, withApi } from "./systems.ts";
import type { Row } from "./table.ts";

/** Keys have 16 bytes, and values 256. */
const KEYS = 10_000;
/** A prime stride visits all keys, and neighbouring requests do not use neighbouring keys. */
const KEY_STRIDE = 7_919;
const keyOf = (n: number): Buffer => Buffer.from(`bench/${String((n * KEY_STRIDE) % KEYS).padStart(10, "0")}`);
const forEachKey = (message: Work["message"]): Uint8Array[] => Array.from({ length: KEYS }, (_, n) => message(n));
const VALUE = Buffer.alloc(256, "v");
const TXN_PUTS = 4;

interface Work {
  readonly name: string;
  readonly path: string;
  readonly message: (n: number) => Uint8Array;
  readonly shape: Shape;
  readonly through: "leader" | "follower";
  /** Revisions that one call makes. */
  readonly writes: number;
}

const PUT = { path: pb.KVService.put.path, message: (n: number) => pb.PutRequest.bytes({ key: keyOf(n), value: VALUE }), writes: 1 };
const TXN = {
  path: pb.KVService.txn.path,
  message: (n: number) =>
    pb.TxnRequest.bytes({
      compare: [],
      success: Array.from({ length: TXN_PUTS }, (_, i) => ({ requestPut: { key: keyOf(n * TXN_PUTS + i), value: VALUE } })),
      failure: [],
    }),
  writes: 1,
};
const range = (serializable: boolean) => ({
  path: pb.KVService.range.path,
  message: (n: number) => pb.RangeRequest.bytes({ key: keyOf(n), rangeEnd: NO_BYTES, serializable }),
  writes: 0,
});

export const putWorks = (shapes: readonly Shape[] = SHAPES): Work[] => [
  ...shapes.map((shape): Work => ({ name: `put ${nameOf(shape)}`, ...PUT, shape, through: "leader" })),
  ...shapes.slice(0, 1).map((shape): Work => ({ name: `put through a follower ${nameOf(shape)}`, ...PUT, shape, through: "follower" })),
  ...shapes
    .slice(0, 1)
    .map((shape): Work => ({ name: `transaction of ${TXN_PUTS} puts ${nameOf(shape)}`, ...TXN, shape, through: "leader" })),
];
export const rangeWorks = (serializable: boolean, shapes: readonly Shape[] = SHAPES): Work[] =>
  shapes.map(
    (shape): Work => ({
      name: `${serializable ? "serializable" : "linearizable"} range ${nameOf(shape)}`,
      ...range(serializable),
      shape,
      through: "leader",
    }),
  );
export const latencyWorks = (): Work[] => {
  const shape = { connections: 1, streams: 1 };
  return [
    { name: "put 1 x 1", ...PUT, shape, through: "leader" },
    { name: "put through a follower 1 x 1", ...PUT, shape, through: "follower" },
    { name: "linearizable range 1 x 1", ...range(false), shape, through: "leader" },
    { name: "serializable range 1 x 1", ...range(true), shape, through: "leader" },
  ];
};

export async function throughput(
  field: Field,
  works: readonly Work[],
  options: BenchOptions,
  shown: "perSecond" | "meanMs" = "perSecond",
): Promise<Row[]> {
  await fill(field, options);
  const rows: Row[] = [];
  for (const work of works) {
    await warmUp(field, options, (system) => run(system, work, options));
    const runs = await alternate(field, options.pairs, (system) => run(system, work, options));
    const of = (list: readonly { perSecond: number; meanMs: number }[]): number[] => list.map((r) => r[shown]);
    const unit = shown === "perSecond" ? "/s" : "ms mean";
    rows.push({ name: work.name, unit, better: shown === "perSecond" ? "higher" : "lower", ours: of(runs.ours), peer: of(runs.peer) });
    options.progress(work.name);
  }
  return rows;
}

async function fill(field: Field, options: BenchOptions): Promise<void> {
  const work: Work = { name: "fill", ...PUT, shape: SHAPES[1], through: "leader" };
  await alternate(field, 1, (system) => run(system, work, { ...options, requests: Math.min(KEYS, options.requests ?? KEYS) }));
}

interface Speed {
  readonly perSecond: number;
  readonly meanMs: number;
}
/** One load on one side, under one leader. */
async function run(system: System, work: Work, options: BenchOptions): Promise<Speed> {
  const term = async (): Promise<number> => withApi(await leaderOf(system), async (api) => (await api.status(inTime(30_000))).raftTerm);
  return underOneLeader(term, () => load(system, work, options));
}
/** What one side puts a second, in one load. */
export const putsASecond = async (system: System, shape: Shape, options: BenchOptions): Promise<number> =>
  (await run(system, { name: "put", ...PUT, shape, through: "leader" }, options)).perSecond;
/** The revision shows that every acknowledged write was stored. */
async function load(system: System, work: Work, options: BenchOptions): Promise<Speed> {
  const leader = await leaderOf(system);
  const target = work.through === "leader" ? leader : (others(system, leader)[0] as Member);
  const before = await revisionOf(leader);
  const result = await loadGrpc({
    endpoint: target.endpoint,
    path: work.path,
    messages: forEachKey(work.message),
    shape: work.shape,
    seconds: options.seconds,
    requests: options.requests,
  });
  const after = await revisionOf(leader);
  if (after - before < result.succeeded * work.writes) {
    throw new Error(`${system.name}: ${result.succeeded} of ${work.name} were answered, the revision grew by ${after - before}`);
  }
  await sweep(system, after);
  return result;
}

/** What one side wrote must not be swept while the other is measured, or while it is itself: a physical compaction waits for the member that
 *  was asked, so each is asked, for one revision more each. */
async function sweep(system: System, revision: number): Promise<void> {
  const members = system.members.filter((m) => m.process);
  for (const [i, member] of members.entries()) {
    const request = { kind: "compact", revision: revision - members.length + 1 + i, physical: true } as const;
    await withApi(member, (api) => api.compact(inTime(30_000), request)).catch(() => {});
  }
}
const revisionOf = (m: Member): Promise<number> =>
  withApi(m, async (api) => (await api.range(inTime(30_000), rangeOf("bench/", { countOnly: true }))).header.revision);
