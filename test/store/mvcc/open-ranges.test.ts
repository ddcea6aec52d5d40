import { expect, test } from "vitest";
import { assertDefined, leaseId, runAll } from "../../../src/lib/base/index.ts";
import { type Clock, RoundRobin } from "../../../src/lib/host/index.ts";
import { DeleteRangeResponse, PutResponse, RangeResponse } from "../../../src/lib/wire/gen/etcd-rpc.ts";
import type { OpResult, RecordStream, RequestOp } from "../../../src/store/etcd/api/index.ts";
import { MemberRecordStream } from "../../../src/store/etcd/member/requests/record-stream.ts";
import { type Mvcc, openDeferredParts, type RangeRecords } from "../../../src/store/mvcc/index.ts";
import { PIECE_BYTES, RESCUED_BYTES_MAX } from "../../../src/store/mvcc/limits.ts";
import { compact, del, fresh, get, grant, put, reload, sweep, TestSpace, txn } from "./kit.ts";

const ALL = get("k", "l");
const after = (_: number, run: () => void) => ({ cancel: () => {}, handle: setImmediate(run) });
const clock = { monotonicMs: () => 0, soon: setImmediate, after } as unknown as Clock;

/** Writes 9 MB in scattered order, with sub revisions, the longest lease id, and values from nothing to more than a piece. */
function filled() {
  const { mvcc, space } = fresh();
  mvcc.apply(grant(-1n));
  for (let n = 0; n < 150; n++) {
    const value = String(n % 10).repeat([0, 127, 128, 40_000, PIECE_BYTES + 1][n % 5] ?? 0);
    mvcc.apply(txn({ success: [put(`k${(n * 77) % 150}`, value), put(`kk${n}`, "leased", { lease: leaseId(-1n) })] }));
  }
  return { mvcc, space };
}

const streamOf = (member: { mvcc: Mvcc; hasState: boolean }) => (records: RangeRecords) =>
  new MemberRecordStream(records, { member, clock, scheduler: new RoundRobin(clock) });

function open(mvcc: Mvcc, request = ALL) {
  const member = { mvcc, hasState: true };
  const { records } = runAll(mvcc.rangeSteps(request, { reserve: () => {}, stream: streamOf(member) }));
  return { member, records: assertDefined(records, "a stream") };
}

/** Applies a transaction, and returns the function that completes its responses. */
function write(mvcc: Mvcc, success: RequestOp[]): () => readonly OpResult[] {
  const outcome = mvcc.apply(txn({ success }));
  if (outcome.kind !== "ok" || outcome.result.kind !== "txn") throw new Error("the transaction was refused");
  const stream = streamOf({ mvcc, hasState: true });
  const read = openDeferredParts(outcome.result, stream);
  return () => {
    const result = runAll(read({ reserve: () => {}, stream }));
    return result.kind === "txn" ? result.responses : [];
  };
}
const recordsOf = (op: OpResult | undefined): RecordStream => assertDefined(op?.kind === "txn" ? undefined : op?.records, "a stream");
const encoded = (mvcc: Mvcc, request = ALL) => RangeResponse.bytes({ kvs: [...mvcc.range(request).kvs] });

async function readAll(records: RecordStream, afterFirstPiece = () => {}): Promise<Buffer> {
  const pieces: Uint8Array[] = [];
  for (let piece = await records.next(); piece !== undefined; piece = await records.next()) if (pieces.push(piece) === 1) afterFirstPiece();
  return Buffer.concat(pieces);
}

function compactAway(mvcc: Mvcc): void {
  for (const command of [del("k", "l"), put("other")]) mvcc.apply(command);
  mvcc.apply(compact(mvcc.revision()));
  sweep(mvcc);
}

