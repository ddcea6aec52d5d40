import { connect } from "node:http2";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { utf8 } from "../../../../src/lib/base/index.ts";
import { LockRequest, LockService } from "../../../../src/lib/wire/gen/etcd-lock.ts";
import * as pb from "../../../../src/lib/wire/gen/etcd-rpc.ts";
import {
  ConnectionMemoryBudget,
  getMemoryBudget,
  type Http2Socket,
  logExceededLimits,
  ResponseQueue,
} from "../../../../src/lib/wire/socket/index.ts";
import { type MemoryMember, openInMemory } from "../../../../src/master/memory/index.ts";
import { openLoopbackPort } from "../../../../src/master/process/client-ports/loopback.ts";
import { EtcdError, outcomeOf, putRequest, rangeRequest } from "../../../../src/store/etcd/api/index.ts";
import { fromTxnResult, rangeResponseBytes } from "../../../../src/store/etcd/codec/index.ts";
import { MemberRecordStream } from "../../../../src/store/etcd/member/requests/record-stream.ts";
import { etcdMethods } from "../../../../src/store/etcd/rpc/index.ts";
import { type Pace, pacedCall } from "../../../kit/paced-call.ts";
import { until } from "../../../kit/until.ts";
import { fresh } from "../../mvcc/kit.ts";

const MB = 1024 * 1024;
const SPAN = { key: utf8("k"), rangeEnd: utf8("l") };
const ALL = rangeRequest(SPAN);
let store: MemoryMember;
let port: Awaited<ReturnType<typeof openLoopbackPort>>;
const fill = (text: string) =>
  Promise.all(
    Array.from({ length: 100 }, (_, n) => store.api.put({}, putRequest({ key: utf8(`k${n}`), value: Buffer.alloc(MB / 8, text + n) }))),
  );
beforeAll(async () => {
  store = await openInMemory();
  port = await openLoopbackPort({ api: store.api, member: () => store.member, nowMs: () => performance.now() });
  await fill("first");
});
afterAll(() => port.close().then(() => store.stop()));

function session() {
  const opened = connect(`http://127.0.0.1:${port.port}`).on("error", () => {});
  onTestFinished(() => opened.destroy());
  return opened;
}
const heldBytes = (): number => [...getMemoryBudget().accounts].reduce((sum, account) => sum + account.heldBytes, 0);

/** Starts a range, and resolves when its client has stopped after the first bytes. */
async function stalledRange(on = session(), path: string = pb.KVService.range.path, request = pb.RangeRequest.bytes(SPAN)) {
  let decide: (verdict: Awaited<ReturnType<Pace>>) => void = () => {};
  const verdict: ReturnType<Pace> = new Promise((resolve) => {
    decide = resolve;
  });
  const pace = vi.fn(() => verdict);
  const outcome = pacedCall(on, path, request, pace);
  await until("the response begins", async () => pace.mock.calls.length > 0);
  return { outcome, decide };
}

test("a stalled reader holds little, delays no compaction and no call on its connection, and gets its revision", async () => {
  const [expected, shared] = [rangeResponseBytes(await store.api.range({}, ALL)), session()];
  const { outcome, decide } = await stalledRange(shared);
  expect(heldBytes()).toBeLessThan(2 * MB);
  const revision = Math.max(...(await fill("second")).map(({ header }) => header.revision));
  await store.api.compact({}, { kind: "compact", revision, physical: true });
  expect((await pacedCall(shared, pb.KVService.range.path, pb.RangeRequest.bytes({ ...SPAN, limit: 1 }))).status).toBe("0");
  decide("more");
  expect((await outcome).message?.equals(expected)).toBe(true);
});

test("a cancelled range releases its memory", async () => {
  const { decide } = await stalledRange();
  expect(heldBytes()).toBeGreaterThan(MB);
  decide("cancel");
  await until("nothing is held", async () => heldBytes() === 0);
});

test("a range that fails within its message loses its connection, because grpc-go would ignore a status", async () => {
  const { outcome, decide } = await stalledRange();
  // This store does not have the range's revision, like a snapshot that is compacted beyond it.
  fresh().mvcc.adoptRanges(store.member.mvcc);
  decide("more");
  expect(await outcome).toEqual({ status: "disconnected" });
});

