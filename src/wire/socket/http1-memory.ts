import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { COUNTED_BYTES_MIN } from "./limits.js";
import { type Holder, type SharedMemory, UNCOUNTED } from "./memory.js";

/** What an HTTP/1.1 connection keeps: bodies that are read or not sent yet, and what waits in its socket. */
class Http1Holder implements Holder {
  readonly memory: SharedMemory;
  readonly #socket: Socket;
  notedBytes = UNCOUNTED;
  bodyBytes = 0;

  constructor(socket: Socket, memory: SharedMemory) {
    this.#socket = socket;
    this.memory = memory;
  }
  /** Not the sum: what waits in the socket is mostly a part of a counted body. */
  get heldBytes(): number {
    return Math.max(this.bodyBytes, this.#socket.writableLength);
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

/** Call it when a write has returned false. */
export function noteUnsent(socket: Duplex): void {
  const holder = HOLDERS.get(socket);
  holder?.memory.note(holder);
}

/** Counts bytes until the response has been sent. */
export function holdUntilSent(response: ServerResponse, bytes: number): void {
  const holder = bytes < COUNTED_BYTES_MIN ? undefined : HOLDERS.get(response.req.socket);
  if (holder === undefined) return;
  response.once("close", () => {
    holder.bodyBytes -= bytes;
    holder.memory.note(holder);
  });
  holder.bodyBytes += bytes;
  holder.memory.note(holder);
}

/** Calls `read` when there is room for the request's body, which is counted from then on. Meanwhile TCP holds the client back. */
export function whenRoomForBody(response: ServerResponse, bytesMax: number, read: () => void): void {
  const bytes = Math.min(announcedBytes(response.req), bytesMax);
  const holder = bytes < COUNTED_BYTES_MIN ? undefined : HOLDERS.get(response.req.socket);
  if (holder === undefined) return read();
  holder.memory.whenRoom(bytes, () => {
    if (!response.writableEnded) holdUntilSent(response, bytes);
    read();
  });
}
/** A chunked body may be of any size, unless it has arrived already. */
function announcedBytes({ headers, complete, readableLength }: IncomingMessage): number {
  if (headers["transfer-encoding"] === undefined) return Number(headers["content-length"] ?? 0);
  return complete ? readableLength : Number.POSITIVE_INFINITY;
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
