import { type Bytes, borrowExactly, NO_BYTES, NO_LEASE } from "../../../lib/base/index.ts";
import { KeyValue as PbKeyValue } from "../../../lib/wire/gen/etcd-kv.ts";
import { WatchResponse as PbWatchResponse } from "../../../lib/wire/gen/etcd-rpc.ts";
import { MESSAGE_HEAD_BYTES, messageHead, putMessageHead } from "../../../lib/wire/grpc/index.ts";
import { fieldSize, ID_BYTES_MAX, idVarint, putBytesField, putField, putId, putVarint, varintSize } from "../../../lib/wire/index.ts";
import type {
  KeyValue,
  LeaseKeepAliveResult,
  PutRequest,
  PutResult,
  RangeRequest,
  RangeResult,
  WatchEvent,
  WatchResponse,
  WithHeader,
} from "../api/index.ts";
import { fromWatchResponse } from "./responses.ts";

/** What every load is made of, by hand: answers in the same bytes as the generated codecs give, and requests that mean the same (tests
 *  compare). */

const REQUEST = { key: 0x0a, rangeEndOrValue: 0x12, serializable: 0x38 } as const;
/** Lengths above take a second byte, or a third. */
const SHORT_MAX = 0x7f;

/** A view that does not go through Buffer's subarray, which costs twice as much. */
const viewOf = (bytes: Bytes, from: number, length: number): Bytes =>
  length === 0 ? NO_BYTES : new Uint8Array(bytes.buffer, bytes.byteOffset + from, length);

/** A read of keys by short names and nothing else but whether it is serializable; undefined for all others. */
export function simpleRange(bytes: Bytes): RangeRequest | undefined {
  let [key, rangeEnd, serializable] = [NO_BYTES, NO_BYTES, false];
  let at = 0;
  while (at < bytes.length) {
    // A tag with nothing behind it: the codec says what is wrong with that.
    if (at + 1 === bytes.length) return undefined;
    const tag = bytes[at];
    const value = bytes[at + 1] as number;
    at += 2;
    if (tag === REQUEST.serializable && value === 1) {
      serializable = true;
      continue;
    }
    if ((tag !== REQUEST.key && tag !== REQUEST.rangeEndOrValue) || value > SHORT_MAX || at + value > bytes.length) return undefined;
    if (tag === REQUEST.key) key = viewOf(bytes, at, value);
    else rangeEnd = viewOf(bytes, at, value);
    at += value;
  }
  return {
    kind: "range",
    key,
    rangeEnd,
    limit: 0,
    revision: 0,
    sortOrder: "none",
    sortTarget: "key",
    serializable,
    keysOnly: false,
    countOnly: false,
    minModRevision: 0,
    maxModRevision: 0,
    minCreateRevision: 0,
    maxCreateRevision: 0,
  };
}

/** A key with a short name and a value of less than 16 KiB, and nothing else, at [from, end); undefined for all others. */
export function simplePut(bytes: Bytes, from = 0, end = bytes.length): PutRequest | undefined {
  const length = bytes[from + 1] as number;
  const valueAt = from + 2 + length;
  if (bytes[from] !== REQUEST.key || length > SHORT_MAX || bytes[valueAt] !== REQUEST.rangeEndOrValue) return undefined;
  const low = bytes[valueAt + 1] as number;
  const high = low > SHORT_MAX ? (bytes[valueAt + 2] as number) : 0;
  const value = valueAt + (low > SHORT_MAX ? 3 : 2);
  const size = (low & SHORT_MAX) | (high << 7);
  if (high > SHORT_MAX || value + size !== end) return undefined;
  return {
    kind: "put",
    key: viewOf(bytes, from + 2, length),
    value: viewOf(bytes, value, size),
    lease: NO_LEASE,
    prevKv: false,
    ignoreValue: false,
    ignoreLease: false,
  };
}

const HEADER_TAG = 0x0a;
const HEADER = { clusterId: 0x08, memberId: 0x10, revision: 0x18, raftTerm: 0x20 } as const;
const RANGE = { kvs: 0x12, more: 0x18, count: 0x20 } as const;
const PUT_PREV_KV = 0x12;
const KEEP_ALIVE = { id: 0x10, ttl: 0x18 } as const;