test("large ranges in a transaction are sent between its other results", async () => {
  const nested = { kind: "txn", compare: [], success: [{ ...ALL, limit: 3 }, ALL], failure: [] } as const;
  const txn = await store.api.txn({}, { ...nested, success: [ALL, nested] });
  const success = [{ requestRange: SPAN }, { requestTxn: { success: [{ requestRange: { ...SPAN, limit: 3 } }, { requestRange: SPAN }] } }];
  const { message } = await pacedCall(session(), pb.KVService.txn.path, pb.TxnRequest.bytes({ success }));
  expect(message?.equals(pb.TxnResponse.bytes({ ...fromTxnResult(txn, txn.header.revision), header: txn.header }))).toBe(true);
});

const STREAM = pb.KVService.rangeStream.path;

test("a stalled stream is charged like a range, and its chunks together are the range of its revision", async () => {
  const { header, kvs, count } = await store.api.range({}, ALL);
  const { outcome, decide } = await stalledRange(session(), STREAM);
  await until("the stream is charged", async () => heldBytes() > MB);
  expect(heldBytes()).toBeLessThan(2 * MB);
  const revision = Math.max(...(await fill("third")).map(({ header }) => header.revision));
  await store.api.compact({}, { kind: "compact", revision, physical: true });
  decide("more");
  const chunks = ((await outcome).messages ?? []).map((bytes) => pb.RangeStreamResponse.from(bytes).rangeResponse);
  expect(chunks.map((chunk) => [chunk?.header, chunk?.count])).toEqual([...Array(chunks.length - 1).fill([undefined, 0]), [header, count]]);
  const streamed = pb.RangeResponse.bytes({ kvs: chunks.flatMap((chunk) => chunk?.kvs ?? []) });
  expect(Buffer.compare(streamed, pb.RangeResponse.bytes({ kvs }))).toBe(0);
  await until("nothing is held", async () => heldBytes() === 0);
});

test("a cancelled stream closes its records", async () => {
  const close = vi.spyOn(MemberRecordStream.prototype, "close");
  onTestFinished(() => close.mockRestore());
  (await stalledRange(session(), STREAM)).decide("cancel");
  await until("it is closed", async () => close.mock.calls.length > 0 && heldBytes() === 0);
});

test("a stream that loses its revision ends as compacted, as in etcd", async () => {
  const chunks = store.api.rangeStream({}, ALL)[Symbol.asyncIterator]();
  await chunks.next();
  fresh().mvcc.adoptRanges(store.member.mvcc);
  await expect(chunks.next()).rejects.toMatchObject({ code: "compacted" });
});

test("a stalled delete holds little, and returns its previous values after a compaction", async () => {
  const { kvs } = await store.api.range({}, ALL);
  const request = pb.DeleteRangeRequest.bytes({ ...SPAN, prevKv: true });
  const { outcome, decide } = await stalledRange(session(), pb.KVService.deleteRange.path, request);
  expect(heldBytes()).toBeLessThan(2 * MB);
  const [first] = await fill("fourth");
  await store.api.compact({}, { kind: "compact", revision: store.member.mvcc.revision(), physical: true });
  decide("more");
  const header = { ...first?.header, revision: (first?.header.revision ?? 0) - 1 };
  expect((await outcome).message?.equals(pb.DeleteRangeResponse.bytes({ header, deleted: 100, prevKvs: kvs }))).toBe(true);
});

/** Starts a delete of all keys while no memory is free, and resolves when it is committed and its response waits. */
async function waitingDelete() {
  const [queue, caller] = [new ResponseQueue(new ConnectionMemoryBudget(100)), { hasEnded: false }];
  queue.adjust(100);
  const method = etcdMethods(store.api, queue).find(({ path }) => path === pb.KVService.deleteRange.path);
  const response = method?.kind === "unary" ? method.handle({ caller }, pb.DeleteRangeRequest.bytes({ ...SPAN, prevKv: true })) : undefined;
  await until("it waits", async () => queue.length === 1);
  expect((await store.api.range({}, ALL)).count).toBe(0);
  await fill("again");
  return { queue, response: Promise.resolve(response) };
}

test("the response of a committed delete waits for memory, and loses nothing to a compaction meanwhile", async () => {
  const expected = pb.RangeResponse.bytes({ kvs: (await store.api.range({}, ALL)).kvs });
  const { queue, response } = await waitingDelete();
  await store.api.compact({}, { kind: "compact", revision: store.member.mvcc.revision(), physical: true });
  queue.adjust(-100);
  const { prevKvs } = pb.DeleteRangeResponse.from((await response) ?? new Uint8Array(0));
  expect(Buffer.compare(pb.RangeResponse.bytes({ kvs: prevKvs }), expected)).toBe(0);
});

