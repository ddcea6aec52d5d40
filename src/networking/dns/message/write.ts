import { type Bytes, fromLatin1, pushAll } from "../../../lib/base/index.ts";
import { LABEL_BYTES_MAX, MESSAGE_BYTES_MAX, PAYLOAD_BYTES_MAX, PLAIN_BYTES_MAX } from "./limits.ts";
import { type Answer, CODE, type Code, type Query, type Question, type ResourceRecord, TYPE } from "./types.ts";

const [RESPONSE, AUTHORITATIVE, TRUNCATED, RECURSION, AVAILABLE] = [0x8000, 0x0400, 0x0200, 0x0100, 0x0080];
const INTERNET = 1;
const POINTER = 0xc000;
/** Pointers reach no further. */
const POINTER_MAX = 0x3fff;
const TEXT_BYTES_MAX = 255;
/** The SOA record's timers for secondary servers. They have no effect: this zone has none. */
const [REFRESH, RETRY, EXPIRE] = [7_200, 1_800, 86_400];

/** The most that this client takes over UDP. */
export const udpBytesMax = ({ edns }: Query): number =>
  edns === undefined ? PLAIN_BYTES_MAX : Math.min(PAYLOAD_BYTES_MAX, Math.max(PLAIN_BYTES_MAX, edns.payloadBytes));

/** The answer in bytes. Records that do not fit are left out; if one of the answers is, the client is told to ask again over TCP. */
export function writeAnswer(query: Query, answer: Answer, bytesMax = MESSAGE_BYTES_MAX): Bytes {
  const writer = new Writer();
  const isKnownVersion = (query.edns?.version ?? 0) === 0;
  const code = isKnownVersion ? answer.code : CODE.version;
  const flags =
    RESPONSE | (answer.isAuthoritative ? AUTHORITATIVE : 0) | (query.wantsRecursion ? RECURSION : 0) | AVAILABLE | (code & 0x0f);
  for (const value of [query.id, flags, 1, 0, 0, 0]) writer.put16(value);
  writer.putName(query.question.name);
  writer.put16(query.question.type);
  writer.put16(INTERNET);
  const room = bytesMax - (query.edns === undefined ? 0 : OPTIONS_BYTES);
  const sections = isKnownVersion ? [answer.answers, answer.authority, answer.additional] : [];
  sections.every((records, i) => {
    const written = writer.putRecords(records, room);
    writer.set16(6 + 2 * i, written);
    const isWhole = written === records.length;
    if (!isWhole && i === 0) writer.set16(2, flags | TRUNCATED);
    return isWhole;
  });
  if (query.edns !== undefined) {
    writer.putOptions(code);
    writer.set16(10, writer.get16(10) + 1);
  }
  return writer.bytes();
}
export function writeQuery(id: number, { name, type }: Question): Bytes {
  const writer = new Writer();
  for (const value of [id, RECURSION, 1, 0, 0, 0]) writer.put16(value);
  writer.putName(name);
  writer.put16(type);
  writer.put16(INTERNET);
  return writer.bytes();
}
/** For a query that has no question to repeat. */
export function writeRefusal(id: number, code: Code): Bytes {
  const writer = new Writer();
  for (const value of [id, RESPONSE | code, 0, 0, 0, 0]) writer.put16(value);
  return writer.bytes();
}
const OPTIONS_BYTES = 11;

class Writer {
  #bytes: number[] = [];
  /** Places of names, so that they are written once. */
  readonly #names = new Map<string, number>();

  bytes(): Bytes {
    return Uint8Array.from(this.#bytes);
  }
  put16(value: number): void {
    this.#bytes.push((value >> 8) & 0xff, value & 0xff);
  }
  put32(value: number): void {
    this.put16(Math.floor(value / 65_536));
    this.put16(value % 65_536);
  }
  get16(at: number): number {
    return ((this.#bytes[at] ?? 0) << 8) | (this.#bytes[at + 1] ?? 0);
  }
  set16(at: number, value: number): void {
    this.#bytes[at] = (value >> 8) & 0xff;
    this.#bytes[at + 1] = value & 0xff;
  }
  putName(name: string): void {
    for (let rest = name; rest !== "";) {
      const known = this.#names.get(rest);
      if (known !== undefined) {
        this.put16(POINTER | known);
        return;
      }
      if (this.#bytes.length <= POINTER_MAX) this.#names.set(rest, this.#bytes.length);
      const [label = ""] = rest.split(".", 1);
      this.#putText(label, LABEL_BYTES_MAX);
      rest = rest.slice(label.length + 1);
    }
    this.#bytes.push(0);
  }
  /** How many of them fit. */
  putRecords(records: readonly ResourceRecord[], bytesMax: number): number {
    for (const [i, record] of records.entries()) {
      const before = this.#bytes.length;
      this.#putRecord(record);
      if (this.#bytes.length <= bytesMax) continue;
      this.#bytes.length = before;
      for (const [name, at] of this.#names) if (at >= before) this.#names.delete(name);
      return i;
    }
    return records.length;
  }
  putOptions(code: Code): void {
    this.#bytes.push(0);
    this.put16(TYPE.OPT);
    this.put16(PAYLOAD_BYTES_MAX);
    this.#bytes.push(code >> 4, 0, 0, 0, 0, 0);
  }

  #putText(text: string, bytesMax: number): void {
    const bytes = fromLatin1(text).subarray(0, bytesMax);
    pushAll(this.#bytes, [bytes.length, ...bytes]);
  }
  #putRecord(record: ResourceRecord): void {
    this.putName(record.name);
    this.put16(TYPE[record.kind]);
    this.put16(INTERNET);
    this.put32(record.ttlSeconds);
    const lengthAt = this.#bytes.length;
    this.put16(0);
    this.#putData(record);
    this.set16(lengthAt, this.#bytes.length - lengthAt - 2);
  }
  #putData(record: ResourceRecord): void {
    switch (record.kind) {
      case "A":
        pushAll(this.#bytes, record.address.split(".").map(Number));
        return;
      case "AAAA":
        pushAll(this.#bytes, record.bytes);
        return;
      case "TXT":
        this.#putText(record.text, TEXT_BYTES_MAX);
        return;
      case "SRV":
        for (const value of [record.priority, record.weight, record.port]) this.put16(value);
        // Clients that are older than the rule against it cannot follow pointers here.
        this.#names.clear();
        this.putName(record.target);
        return;
      case "SOA":
        this.putName(record.server);
        this.putName(record.mailbox);
        for (const value of [record.serial, REFRESH, RETRY, EXPIRE, record.negativeSeconds]) this.put32(value);
        return;
      default:
        this.putName(record.target);
    }
  }
}
