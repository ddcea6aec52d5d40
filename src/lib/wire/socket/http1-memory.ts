import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { COUNTED_BYTES_MIN } from "./limits.js";
import { type Holder, type SharedMemory, UNCOUNTED } from "./memory.js";

/** What an HTTP/1.1 connection keeps: an incomplete head, bodies that are read or not sent yet, and what waits in its socket. */
class Http1Holder implements Holder {
  readonly memory: SharedMemory;
  readonly #socket: Socket;
  notedBytes = UNCOUNTED;
  #bodyBytes = 0;
  #headBytes = 0;
  /** The last one whose head was complete. */
  #request: IncomingMessage | undefined;

  constructor(socket: Socket, memory: SharedMemory) {
    this.#socket = socket;
    this.memory = memory;
  }
  /** Not the sum: what waits in the socket is mostly a part of a counted body. */
  get heldBytes(): number {
    return this.#headBytes + Math.max(this.#bodyBytes, this.#socket.writableLength);
  }
  get sentBytes(): number {
    return this.#socket.bytesWritten;
  }
  readonly countHead = ({ length }: Buffer): void => {
    if (this.#request?.complete === false) return;
    this.#headBytes += length;
    if (this.#headBytes >= COUNTED_BYTES_MIN) this.memory.note(this);
  };
  endHead(request: IncomingMessage): void {
    const wasCounted = this.#headBytes >= COUNTED_BYTES_MIN;
    [this.#request, this.#headBytes] = [request, 0];
    if (wasCounted) this.memory.note(this);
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

/** From now on the connection counts against `memory`. For other sockets the functions below count nothing. */
export function countHttp1(socket: Socket, memory: SharedMemory): void {
  if (socket.destroyed) return;
  const holder = new Http1Holder(socket, memory);
  HOLDERS.set(socket, holder);
  memory.add(holder);
  socket.on("close", () => memory.forget(holder));
}

/** Counts heads while they arrive, before Node's parser reads them. Each needs a `noteHead`. */
export function countHeads(socket: Duplex): void {
  const holder = HOLDERS.get(socket);
  if (holder !== undefined) socket.prependListener("data", holder.countHead);
}
/** A head is complete. No other follows that of an upgrade. */
export function noteHead(request: IncomingMessage, kind: "request" | "upgrade"): void {
  const holder = HOLDERS.get(request.socket);
  holder?.endHead(request);
  if (holder !== undefined && kind === "upgrade") request.socket.off("data", holder.countHead);
}

/** Call it when a write has returned false. */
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
  const isUnknown = request.headers["transfer-encoding"] !== undefined && !request.complete;
  const bytes = isUnknown ? bytesMax : Math.min(Number(request.headers["content-length"] ?? request.readableLength), bytesMax);
  const holder = bytes < COUNTED_BYTES_MIN ? undefined : HOLDERS.get(request.socket);
  if (holder === undefined) return read();
  holder.memory.whenRoom(bytes, () => {
    // A chunked body counts as the largest one only while it arrives: most are small, and a watch's response lasts for hours.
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