/** The ids of a header are the same for all answers of a member. */
let ids = { clusterId: 0n, memberId: 0n, bytes: new Uint8Array(0) as Bytes };
function idBytes(h: WatchResponse["header"]): Bytes {
  if (ids.clusterId === h.clusterId && ids.memberId === h.memberId) return ids.bytes;
  const cluster = h.clusterId === 0n ? [] : [HEADER.clusterId, ...idVarint(h.clusterId)];
  const member = h.memberId === 0n ? [] : [HEADER.memberId, ...idVarint(h.memberId)];
  ids = { clusterId: h.clusterId, memberId: h.memberId, bytes: Uint8Array.from([...cluster, ...member]) };
  return ids.bytes;
}
const HEADER_BYTES_MAX = 64;
/** The header that was encoded last, whole: answers between two writes have the same one. */
const last = { clusterId: -1n, memberId: -1n, revision: -1, raftTerm: -1, size: 0, bytes: new Uint8Array(HEADER_BYTES_MAX) };

function headerSize(h: WatchResponse["header"]): number {
  if (last.revision === h.revision && last.raftTerm === h.raftTerm && last.memberId === h.memberId && last.clusterId === h.clusterId)
    return last.size;
  const fixed = idBytes(h);
  const size = fixed.length + fieldSize(h.revision) + fieldSize(h.raftTerm);
  const out = last.bytes;
  let at = 0;
  if (size > 0) {
    out[0] = HEADER_TAG;
    at = putVarint(out, 1, size);
    for (let i = 0; i < fixed.length; i++) out[at++] = fixed[i] as number;
    at = putField(out, at, HEADER.revision, h.revision);
    at = putField(out, at, HEADER.raftTerm, h.raftTerm);
  }
  last.clusterId = h.clusterId;
  last.memberId = h.memberId;
  last.revision = h.revision;
  last.raftTerm = h.raftTerm;
  last.size = at;
  return at;
}

/** Writes the header whose size was asked for last. */
function putHeader(out: Bytes): number {
  const { bytes, size } = last;
  for (let i = 0; i < size; i++) out[i] = bytes[i] as number;
  return size;
}

const encodedKeyValue = (kv: KeyValue): Bytes => kv.encoded ?? PbKeyValue.bytes(kv);

export function putResponseBytes(a: WithHeader<PutResult>): Bytes {
  const prev = a.prevKv === undefined ? undefined : encodedKeyValue(a.prevKv);
  const out = Buffer.allocUnsafe(headerSize(a.header) + (prev === undefined ? 0 : messageSize(prev)));
  const at = putHeader(out);
  if (prev !== undefined) putMessage(out, at, PUT_PREV_KV, prev);
  return out;
}

export function keepAliveResponseBytes(a: WithHeader<LeaseKeepAliveResult>): Bytes {
  const out = Buffer.allocUnsafe(headerSize(a.header) + 1 + ID_BYTES_MAX + fieldSize(a.ttl));
  let at = putHeader(out);
  if (a.id !== NO_LEASE) {
    out[at] = KEEP_ALIVE.id;
    at = putId(out, at + 1, a.id);
  }
  return viewOf(out, 0, putField(out, at, KEEP_ALIVE.ttl, a.ttl));
}

/** A large response is in a borrowed buffer, which its transport may release. */
export function rangeResponseBytes(a: WithHeader<RangeResult>): Bytes {
  const kvs = a.kvs.map(encodedKeyValue);
  let size = headerSize(a.header) + (a.more ? 2 : 0) + fieldSize(a.count);
  for (const kv of kvs) size += messageSize(kv);
  const out = borrowExactly(size);
  let at = putHeader(out);
  for (const kv of kvs) at = putMessage(out, at, RANGE.kvs, kv);
  at = putField(out, at, RANGE.more, a.more ? 1 : 0);
  putField(out, at, RANGE.count, a.count);
  return out;
}

const WATCH = { id: 0x10, fragment: 0x38, events: 0x5a } as const;
const EVENT = { type: 0x08, kv: 0x12, prevKv: 0x1a } as const;

const typeOf = (event: WatchEvent): number => (event.type === "put" ? 0 : 1);
const eventSize = (event: WatchEvent): number =>
  fieldSize(typeOf(event)) +
  messageSize(encodedKeyValue(event.kv)) +
  (event.prevKv === undefined ? 0 : messageSize(encodedKeyValue(event.prevKv)));