test.each([{}, { limit: 140 }, { revision: 140 }, { sortTarget: "mod", sortOrder: "descend" }, { minModRevision: 9 }] as const)(
  "a large range keeps its revision while its keys are deleted and compacted: %o",
  async (more) => {
    const { mvcc } = filled();
    const request = { ...ALL, ...more };
    const [expected, { records }] = [encoded(mvcc, request), open(mvcc, request)];
    expect(records.bytes).toBe(expected.length);
    expect((await readAll(records, () => compactAway(mvcc))).equals(expected)).toBe(true);
  },
);

test.each([{}, { limit: 700 }, { revision: 3 }, { sortTarget: "version", sortOrder: "descend" }] as const)(
  "keys alone are encoded from the index, and outlast a compaction: %o",
  async (more) => {
    const { mvcc } = fresh();
    const keys = Array.from({ length: 2_000 }, (_, n) => `k\xe9${n}`.padEnd([8, 47, 48, 127, 128, 900][n % 6] ?? 0, "\xff"));
    for (const step of [1, 2, 3]) mvcc.apply(txn({ success: keys.filter((_, n) => n % step === 0).map((key) => put(key, "v")) }));
    const request = { ...ALL, keysOnly: true, ...more };
    const [expected, { records }] = [encoded(mvcc, request), open(mvcc, request)];
    expect(records.bytes).toBe(expected.length);
    compactAway(mvcc);
    expect((await readAll(records)).equals(expected)).toBe(true);
  },
);

test("keys alone are not charged for the compaction of keys outside their range", async () => {
  const { mvcc } = fresh();
  mvcc.apply(txn({ success: Array.from({ length: 700 }, (_, n) => put(`k${n}`)) }));
  const otherKeyBytes = 1024 * 1024;
  mvcc.apply(put("z".repeat(otherKeyBytes)));
  const request = { ...ALL, keysOnly: true };
  const expected = encoded(mvcc, request);
  const ranges = Array.from({ length: RESCUED_BYTES_MAX / otherKeyBytes + 1 }, () => open(mvcc, request).records);
  mvcc.apply(del("z", "\0"));
  compactAway(mvcc);
  for (const records of ranges) expect((await readAll(records)).equals(expected)).toBe(true);
});

test("previous values outlast a compaction that comes before their response is admitted", async () => {
  const { mvcc } = filled();
  const prevKvs = [...mvcc.range(ALL).kvs];
  mvcc.apply(put("z", "old"));
  const [prevKv] = mvcc.range(get("z")).kvs;
  const complete = write(mvcc, [{ ...del("k", "l"), prevKv: true }, put("z", "new", { prevKv: true })]);
  compactAway(mvcc);
  const [deleted, overwritten] = complete();
  expect(deleted).toMatchObject({ deleted: prevKvs.length, prevKvs: [] });
  expect((await readAll(recordsOf(deleted))).equals(DeleteRangeResponse.bytes({ prevKvs }))).toBe(true);
  expect(overwritten).toEqual({ kind: "put", prevKv });
});

test("apply reads about one step of single keys and previous values, and defers the others", async () => {
  const { mvcc } = fresh();
  const keys = Array.from({ length: 8 }, (_, n) => `k${n}`);
  for (const key of keys) mvcc.apply(put(key, key.repeat(500_000)));
  const { kvs } = mvcc.range(ALL);
  const responses = write(mvcc, [...keys.slice(1).map((key) => put(key, "new", { prevKv: true })), get("k0"), put("k0", "new")])();
  expect(responses.map((op) => "records" in op).slice(0, 7)).toEqual([false, false, false, false, false, false, true]);
  expect((await readAll(recordsOf(responses[6]))).equals(PutResponse.bytes({ prevKv: kvs[7] }))).toBe(true);
  expect(responses[7]).toMatchObject({ count: 1, kvs: [{ modRevision: kvs[0]?.modRevision }] });
});

test("a range between a transaction's writes keeps its view through a compaction", async () => {
  const [{ mvcc }, { mvcc: twin }] = [filled(), filled()];
  twin.apply(put("k1", "seen"));
  const range = write(mvcc, [put("k1", "seen"), ALL, put("k99", "unseen"), del("kk", "kl")])()[1];
  expect((await readAll(recordsOf(range), () => compactAway(mvcc))).equals(encoded(twin))).toBe(true);
});

