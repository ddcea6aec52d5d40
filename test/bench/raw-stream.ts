import type { Bytes } from "../../src/lib/base/index.ts";
import { encodeHeaders } from "../../src/lib/wire/http2/index.ts";
import { frameOf } from "./h2load.ts";
import { FLAG, frame, INPUT, RawConnection, TYPE } from "./raw-connection.ts";

const MESSAGE_HEAD_BYTES = 5;
const STREAM_ID = 1;

/** A message as it goes out on the one stream: made once, written as often as one likes. */
export const prepared = (message: Bytes): Buffer => frame(TYPE.data, 0, STREAM_ID, frameOf(message));

export interface RawStreamOptions {
  readonly endpoint: string;
  /** Of the method. */
  readonly path: string;
  /** So many whole messages lay in what was just read. */
  readonly heard: (messages: number) => void;
  /** One message in so many, to be looked at. */
  readonly sample: (message: Bytes) => void;
  readonly sampleEvery: number;
  /** The server ended the stream or the connection, or said what no gRPC server says. */
  readonly failed: (why: string) => void;
}

/** One gRPC stream on a connection of its own, for load alone. It counts messages, and allocates nothing for one. */
export class RawStream {
  readonly #options: RawStreamOptions;
  readonly #connection: RawConnection;
  /** The message that is being read, over all frames that it lies in. */
  #messageLeft = 0;
  readonly #messageHead = Buffer.alloc(MESSAGE_HEAD_BYTES);
  #messageHeadHave = 0;
  #messages = 0;
  #untilSample = 0;

  constructor(options: RawStreamOptions) {
    this.#options = options;
    const { endpoint, path, failed } = options;
    this.#connection = new RawConnection(endpoint, { data: (from, end) => this.#data(from, end), read: () => this.#report(), failed });
    const head = encodeHeaders([
      [":method", "POST"],
      [":scheme", "http"],
      [":path", path],
      [":authority", new URL(endpoint).host],
      ["content-type", "application/grpc"],
      ["te", "trailers"],
    ]);
    this.write(frame(TYPE.headers, FLAG.endHeaders, STREAM_ID, head));
  }

  /** Made by `prepared`, one or many behind one another. */
  write(frames: Buffer): void {
    this.#connection.write(frames);
  }
  close(): void {
    this.#connection.close();
  }

  #report(): void {
    const messages = this.#messages;
    this.#messages = 0;
    if (messages > 0) this.#options.heard(messages);
  }
  #data(from: number, end: number): void {
    let at = from;
    while (at < end) {
      if (this.#messageLeft === 0) {
        this.#messageHead[this.#messageHeadHave++] = INPUT[at++] as number;
        if (this.#messageHeadHave < MESSAGE_HEAD_BYTES) continue;
        this.#messageHeadHave = 0;
        this.#messageLeft = this.#messageHead.readUInt32BE(1);
        if (this.#untilSample <= 0 && this.#messageLeft <= end - at) {
          this.#untilSample = this.#options.sampleEvery;
          this.#options.sample(INPUT.subarray(at, at + this.#messageLeft));
        }
      }
      const take = Math.min(this.#messageLeft, end - at);
      at += take;
      this.#messageLeft -= take;
      if (this.#messageLeft > 0) return;
      this.#messages++;
      this.#untilSample--;
    }
  }
}
