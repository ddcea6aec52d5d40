import { expect, test } from "vitest";
import { assertDefined, leaseId, runAll } from "../../../src/lib/base/index.js";
import { type Clock, RoundRobin } from "../../../src/lib/host/index.js";
import { RangeResponse } from "../../../src/lib/wire/gen/etcd-rpc.js";
import type { RecordStream } from "../../../src/store/etcd/api/index.js";
import { MemberRecordStream } from "../../../src/store/etcd/member/requests/record-stream.js";
import type { Mvcc, RangeRecords } from "../../../src/store/mvcc/index.js";
import { PIECE_BYTES, RESCUED_BYTES_MAX } from "../../../src/store/mvcc/limits.js";
import { compact, del, fresh, get, grant, put, reload, sweep, TestSpace, txn } from "./kit.js";

const ALL = get("k", "l");
const clock = { monotonicMs: () => 0, soon: setImmediate, after: (_: number, run: () => void) => setImmediate(run) } as unknown as Clock;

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

function open(mvcc: Mvcc, request = ALL) {
  const member = { mvcc, hasState: true };
  const stream = (records: RangeRecords) => new MemberRecordStream(records, { member, clock, scheduler: new RoundRobin(clock) });
  const { records } = runAll(mvcc.rangeSteps(request, { reserve: () => {}, stream }));
  return { member, records: assertDefined(records, "a stream") };
}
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
