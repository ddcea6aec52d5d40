import * as fc from "fast-check";
import { expect, test } from "vitest";
import { fromLatin1, latin1 } from "../../../src/lib/base/index.ts";
import { putRequest, type RequestOp } from "../../../src/store/etcd/api/index.ts";
import { hasOverlap } from "../../../src/store/mvcc/overlaps.ts";

const put = (key: string): RequestOp => putRequest({ key: fromLatin1(key), value: fromLatin1("") });
const remove = (key: string, end: string): RequestOp => ({
  kind: "deleteRange",
  key: fromLatin1(key),
  rangeEnd: fromLatin1(end),
  prevKv: false,
});
const txn = (success: readonly RequestOp[], failure: readonly RequestOp[] = []): RequestOp => ({
  kind: "txn",
  compare: [],
  success,
  failure,
});

interface Writes {
  readonly puts: string[];
  readonly deletes: (readonly [string, string])[];
}
/** A reference version of etcd's checkIntervals that compares every pair. Returns undefined if writes overlap. */
function byPairs(ops: readonly RequestOp[]): Writes | undefined {
  const all: Writes = { puts: [], deletes: [] };
  const isTaken = (key: string): boolean => all.puts.includes(key) || all.deletes.some(([from, to]) => from <= key && key < to);
  for (const op of ops) if (op.kind === "deleteRange") all.deletes.push([latin1(op.key), latin1(op.rangeEnd) || `${latin1(op.key)}\0`]);
  for (const op of ops.filter((o) => o.kind === "txn")) {
    const [success, failure] = [byPairs(op.success), byPairs(op.failure)];
    if (success === undefined || failure === undefined || [...success.puts, ...failure.puts].some(isTaken)) return undefined;
    all.puts.push(...success.puts, ...failure.puts);
    all.deletes.push(...success.deletes, ...failure.deletes);
  }
  for (const op of ops.filter((o) => o.kind === "put")) {
    if (isTaken(latin1(op.key))) return undefined;
    all.puts.push(latin1(op.key));
  }
  return all;
}

test("overlaps are those that comparing each pair finds", async () => {
  const key = fc.constantFrom(..."abcdefgh");
  const plain = fc.oneof(
    key.map(put),
    fc.tuple(key, fc.oneof(key, fc.constantFrom("", "", "\0"))).map(([from, to]) => remove(from, to)),
  );
  const branch = (depth: number): fc.Arbitrary<RequestOp[]> => {
    const nested = depth === 0 ? [] : [fc.tuple(branch(depth - 1), branch(depth - 1)).map(([a, b]) => txn(a, b))];
    return fc.array(fc.oneof(plain, ...nested), { maxLength: 3 });
  };
  await fc.assert(
    fc.property(branch(3), (ops) => hasOverlap(ops) === (byPairs(ops) === undefined)),
    { numRuns: 20_000 },
  );
});

test("300,000 nested writes neither overflow the stack nor are compared in pairs", () => {
  const many = (make: (key: string) => RequestOp, prefix: string) => txn(Array.from({ length: 150_000 }, (_, i) => make(`${prefix}${i}`)));
  const ops = [many((key) => remove(key, ""), "d"), many(put, "p")];
  expect([hasOverlap(ops), hasOverlap([...ops, put("d77")])]).toEqual([false, true]);
});
