import { type Bytes, borrowBuffer, POOLED_BYTES_MIN, releaseBuffer } from "../../base/index.ts";

/** A gRPC message in a stream of data has a header of one flag byte and four bytes of length. */
export const MESSAGE_HEAD_BYTES = 5;

export interface GrpcMessage {
  readonly compressed: boolean;
  /** The first byte of the header. Only 0 and 1 are defined. */
  readonly flag: number;
  readonly bytes: Bytes;
}

/** First buffer for a message that arrives in pieces. It grows with the received bytes, never with the announced length alone. */
const FIRST_ROOM_BYTES = 512;
/** Room for so many times what has arrived: with a doubling, the pieces of a batch of entries were copied twice over. */
const ROOM_FACTOR = 4;

/** Extracts messages from data that arrives in pieces. */
export class MessageReader {
  readonly #bytesMax: number;
  /** The beginning of an incomplete message, copied: views of tiny pieces would each keep a whole socket chunk alive. */
  #begun: Buffer | undefined;
  #have = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get isEmpty(): boolean {
    return this.#have === 0;
  }
  /** Size of the incomplete message so far. */
  get heldBytes(): number {
    return this.#have;
  }

  /**
   * Returns the complete messages, or "tooLarge" with the announced length as soon as a header exceeds the limit. Messages are views where
   * the data was in one piece.
   */
  push(data: Bytes): readonly GrpcMessage[] | { readonly tooLarge: number } {
    const messages: GrpcMessage[] = [];
    const begun = this.#have === 0 ? 0 : this.#complete(data, messages);
    if (typeof begun !== "number") return begun;
    let at: number = begun;
    while (data.length - at >= MESSAGE_HEAD_BYTES) {
      const length = lengthAt(data, at);
      if (length > this.#bytesMax) return { tooLarge: length };
      const end = at + MESSAGE_HEAD_BYTES + length;
      if (end > data.length) break;
      messages.push({ compressed: data[at] !== 0, flag: data[at] as number, bytes: data.subarray(at + MESSAGE_HEAD_BYTES, end) });
      at = end;
    }
    if (at < data.length) this.#append(data.subarray(at), announcedAt(data, at));
    return messages;
  }

  /** Completes the started message; returns the index in `data` after it. */
  #complete(data: Bytes, messages: GrpcMessage[]): number | { readonly tooLarge: number } {
    let at = 0;
    if (this.#have < MESSAGE_HEAD_BYTES) {
      at = Math.min(MESSAGE_HEAD_BYTES - this.#have, data.length);
      this.#append(data.subarray(0, at), 0);
      if (this.#have < MESSAGE_HEAD_BYTES) return at;
    }
    const length = lengthAt(this.#begun as Buffer, 0);
    if (length > this.#bytesMax) return { tooLarge: length };
    const whole = MESSAGE_HEAD_BYTES + length;
    const end = Math.min(at + whole - this.#have, data.length);
    this.#append(data.subarray(at, end), whole);
    if (this.#have < whole) return end;
    const message = this.#begun as Buffer;
    messages.push({ compressed: message[0] !== 0, flag: message[0] as number, bytes: message.subarray(MESSAGE_HEAD_BYTES, whole) });
    this.#begun = undefined;
    this.#have = 0;
    return end;
  }

  /** `whole`: size of the message with its header; 0 while that is not known. */
  #append(part: Bytes, whole: number): void {
    const need = this.#have + part.length;
    if (this.#begun === undefined || this.#begun.length < need) {
      const size = Math.max(FIRST_ROOM_BYTES, Math.min(whole, need * ROOM_FACTOR));
      // The buffer that will hold the whole message goes to its receiver. Those before it belong to this reader.
      const grown = size >= POOLED_BYTES_MIN && size < whole ? borrowBuffer(size).subarray(0, size) : Buffer.allocUnsafeSlow(size);
      this.#begun?.copy(grown, 0, 0, this.#have);
      if (this.#begun !== undefined) releaseBuffer(this.#begun);
      this.#begun = grown;
    }
    this.#begun.set(part, this.#have);
    this.#have = need;
  }
}

/** True if the data is exactly one uncompressed message of at most `bytesMax`. */
export function isOneMessage(data: Bytes, from: number, end: number, bytesMax: number): boolean {
  const length = end - from - MESSAGE_HEAD_BYTES;
  return length >= 0 && data[from] === 0 && lengthAt(data, from) === length && length + MESSAGE_HEAD_BYTES <= bytesMax;
}

const announcedAt = (data: Bytes, at: number): number =>
  data.length - at < MESSAGE_HEAD_BYTES ? 0 : MESSAGE_HEAD_BYTES + lengthAt(data, at);

function lengthAt(b: Bytes, at: number): number {
  return (b[at + 1] as number) * 0x100_0000 + ((b[at + 2] as number) << 16) + ((b[at + 3] as number) << 8) + (b[at + 4] as number);
}

export function putMessageHead(out: Bytes, at: number, length: number): void {
  out[at] = 0;
  out[at + 1] = length >>> 24;
  out[at + 2] = length >>> 16;
  out[at + 3] = length >>> 8;
  out[at + 4] = length;
}

/** Shared: the caller copies it before the next call. */
const HEAD = new Uint8Array(MESSAGE_HEAD_BYTES);
export function messageHead(length: number): Bytes {
  putMessageHead(HEAD, 0, length);
  return HEAD;
}

const UNITS_MS: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1_000, m: 1, u: 0.001, n: 0.000_001 };
/** grpc-timeout: at most eight digits and a unit; undefined for anything else. */
export function timeoutMs(text: string): number | undefined {
  const match = /^(\d{1,8})([HMSmun])$/.exec(text);
  return match ? Number(match[1]) * (UNITS_MS[match[2] as string] as number) : undefined;
}

/** grpc-message: percent-encodes everything except printable ASCII. */
export function encodeMessage(text: string): string {
  return Buffer.from(text, "utf8")
    .toString("latin1")
    .replace(/[^ -$&-~]/g, (c) => `%${c.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`);
}
export function decodeMessage(text: string): string {
  const bytes = text.replace(/%([0-9A-Fa-f]{2})/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
  return Buffer.from(bytes, "latin1").toString("utf8");
}
