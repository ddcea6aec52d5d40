import { createHash } from "node:crypto";
import { Duplex } from "node:stream";
import type { Bytes } from "../../base/index.js";
import { binaryMessage, CLOSE, closeFrame, pongFrame, textMessage, WEBSOCKET_GUID, WebSocketReader } from "../websocket/index.js";
import { WEBSOCKET_LINGER_MS } from "./limits.js";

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
export function acceptance(request: Asking, protocol: string): Readonly<Record<string, string>> | undefined {
  const key = request.header("sec-websocket-key");
  if (key === undefined || request.header("sec-websocket-version") !== "13") return undefined;
  const accept = createHash("sha1").update(`${key}${WEBSOCKET_GUID}`).digest("base64");
  return { Upgrade: "websocket", "Sec-WebSocket-Accept": accept, ...(protocol === "" ? {} : { "Sec-WebSocket-Protocol": protocol }) };
}

/**
 * The server's side of a WebSocket as a stream: each message of the client is one chunk, and each written chunk becomes one binary message.
 * With `text`, messages are text in UTF-8.
 */
export class WebSocketStream extends Duplex {
  readonly #socket: Duplex;
  readonly #reader: WebSocketReader;
  readonly #text: boolean;
  #isClosed = false;

  constructor(socket: Duplex, head: Bytes, options: { readonly text?: boolean; readonly bytesMax?: number } = {}) {
    super({ allowHalfOpen: true, readableObjectMode: true, readableHighWaterMark: 16 });
    this.#socket = socket;
    this.#text = options.text === true;
    this.#reader = new WebSocketReader({ from: "client", ...(options.bytesMax === undefined ? {} : { bytesMax: options.bytesMax }) });
    socket.on("data", (chunk: Bytes) => this.#receive(chunk));
    socket.on("error", () => {});
    // Its end tells of a failure too: without a listener the error would end the process.
    this.on("error", () => {});
    socket.once("close", () => this.destroy());
    socket.once("end", () => {
      if (!this.readableEnded) this.push(null);
    });
    if (head.length > 0) queueMicrotask(() => this.#receive(head));
  }

  override _read(): void {
    if (this.#socket.isPaused()) this.#socket.resume();
  }
  override _write(chunk: Bytes, _encoding: string, done: (error?: Error | null) => void): void {
    if (this.#isClosed || this.#socket.destroyed) done(null);
    else this.#socket.write(this.#text ? textMessage(Buffer.from(chunk).toString("utf8")) : binaryMessage(chunk), (e) => done(e ?? null));
  }
  override _final(done: (error?: Error | null) => void): void {
    this.#close(CLOSE.normal, "");
    done(null);
  }
  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.#close(error === null ? CLOSE.normal : CLOSE.internalError, "");
    done(error);
  }
  /** Sends a close frame; a client that does not close the connection soon is disconnected. */
  #close(code: number, reason: string): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (this.#socket.destroyed) return;
    this.#socket.end(closeFrame(code, reason));
    setTimeout(() => this.#socket.destroy(), WEBSOCKET_LINGER_MS).unref();
  }

  #receive(chunk: Bytes): void {
    for (const event of this.#reader.push(chunk)) {
      if (event.kind === "message") {
        if (!this.readableEnded && !this.destroyed && !this.push(event.bytes)) this.#socket.pause();
      } else if (event.kind === "ping") {
        if (!this.#isClosed) this.#socket.write(pongFrame(event.payload));
      } else {
        this.#close(event.kind === "broken" ? event.code : CLOSE.normal, event.kind === "broken" ? event.why : "");
        if (!this.readableEnded && !this.destroyed) this.push(null);
      }
    }
  }
}
