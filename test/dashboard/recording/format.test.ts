// Tier change: it is too slow for the quick tier.
import { gunzipSync, gzipSync } from "node:zlib";
import { Packr } from "msgpackr";
import { describe, expect, test } from "vitest";
import { writeBlock } from "../../../src/dashboard/recording/blocks.ts";
import {
  type Ending,
  fromBytes,
  type Recorded,
  RecordingUnreadable,
  RecordingWriter,
  readRecording,
} from "../../../src/dashboard/recording/index.ts";
import { BLOCK_BYTES, BLOCK_BYTES_MAX, VALUES_MAX } from "../../../src/dashboard/recording/limits.ts";
import { seededRandom, utf8 } from "../../../src/lib/base/index.ts";

const START = { program: "0.1.0", atMs: 1, withSecrets: false };
const change = (revision: number, value = `value ${revision}`): Recorded => ({
  kind: "change",
  revision,
  key: utf8(`/registry/pods/default/p${revision % 7}`),
  value: utf8(value),
  created: revision,
  version: 1,
});

/** `flushEvery`: records in a block. */
function written(records: readonly Recorded[], { flushEvery = 10, ends = true } = {}): Buffer {
  const blocks: Uint8Array[] = [];
  const writer = new RecordingWriter((block) => blocks.push(block), START);
  for (const [i, record] of records.entries()) {
    writer.add(record);
    if (i % flushEvery === flushEvery - 1) writer.flush();
  }
  if (ends) writer.end(2);
  else writer.flush();
  return Buffer.concat(blocks);
}
function read(bytes: Uint8Array): { readonly records: readonly Recorded[]; readonly ending: Ending } {
  const records: Recorded[] = [];
  const reading = readRecording(fromBytes(bytes));
  let next = reading.next();
  for (; !next.done; next = reading.next()) records.push(next.value);
  return { records, ending: next.value };
}
/** Quicker to compare than thousands of bytes each. */
const digest = (records: readonly Recorded[]): string => records.map((record) => JSON.stringify(record)).join("\n");
/** A block as somebody else may write it. */
const foreign = (...values: readonly unknown[]): Buffer => {
  const packr = new Packr({ useRecords: false });
  return Buffer.from(writeBlock(Buffer.concat(values.map((value) => Buffer.from(packr.pack(value))))));
};
const HEAD = { kind: "recording", version: 1, ...START };

const CHANGES = Array.from({ length: 100 }, (_, i) => change(i + 2));
const STATE: Recorded = { kind: "state", topic: "quorum", atMs: 5, data: { leader: "m1", members: [{ name: "m1" }] } };

describe("a recording", () => {
  test("has the records that were written, in order", () => {
    const { records, ending } = read(written([...CHANGES, STATE]));
    expect(ending).toBe("whole");
    expect(records.map((record) => record.kind)).toEqual(["recording", ...CHANGES.map(() => "change"), "state", "end"]);
    expect(records[1]).toEqual({ ...CHANGES[0], key: expect.anything(), value: Buffer.from("value 2") });
    expect(records.at(-2)).toEqual(STATE);
  });
  test("is what gunzip and any reader of MessagePack understand", () => {
    const values: { readonly kind: string }[] = [];
    new Packr({ useRecords: false }).unpackMultiple(gunzipSync(written(CHANGES)), (value) => void values.push(value));
    expect(values).toHaveLength(102);
    expect(values[0]).toEqual({ kind: "recording", version: 1, ...START });
  });
  test("holds values that are larger than a block usually is", () => {
    const large = change(2, "x".repeat(3 * BLOCK_BYTES));
    const [, , second] = read(written([change(1), large, change(3)])).records;
    expect(second?.kind === "change" && Buffer.alloc(3 * BLOCK_BYTES, "x").equals(second.value)).toBe(true);
  });

  test("that was cut off anywhere is readable up to there", () => {
    const whole = written(CHANGES, { ends: false });
    const all = digest(read(whole).records);
    let most = 0;
    const firstBlock = written([], { ends: false }).length;
    for (let length = firstBlock; length < whole.length; length++) {
      const { records, ending } = read(whole.subarray(0, length));
      expect(ending).toBe("cut");
      expect(all.startsWith(digest(records))).toBe(true);
      expect(records.length).toBeGreaterThanOrEqual(most);
      most = records.length;
    }
    expect(most).toBe(91);
  });
  test("that is damaged anywhere gives the records before that, and none that was not written", () => {
    const whole = written(CHANGES);
    const all = digest(read(whole).records);
    const random = seededRandom(1);
    for (let round = 0; round < 1_000; round++) {
      const bytes = Buffer.from(whole);
      for (let flips = 1 + random.below(3); flips > 0; flips--) bytes[random.below(bytes.length)] = random.below(256);
      try {
        expect(all.startsWith(digest(read(bytes).records))).toBe(true);
      } catch (error) {
        if (!(error instanceof RecordingUnreadable)) throw error;
      }
    }
  });

  test("with a good checksum over bad content is no reason to fail", () => {
    const content = gunzipSync(written(CHANGES));
    const random = seededRandom(2);
    for (let round = 0; round < 1_000; round++) {
      const bytes = Buffer.from(content);
      for (let flips = 1 + random.below(5); flips > 0; flips--) bytes[random.below(bytes.length)] = random.below(256);
      const { ending } = read(Buffer.concat([written([], { ends: false }), writeBlock(bytes)]));
      expect(["cut", "damaged", "whole"]).toContain(ending);
    }
  });

  test.each([
    ["nothing", Buffer.alloc(0), "it is empty"],
    ["a text", Buffer.from("apiVersion: v1, and more than a head has"), "does not begin as one"],
    ["another gzip file", gzipSync("hello, hello, hello, hello"), "does not begin as one"],
    ["a block of something else", foreign({ hello: 1 }), "does not begin as one"],
    ["a later format", foreign({ ...HEAD, version: 2, program: "9.0" }), "format 2, written by trimast 9.0; this one reads up to 1"],
  ])("is not what begins as %s", (_, bytes, why) => {
    expect(() => read(bytes)).toThrow(why);
  });
  test("may have kinds of records that came later", () => {
    const later = Buffer.concat([foreign(HEAD), foreign({ kind: "weather", is: "fine" }, { kind: "end", atMs: 1 })]);
    expect(read(later)).toMatchObject({ ending: "whole", records: [{ kind: "recording" }, { kind: "end" }] });
  });

  /** Each would take more memory than a machine has. */
  test.each([
    ["a block of zeros", writeBlock(Buffer.alloc(BLOCK_BYTES_MAX + 1))],
    ["a million empty maps", writeBlock(Buffer.alloc(VALUES_MAX + 1, 0x80))],
    ["lists that say they are long", writeBlock(Buffer.alloc(5_000, Buffer.from([0xdd, 0x01, 0xff, 0xff, 0xff])))],
    ["lists in lists", writeBlock(Buffer.concat([Buffer.alloc(1_000_000, 0x91), Buffer.from([0x01])]))],
    ["a map without its values", writeBlock(Buffer.from([0x85, 0xa1, 0x61]))],
    ["an extension", writeBlock(Buffer.from([0xd4, 0x72, 0x40]))],
    ["a change without a key", foreign({ kind: "change", revision: 2 })],
    ["a revision that is no number", foreign({ ...change(2), revision: -1 })],
  ])("ends at %s", (_, block) => {
    const bytes = Buffer.concat([written([change(2)], { ends: false }), block, written([change(3)])]);
    expect(read(bytes)).toMatchObject({ ending: "damaged", records: [{ kind: "recording" }, { revision: 2 }] });
  });
});