/** Records are stored as they are sent, so an event is put together without decoding them. */
function encodeEvents(events: readonly WatchEvent[]): Buffer {
  let size = EVENTS_AT;
  for (const event of events) {
    const bytes = eventSize(event);
    size += 1 + varintSize(bytes) + bytes;
  }
  const out = Buffer.allocUnsafe(size);
  let at = EVENTS_AT;
  for (const event of events) {
    out[at] = WATCH.events;
    at = putField(out, putVarint(out, at + 1, eventSize(event)), EVENT.type, typeOf(event));
    at = putMessage(out, at, EVENT.kv, encodedKeyValue(event.kv));
    if (event.prevKv !== undefined) at = putMessage(out, at, EVENT.prevKv, encodedKeyValue(event.prevKv));
  }
  return out;
}
/** Encoded events leave room before them for each watcher's header, id and fragment flag. */
const EVENTS_AT = HEADER_BYTES_MAX + 1 + ID_BYTES_MAX + 2;
/** Watchers that catch up take turns, and those at the same revision get the same array. A single event is not worth an entry. */
const ENCODED_BATCHES = new WeakMap<readonly WatchEvent[], Buffer>();

function encodedEvents(events: readonly WatchEvent[]): Buffer {
  if (lastWritten?.events === events) return lastWritten.encoded;
  if (events.length <= 1) return encodeEvents(events);
  const encoded = ENCODED_BATCHES.get(events) ?? encodeEvents(events);
  ENCODED_BATCHES.set(events, encoded);
  return encoded;
}

/** What was written last: the next watcher often hears the same but for its id, which is as long. */
interface Written {
  readonly events: readonly WatchEvent[];
  readonly header: WatchResponse["header"];
  readonly fragment: boolean;
  readonly idSize: number;
  readonly idAt: number;
  readonly encoded: Buffer;
  readonly bytes: Bytes;
}
let lastWritten: Written | undefined;

/** Events are encoded once, and a watcher's own id is written into what the one before it heard: valid until the next call. */
export const watchResponseBytes = (a: WatchResponse): Bytes => responseFor(a, a.watchId);

function responseFor(a: WatchResponse, watchId: bigint): Bytes {
  const id = Number(watchId);
  const isNews = a.created || a.canceled || a.compactRevision !== 0 || a.cancelReason !== "";
  if (isNews || id < 0 || id > Number.MAX_SAFE_INTEGER) return PbWatchResponse.bytes(fromWatchResponse({ ...a, watchId }));
  const idSize = fieldSize(id);
  const last = lastWritten;
  const isSame =
    last !== undefined && last.events === a.events && last.header === a.header && last.fragment === a.fragment && last.idSize === idSize;
  const written = isSame ? last : allButId(a, idSize);
  lastWritten = written;
  putField(written.bytes, written.idAt, WATCH.id, id);
  return written.bytes;
}

/** A frame of HTTP/2, as large as every client takes it. */
const FRAMED_BYTES_MAX = 16 * 1024;
const frame = Buffer.allocUnsafeSlow(FRAMED_BYTES_MAX);
/** The same answer for the watchers from `ids[from]` on, as messages of gRPC one behind the other: as many as fill a frame, one at least. Valid
 *  until the next call. */
export function watchResponsesFramed(
  a: WatchResponse,
  ids: readonly bigint[],
  from: number,
): { readonly messages: Bytes; readonly next: number } {
  let at = 0;
  let next = from;
  for (; next < ids.length; next++) {
    const message = responseFor(a, ids[next] as bigint);
    const end = at + MESSAGE_HEAD_BYTES + message.length;
    if (end > FRAMED_BYTES_MAX) break;
    putMessageHead(frame, at, message.length);
    frame.set(message, at + MESSAGE_HEAD_BYTES);
    at = end;
  }
  if (next > from) return { messages: frame.subarray(0, at), next };
  const message = responseFor(a, ids[from] as bigint);
  return { messages: Buffer.concat([messageHead(message.length), message]), next: from + 1 };
}

function allButId(a: WatchResponse, idSize: number): Written {
  const { events, header, fragment } = a;
  const encoded = encodedEvents(events);
  const bytes = encoded.subarray(EVENTS_AT - headerSize(header) - idSize - (fragment ? 2 : 0));
  const idAt = putHeader(bytes);
  putField(bytes, idAt + idSize, WATCH.fragment, fragment ? 1 : 0);
  return { events, header, fragment, idSize, idAt, encoded, bytes };
}

/** A submessage is there even when it is empty. */
const messageSize = (bytes: Bytes): number => 1 + varintSize(bytes.length) + bytes.length;
function putMessage(out: Bytes, at: number, tag: number, bytes: Bytes): number {
  if (bytes.length > 0) return putBytesField(out, at, tag, bytes);
  out[at] = tag;
  out[at + 1] = 0;
  return at + 2;
}
