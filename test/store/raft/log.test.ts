import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { index, term } from "../../../src/lib/base/index.ts";
import { PACK_BYTES, PACK_ENTRIES, UNPACKED_APPLIED_BYTES, UNPACKED_APPLIED_ENTRIES } from "../../../src/store/raft/limits.ts";
import { RaftLog } from "../../../src/store/raft/log.ts";
import type { Entry } from "../../../src/store/raft/types.ts";

const dataAt = (at: number): string => {
  if (at % 89 === 0) return "";
  return `${at % 211 === 0 ? "large".repeat(30_000) : at % 7 === 0 ? "value".repeat(400) : "x".repeat(at % 7)}${at}`;
};
const entryAt = (at: number, inTerm: number): Entry => ({
  term: term(inTerm),
  index: index(at),
  kind: at % 97 === 0 ? "membership" : at % 89 === 0 ? "empty" : "command",
  data: Buffer.from(dataAt(at)),
});
const snapshotAt = (at: number, inTerm: number) => ({ index: index(at), term: term(inTerm), membership: { voters: [], learners: [] } });
const plain = (e: Entry) => [e.index, e.term, e.kind, Buffer.from(e.data).toString()];

/** Appends, commits, persists, delivers and applies up to `to`. */
function grow(log: RaftLog, model: Entry[], to: number, inTerm: number, make = entryAt): void {
  for (let at = model.length + 1; at <= to; at++) {
    const entry = make(at, inTerm);
    log.append(entry);
    model.push(entry);
  }
  log.takeUnwritten();
  log.persistedTo(log.last, log.lastTerm, { ignoreTerm: false });
  log.commitTo(log.last);
  log.deliver(Number.POSITIVE_INFINITY);
  log.appliedTo(log.last);
  log.checkMarks();
}

describe("the log", () => {
  test("is the same to its readers where it is packed, where it is not, and where it was cut", async () => {
    const step = fc.record({
      grow: fc.integer({ min: 1, max: 900 }),
      newTerm: fc.boolean(),
      cut: fc.double({ min: 0, max: 1, noNaN: true }),
    });
    const ask = fc.tuple(fc.double({ min: 0, max: 1, noNaN: true }), fc.integer({ min: 0, max: 700 }));
    await fc.assert(
      fc.property(fc.array(step, { minLength: 1, maxLength: 8 }), fc.array(ask, { minLength: 5, maxLength: 5 }), (steps, asks) => {
        const log = new RaftLog(snapshotAt(0, 0), [], index(0));
        const model: Entry[] = [];
        let inTerm = 1;
        for (const { grow: more, newTerm, cut } of steps) {
          if (newTerm) inTerm++;
          grow(log, model, model.length + more, inTerm);
          if (cut > 0.5) log.compact(index(log.base + Math.floor((log.applied - log.base) * (cut - 0.5))));
          for (const [where, length] of asks) {
            const from = log.base + 1 + Math.floor((log.last - log.base - 1) * where);
            const to = Math.min(log.last, from + length);
            if (from > to) continue;
            const wanted = model.slice(from - 1, to);
            expect(log.range(index(from), index(to)).map(plain)).toEqual(wanted.map(plain));
            expect(log.termAt(index(from))).toBe(model[from - 1]?.term);
            expect(log.bytes(index(from), index(to))).toBe(wanted.reduce((sum, e) => sum + e.data.length, 0));
          }
          expect(log.termAt(log.base)).toBe(log.base === 0 ? 0 : model[log.base - 1]?.term);
          expect(log.termAt(index(log.last + 1))).toBeUndefined();
        }
      }),
      { numRuns: 60 },
    );
  });

  test("keeps no object of an entry that was applied long ago, and still sends it", () => {
    const log = new RaftLog(snapshotAt(0, 0), [], index(0));
    const model: Entry[] = [];
    grow(log, model, 3 * PACK_ENTRIES + UNPACKED_APPLIED_ENTRIES, 1);
    const [first, last] = [log.range(index(1), index(1))[0], log.range(log.last, log.last)[0]];
    expect(first).not.toBe(model[0]);
    expect(first && plain(first)).toEqual(plain(model[0] as Entry));
    expect(last).toBe(model.at(-1));
  });

  test("keeps no more of large ones as they came than their bytes allow", () => {
    const log = new RaftLog(snapshotAt(0, 0), [], index(0));
    const entries: Entry[] = [];
    grow(log, entries, 400, 1, (at, inTerm) => ({ ...entryAt(at, inTerm), data: Buffer.alloc(2_000, at) }));
    const held = log.range(index(1), log.last).filter((entry, i) => entry === entries[i]);
    expect(held.length * 2_000).toBeLessThanOrEqual(PACK_BYTES + UNPACKED_APPLIED_BYTES);
    expect(held.length * 2_000).toBeGreaterThan(UNPACKED_APPLIED_BYTES - 2_000);
    expect(log.range(index(1), log.last).map((e) => e.data[0])).toEqual(entries.map((e) => e.data[0]));
  });

  test("starts anew behind a snapshot", () => {
    const log = new RaftLog(snapshotAt(0, 0), [], index(0));
    grow(log, [], 2_000, 1);
    log.reset(snapshotAt(5_000, 3));
    expect([log.base, log.last, log.lastTerm]).toEqual([5_000, 5_000, 3]);
    log.append(entryAt(5_001, 3));
    expect(log.range(index(5_001), index(5_001)).map(plain)).toEqual([plain(entryAt(5_001, 3))]);
    expect(() => log.range(index(5_000), index(5_001))).toThrow(/compacted/);
  });
});
