import { Receiver, Sender } from "ws";
import { asBuffer, type Bytes, concatBytes, utf8 } from "../../base/index.js";
import { CHUNKS_MAX, CONTROL_BYTES_MAX, FRAGMENTS_MAX, MESSAGE_BYTES_MAX } from "./limits.js";

const OP = { text: 1, binary: 2, close: 8, ping: 9, pong: 10 } as const;
const [PROTOCOL_ERROR, TOO_LARGE] = [1002, 1009];
const SIZE_ERRORS: ReadonlySet<string | undefined> = new Set([
  "WS_ERR_UNSUPPORTED_MESSAGE_LENGTH",
  "WS_ERR_UNSUPPORTED_DATA_PAYLOAD_LENGTH",
  "WS_ERR_TOO_MANY_BUFFERED_PARTS",
]);

export type WebSocketEvent =
  | { readonly kind: "message"; readonly isText: boolean; readonly bytes: Bytes }
  /** `payload` must be returned in a pong. */
  | { readonly kind: "ping"; readonly payload: Bytes }
  /** The peer closes the connection; `code` 1005: it gave no reason. */
  | { readonly kind: "close"; readonly code: number }
  /** A protocol error: close the connection with this code and read nothing more. */
  | { readonly kind: "broken"; readonly code: number; readonly why: string };

/** Decodes the messages of one side. Frames from clients must be masked, those from servers must not. */
export class WebSocketReader {
  readonly #receiver: Receiver;
  readonly #events: WebSocketEvent[] = [];

  constructor({ from, bytesMax = MESSAGE_BYTES_MAX }: { readonly from: "client" | "server"; readonly bytesMax?: number }) {
    const limits = { maxPayload: bytesMax, maxFragments: FRAGMENTS_MAX, maxBufferedChunks: CHUNKS_MAX };
    this.#receiver = new Receiver({ isServer: from === "client", skipUTF8Validation: true, ...limits })
      .on("message", (bytes: Buffer, isBinary: boolean) => this.#events.push({ kind: "message", isText: !isBinary, bytes }))
      .on("ping", (payload: Buffer) => this.#events.push({ kind: "ping", payload }))
      .on("conclude", (code: number) => this.#events.push({ kind: "close", code }))
      // `push` reports the error, in its order among the other events.
      .on("error", () => {});
  }

  /** Size of the incomplete message. */
  get heldBytes(): number {
    return this.#receiver._bufferedBytes + this.#receiver._messageLength;
  }

  push(chunk: Bytes): readonly WebSocketEvent[] {
    if (!this.#receiver.writable) return [];
    // The receiver unmasks in place, and a message is a view of its input. A copy keeps the caller's bytes intact.
    this.#receiver.write(Buffer.from(chunk));
    const error: NodeJS.ErrnoException | null = this.#receiver.errored;
    if (error !== null)
      this.#events.push({ kind: "broken", code: SIZE_ERRORS.has(error.code) ? TOO_LARGE : PROTOCOL_ERROR, why: error.message });
    return this.#events.splice(0);
  }
}

/** Encodes one frame. `mask` is a client's key of four bytes. */
const frame = (opcode: number, payload: Bytes, mask: Bytes | undefined): Bytes =>
  concatBytes(
    Sender.frame(asBuffer(payload), {
      fin: true,
      opcode,
      readOnly: true,
      mask: mask !== undefined,
      maskBuffer: mask,
      generateMask: () => {},
    }),
  );
export const binaryMessage = (bytes: Bytes, mask?: Bytes): Bytes => frame(OP.binary, bytes, mask);
export const textMessage = (text: string, mask?: Bytes): Bytes => frame(OP.text, utf8(text), mask);
export const pingFrame = (payload: Bytes, mask?: Bytes): Bytes => frame(OP.ping, payload, mask);
export const pongFrame = (payload: Bytes, mask?: Bytes): Bytes => frame(OP.pong, payload, mask);
export const closeFrame = (code: number, reason = "", mask?: Bytes): Bytes =>
  frame(OP.close, concatBytes([new Uint8Array([code >> 8, code & 255]), utf8(reason).subarray(0, CONTROL_BYTES_MAX - 2)]), mask);
