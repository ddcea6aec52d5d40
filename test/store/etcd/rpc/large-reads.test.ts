// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, test } from "vitest";
import { runAll, utf8 } from "../../../../src/lib/base/index.ts";
import * as pb from "../../../../src/lib/wire/gen/etcd-rpc.ts";
import { messageToJson, Reader } from "../../../../src/lib/wire/index.ts";
import { ConnectionMemoryBudget, ResponseQueue } from "../../../../src/lib/wire/socket/index.ts";
import { type MemoryMember, openInMemory } from "../../../../src/master/memory/index.ts";
import { putRequest, rangeRequest, type TxnRequest } from "../../../../src/store/etcd/api/index.ts";
import {
  encodeLargeResult,
  fromDeleteResult,
  fromTxnResult,
  isLargeResult,
  rangeResponseBytes,
} from "../../../../src/store/etcd/codec/index.ts";
import { createGateway, etcdMethods } from "../../../../src/store/etcd/rpc/index.ts";
import { until } from "../../../kit/until.ts";

const KEYS = 20_000;
const SPAN = { key: utf8("k"), rangeEnd: utf8("l") };
const ALL = rangeRequest(SPAN);
let store: MemoryMember;
const put = (key: string) => store.api.put({}, putRequest({ key: utf8(key), value: utf8(key.repeat(10)) }));
beforeAll(async () => {
  store = await openInMemory();
  for (let from = 0; from < KEYS; from += 1_000) await Promise.all(Array.from({ length: 1_000 }, (_, i) => put(`k${from + i}`)));
});
afterAll(() => store.stop());

async function call(path: string, request: Uint8Array): Promise<Buffer> {
  const method = etcdMethods(store.api).find((m) => m.path === path);
  if (method?.kind !== "unary") throw new Error(`no unary method ${path}`);
  return Buffer.from(await method.handle({}, request));
}

test("a put is acknowledged while long ranges run, and a compaction does not fail them", async () => {
  let finished = 0;
  const sorted = { ...ALL, serializable: true, sortTarget: "value", sortOrder: "descend" } as const;
  const reads = Array.from({ length: 6 }, () => store.api.range({}, sorted).finally(() => finished++));
  const { header } = await put("other");
  await store.api.compact({}, { kind: "compact", revision: header.revision, physical: false });
  expect(finished).toBeLessThan(reads.length);
  for (const read of await Promise.all(reads)) expect([read.kvs.length, read.count]).toEqual([KEYS, KEYS]);
});

test("a transaction that writes gets its long range, with the revision of the write", async () => {
  const write = putRequest({ key: utf8("written"), value: utf8("") });
  const request: TxnRequest = { kind: "txn", compare: [], success: [write, ALL], failure: [] };
  const [txn, later] = await Promise.all([store.api.txn({}, request), put("other")]);
  expect(txn.header.revision).toBe(later.header.revision - 1);
  expect({ ...txn.responses[1], kvs: [] }).toEqual({ kind: "range", kvs: [], more: false, count: KEYS });
});

test("a long range ends when its client has gone", async () => {
  const abort = new AbortController();
  const read = store.api.range({ signal: abort.signal }, { ...ALL, serializable: true });
  abort.abort();
  await expect(read).rejects.toThrow("request canceled");
});

test("results that are encoded in steps have the same bytes", async () => {
  const range = await store.api.range({}, ALL);
  expect(isLargeResult(range)).toBe(true);
  expect((await call(pb.KVService.range.path, pb.RangeRequest.bytes(SPAN))).equals(rangeResponseBytes(range))).toBe(true);

  const nested: TxnRequest = { kind: "txn", compare: [], success: [{ ...ALL, limit: 1 }], failure: [] };
  const txn = await store.api.txn({}, { ...nested, success: [ALL, nested] });
  const whole = pb.TxnResponse.bytes({ ...fromTxnResult(txn, txn.header.revision), header: txn.header });
  const request = { success: [{ requestRange: SPAN }, { requestTxn: { success: [{ requestRange: { ...SPAN, limit: 1 } }] } }] };
  expect((await call(pb.KVService.txn.path, pb.TxnRequest.bytes(request))).equals(whole)).toBe(true);
});

test.each([0, 5_000])("the gateway writes a large range in pieces (limit %d)", async (limit) => {
  const gateway = createGateway({ methods: etcdMethods(store.api), nowMs: () => performance.now() });
  const body = utf8(JSON.stringify({ key: "aw==", range_end: "bA==", limit }));
  const response = await gateway({ method: "POST", path: "/v3/kv/range", headers: {}, body, signal: new AbortController().signal });
  const pieces: string[] = [];
  for await (const piece of typeof response?.body === "object" ? response.body : []) pieces.push(String(piece));
  expect(pieces.length).toBeGreaterThan(3);
  const bytes = await call(pb.KVService.range.path, pb.RangeRequest.bytes({ ...SPAN, limit }));
  expect(pieces.join("") === messageToJson("RangeResponse", pb.RangeResponse.decode(Reader.create(bytes)))).toBe(true);
});

