import { describe, expect, test } from "vitest";
import { crc32c, index, latin1, leaseId, NO_LEASE, term, utf8 } from "../../../../src/lib/base/index.ts";
import { Writer } from "../../../../src/lib/wire/index.ts";
import {
  type DatabaseHead,
  EtcdDatabase,
  EtcdDatabaseWriter,
  EtcdLogTail,
  parseRequest,
} from "../../../../src/store/etcd/database/index.ts";
import {
  encodeNumbers,
  encodeRecord,
  idBytes,
  LEASE_BUCKET,
  META_COMPACT,
  recordKey,
  StoredKeyValue,
} from "../../../../src/store/mvcc/index.ts";

const HEAD: DatabaseHead = {
  index: index(70),
  term: term(3),
  // Beyond 2^53: a number of JSON would be another id.
  members: [{ id: 0xf123456789abcdefn as never, name: "m1", peerUrls: ["http://127.0.0.1:1"], clientUrls: [], isLearner: false }],
  removed: [],
};
type Pair = readonly [key: string, value: Uint8Array];

function write(pairs: readonly Pair[]): EtcdDatabase {
  const measured = new EtcdDatabaseWriter(HEAD);
  measured.add(pairs);
  const writer = new EtcdDatabaseWriter(HEAD, measured.finish());
  writer.add(pairs);
  writer.finish();
  const file = Buffer.concat(writer.take());
  return new EtcdDatabase({ read: (at, length) => file.subarray(at, at + length) });
}
const record = (main: number, sub: number, key: string, lease = NO_LEASE): Pair => [
  recordKey(main, sub),
  encodeRecord({ key: utf8(key), createRevision: main, modRevision: main, version: 1, value: utf8("v"), lease }),
];
const tombstone = (main: number, key: string): Pair => [
  recordKey(main, 0),
  encodeRecord({ key: utf8(key), createRevision: 0, modRevision: 0, version: 0, value: new Uint8Array(0), lease: NO_LEASE }),
];

describe("etcd's database", () => {
  test("gives back the pairs that it was written from, and its head", () => {
    const pairs: readonly Pair[] = [
      [LEASE_BUCKET + idBytes(leaseId(7n)), encodeNumbers(60, 0)],
      [LEASE_BUCKET + idBytes(leaseId(-7n)), encodeNumbers(9_000_000_000, 5)],
      [META_COMPACT, encodeNumbers(300)],
      record(301, 0, "a", leaseId(-7n)),
      record(301, 1, "b"),
      record(301, 256, "c"),
      tombstone(2 ** 40, "a"),
    ];
    const database = write(pairs);
    // Auth has its state always.
    expect([...database.pairs()].slice(1).map(([k, v]) => [k, latin1(v)])).toEqual(pairs.map(([k, v]) => [k, latin1(v)]));
    expect(database).toMatchObject({ index: 70, term: 3, compactRevision: 300 });
    expect(database.members()).toEqual(HEAD.members);
  });

  test("a key whose lease is gone is kept without it; deleted ones say what they said", () => {
    const gone = leaseId(5n);
    const pairs = [...write([record(2, 0, "kept", gone), record(3, 0, "deleted", gone), tombstone(4, "deleted")]).pairs()].slice(1);
    expect(pairs.map(([, v]) => new StoredKeyValue(v).lease)).toEqual([NO_LEASE, gone, NO_LEASE]);
  });
});

/** Segments as etcd writes them, from its description of the frames: written independently of the reader. */
class Segment {
  readonly #frames: Buffer[] = [];
  #crc: number;
  constructor(crc = 0) {
    this.#crc = crc;
    this.#frame(4, undefined);
  }
  get crc(): number {
    return this.#crc;
  }
  #frame(type: number, data: Uint8Array | undefined): this {
    if (data) this.#crc = crc32c(data, this.#crc);
    const w = Writer.create().uint32(8).int32(type).uint32(16).uint32(this.#crc);
    const body = (data ? w.uint32(26).bytes(data) : w).finish();
    const padding = (8 - (body.length % 8)) % 8;
    const head = Buffer.alloc(8);
    head.writeUInt32LE(body.length);
    head[7] = padding === 0 ? 0 : 0x80 | padding;
    this.#frames.push(head, Buffer.from(body), Buffer.alloc(padding));
    return this;
  }
  entry(at: number, data: string): this {
    return this.#frame(
      2,
      Writer.create().uint32(8).int32(0).uint32(16).int32(1).uint32(24).int32(at).uint32(34).bytes(utf8(data)).finish(),
    );
  }
  commit(at: number): this {
    return this.#frame(3, Writer.create().uint32(8).int32(1).uint32(24).int32(at).finish());
  }
  bytes(room = 4_096): Buffer {
    return Buffer.concat([...this.#frames, Buffer.alloc(room)]);
  }
}
const texts = (tail: EtcdLogTail): readonly string[] => tail.entries.map((e) => latin1(e.data));

describe("etcd's log", () => {
  test("gives what follows the database, over segments, with replaced entries gone", () => {
    const first = new Segment().entry(1, "a").entry(2, "b").entry(3, "lost").entry(4, "lost too").commit(2);
    const second = new Segment(first.crc).entry(3, "c").entry(4, "d").entry(5, "e").commit(4);
    const tail = new EtcdLogTail(1);
    tail.add(first.bytes(), false);
    tail.add(second.bytes(), true);
    // Also what no majority is noted to have: a client may have been told of it.
    expect(texts(tail)).toEqual(["b", "c", "d", "e"]);
  });

  test("a torn end is left out; damage before it, a gap and a segment of another log are refused", () => {
    const whole = new Segment().entry(1, "a").entry(2, "b".repeat(2_000)).bytes(0);
    const cut = Buffer.concat([whole.subarray(0, 1_024), Buffer.alloc(4_096)]);
    for (const torn of [cut, whole.subarray(0, 1_000)]) {
      const tail = new EtcdLogTail(0);
      tail.add(torn, true);
      expect(texts(tail)).toEqual(["a"]);
      expect(() => new EtcdLogTail(0).add(torn, false)).toThrow("checksum");
    }
    const changed = Buffer.from(whole);
    changed[60] = (changed[60] as number) ^ 1;
    expect(() => new EtcdLogTail(0).add(changed, true)).toThrow("checksum");
    expect(() => new EtcdLogTail(0).add(new Segment().entry(5, "x").bytes(), true)).toThrow("in no file");
    const other = new EtcdLogTail(0);
    other.add(new Segment().entry(1, "a").bytes(), false);
    expect(() => other.add(new Segment(99).entry(2, "b").bytes(), true)).toThrow("checksum");
  });

  test("requests of the second API say nothing to the keyspace", () => {
    const old = Writer.create()
      .uint32(8)
      .int32(1)
      .uint32(18)
      .string("PUT")
      .uint32(26)
      .string("/0/members")
      .uint32(34)
      .string("{}")
      .finish();
    const entry = { term: 1, index: 1, isMembership: false };
    expect(parseRequest({ ...entry, data: old })).toBeUndefined();
    expect(parseRequest({ ...entry, data: new Uint8Array(0) })).toBeUndefined();
    const put = Writer.create()
      .uint32(8)
      .int32(1)
      .uint32(34)
      .bytes(utf8("body"))
      .uint32(802)
      .bytes(Buffer.from([0x12, 1, 0x75, 0x18, 9]))
      .finish();
    expect(parseRequest({ ...entry, data: put })).toMatchObject({ field: 4, user: "u", authRevision: 9 });
  });
});
