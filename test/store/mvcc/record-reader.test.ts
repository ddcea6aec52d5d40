import { expect, onTestFinished, test, vi } from "vitest";
import { crc32cOfLatin1, latin1 } from "../../../src/lib/base/index.ts";
import { createMvcc, isTombstone, recordRevision } from "../../../src/store/mvcc/index.ts";
import { HASH_BUFFER_BYTES, HASH_STEP_BYTES } from "../../../src/store/mvcc/limits.ts";
import { RecordReader } from "../../../src/store/mvcc/record-reader.ts";
import { meta } from "../../conformance/backend.ts";
import { place } from "../backend/place.ts";
import { del, fresh, hashOf, options, put, TestSpace, txn } from "./kit.ts";

/** Writes the same history to LevelDB and to a map. Its end is not checkpointed, and its sub revisions go beyond one byte. */
async function written() {
  const backend = await (await place()).open();
  onTestFinished(() => backend.close());
  const [stored, plain] = [createMvcc(options(new TestSpace(), { space: backend })), fresh()];
  const sizes = [0, 10, 10, 10, 600, 9_000, HASH_BUFFER_BYTES - 40, 10, 70_000];
  for (let n = 0; n < 300; n++) {
    const many = txn({ success: Array.from({ length: 300 }, (_, i) => put(`m${i}`, `${n}`)) });
    const command =
      n % 70 === 1 ? many : n % 70 === 2 ? del("m", "n") : put(`k${n % 50}`, "v".repeat((sizes[n % sizes.length] ?? 0) + (n % 29)));
    for (const mvcc of [stored, plain.mvcc]) mvcc.apply(command);
    if (n % 130 === 129) await backend.checkpoint(meta(n));
  }
  const records = plain.space.sorted().map(([key, bytes]) => ({ main: 0, sub: 0, ...recordRevision(key), bytes }));
  return { backend, stored, records };
}

test("records are found in any order, and neighbours without a lookup", async () => {
  const { backend, records } = await written();
  const wrongOf = (wanted: typeof records) => {
    const reader = new RecordReader(backend);
    return wanted.filter(({ main, sub, bytes }) => Buffer.compare(reader.read(main, sub), bytes) !== 0);
  };
  for (const wanted of [records.toReversed(), records.filter((_, n) => n % 7 === 0), records.filter(({ sub }) => sub % 256 === 1)])
    expect(wrongOf(wanted)).toEqual([]);
  await backend.checkpoint(meta(1_000));
  const lookUp = vi.spyOn(backend, "packOf");
  expect(wrongOf(records)).toEqual([]);
  expect(lookUp.mock.calls.length).toBeLessThan(records.length / 10);
});

test("the hash of packed records of any size is the checksum of etcd's pairs", async () => {
  const { stored, records } = await written();
  const counter = (value: number): string => latin1(Buffer.from(value.toString(16).padStart(16, "0"), "hex"));
  const pairs = records.map(({ main, sub, bytes }) => `${counter(main)}_${counter(sub)}${isTombstone(bytes) ? "t" : ""}${latin1(bytes)}`);
  expect(hashOf(stored, 0).hash).toBe(crc32cOfLatin1(`key${pairs.join("")}`));
});

test("a hash pauses after a few large records", () => {
  const { mvcc } = fresh();
  for (const key of "abc") mvcc.apply(put(key, "v".repeat(HASH_STEP_BYTES / 2)));
  const run = mvcc.beginHash(0);
  expect([run.step(1_000), run.step(1_000)]).toEqual([undefined, hashOf(mvcc, 0)]);
});
