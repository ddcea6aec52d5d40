// Tier change: it is too slow for the quick tier.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { clusterId, index, leaseId, memberId, revision, term } from "../../../src/lib/base/index.ts";
import { KeyValue } from "../../../src/lib/wire/gen/etcd-kv.ts";
import {
  LeaseKeepAliveResponse,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  WatchResponse,
} from "../../../src/lib/wire/gen/etcd-rpc.ts";
import { Command } from "../../../src/lib/wire/gen/trimast-command.ts";
import { Frame } from "../../../src/lib/wire/gen/trimast-peer.ts";
import { MessageReader } from "../../../src/lib/wire/grpc/index.ts";
import {
  fromHeader,
  fromPutResult,
  fromRangeResult,
  fromWatchResponse,
  keepAliveResponseBytes,
  putResponseBytes,
  rangeResponseBytes,
  simplePut,
  simpleRange,
  toPut,
  toRange,
  watchResponseBytes,
  watchResponsesFramed,
} from "../../../src/store/etcd/codec/index.ts";
import {
  COMMAND_KINDS,
  decodeBody,
  decodeEnvelope,
  encodeCommand,
  headOf,
  sequenceBehind,
} from "../../../src/store/etcd/member/commands.ts";
import { batchFrame, fieldsOf, kindNumber } from "../../../src/store/etcd/peer/index.ts";
import type { Message } from "../../../src/store/raft/index.ts";
import { property } from "../../kit/property.ts";

/** What is encoded by hand must be what the generated codecs would say: nobody on the wire can tell. */

const counter = fc.oneof(fc.constant(0), fc.nat(300), fc.maxSafeNat());
const id = fc.oneof(fc.constant(0n), fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }));
const bytes = fc.uint8Array({ maxLength: 300 });
const header = fc.record({
  clusterId: id.map(clusterId),
  memberId: id.map(memberId),
  revision: counter.map(revision),
  raftTerm: counter.map(term),
});
const keyValue = fc
  .record({
    key: bytes,
    createRevision: counter,
    modRevision: counter,
    version: counter,
    value: bytes,
    lease: fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }).map(leaseId),
  })
  .chain((kv) => fc.boolean().map((stored) => (stored ? { ...kv, encoded: KeyValue.bytes(kv) } : kv)));

property([header, fc.option(keyValue, { nil: undefined })])("a put's answer", (h, prevKv) => {
  const a = { kind: "put", prevKv, header: h } as const;
  expect(Buffer.from(putResponseBytes(a))).toEqual(
    Buffer.from(PutResponse.bytes({ ...fromPutResult(a), header: fromHeader(h) })).subarray(isEmpty(h) ? 2 : 0),
  );
});

property([header, id.map(leaseId), counter])("a renewal's answer", (h, lease, ttl) => {
  expect(Buffer.from(keepAliveResponseBytes({ header: h, id: lease, ttl }))).toEqual(
    Buffer.from(LeaseKeepAliveResponse.bytes({ header: fromHeader(h), id: BigInt.asIntN(64, lease), ttl })).subarray(isEmpty(h) ? 2 : 0),
  );
});

property([header, fc.array(keyValue, { maxLength: 5 }), fc.boolean(), counter])("a range's answer", (h, kvs, more, count) => {
  const a = { kind: "range", kvs, more, count, header: h } as const;
  expect(Buffer.from(rangeResponseBytes(a))).toEqual(
    Buffer.from(RangeResponse.bytes({ ...fromRangeResult(a), header: fromHeader(h) })).subarray(isEmpty(h) ? 2 : 0),
  );
});

const key = fc.uint8Array({ maxLength: 200 });
const rare = { limit: counter, revision: counter, keysOnly: fc.boolean(), sortOrder: fc.nat(2), minModRevision: counter };
property([fc.record({ key, rangeEnd: key, serializable: fc.boolean() }), fc.option(fc.record(rare), { nil: undefined })])(
  "a range request is read by hand as by the codec, or not at all",
  (usual, more) => {
    const encoded = RangeRequest.bytes({ ...usual, ...more });
    const byHand = simpleRange(encoded);
    if (byHand !== undefined) expect(plain(byHand)).toEqual(plain(toRange(RangeRequest.from(encoded))));
    else expect(more !== undefined || usual.key.length > 127 || usual.rangeEnd.length > 127).toBe(true);
  },
);

