import { type Bytes, borrowExactly } from "../../../lib/base/index.ts";
import type { RaftMessageInit } from "../../../lib/wire/gen/trimast-peer.ts";
import { bytesFieldSize, fieldSize, idVarint, putBytesField, putField, putVarint, varintSize } from "../../../lib/wire/index.ts";
import type { EntryKind, Message } from "../../raft/types.ts";
import { fieldsOf, kindNumber } from "./codec.ts";

/** A frame with a batch of raft messages, encoded by hand: every entry passes here once a follower. The same bytes as the generated codec
 *  gives (a test compares). */

const FRAME_BATCH = 0x12;
const BATCH_MESSAGE = 0x0a;
const MESSAGE = {
  kind: 0x08,
  term: 0x10,
  index: 0x18,
  logTerm: 0x20,
  commit: 0x28,
  number: 0x30,
  flags: 0x38,
  hintIndex: 0x40,
  hintTerm: 0x48,
  entry: 0x52,
  fromId: 0x58,
  toId: 0x60,
} as const satisfies Readonly<Record<keyof RaftMessageInit, number>>;
const { entry: _entry, fromId: _fromId, toId: _toId, ...NUMBERS } = MESSAGE;
/** Fields that are numbers, in the order of the generated codec. */
const SCALARS = Object.entries(NUMBERS) as readonly (readonly [keyof typeof NUMBERS, number])[];
const ENTRY = { term: 0x08, index: 0x10, kind: 0x18, data: 0x22 } as const;

const IDS = new Map<bigint, Bytes>();
function idOf(id: bigint): Bytes {
  let bytes = IDS.get(id);
  if (bytes === undefined) {
    bytes = idVarint(id);
    IDS.set(id, bytes);
  }
  return bytes;
}
const idSize = (id: bigint | undefined): number => (id ? 1 + idOf(id).length : 0);
function putId(out: Bytes, at: number, tag: number, id: bigint | undefined): number {
  if (!id) return at;
  const bytes = idOf(id);
  out[at] = tag;
  out.set(bytes, at + 1);
  return at + 1 + bytes.length;
}

/** An entry of the log, or a proposal that has no place in it yet. */
interface BatchEntry {
  readonly term?: number;
  readonly index?: number;
  readonly kind: EntryKind;
  readonly data: Bytes;
}

const entrySize = (e: BatchEntry, kind: number): number =>
  fieldSize(e.term ?? 0) + fieldSize(e.index ?? 0) + fieldSize(kind) + bytesFieldSize(e.data.length);

function entriesSize(entries: readonly BatchEntry[]): number {
  let size = 0;
  for (const e of entries) {
    const bytes = entrySize(e, kindNumber(e.kind));
    size += 1 + varintSize(bytes) + bytes;
  }
  return size;
}

function putEntries(out: Bytes, from: number, entries: readonly BatchEntry[]): number {
  let at = from;
  for (const e of entries) {
    const kind = kindNumber(e.kind);
    out[at] = MESSAGE.entry;
    at = putVarint(out, at + 1, entrySize(e, kind));
    at = putField(out, at, ENTRY.term, e.term ?? 0);
    at = putField(out, at, ENTRY.index, e.index ?? 0);
    at = putField(out, at, ENTRY.kind, kind);
    at = putBytesField(out, at, ENTRY.data, e.data);
  }
  return at;
}

interface Piece {
  readonly fields: RaftMessageInit;
  readonly entries: readonly BatchEntry[];
  readonly size: number;
}

function pieceOf(message: Message): Piece {
  const fields = fieldsOf(message);
  const entries = "entries" in message ? message.entries : [];
  let size = entriesSize(entries) + idSize(fields.fromId) + idSize(fields.toId);
  for (const [name] of SCALARS) size += fieldSize(fields[name] ?? 0);
  return { fields, entries, size };
}

function putMessage(out: Bytes, from: number, { fields: m, entries }: Piece): number {
  let at = from;
  for (const [name, tag] of SCALARS) at = putField(out, at, tag, m[name] ?? 0);
  at = putEntries(out, at, entries);
  at = putId(out, at, MESSAGE.fromId, m.fromId);
  return putId(out, at, MESSAGE.toId, m.toId);
}

/**
 * Splits one peer's messages, in order, so that each frame has at most one message with entries. A frame is usable only once it has
 * arrived completely, and Raft has sized each message for the link.
 */
export function batchesOf(messages: readonly Message[]): readonly (readonly Message[])[] {
  if (messages.length === 1) return [messages];
  const batches: Message[][] = [[]];
  let hasEntries = false;
  for (const message of messages) {
    const isLoaded = "entries" in message && message.entries.length > 0;
    if (isLoaded && hasEntries) batches.push([]);
    hasEntries ||= isLoaded;
    batches.at(-1)?.push(message);
  }
  return batches;
}

/** A large frame is in a borrowed buffer, which the caller owns. */
export function batchFrame(messages: readonly Message[]): Bytes {
  const pieces = messages.map(pieceOf);
  let batch = 0;
  for (const { size } of pieces) batch += 1 + varintSize(size) + size;
  const out = borrowExactly(1 + varintSize(batch) + batch);
  out[0] = FRAME_BATCH;
  let at = putVarint(out, 1, batch);
  for (const piece of pieces) {
    out[at] = BATCH_MESSAGE;
    at = putVarint(out, at + 1, piece.size);
    at = putMessage(out, at, piece);
  }
  return out;
}