async function gatewayPieces(path: string, request: object): Promise<string[]> {
  const gateway = createGateway({ methods: etcdMethods(store.api), nowMs: () => performance.now() });
  const body = utf8(JSON.stringify(request));
  const response = await gateway({ method: "POST", path, headers: {}, body, signal: new AbortController().signal });
  const pieces: string[] = [];
  for await (const piece of typeof response?.body === "object" ? response.body : []) pieces.push(String(piece));
  return pieces;
}

test("the gateway writes a large nested transaction in pieces", async () => {
  const json = { request_range: { key: "aw==", range_end: "bA==" } };
  const pieces = await gatewayPieces("/v3/kv/txn", { success: [json, { request_txn: { success: [json] } }, { request_txn: {} }] });
  expect(pieces.length).toBeGreaterThan(3);
  const success = [{ requestRange: SPAN }, { requestTxn: { success: [{ requestRange: SPAN }] } }, { requestTxn: {} }];
  const bytes = await call(pb.KVService.txn.path, pb.TxnRequest.bytes({ success }));
  expect(pieces.join("") === messageToJson("TxnResponse", pb.TxnResponse.decode(Reader.create(bytes)))).toBe(true);
});

test("long reads wait for memory, and those with small responses pass", async () => {
  const memory = new ConnectionMemoryBudget(100);
  const unread = { heldBytes: 50, lastReportedBytes: 0, disconnect: () => {} };
  memory.add(unread);
  memory.updateUsage(unread);
  const queue = new ResponseQueue(memory);
  const ask = async (path: string, request: Uint8Array): Promise<number> => {
    const method = etcdMethods(store.api, queue).find((m) => m.path === path);
    return method?.kind === "unary" ? (await method.handle({}, request)).length : 0;
  };
  const range = (limit: number) => ask(pb.KVService.range.path, pb.RangeRequest.bytes({ ...SPAN, limit }));
  const reads = [range(0), range(0), ask(pb.KVService.txn.path, pb.TxnRequest.bytes({ success: [{ requestRange: SPAN }] }))];
  await until("all wait", async () => queue.length === reads.length);
  expect(await range(1_000)).toBeGreaterThan(0);
  unread.heldBytes = 0;
  for (const bytes of await Promise.all(reads)) expect(bytes).toBeGreaterThan(KEYS);
});

/** Writes keys under `prefix` in descending order, so that key order differs from revision order. */
async function written(prefix: string) {
  const keys = Array.from({ length: 5_000 }, (_, i) => `${prefix}${10_000 + i}`);
  await Promise.all(keys.toReversed().map(put));
  return { keys, request: { kind: "deleteRange", key: utf8(`${prefix}1`), rangeEnd: utf8(`${prefix}2`), prevKv: true } as const };
}

test("a large delete returns its keys in order, encoded in steps", async () => {
  const { keys, request } = await written("d");
  const result = await store.api.deleteRange({}, request);
  expect(result.prevKvs.map((kv) => Buffer.from(kv.key).toString())).toEqual(keys);
  expect(isLargeResult(result)).toBe(true);
  const whole = pb.DeleteRangeResponse.bytes({ ...fromDeleteResult(result), header: result.header });
  expect(Buffer.compare(runAll(encodeLargeResult(result)), whole)).toBe(0);

  await written("d");
  const pieces = await gatewayPieces("/v3/kv/deleterange", { key: "ZDE=", range_end: "ZDI=", prev_kv: true });
  expect(JSON.parse(pieces.join(""))).toMatchObject({ deleted: "5000", prev_kvs: { length: 5_000 } });
});

test("a large transaction that writes is encoded in steps, with each operation's revision", async () => {
  const { request } = await written("e");
  const overwrite = putRequest({ key: utf8("other"), value: utf8("x"), prevKv: true });
  const nested: TxnRequest = { kind: "txn", compare: [], success: [request, { ...ALL, limit: 1 }], failure: [] };
  const create = putRequest({ key: utf8("new"), value: utf8("x") });
  const txn = await store.api.txn({}, { ...nested, success: [ALL, nested, overwrite, create] });
  expect(isLargeResult(txn)).toBe(true);
  const whole = pb.TxnResponse.bytes({ ...fromTxnResult(txn, txn.header.revision), header: txn.header });
  expect(Buffer.compare(runAll(encodeLargeResult(txn)), whole)).toBe(0);
});