test("a committed delete whose response is refused memory is not reported as not done", async () => {
  const refusal = new EtcdError("tooManyRequests");
  const close = vi.spyOn(MemberRecordStream.prototype, "close");
  onTestFinished(() => close.mockRestore());
  const largeRead = { reserve: () => false, waitForMemory: () => Promise.reject(refusal), own: () => {}, reset: () => {} };
  const failure = await store.api.deleteRange({ largeRead }, { kind: "deleteRange", ...SPAN, prevKv: true }).catch(outcomeOf);
  await fill("again");
  expect([outcomeOf(refusal), failure, close.mock.calls.length]).toEqual(["notStored", "unknown", 1]);
});

const READS = Array.from({ length: 100 }, (_, n) => ({ requestRange: { key: utf8(`k${n}`) } }));
const SINGLE_READS = pb.TxnRequest.bytes({ success: READS });

test.each([
  ["success", SINGLE_READS],
  ["failure", pb.TxnRequest.bytes({ compare: [{ key: utf8("k0"), version: 0 }], failure: READS })],
])("a transaction of many single keys in its %s branch goes to its connection in pieces", async (_, request) => {
  const { outcome, decide } = await stalledRange(session(), pb.KVService.txn.path, request);
  const { unsentBytes } = getMemoryBudget().recount() as Http2Socket;
  expect(unsentBytes).toBeLessThan(MB);
  decide("more");
  expect((await outcome).message?.length).toBeGreaterThan(12 * MB);
});

test("a transaction of many single keys waits for memory, and leaves the queue when its client does", async () => {
  const [queue, caller] = [new ResponseQueue(new ConnectionMemoryBudget(100)), { hasEnded: false }];
  queue.adjust(100);
  const method = etcdMethods(store.api, queue).find(({ path }) => path === pb.KVService.txn.path);
  const response = method?.kind === "unary" ? method.handle({ caller }, SINGLE_READS) : undefined;
  await until("it waits", async () => queue.length === 1);
  caller.hasEnded = true;
  await expect(response).rejects.toThrow("request canceled");
});

test("a response that fails within its message is logged, whatever the cause", async () => {
  const warn = vi.fn();
  onTestFinished(logExceededLimits({ warn }).stop);
  const { outcome, decide } = await stalledRange();
  const next = vi.spyOn(MemberRecordStream.prototype, "next").mockRejectedValue(new EtcdError("unhealthy"));
  onTestFinished(() => next.mockRestore());
  decide("more");
  await outcome;
  expect(warn.mock.calls).toEqual([[expect.any(String), expect.objectContaining({ why: expect.stringContaining("unhealthy") })]]);
});

test("a connection that is closed for a limit is logged with its client and the reason", async () => {
  const warn = vi.fn();
  onTestFinished(logExceededLimits({ warn }).stop);
  await stalledRange();
  getMemoryBudget().recount()?.disconnect("too much");
  expect(warn.mock.calls).toEqual([
    [expect.any(String), { client: expect.stringContaining("127.0.0.1:"), port: port.port, why: "too much" }],
  ]);
});

test("a lock call that is cancelled as it joins a long queue leaves no key behind", async () => {
  const { api, member } = store;
  const queued = Array.from({ length: 5_000 }, (_, n) => putRequest({ key: utf8(`mutex/waiter${n}`), value: utf8("") }));
  while (queued.length > 0) await api.txn({}, { kind: "txn", compare: [], success: queued.splice(0, 100), failure: [] });
  const before = member.mvcc.revision();
  const caller = {
    get hasEnded() {
      return member.mvcc.revision() > before;
    },
  };
  const method = etcdMethods(api).find(({ path }) => path === LockService.lock.path);
  const locking = method?.kind === "unary" ? method.handle({ caller }, LockRequest.bytes({ name: utf8("mutex") })) : undefined;
  await expect(locking).rejects.toThrow("request canceled");
  const { count, header } = await api.range({}, rangeRequest({ key: utf8("mutex/"), rangeEnd: utf8("mutex0"), countOnly: true }));
  expect([count, header.revision]).toEqual([5_000, before + 2]);
});
