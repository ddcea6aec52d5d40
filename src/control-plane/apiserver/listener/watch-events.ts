import { type Bytes, concatBytes } from "../../../lib/base/index.ts";
import { EVENT_BYTES_MAX } from "./limits.ts";

/** How a watch's stream separates events: JSON has one per line, protobuf puts four bytes of length before each. */
export type Framing = "lines" | "lengths";

const NEWLINE = 0x0a;
const LENGTH_BYTES = 4;

/**
 * Splits a watch's byte stream into events, so that each can be sent as one WebSocket message. A line keeps its
 * newline, and a length prefix is removed.
 */
export class WatchEventSplitter {
  readonly #framing: Framing;
  /** Buffers the start of an incomplete event. */
  #parts: Bytes[] = [];
  #bufferedBytes = 0;
  /** With length prefixes, no event is complete until this many bytes have arrived. */
  #neededBytes = LENGTH_BYTES;

  constructor(framing: Framing) {
    this.#framing = framing;
  }

  push(chunk: Bytes): readonly Bytes[] | "too large" {
    this.#parts.push(chunk);
    this.#bufferedBytes += chunk.length;
    const isAnyComplete = this.#framing === "lines" ? chunk.includes(NEWLINE) : this.#bufferedBytes >= this.#neededBytes;
    const events = isAnyComplete ? this.#split(this.#parts.length === 1 ? chunk : concatBytes(this.#parts)) : [];
    return this.#bufferedBytes > EVENT_BYTES_MAX ? "too large" : events;
  }

  #split(bytes: Bytes): readonly Bytes[] {
    const events: Bytes[] = [];
    let offset = 0;
    for (let end = this.#findEventEnd(bytes, offset); end <= bytes.length; end = this.#findEventEnd(bytes, offset)) {
      events.push(bytes.subarray(this.#framing === "lines" ? offset : offset + LENGTH_BYTES, end));
      offset = end;
    }
    this.#neededBytes = this.#findEventEnd(bytes, offset) - offset;
    this.#bufferedBytes = bytes.length - offset;
    this.#parts = this.#bufferedBytes === 0 ? [] : [bytes.subarray(offset)];
    return events;
  }

  /** Returns the end of the event that starts at `offset`. The result exceeds `bytes.length` if the event is incomplete. */
  #findEventEnd(bytes: Bytes, offset: number): number {
    if (this.#framing === "lines") {
      const newline = bytes.indexOf(NEWLINE, offset);
      return newline < 0 ? bytes.length + 1 : newline + 1;
    }
    if (bytes.length - offset < LENGTH_BYTES) return offset + LENGTH_BYTES;
    return offset + LENGTH_BYTES + new DataView(bytes.buffer, bytes.byteOffset + offset).getUint32(0);
  }
}
