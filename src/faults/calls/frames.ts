import { FLAG, FRAME, FRAME_HEADER_BYTES, type HeaderList, HpackDecoder } from "../../lib/wire/http2/index.ts";

/** These limits exceed those of the masters, so that the relay can follow whatever a master accepts or sends. */
const HEADER_BYTES_MAX = 4 * 1024 * 1024;
const PRIORITY_BYTES = 5;
const STREAM_ID_MASK = 0x7fff_ffff;

export interface FrameHandlers {
  headers(stream: number, fields: HeaderList, endsStream: boolean): void;
  /** A frame's data may come in several pieces. */
  data(stream: number, piece: Uint8Array): void;
  dataEnded(stream: number): void;
  reset(stream: number): void;
  goaway(lastStream: number): void;
}

const readUint = (bytes: Uint8Array, from: number, to: number): number =>
  bytes.subarray(from, to).reduce((sum, byte) => sum * 256 + byte, 0);

/** Splits one direction of an HTTP/2 connection into frames. Data is never copied or kept. */
export class FrameReader {
  readonly #handlers: FrameHandlers;
  readonly #decoder = new HpackDecoder({ tableBytes: HEADER_BYTES_MAX, listBytesMax: HEADER_BYTES_MAX });
  readonly #head = new Uint8Array(FRAME_HEADER_BYTES);
  #headBytes = 0;
  #frame = { type: 0, flags: 0, stream: 0, length: 0 };
  #readBytes = 0;
  #padding = 0;
  /** This holds the payload of the current frame unless it is data, and that of earlier frames of the same header block. */
  #kept: Uint8Array[] = [];
  #keptBytes = 0;
  #endsStream = false;

  constructor(handlers: FrameHandlers) {
    this.#handlers = handlers;
  }

  /** Returns false if the bytes are no HTTP/2. */
  read(bytes: Uint8Array): boolean {
    for (let at = 0; at < bytes.length;) {
      at += this.#headBytes < FRAME_HEADER_BYTES ? this.#readHead(bytes, at) : this.#readPayload(bytes, at);
      if (this.#keptBytes > HEADER_BYTES_MAX) return false;
      if (this.#headBytes === FRAME_HEADER_BYTES && this.#readBytes === this.#frame.length && !this.#finishFrame()) return false;
    }
    return true;
  }

  #readHead(bytes: Uint8Array, at: number): number {
    const head = this.#head;
    const count = Math.min(FRAME_HEADER_BYTES - this.#headBytes, bytes.length - at);
    for (let i = 0; i < count; i++) head[this.#headBytes++] = bytes[at + i] ?? 0;
    if (this.#headBytes < FRAME_HEADER_BYTES) return count;
    this.#frame = { length: readUint(head, 0, 3), type: head[3] ?? 0, flags: head[4] ?? 0, stream: readUint(head, 5, 9) & STREAM_ID_MASK };
    this.#readBytes = 0;
    this.#padding = 0;
    return count;
  }

  #readPayload(bytes: Uint8Array, at: number): number {
    const { type, flags, stream, length } = this.#frame;
    const count = Math.min(length - this.#readBytes, bytes.length - at);
    const isPadded = (type === FRAME.data || type === FRAME.headers) && (flags & FLAG.padded) !== 0;
    if (isPadded && this.#readBytes === 0) this.#padding = bytes[at] ?? 0;
    const prefixBytes = (isPadded ? 1 : 0) + (type === FRAME.headers && (flags & FLAG.priority) !== 0 ? PRIORITY_BYTES : 0);
    const from = Math.max(0, prefixBytes - this.#readBytes);
    const to = Math.min(count, length - this.#padding - this.#readBytes);
    this.#readBytes += count;
    if (to <= from) return count;
    const piece = bytes.subarray(at + from, at + to);
    if (type === FRAME.data) this.#handlers.data(stream, piece);
    else if (type === FRAME.headers || type === FRAME.continuation || type === FRAME.goaway) {
      this.#kept.push(piece);
      this.#keptBytes += piece.length;
    }
    return count;
  }

  #finishFrame(): boolean {
    const { type, flags, stream } = this.#frame;
    this.#headBytes = 0;
    if (type === FRAME.data && (flags & FLAG.endStream) !== 0) this.#handlers.dataEnded(stream);
    if (type === FRAME.rstStream) this.#handlers.reset(stream);
    if (type === FRAME.goaway) this.#handlers.goaway(readUint(this.#takeKept(), 0, 4) & STREAM_ID_MASK);
    if (type === FRAME.headers) this.#endsStream = (flags & FLAG.endStream) !== 0;
    if ((type !== FRAME.headers && type !== FRAME.continuation) || (flags & FLAG.endHeaders) === 0) return true;
    const fields = this.#decoder.decode(this.#takeKept());
    if (typeof fields === "string") return false;
    this.#handlers.headers(stream, fields, this.#endsStream);
    return true;
  }

  #takeKept(): Uint8Array {
    const [pieces, total] = [this.#kept, this.#keptBytes];
    this.#kept = [];
    this.#keptBytes = 0;
    if (pieces.length === 1 && pieces[0] !== undefined) return pieces[0];
    const whole = new Uint8Array(total);
    let at = 0;
    for (const piece of pieces) {
      whole.set(piece, at);
      at += piece.length;
    }
    return whole;
  }
}
