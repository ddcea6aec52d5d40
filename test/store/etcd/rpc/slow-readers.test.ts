import { connect } from "node:http2";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { utf8 } from "../../../../src/lib/base/index.js";
import * as pb from "../../../../src/lib/wire/gen/etcd-rpc.js";
import { getMemoryBudget, logExceededLimits } from "../../../../src/lib/wire/socket/index.js";
import { type MemoryMember, openInMemory } from "../../../../src/master/memory/index.js";
import { openLoopbackPort } from "../../../../src/master/process/client-ports/loopback.js";
import { putRequest, rangeRequest } from "../../../../src/store/etcd/api/index.js";
import { fromTxnResult, rangeResponseBytes } from "../../../../src/store/etcd/codec/index.js";
import { type Pace, pacedCall } from "../../../kit/paced-call.js";
import { until } from "../../../kit/until.js";
import { fresh } from "../../mvcc/kit.js";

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
async function stalledRange(on = session()) {
  let decide: (verdict: Awaited<ReturnType<Pace>>) => void = () => {};
  const verdict: ReturnType<Pace> = new Promise((resolve) => {
    decide = resolve;
  });
  const pace = vi.fn(() => verdict);
  const outcome = pacedCall(on, pb.KVService.range.path, pb.RangeRequest.bytes(SPAN), pace);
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

test("a connection that is closed for a limit is logged with its client and the reason", async () => {
  const warn = vi.fn();
  onTestFinished(logExceededLimits({ warn }).stop);
  await stalledRange();
  getMemoryBudget().recount()?.disconnect("too much");
  expect(warn.mock.calls).toEqual([
    [expect.any(String), { client: expect.stringContaining("127.0.0.1:"), port: port.port, why: "too much" }],
  ]);
});