test("a range between a transaction's writes fails if that revision is compacted before it is read", () => {
  const { mvcc } = filled();
  const complete = write(mvcc, [put("k1", "seen"), ALL, put("k99", "unseen")]);
  mvcc.apply(compact(mvcc.revision()));
  sweep(mvcc);
  expect(complete).toThrow("compacted");
});

test("a member without the client reads no record, and reaches the same state", () => {
  const [answering, other] = [filled(), filled()];
  const command = txn({ success: [get("k1"), put("z", "new", { prevKv: true }), get("k2", "k3"), { ...del("k", "l"), prevKv: true }] });
  for (const { mvcc } of [answering, other]) mvcc.apply(put("z", "old"));
  other.space.get = () => expect.unreachable("a record was read");
  answering.mvcc.apply(command);
  other.mvcc.apply(command, false);
  expect([...other.space.pairs.keys()]).toEqual([...answering.space.pairs.keys()]);
  expect([...other.space.pairs].every(([key, value]) => Buffer.from(value).equals(answering.space.pairs.get(key) ?? Buffer.of()))).toBe(
    true,
  );
});

test("the records of transactions are read in the order of the backend", async () => {
  const { mvcc, space } = fresh();
  mvcc.apply(txn({ success: Array.from({ length: 100 }, (_, n) => put(`k${(n * 77) % 100}`, "v".repeat(100_000))) }));
  const { records } = open(mvcc);
  const read: string[] = [];
  const recordReads = (): void => {
    space.get = (key) => (read.push(key) > 0 ? space.pairs.get(key) : undefined);
  };
  await readAll(records, recordReads);
  expect(read.length).toBeGreaterThan(90);
  expect(read).toEqual(read.toSorted());
});

test("the index knows the encoded sizes after a restart", async () => {
  const mvcc = reload(filled().space);
  expect((await readAll(open(mvcc).records)).equals(encoded(mvcc))).toBe(true);
});

test("beyond the limit on compacted records, some ranges fail and the others stay whole", async () => {
  const { mvcc } = filled();
  const expected = encoded(mvcc);
  const fitting = Math.floor(RESCUED_BYTES_MAX / expected.length);
  const ranges = Array.from({ length: fitting + 1 }, () => open(mvcc).records);
  compactAway(mvcc);
  await expect(readAll(assertDefined(ranges[0], "a range"))).rejects.toThrow("compacted before its client had read it");
  expect((await readAll(assertDefined(ranges.at(-1), "a range"))).equals(expected)).toBe(true);
});

test("a range that has read all its records outlasts a snapshot without its revision", async () => {
  const { mvcc } = filled();
  const [expected, { records }] = [encoded(mvcc), open(mvcc)];
  const pieces = [await records.next(), await records.next()] as Uint8Array[];
  fresh().mvcc.adoptRanges(mvcc);
  expect(Buffer.concat([...pieces, await readAll(records)]).equals(expected)).toBe(true);
});

test.each([false, true])("a range waits for a snapshot, and continues unless that is compacted: %s", async (isCompacted) => {
  const { mvcc, space } = filled();
  const [expected, { member, records }, copy] = [encoded(mvcc), open(mvcc), new TestSpace()];
  for (const [key, value] of space.pairs) copy.put(key, value);
  const installed = reload(copy);
  installed.apply(del("k", "l"));
  if (isCompacted) compactAway(installed);
  const reading = readAll(records, () => {
    member.hasState = false;
    space.pairs.clear();
    setImmediate(() => Object.assign(member, { mvcc: installed, hasState: true }).mvcc.adoptRanges(mvcc));
  });
  if (isCompacted) await expect(reading).rejects.toThrow("compacted before its client had read it");
  else expect((await reading).equals(expected)).toBe(true);
});
