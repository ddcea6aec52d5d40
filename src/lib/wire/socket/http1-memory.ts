import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { ParserSlots, scrubLastParser } from "./http1-parser.js";
import { COUNTED_BYTES_MIN, ITEM_OVERHEAD_BYTES, PARSER_BYTES_MAX, REQUEST_OVERHEAD_BYTES, TRAILER_BYTES_MAX } from "./limits.js";
import { type Holder, type SharedMemory, UNCOUNTED } from "./memory.js";

/** A connection that has sent less cannot have left much in its parser. */
const SCRUBBED_BYTES_MIN = 1024;

/** Tracks the memory of an HTTP/1.1 connection: request heads, bodies that are being read or not sent yet, and its socket's write buffer. */
class Http1Holder implements Holder {
  readonly memory: SharedMemory;
  readonly #socket: Socket;
  readonly #slots = new ParserSlots();
  notedBytes = UNCOUNTED;
  /** The buffers of the protocol after an upgrade. */
  upgraded: { readonly heldBytes: number } | undefined;
  #requestBytes = 0;
  #upgradeBytes = 0;
  #bodyBytes = 0;
  /** The bytes received since the last head, excluding bodies of a known length. */
  #arrivingBytes = 0;
  #lastChunkBytes = 0;
  /** The last request whose head was complete, until it has ended. */
  #request: IncomingMessage | undefined;

