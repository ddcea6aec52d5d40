// Measures Trimast's client libraries beside their peers. Both sides use the same server, so that only the library differs.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { Etcd3 } from "etcd3";
import pLimit from "p-limit";
import { connect } from "../../src/library/entries/kv.ts";
import { installClient } from "../libraries/install.ts";
import { GO } from "../libraries/subjects.ts";
import { call, made, startOurs, startPeer, within } from "./api-systems.ts";
import { alternate, type BenchOptions } from "./options.ts";
import { leaderOf, startEtcd, startTrimast } from "./systems.ts";
import { type Row, type Times, toTimeRows } from "./table.ts";

const OBJECTS = 10_000;
const AT_ONCE = 50;
const VALUE = "x".repeat(256);
const repeat = (length: number, atOnce: number, work: (i: number) => Promise<unknown>) =>
  pLimit(atOnce).map(Array.from({ length }), (_, i) => work(i));

export async function controllerBench({ apiPeerBinary, peerBinary, pairs, scale = 1 }: BenchOptions): Promise<Row[]> {
  const peer = installClient({ name: "controller-go", ...GO }, "test/bench/clients");
  const ours = [process.execPath, join(import.meta.dirname, "clients/controller.mjs")];
  const count = Math.ceil(OBJECTS * scale);
  const servers = {
    Trimast: () => startOurs("api", 1),
    ...(apiPeerBinary && peerBinary && { "kube-apiserver": () => startPeer(apiPeerBinary, peerBinary, 1) }),
  };
  const rows: Row[] = [];
  for (const [name, start] of Object.entries(servers))
    await within(start, async (side) => {
      made(await call(side, "POST", "/api/v1/namespaces", { metadata: { name: "bench" } }));
      const path = "/api/v1/namespaces/bench/configmaps";
      await repeat(count, AT_ONCE, async (i) => made(await call(side, "POST", path, { metadata: { name: `o${i}` }, data: { VALUE } })));
      const time = async ([program = "", ...args]: readonly string[]): Promise<Times> => {
        const env = { ...process.env, TOKEN: side.token };
        const { stdout } = await promisify(execFile)(program, [...args, side.server, "bench", String(count)], { env, timeout: 120_000 });
        return new Map([[`${count} ConfigMaps of ${name}`, Number(stdout)]]);
      };
      await alternate({ ours, peer }, 1, time);
      rows.push(...toTimeRows(await alternate({ ours, peer }, pairs, time)));
    });
  return rows;
}

interface Calls {
  put(key: string): Promise<unknown>;
  get(key: string): Promise<unknown>;
  list(prefix: string): Promise<unknown>;
  increment(key: string): Promise<unknown>;
}

export async function kvCallsBench({ peerBinary, pairs, scale = 1 }: BenchOptions): Promise<Row[]> {
  const system = await (peerBinary === undefined ? startTrimast() : startEtcd(peerBinary));
  try {
    const { endpoint } = await leaderOf(system);
    await using store = connect({ endpoints: [endpoint] });
    const etcd3 = new Etcd3({ hosts: endpoint });
    using _closing = { [Symbol.dispose]: () => etcd3.close() };
    const { kv } = store;
    const ours: Calls = {
      put: (key) => kv.put(key, VALUE),
      get: (key) => kv.get(key),
      list: (prefix) => kv.list(prefix),
      increment: (key) => kv.transaction(async (tx) => tx.put(key, String(Number((await tx.get(key))?.text ?? 0) + 1))),
    };
    const peer: Calls = {
      put: (key) => etcd3.put(key).value(VALUE).exec(),
      get: (key) => etcd3.get(key).string(),
      list: (prefix) => etcd3.getAll().prefix(prefix).strings(),
      increment: (key) => etcd3.stm().transact(async (tx) => tx.put(key).value(((await tx.get(key).number()) ?? 0) + 1)),
    };
    const [few, many] = [Math.ceil(500 * scale), Math.ceil(5_000 * scale)];
    const time = async (calls: Calls): Promise<Times> => {
      const works = {
        [`${many} puts, ${AT_ONCE} at once`]: () => repeat(many, AT_ONCE, (i) => calls.put(`keys/${i}`)),
        [`${few} puts in turn`]: () => repeat(few, 1, (i) => calls.put(`keys/${i}`)),
        [`${many} gets, ${AT_ONCE} at once`]: () => repeat(many, AT_ONCE, (i) => calls.get(`keys/${i}`)),
        [`${few} gets in turn`]: () => repeat(few, 1, (i) => calls.get(`keys/${i}`)),
        [`10 lists of ${many} keys`]: () => repeat(10, 1, () => calls.list("keys/")),
        [`${few} transactions, 10 at once`]: () => repeat(few, 10, (i) => calls.increment(`counts/${i}`)),
      };
      const times = new Map<string, number>();
      for (const [name, work] of Object.entries(works)) {
        const beganMs = performance.now();
        await work();
        times.set(name, performance.now() - beganMs);
      }
      return times;
    };
    await alternate({ ours, peer }, 1, time);
    return toTimeRows(await alternate({ ours, peer }, pairs, time));
  } finally {
    await system.stop();
  }
}
