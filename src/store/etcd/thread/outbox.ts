import { type Bytes, fromLatin1 } from "../../../lib/base/index.ts";
import { decodeFrames, type Frame, type FrameKind, frameBytes, putFrame } from "./frames.ts";
import { BATCH_BYTES_MAX, GATHER_MS, TEXT_BYTES_MAX } from "./limits.ts";

/** Text has one char per byte: V8 takes three times as long to hand over an array, and each is more work for the collector. */
type Message = string | Bytes;
/** The part of a MessagePort that is used. */
export interface Port {
  postMessage(message: Message): void;
  postMessage(message: Message, transfer: ArrayBuffer[]): void;
  on(event: "message", listener: (message: Message) => void): unknown;
  close(): void;
}

/** Calls `take` with each frame that comes through the port. */
export function eachFrame(port: Port, take: (frame: Frame) => void): void {
  port.on("message", (message) => {
    const bytes = typeof message === "string" ? fromLatin1(message) : message;
    for (const frame of decodeFrames(bytes)) take(frame);
  });
}

/** Sends what one turn of the loop has to say as one message: each wakes the other thread, which costs more than most calls. */
export class Outbox {
  readonly #port: Port;
  /** The frames so far. It is used again for each message. */
  readonly #buffer = Buffer.allocUnsafeSlow(BATCH_BYTES_MAX);
  #bytes = 0;
  #isDue = false;
  readonly #sendDue = (): void => {
    this.#isDue = false;
    this.#send();
  };

  constructor(port: Port) {
    this.#port = port;
  }

  /** The body is copied. It is sent at the end of the turn, or with `canWait` up to `GATHER_MS` later. */
  add(kind: FrameKind, call: number, number: number, body: Bytes, canWait = false): void {
    const frame = { kind, call, number, body };
    const size = frameBytes(body);
    if (this.#bytes + size > BATCH_BYTES_MAX) this.#send();
    if (size > BATCH_BYTES_MAX) return this.#handOver(size, (own) => putFrame(own, 0, frame));
    if (canWait && this.#bytes === 0 && !this.#isDue) setTimeout(() => this.#send(), GATHER_MS);
    else if (!canWait && !this.#isDue) {
      this.#isDue = true;
      setImmediate(this.#sendDue);
    }
    this.#bytes = putFrame(this.#buffer, this.#bytes, frame);
  }

  #send(): void {
    const bytes = this.#bytes;
    this.#bytes = 0;
    if (bytes > TEXT_BYTES_MAX) this.#handOver(bytes, (own) => this.#buffer.copy(own, 0, 0, bytes));
    else if (bytes > 0) this.#port.postMessage(this.#buffer.toString("latin1", 0, bytes));
  }
  /** Memory that can be handed over is not part of Node's pool. */
  #handOver(bytes: number, fill: (own: Buffer) => unknown): void {
    const own = Buffer.allocUnsafeSlow(bytes);
    fill(own);
    this.#port.postMessage(own, [own.buffer as ArrayBuffer]);
  }
}