const lease = fc.oneof(fc.constant(0n), fc.bigInt({ min: 1n, max: 2n ** 63n - 1n }));
const value = fc.oneof(
  fc.uint8Array({ maxLength: 300 }),
  fc.integer({ min: 16_000, max: 17_000 }).map((n) => new Uint8Array(n).fill(7)),
);
property([key, value, lease, fc.boolean()])("a put request is read by hand as by the codec, or not at all", (k, v, l, prevKv) => {
  const encoded = PutRequest.bytes({ key: k, value: v, lease: l, prevKv });
  const byHand = simplePut(encoded);
  if (byHand !== undefined) expect(plain(byHand)).toEqual(plain(toPut(PutRequest.from(encoded))));
  else expect(l !== 0n || prevKv || k.length === 0 || k.length > 127 || v.length === 0 || v.length > 16_383).toBe(true);
});

test("requests cut anywhere are left to the codec, or mean what it reads", () => {
  const range = RangeRequest.bytes({ key: Buffer.from("key"), rangeEnd: Buffer.from("kez"), serializable: true });
  const put = PutRequest.bytes({ key: Buffer.from("key"), value: Buffer.alloc(200, 1) });
  for (let end = 0; end < range.length; end++) {
    const byHand = simpleRange(range.subarray(0, end));
    if (byHand !== undefined) expect(plain(byHand)).toEqual(plain(toRange(RangeRequest.from(range.subarray(0, end)))));
  }
  for (let end = 0; end < put.length; end++) expect(simplePut(put.subarray(0, end))).toBeUndefined();
});

property([fc.uint8Array({ maxLength: 40 })])("bytes that are no request are none by hand either", (garbage) => {
  for (const [byHand, codec] of [
    [simpleRange(garbage), () => toRange(RangeRequest.from(garbage))],
    [simplePut(garbage), () => toPut(PutRequest.from(garbage))],
  ] as const)
    if (byHand !== undefined) expect(plain(byHand)).toEqual(plain(codec()));
});
/** Views of other buffers are equal when their bytes are. */
const plain = (request: object): object =>
  Object.fromEntries(Object.entries(request).map(([k, v]) => [k, v instanceof Uint8Array ? Buffer.from(v).toString("hex") : v]));

const event = fc.record({
  type: fc.constantFrom("put" as const, "delete" as const),
  kv: keyValue,
  prevKv: fc.option(keyValue, { nil: undefined }),
});
const watched = fc.record({
  watchId: fc.oneof(fc.nat(300).map(BigInt), fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })),
  created: fc.boolean(),
  canceled: fc.boolean(),
  compactRevision: counter,
  cancelReason: fc.string({ maxLength: 5 }),
  fragment: fc.boolean(),
  events: fc.array(event, { maxLength: 3 }),
});
property([header, watched, fc.array(fc.nat(300).map(BigInt), { maxLength: 3 })])("events for watchers", (h, response, others) => {
  // The same events for other watchers, under another header, as a fragment: what was written last must not show.
  const later = { ...h, raftTerm: term(h.raftTerm === 0 ? 1 : 0) };
  for (const watchId of [response.watchId, ...others])
    for (const a of [
      { ...response, watchId, header: h },
      { ...response, watchId: watchId ^ 1n, header: h },
      { ...response, watchId, header: later },
      { ...response, watchId, header: later, fragment: !response.fragment },
    ]) {
      const plainly = WatchResponse.bytes({ ...fromWatchResponse(a), header: isEmpty(a.header) ? undefined : fromHeader(a.header) });
      const byHand = Buffer.from(watchResponseBytes(a));
      // An empty header is a submessage of no bytes, or none.
      expect(isEmpty(a.header) && byHand[0] === 0x0a ? byHand.subarray(2) : byHand).toEqual(Buffer.from(plainly));
    }
});

property([header, watched, fc.array(fc.nat(40_000).map(BigInt), { minLength: 1, maxLength: 400 }), fc.constantFrom(0, 10, 20_000)])(
  "the same events for many watchers of a stream",
  (h, response, ids, valueBytes) => {
    const events = response.events.map((e) => ({ ...e, kv: { ...e.kv, value: Buffer.alloc(valueBytes, "v") } }));
    const a = { ...response, events, header: h, watchId: ids[0] as bigint };
    const reader = new MessageReader(1 << 20);
    const heard: Buffer[] = [];
    for (let next = 0; next < ids.length;) {
      const framed = watchResponsesFramed(a, ids, next);
      expect(framed.next).toBeGreaterThan(next);
      expect(framed.messages.length <= 16 * 1024 || framed.next === next + 1).toBe(true);
      const messages = reader.push(Buffer.from(framed.messages));
      if ("tooLarge" in messages) throw new Error("too large");
      heard.push(...messages.map((m) => Buffer.from(m.bytes)));
      next = framed.next;
    }
    expect(heard.length).toBe(ids.length);
    for (const [i, watchId] of ids.entries()) expect(heard[i]?.equals(watchResponseBytes({ ...a, watchId }))).toBe(true);
  },
);