  constructor(socket: Socket, memory: SharedMemory) {
    this.#socket = socket;
    this.memory = memory;
  }
  get keptBytes(): number {
    return this.#requestBytes + this.#upgradeBytes + this.#arrivingBytes;
  }
  /** The socket's write buffer is mostly part of a body that is already counted, so only the larger of the two is charged. */
  get heldBytes(): number {
    const buffered = Math.max(this.#bodyBytes, this.#socket.writableLength) + (this.upgraded?.heldBytes ?? 0);
    return this.keptBytes + buffered;
  }
  get sentBytes(): number {
    return this.#socket.bytesWritten;
  }
  readonly countChunk = ({ length }: Buffer): void => {
    const request = this.#request;
    if (request?.complete !== false) this.#arrivingBytes += length;
    else if (isChunked(request)) this.#arrivingBytes = Math.min(this.#arrivingBytes + length, TRAILER_BYTES_MAX);
    this.#lastChunkBytes = length;
    if (this.#arrivingBytes >= COUNTED_BYTES_MIN) this.memory.note(this);
  };
  readonly scrubParser = (): void => {
    if (this.#socket.bytesRead >= SCRUBBED_BYTES_MIN) scrubLastParser();
  };

  beginRequest(request: IncomingMessage, response: ServerResponse): void {
    const bytes = this.#endHead(request);
    this.#request = request;
    this.keep(bytes);
    // The parser's memory stays charged until the connection is closed.
    if (this.#slots.bytes > PARSER_BYTES_MAX) {
      response.shouldKeepAlive = false;
      return;
    }
    const end = (): void => {
      if (request.rawTrailers.length > 0) return this.#socket.destroySoon();
      if (this.#request === request && isChunked(request)) this.#arrivingBytes = 0;
      if (this.#request === request) this.#request = undefined;
      this.keep(-bytes);
    };
    // The request's body may still be arriving after the response has ended.
    response.on("close", () => (request.complete ? end() : request.once("end", end)));
  }
  beginUpgrade(request: IncomingMessage): void {
    this.#upgradeBytes = this.#endHead(request);
    this.memory.note(this);
  }
  /** Returns the memory to charge for the request. */
  #endHead({ url = "", rawHeaders }: IncomingMessage): number {
    let textBytes = url.length;
    for (const text of rawHeaders) textBytes += text.length;
    // Node drops lines beyond its limit, and answers some requests without an event. The last chunk may have a body.
    const bytes = Math.max(textBytes, this.#arrivingBytes - this.#lastChunkBytes);
    const lines = rawHeaders.length / 2;
    this.#slots.note(lines, bytes);
    this.#arrivingBytes = 0;
    // The head is stored twice: in the parser, and as strings.
    return 2 * bytes + lines * ITEM_OVERHEAD_BYTES + REQUEST_OVERHEAD_BYTES;
  }
  keep(bytes: number): void {
    this.#requestBytes += bytes;
    this.memory.note(this);
  }
  holdUntilClosed(message: IncomingMessage | ServerResponse, bytes: number): void {
    message.once("close", () => this.#hold(-bytes));
    this.#hold(bytes);
  }
  #hold(bytes: number): void {
    this.#bodyBytes += bytes;
    this.memory.note(this);
  }
  letGo(): void {
    this.#socket.destroy();
  }
}
const HOLDERS = new WeakMap<Duplex, Http1Holder>();
const isChunked = ({ headers }: IncomingMessage): boolean => headers["transfer-encoding"] !== undefined;

/** Starts charging the connection to `memory`. The functions below do nothing for sockets that are not registered here. */
export function countHttp1(socket: Socket, memory: SharedMemory): void {
  if (socket.destroyed) return;
  const holder = new Http1Holder(socket, memory);
  HOLDERS.set(socket, holder);
  memory.add(holder);
  socket.on("close", () => memory.forget(holder));
}

/** Counts the heads of a server's requests, from their first byte until nothing refers to them. Call it after adding the server's listeners. */
export function countRequests(server: Server): void {
  server.on("connection", (socket: Duplex) => {
    const holder = HOLDERS.get(socket);
    // Chunks are counted before Node parses them, and the parser is scrubbed after Node has released it.
    if (holder !== undefined) socket.prependListener("data", holder.countChunk).on("close", holder.scrubParser);
  });
  server.prependListener("request", (request, response) => HOLDERS.get(request.socket)?.beginRequest(request, response));
  // Without a listener, Node serves an upgrade as an ordinary request.
  if (server.listenerCount("upgrade") === 0) return;
  server.prependListener("upgrade", (request, socket) => {
    const holder = HOLDERS.get(socket);
    if (holder === undefined) return;
    socket.off("data", holder.countChunk).off("close", holder.scrubParser);
    holder.scrubParser();
    holder.beginUpgrade(request);
  });
}

/** Counts the buffers of the protocol that a connection was upgraded to. */
export function countUpgraded(socket: Duplex, protocol: { readonly heldBytes: number }): void {
  const holder = HOLDERS.get(socket);
  if (holder !== undefined) holder.upgraded = protocol;
}
/** Adjusts the memory that is charged for a request's state other than buffers, such as watchers. `bytes` may be negative. */
export const keepFor = (socket: Duplex, bytes: number): void => HOLDERS.get(socket)?.keep(bytes);

/** Call it when a write has returned false, or the buffers of an upgraded connection have grown. */
export function noteUnsent(socket: Duplex): void {
  const holder = HOLDERS.get(socket);
  holder?.memory.note(holder);
}

/** Counts bytes until the response has been sent. */
export function holdUntilSent(response: ServerResponse, bytes: number): void {
  if (bytes >= COUNTED_BYTES_MIN) HOLDERS.get(response.req.socket)?.holdUntilClosed(response, bytes);
}

/** Calls `read` when there is room for the request's body, which is counted from then on. Meanwhile TCP holds the client back. */
export function whenRoomForBody(response: ServerResponse, bytesMax: number, read: () => void): void {
  const request = response.req;
  const isUnknown = isChunked(request) && !request.complete;
  const bytes = isUnknown ? bytesMax : Math.min(Number(request.headers["content-length"] ?? request.readableLength), bytesMax);
  const holder = bytes < COUNTED_BYTES_MIN ? undefined : HOLDERS.get(request.socket);
  if (holder === undefined) return read();
  holder.memory.whenRoom(bytes, () => {
    // A chunked body is charged at the maximum size only while it arrives: most are small, and a watch's response lasts for hours.
    if (!response.writableEnded) holder.holdUntilClosed(isUnknown ? request : response, bytes);
    read();
  });
}

/** Resolves when the response accepts data again, or is closed. */
export function untilDrained(response: ServerResponse): Promise<void> {
  noteUnsent(response.req.socket);
  return new Promise((resolve) => {
    if (response.destroyed) return resolve();
    const done = (): void => {
      response.off("drain", done).off("close", done);
      resolve();
    };
    response.on("drain", done).on("close", done);
  });
}
