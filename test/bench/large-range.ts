import { request } from "node:http";
import { connect } from "node:http2";
import { utf8 } from "../../src/lib/base/index.ts";
import * as pb from "../../src/lib/wire/gen/etcd-rpc.ts";
import { type EtcdApi, putRequest, rangeRequest } from "../../src/store/etcd/api/index.ts";
import { frameOf } from "./h2load.ts";
import type { BenchOptions } from "./options.ts";
import { inTime, leaderOf, type Member, startTrimast, withApi } from "./systems.ts";
import type { Row } from "./table.ts";

const VALUE = Buffer.alloc(256, "v");
const PUTS_A_TXN = 125;
const FILL_AT_ONCE = 16;
const CALL_MS_MAX = 60_000;
/** With the largest windows, flow control does not divide the response for the server. */
const WINDOW_BYTES = 2 ** 31 - 1;
const SPAN = { key: utf8("large/"), rangeEnd: utf8("large0") };
const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString("base64");
const JSON_SPAN = { key: base64(SPAN.key), range_end: base64(SPAN.rangeEnd) };

/** Each resolves with the size of its response. The delete comes last, because it removes the keys. */
const LOADS: Readonly<Record<string, (endpoint: string) => Promise<number>>> = {
  "range over gRPC": (at) => overGrpc(at, pb.KVService.range.path, pb.RangeRequest.bytes(SPAN)),
  "range over the gateway": (at) => overGateway(at, "/v3/kv/range", JSON_SPAN),
  "put and range in a txn over the gateway": (at) =>
    overGateway(at, "/v3/kv/txn", { success: [{ request_put: { key: "dA==" } }, { request_range: JSON_SPAN }] }),
  "compare in a writing txn": (at) => {
    const txn = { compare: [{ ...SPAN, result: 1, version: 0 }], success: [{ requestPut: { key: utf8("t") } }] };
    return overGrpc(at, pb.KVService.txn.path, pb.TxnRequest.bytes(txn));
  },
  delete: (at) => overGrpc(at, pb.KVService.deleteRange.path, pb.DeleteRangeRequest.bytes(SPAN)),
};

/** How long other clients of the leader wait beside one request for all keys. A quarter of `--keys` are written, in scattered order. */
export async function largeRangeBench(options: BenchOptions): Promise<Row[]> {
  const system = await startTrimast();
  try {
    const leader = await leaderOf(system);
    const keys = Math.ceil(options.keys / 4);
    options.progress(`writing ${keys} keys of ${VALUE.length} B`);
    return await withApi(leader, async (api) => {
      await fill(api, keys);
      const rows: Row[] = [];
      for (const [name, load] of Object.entries(LOADS)) rows.push(...(await measure(api, leader, name, load)));
      return rows;
    });
  } finally {
    await system.stop();
  }
}

async function fill(api: EtcdApi, keys: number): Promise<void> {
  // Multiplication by an odd number permutes 32-bit integers.
  const putAt = (n: number) => putRequest({ key: utf8(`large/${Math.imul(n, 0x9e37_79b1) >>> 0}`), value: VALUE });
  let next = 0;
  const write = async (): Promise<void> => {
    while (next < keys) {
      const success = Array.from({ length: Math.min(PUTS_A_TXN, keys - next) }, () => putAt(next++));
      await api.txn(inTime(CALL_MS_MAX), { kind: "txn", compare: [], success, failure: [] });
    }
  };
  await Promise.all(Array.from({ length: FILL_AT_ONCE }, write));
}

async function measure(api: EtcdApi, leader: Member, name: string, load: (endpoint: string) => Promise<number>): Promise<Row[]> {
  const term = async (): Promise<number> => (await api.status(inTime(CALL_MS_MAX))).raftTerm;
  const [termBefore, fromMs, key] = [await term(), performance.now(), utf8("other")];
  const loading = load(leader.endpoint);
  const [bytes, putMs, getMs] = await Promise.all([
    loading,
    longestMs(loading, () => api.put(inTime(CALL_MS_MAX), putRequest({ key, value: VALUE }))),
    longestMs(loading, () => api.range(inTime(CALL_MS_MAX), rangeRequest({ key, serializable: true }))),
  ]);
  const tookMs = performance.now() - fromMs;
  const lower = { unit: "ms", better: "lower", peer: [] } as const;
  return [
    { ...lower, name, ours: [tookMs], note: `${Math.round(bytes / 1e6)} MB, ${(await term()) - termBefore} elections` },
    { ...lower, name: "- longest put beside it", ours: [putMs] },
    { ...lower, name: "- longest serializable get", ours: [getMs], note: "no heartbeat is later than this" },
  ];
}

const PAUSE_MS = 2;
async function longestMs(during: Promise<unknown>, call: () => Promise<unknown>): Promise<number> {
  let [isOver, longest] = [false, 0];
  const stop = (): void => {
    isOver = true;
  };
  during.then(stop, stop);
  while (!isOver) {
    const fromMs = performance.now();
    await call();
    longest = Math.max(longest, performance.now() - fromMs);
    await new Promise((done) => setTimeout(done, PAUSE_MS));
  }
  return longest;
}

/** The response is counted and dropped: decoding it here would delay the calls that are timed. */
function overGrpc(endpoint: string, path: string, message: Uint8Array): Promise<number> {
  const session = connect(endpoint, { settings: { initialWindowSize: WINDOW_BYTES } });
  session.on("connect", () => session.setLocalWindowSize(WINDOW_BYTES));
  return new Promise<number>((resolve, reject) => {
    let [bytes, status] = [0, "missing"];
    session.on("error", reject);
    const stream = session.request({ ":method": "POST", ":path": path, "content-type": "application/grpc" });
    stream.on("data", (chunk: Buffer) => {
      bytes += chunk.length;
    });
    stream.on("trailers", (trailers) => {
      status = String(trailers["grpc-status"]);
    });
    stream.on("error", reject).on("close", () => (status === "0" ? resolve(bytes) : reject(new Error(`${path}: status ${status}`))));
    stream.end(frameOf(message));
  }).finally(() => session.destroy());
}

function overGateway(endpoint: string, path: string, body: object): Promise<number> {
  return new Promise((resolve, reject) => {
    const sent = request(`${endpoint}${path}`, { method: "POST", agent: false }, (response) => {
      let bytes = 0;
      response.on("data", (chunk: Buffer) => {
        bytes += chunk.length;
      });
      response.on("error", reject);
      response.on("end", () => (response.statusCode === 200 ? resolve(bytes) : reject(new Error(`${path}: ${response.statusCode}`))));
    });
    sent.on("error", reject).end(JSON.stringify(body));
  });
}
