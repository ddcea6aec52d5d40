import { Receiver, Sender } from "ws";
import { asBuffer, ByteCollector, type Bytes, concatBytes, utf8 } from "../../base/index.ts";
import { CONTROL_BYTES_MAX, FRAGMENTS_MAX, MESSAGE_BYTES_MAX, PIECE_BYTES_MIN } from "./limits.ts";

const OP = { text: 1, binary: 2, close: 8, ping: 9, pong: 10 } as const;
const [PROTOCOL_ERROR, TOO_LARGE] = [1002, 1009];
/** This is the state of the receiver of `ws` while it waits for the rest of a payload. */
const AWAITING_PAYLOAD = 4;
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
  readonly #piece = new ByteCollector();

  constructor({ from, bytesMax = MESSAGE_BYTES_MAX }: { readonly from: "client" | "server"; readonly bytesMax?: number }) {
    const limits = { maxPayload: bytesMax, maxFragments: FRAGMENTS_MAX };
    this.#receiver = new Receiver({ isServer: from === "client", skipUTF8Validation: true, ...limits })
      .on("message", (bytes: Buffer, isBinary: boolean) => this.#events.push({ kind: "message", isText: !isBinary, bytes }))
      .on("ping", (payload: Buffer) => this.#events.push({ kind: "ping", payload }))
      .on("conclude", (code: number) => this.#events.push({ kind: "close", code }))
      // `push` reports the error, in its order among the other events.
      .on("error", () => {});
  }

  /** Size of the incomplete message. */
  get heldBytes(): number {
    return this.#piece.length + this.#receiver._bufferedBytes + this.#receiver._messageLength;
  }

  push(chunk: Bytes): readonly WebSocketEvent[] {
    if (!this.#receiver.writable) return [];
    // The receiver unmasks in place, and a message is a view of its input. A copy keeps the caller's bytes intact.
    this.#piece.append(chunk);
    const { _state, _payloadLength, _bufferedBytes } = this.#receiver;
    if (_state === AWAITING_PAYLOAD && this.#piece.length < Math.min(_payloadLength - _bufferedBytes, PIECE_BYTES_MIN)) return [];
    this.#receiver.write(this.#piece.take());
    const error: NodeJS.ErrnoException | null = this.#receiver.errored;
    if (error !== null)
      this.#events.push({ kind: "broken", code: SIZE_ERRORS.has(error.code) ? TOO_LARGE : PROTOCOL_ERROR, why: error.message });
    return this.#events.splice(0);
  }
}

/** Encodes one frame as its header and its payload. `mask` is a client's key of four bytes. */
const frameParts = (opcode: number, payload: Bytes, mask?: Bytes): readonly Bytes[] =>
  Sender.frame(asBuffer(payload), {
    fin: true,
    opcode,
    readOnly: true,
    mask: mask !== undefined,
    maskBuffer: mask,
    generateMask: () => {},
  });
const frame = (opcode: number, payload: Bytes, mask: Bytes | undefined): Bytes => concatBytes(frameParts(opcode, payload, mask));
/** Encodes a server's message without copying it. A text must be valid UTF-8. */
export const messageParts = (bytes: Bytes, isText: boolean): readonly Bytes[] => frameParts(isText ? OP.text : OP.binary, bytes);
export const binaryMessage = (bytes: Bytes, mask?: Bytes): Bytes => frame(OP.binary, bytes, mask);
export const textMessage = (text: string, mask?: Bytes): Bytes => frame(OP.text, utf8(text), mask);
export const pingFrame = (payload: Bytes, mask?: Bytes): Bytes => frame(OP.ping, payload, mask);
export const pongFrame = (payload: Bytes, mask?: Bytes): Bytes => frame(OP.pong, payload, mask);
export const closeFrame = (code: number, reason = "", mask?: Bytes): Bytes =>
  frame(OP.close, concatBytes([new Uint8Array([code >> 8, code & 255]), utf8(reason).subarray(0, CONTROL_BYTES_MAX - 2)]), mask);
