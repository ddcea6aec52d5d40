import { afterAll, beforeAll, expect, test } from "vitest";
import { utf8 } from "../../../src/base/index.js";
import { putRequest, rangeRequest, type TxnRequest } from "../../../src/etcd/api/index.js";
import { fromTxnResult, isLargeRead, rangeResponseBytes } from "../../../src/etcd/codec/index.js";
import { createGateway, etcdMethods } from "../../../src/etcd/rpc/index.js";
import { type MemoryMember, openInMemory } from "../../../src/testing/member.js";
import * as pb from "../../../src/wire/gen/etcd-rpc.js";
import { messageToJson, Reader } from "../../../src/wire/index.js";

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
  expect(isLargeRead(range)).toBe(true);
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
  for await (const piece of typeof response?.body === "object" ? response.body : []) pieces.push(piece);
  expect(pieces.length).toBeGreaterThan(3);
  const bytes = await call(pb.KVService.range.path, pb.RangeRequest.bytes({ ...SPAN, limit }));
  expect(pieces.join("") === messageToJson("RangeResponse", pb.RangeResponse.decode(Reader.create(bytes)))).toBe(true);
});