const isEmpty = (h: { clusterId: bigint; memberId: bigint; revision: number; raftTerm: number }): boolean =>
  h.clusterId === 0n && h.memberId === 0n && h.revision === 0 && h.raftTerm === 0;

property([counter, counter, fc.string({ maxLength: 10 }), counter, bytes, bytes])(
  "a command for the log",
  (origin, sequence, user, authRevision, key, value) => {
    const put = { kind: "put", key, value, lease: leaseId(0n), prevKv: false, ignoreValue: false, ignoreLease: false } as const;
    const body = PutRequest.bytes(put);
    const byHand = encodeCommand(put, headOf(origin, 1), sequence, { user, authRevision, encoded: body });
    expect(Buffer.from(byHand)).toEqual(
      Buffer.from(Command.bytes({ version: 1, origin, sequence, user, authRevision, kind: COMMAND_KINDS.put, body })),
    );
    expect(sequenceBehind(headOf(origin, 2), byHand)).toBe(sequence);
    expect(sequenceBehind(headOf(origin + 1, 1), byHand)).toBe(0);
    const { body: whole, ...fields } = Command.from(byHand);
    const { data, bodyFrom, bodyTo, ...read } = decodeEnvelope(byHand);
    expect(read).toEqual(fields);
    expect(Buffer.from(data.subarray(bodyFrom, bodyTo))).toEqual(Buffer.from(whole));
    expect(plain(decodeBody(decodeEnvelope(byHand)))).toEqual(plain(toPut(PutRequest.from(body))));
  },
);

property([id, id, counter, counter, counter, fc.array(bytes, { maxLength: 6 })])(
  "a batch between members",
  (from, to, t, prevIndex, commit, datas) => {
    const base = { from: memberId(from), to: memberId(to), term: term(t) };
    const entries = datas.map(
      (data, i) =>
        ({ term: term(t), index: index((prevIndex % 1_000_000) + 1 + i), kind: i % 2 ? "membership" : "command", data }) as const,
    );
    const proposals = entries.map(({ kind, data }) => ({ kind, data }));
    // Snapshots travel in chunks.
    const all: {
      readonly [K in Exclude<Message["kind"], "snapshot">]: Omit<Extract<Message, { kind: K }>, "from" | "to" | "term" | "kind">;
    } = {
      append: { prevIndex: index(prevIndex), prevTerm: term(t), commit: index(commit), entries },
      appendAccepted: { match: index(prevIndex) },
      appendRejected: { rejected: index(commit), hintIndex: index(prevIndex), hintTerm: term(t) },
      heartbeat: { commit: index(commit), round: 7 },
      heartbeatAnswer: { round: commit },
      propose: { entries: proposals },
      readIndex: { context: prevIndex },
      readIndexAnswer: { context: prevIndex, index: index(commit) },
      readIndexRefused: { context: commit },
      timeoutNow: {},
      vote: { preVote: true, transfer: true, lastIndex: index(prevIndex), lastTerm: term(t) },
      voteAnswer: { preVote: false, granted: true, commit: index(commit), commitTerm: term(t) },
    };
    const messages = Object.entries(all).map(([kind, fields]) => ({ ...base, kind, ...fields }) as Message);
    // Another follower gets the same entries, a third one fewer: what was encoded for the first must serve the second alone.
    const others: Message[] = [
      { ...base, kind: "append", prevIndex: index(prevIndex), prevTerm: term(0), commit: index(0), entries: entries.slice() },
      { ...base, kind: "append", prevIndex: index(prevIndex), prevTerm: term(0), commit: index(0), entries: entries.slice(1) },
      { ...base, kind: "propose", entries: proposals },
    ];
    const wire = (list: readonly Message[]) =>
      list.map((m) => ({
        ...fieldsOf(m),
        entry: "entries" in m ? m.entries.map((e) => ({ ...e, kind: kindNumber(e.kind) })) : [],
      }));
    for (const list of [messages, others, messages])
      expect(Buffer.from(batchFrame(list))).toEqual(Buffer.from(Frame.bytes({ batch: { message: wire(list) } })));
  },
);
