import { type Bytes, latin1 } from "../../../lib/base/index.ts";
import { NAME_BYTES_MAX } from "./limits.ts";
import { type Query, type ResourceRecord, TYPE } from "./types.ts";

export const HEADER_BYTES = 12;
const RECORD_BYTES = 10;
const [POINTER, LABEL_BITS] = [0xc0, 0x3f];
const RESPONSE = 0x8000;
const OPCODE = 0x7800;
const RECURSION = 0x0100;

export const read16 = (bytes: Bytes, at: number): number => ((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0);
export const read32 = (bytes: Bytes, at: number): number => read16(bytes, at) * 65_536 + read16(bytes, at + 2);

/** What cannot be answered, with as much as is needed to say so. `ignore`: an answer to an answer would never end. */
export type Unreadable = { readonly kind: "ignore" } | { readonly kind: "malformed" | "notImplemented"; readonly id: number };
export type ReadQuery = { readonly kind: "query"; readonly query: Query } | Unreadable;

export function readQuery(bytes: Bytes): ReadQuery {
  if (bytes.length < HEADER_BYTES) return { kind: "ignore" };
  const [id, flags] = [read16(bytes, 0), read16(bytes, 2)];
  if ((flags & RESPONSE) !== 0) return { kind: "ignore" };
  if ((flags & OPCODE) !== 0) return { kind: "notImplemented", id };
  const name = read16(bytes, 4) === 1 ? readName(bytes, HEADER_BYTES) : undefined;
  if (name === undefined || name.end + 4 > bytes.length) return { kind: "malformed", id };
  const question = { name: name.text, type: read16(bytes, name.end) };
  const records = readRecords(bytes, name.end + 4);
  if (records === undefined) return { kind: "malformed", id };
  const options = records.find(({ type }) => type === TYPE.OPT);
  const edns = options && { payloadBytes: options.class, version: (options.ttl >>> 16) & 0xff };
  return { kind: "query", query: { id, question, wantsRecursion: (flags & RECURSION) !== 0, edns } };
}

/** The name at a place, without its last dot, and where it ends there. Follows pointers backwards alone, so it ends. */
export function readName(bytes: Bytes, start: number): { readonly text: string; readonly end: number } | undefined {
  const labels: string[] = [];
  let [at, end, length, lowest] = [start, -1, 0, start];
  for (;;) {
    const size = bytes[at];
    if (size === undefined) return undefined;
    if ((size & POINTER) === POINTER) {
      if (end < 0) end = at + 2;
      at = read16(bytes, at) & ((LABEL_BITS << 8) | 0xff);
      if (at >= lowest) return undefined;
      lowest = at;
      continue;
    }
    if ((size & POINTER) !== 0) return undefined;
    if (size === 0) return { text: labels.join("."), end: end < 0 ? at + 1 : end };
    length += size + 1;
    if (length >= NAME_BYTES_MAX || at + 1 + size > bytes.length) return undefined;
    labels.push(latin1(bytes.subarray(at + 1, at + 1 + size)));
    at += 1 + size;
  }
}

/** The type that a message's question has; 0 without one. */
export function questionType(bytes: Bytes): number {
  let at = HEADER_BYTES;
  while (bytes[at]) at += (bytes[at] as number) + 1;
  return read16(bytes, at + 1);
}

export interface RecordPlace {
  readonly name: string;
  readonly type: number;
  readonly class: number;
  readonly ttl: number;
  /** Where the four bytes of `ttl` are. */
  readonly ttlAt: number;
  readonly dataAt: number;
  readonly dataBytes: number;
}
/** All records behind the question; undefined: the message is not whole. */
export function readRecords(bytes: Bytes, start: number): readonly RecordPlace[] | undefined {
  const records: RecordPlace[] = [];
  const count = read16(bytes, 6) + read16(bytes, 8) + read16(bytes, 10);
  let at = start;
  for (let i = 0; i < count; i++) {
    const name = readName(bytes, at);
    if (name === undefined || name.end + RECORD_BYTES > bytes.length) return undefined;
    const [ttlAt, dataAt, dataBytes] = [name.end + 4, name.end + RECORD_BYTES, read16(bytes, name.end + 8)];
    const [type, ofClass] = [read16(bytes, name.end), read16(bytes, name.end + 2)];
    records.push({ name: name.text, type, class: ofClass, ttl: read32(bytes, ttlAt), ttlAt, dataAt, dataBytes });
    at = dataAt + dataBytes;
    if (at > bytes.length) return undefined;
  }
  return records;
}

/** Aliases and addresses in another server's answer. */
export function readAddresses(bytes: Bytes): readonly ResourceRecord[] {
  const question = readName(bytes, HEADER_BYTES);
  const records = question === undefined ? undefined : readRecords(bytes, question.end + 4);
  return (records ?? []).flatMap(({ name, type, ttl: ttlSeconds, dataAt, dataBytes }): readonly ResourceRecord[] => {
    const data = bytes.subarray(dataAt, dataAt + dataBytes);
    if (type === TYPE.A && dataBytes === 4) return [{ kind: "A", name, ttlSeconds, address: data.join(".") }];
    if (type === TYPE.AAAA && dataBytes === 16) return [{ kind: "AAAA", name, ttlSeconds, bytes: data }];
    const target = type === TYPE.CNAME ? readName(bytes, dataAt)?.text : undefined;
    return target === undefined ? [] : [{ kind: "CNAME", name, ttlSeconds, target }];
  });
}
