import { isUtf8 } from "node:buffer";
import { createHash } from "node:crypto";
import { Duplex } from "node:stream";
import { type Bytes, utf8, utf8Text } from "../../base/index.ts";
import type * as Codec from "../websocket/index.ts";
import { reportBufferedBytes, trackUpgradedMemory } from "./http1-memory.ts";
import { ITEM_OVERHEAD_BYTES, WEBSOCKET_LINGER_MS, WEBSOCKET_UNREAD_MAX } from "./limits.ts";

/** Appended to a client's key before it is hashed for the handshake's answer. Source: RFC 6455, 1.3. */
const WEBSOCKET_GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
export const CLOSE = { normal: 1000, tooLarge: 1009, internalError: 1011 } as const;

/** Most processes never serve a WebSocket, so the library is loaded for the first one. A stream neither reads nor writes before that. */
let codec: typeof Codec;

/** A client must close the connection if a text is no UTF-8, so such bytes are replaced. */
const toValidUtf8 = (bytes: Bytes): Bytes => (isUtf8(bytes) ? bytes : utf8(utf8Text(bytes)));

interface Asking {
  header(name: string): string | undefined;
}

export const isWebSocket = (request: Asking): boolean => request.header("upgrade")?.toLowerCase() === "websocket";

/** The first of the client's protocols that is served; undefined: none of them. "" when it names none. */
export function protocolOf(request: Asking, served: readonly string[]): string | undefined {
  const asked = (request.header("sec-websocket-protocol") ?? "")
    .split(",")
    .map((p) => p.trim())
    .filter((p) => p !== "");
  return asked.length === 0 ? "" : asked.find((p) => served.includes(p));
}

/** The headers of a response that opens a WebSocket; undefined if the request asks for none. */
export function buildHandshakeHeaders(request: Asking, protocol: string): Readonly<Record<string, string>> | undefined {
  const key = request.header("sec-websocket-key");
  if (key === undefined || request.header("sec-websocket-version") !== "13") return undefined;
  const accept = createHash("sha1").update(`${key}${WEBSOCKET_GUID}`).digest("base64");
  return { Upgrade: "websocket", "Sec-WebSocket-Accept": accept, ...(protocol === "" ? {} : { "Sec-WebSocket-Protocol": protocol }) };
}

export interface WebSocketOptions {
  /** If set, written messages are sent as UTF-8 text. */
  readonly text?: boolean;
  /** Maximum size of a message from the client. */
  readonly bytesMax?: number;
  /** Time for the client to read the rest and to close the connection. */
  readonly lingerMs?: number;
}

/**
 * The server's side of every WebSocket, as a stream with back pressure in both directions: each message of the client is one chunk, and
 * each written chunk becomes one message. Its buffers count against the memory of its connection.
 */
export class WebSocketStream extends Duplex {
  readonly #socket: Duplex;
  #reader: Codec.WebSocketReader | undefined;
  readonly #options: WebSocketOptions;
  /** Sizes of the messages that were pushed, of which the last `readableLength` are unread. */
  readonly #pushed: number[] = [];
  #pushedBytes = 0;
  /** The last ping that arrived while a pong was unsent. RFC 6455, 5.5.3 allows responding to only that one. */
  #ping: Bytes | undefined;
  #isPongUnsent = false;
  #closeCode: number = CLOSE.normal;
  #isClosed = false;
  #linger: NodeJS.Timeout | undefined;

  constructor(socket: Duplex, head: Bytes, options: WebSocketOptions = {}) {
    super({ allowHalfOpen: true, readableObjectMode: true, readableHighWaterMark: WEBSOCKET_UNREAD_MAX });
    this.#socket = socket;
    this.#options = options;
    trackUpgradedMemory(socket, this);
    if (head.length > 0 && !socket.readableEnded) socket.unshift(head);
    socket.pause();
    socket.on("error", () => {});
    // Its end tells of a failure too: without a listener the error would end the process.
    this.on("error", () => {});
    socket.once("close", () => {
      clearTimeout(this.#linger);
      this.destroy();
    });
    socket.once("end", () => this.#endReading());
  }

  get heldBytes(): number {
    for (const bytes of this.#pushed.splice(0, this.#pushed.length - this.readableLength)) this.#pushedBytes -= bytes;
    return (this.#reader?.heldBytes ?? 0) + this.#pushedBytes + this.writableLength;
  }
  /** Like `end`, but a client that does not read the rest in time is disconnected. */
  close(code: number = CLOSE.normal): void {
    this.#closeCode = code;
    this.end();
    this.#disconnectLater();
  }

  override _construct(done: (error?: Error | null) => void): void {
    import("../websocket/index.ts").then(
      (loaded) => {
        codec = loaded;
        const reader = new codec.WebSocketReader({ from: "client", ...this.#options });
        this.#reader = reader;
        this.#socket.on("data", (chunk: Bytes) => this.#receive(reader.push(chunk))).resume();
        done();
      },
      (error: Error) => {
        this.#socket.destroy();
        done(error);
      },
    );
  }
  override _read(): void {
    if (this.#socket.isPaused()) this.#socket.resume();
  }
  override _writev(chunks: readonly { readonly chunk: Bytes }[], done: (error?: Error | null) => void): void {
    if (this.#isClosed || this.#socket.destroyed) return done(null);
    const { text = false } = this.#options;
    const parts = chunks.flatMap(({ chunk }) => codec.messageParts(text ? toValidUtf8(chunk) : chunk, text));
    this.#socket.cork();
    for (const [i, part] of parts.entries()) this.#socket.write(part, i === parts.length - 1 ? done : undefined);
    this.#socket.uncork();
    reportBufferedBytes(this.#socket);
  }
  override _final(done: (error?: Error | null) => void): void {
    this.#sendClose(this.#closeCode, "");
    done(null);
  }
  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.#sendClose(error === null ? CLOSE.normal : CLOSE.internalError, "");
    done(error);
  }
  #sendClose(code: number, reason: string): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (this.#socket.writable) this.#socket.end(codec.closeFrame(code, reason));
    this.#disconnectLater();
  }
  #disconnectLater(): void {
    if (this.#socket.destroyed) return;
    this.#linger ??= setTimeout(() => this.#socket.destroy(), this.#options.lingerMs ?? WEBSOCKET_LINGER_MS).unref();
  }
  #endReading(): void {
    if (!this.readableEnded && !this.destroyed) this.push(null);
  }

  #receive(events: readonly Codec.WebSocketEvent[]): void {
    for (const event of events) {
      if (event.kind === "message") this.#deliver(event.bytes);
      else if (event.kind === "ping") {
        this.#ping = event.payload;
        this.#answerPing();
      } else {
        this.#sendClose(event.kind === "broken" ? event.code : CLOSE.normal, event.kind === "broken" ? event.why : "");
        this.#endReading();
      }
    }
    if (this.heldBytes > 0) reportBufferedBytes(this.#socket);
  }
  #deliver(message: Bytes): void {
    if (this.readableEnded || this.destroyed) return;
    if (!this.push(message)) this.#socket.pause();
    this.#pushed.push(message.length + ITEM_OVERHEAD_BYTES);
    this.#pushedBytes += message.length + ITEM_OVERHEAD_BYTES;
  }
  #answerPing(): void {
    if (this.#ping === undefined || this.#isPongUnsent || !this.#socket.writable) return;
    const pong = codec.pongFrame(this.#ping);
    this.#ping = undefined;
    this.#isPongUnsent = true;
    this.#socket.write(pong, () => {
      this.#isPongUnsent = false;
      this.#answerPing();
    });
  }
}
