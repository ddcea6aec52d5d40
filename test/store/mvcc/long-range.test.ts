import { describe, expect, test } from "vitest";
import { runAll, type Steps, seededRandom } from "../../../src/lib/base/index.ts";
import type { KeyValue, RangeRequest, RangeResult, TxnResult } from "../../../src/store/etcd/api/index.ts";
import { hasDeferredParts, type Mvcc, openDeferredParts } from "../../../src/store/mvcc/index.ts";
import { b, codeOr, compact, del, fresh, get, plain, put, txn } from "./kit.ts";

const KEYS = 3_000;
const name = (i: number): string => `k${String(i).padStart(5, "0")}`;

/** Returns a store whose keys were written in random order, most of them several times. */
function filled() {
  const store = fresh();
  const random = seededRandom(1);
  for (let i = 0; i < 3 * KEYS; i++) store.mvcc.apply(put(name(random.below(KEYS)), `v${random.below(50)}`));
  return store;
}
/** Reads each key separately, so that the expected result does not depend on the range code under test. */
const oneByOne = (mvcc: Mvcc): KeyValue[] => Array.from({ length: KEYS }, (_, i) => mvcc.range(get(name(i))).kvs).flat();

/** Runs `steps` to the end, with puts, deletes and a compaction step between any two of them. */
function disturbed<T>(mvcc: Mvcc, steps: Steps<T>): T {
  const random = seededRandom(2);
  const at = mvcc.revision();
  for (let count = 0; ; count++) {
    const next = steps.next();
    if (next.done) {
      expect(count).toBeGreaterThan(0);
      return next.value;
    }
    if (count === 0) mvcc.apply(compact(at));
    for (let i = 0; i < 50; i++) mvcc.apply(put(`${name(random.below(KEYS))}${i % 2 ? "" : "x"}`, "later"));
    for (let i = 0; i < 20; i++) mvcc.apply(del(name(random.below(KEYS))));
    mvcc.compactStep(4_000);
  }
}

type Expected = (all: KeyValue[]) => KeyValue[];
const CASES: readonly (readonly [string, Partial<RangeRequest>, Expected])[] = [
  ["in key order", {}, (all) => all],
  ["with a limit", { limit: 1_000 }, (all) => all],
  ["descending", { sortOrder: "descend", limit: 2_000 }, (all) => all.toReversed()],
  ["by version", { sortTarget: "version", sortOrder: "descend" }, (all) => all.toSorted((x, y) => y.version - x.version)],
  ["by value", { sortTarget: "value", sortOrder: "ascend", limit: 5 }, (all) => all.toSorted((x, y) => Buffer.compare(x.value, y.value))],
  ["filtered", { minModRevision: 5_000 }, (all) => all.filter((kv) => kv.modRevision >= 5_000)],
];

describe("a long range", () => {
  test.each(CASES)("%s shows one revision, whatever happens between its steps", (_name, options, expected) => {
    const { mvcc } = filled();
    const all = oneByOne(mvcc);
    const request = get("k", "l", options);
    expect(mvcc.shortRange(request)).toBeUndefined();
    const chosen = expected(all);
    const kvs = chosen.slice(0, options.limit);
    const wanted = plain({ kind: "range", kvs, more: kvs.length < chosen.length, count: all.length });
    expect(plain(disturbed(mvcc, mvcc.rangeSteps(request)))).toEqual(wanted);
  });

  test("in a transaction sees the same revision as its compares and the other ranges", () => {
    const { mvcc } = filled();
    const kvs = oneByOne(mvcc);
    const isOld = { key: b("k"), rangeEnd: b("l"), result: "less", target: { kind: "mod", number: mvcc.revision() + 1 } } as const;
    const request = txn({ success: [get("k", "l"), txn({ compare: [isOld], success: [get("k", "l", { countOnly: true })] })] });
    const range: RangeResult = { kind: "range", kvs, more: false, count: kvs.length };
    const inner = { kind: "txn", succeeded: true, responses: [{ ...range, kvs: [] }] };
    expect(plain(disturbed(mvcc, mvcc.readTxnSteps(request)).responses)).toEqual(plain([range, inner]));
  });

  test("in a transaction that writes is read after apply, and sees the writes before it only", () => {
    const { mvcc } = filled();
    const before = oneByOne(mvcc);
    const [first, second] = before.map((kv) => Buffer.from(kv.key).toString()) as [string, string];
    const all = get("k", "l");
    const outcome = mvcc.apply(txn({ success: [all, del(first), all, put(second, "new"), all] }));
    if (outcome.kind !== "ok" || outcome.result.kind !== "txn") throw new Error("the transaction was refused");
    expect(hasDeferredParts(outcome.result)).toBe(true);
    const expected = [before, before.slice(1), oneByOne(mvcc)];
    mvcc.apply(del("k", "l"));
    const read = openDeferredParts(outcome.result, () => expect.unreachable("no previous values were requested"));
    const seen = (runAll(read(undefined)) as TxnResult).responses.flatMap((op) => (op.kind === "range" ? [op.kvs] : []));
    expect(plain(seen)).toEqual(plain(expected));
  });

  test("fails when its revision is compacted", () => {
    const { mvcc } = filled();
    const steps = mvcc.rangeSteps(get("k", "l"));
    steps.next();
    mvcc.apply(put("other"));
    mvcc.apply(compact(mvcc.revision()));
    expect(codeOr(() => runAll(steps))).toBe("compacted");
  });

  test("reads records in the order of the backend", () => {
    const { mvcc, space } = filled();
    const read: string[] = [];
    space.get = (key) => {
      read.push(key);
      return space.pairs.get(key);
    };
    expect(mvcc.range(get("k", "l")).kvs.length).toBe(read.length);
    expect(read).toEqual(read.toSorted());
  });

  test("is not what a page of 500 keys is, at the newest revision or an older one", () => {
    const { mvcc } = filled();
    for (const revision of [0, mvcc.revision() - 100])
      expect(mvcc.shortRange(get("k", "l", { limit: 500, revision }))?.kvs.length).toBe(500);
  });
});
