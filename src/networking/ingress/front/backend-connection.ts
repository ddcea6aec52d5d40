import type { Socket } from "node:net";
import { BackendRequest, type Message } from "./backend-request.ts";
import { BACKEND_CONNECTION_MS } from "./limits.ts";
import type { SentHandlers } from "./messages.ts";

export interface ConnectionEvents {
  /** It may have another request. `idleMs`: as `RequestEvents` says. */
  free(idleMs: number | undefined): void;
  closed(): void;
}
/** A connection over HTTP/1.1: one request at a time. */
export class BackendConnection {
  readonly socket: Socket;
  /** The connection accepts no request after this time. */
  endMs: number;
  idleUntilMs: number;
  readonly #events: ConnectionEvents;
  #request: BackendRequest | undefined;
  #isReused = false;

  constructor(socket: Socket, endMs: number, events: ConnectionEvents) {
    this.socket = socket;
    this.endMs = endMs;
    this.idleUntilMs = endMs;
    this.#events = events;
    socket.setTimeout(BACKEND_CONNECTION_MS, () => {
      if (this.#request === undefined) socket.destroy();
    });
    socket.on("data", (bytes: Buffer) => {
      // An unsolicited response would be taken for that of the next request.
      if (this.#request === undefined) socket.destroy();
      else this.#request.read(bytes);
    });
    let why = new Error("it closed the connection");
    socket.on("error", (error) => (why = error));
    socket.on("end", () => {
      this.#request?.readEnd();
      socket.destroy();
    });
    socket.on("close", () => {
      events.closed();
      this.#request?.cut(why);
    });
  }

  /** `stale`: instead of `failed`, if the backend closed the idle connection just when the request was on its way there. */
  send(message: Message, handlers: SentHandlers, stale: (error: Error) => void): BackendRequest {
    const request: BackendRequest = new BackendRequest(this.socket, message, {
      answered: handlers.answered,
      failed: (error) => (this.#isReused && request.isUnanswered ? stale(error) : handlers.failed(error)),
      completed: (idleMs) => {
        this.#request = undefined;
        this.#isReused = true;
        if (idleMs === 0) this.socket.destroy();
        else this.#events.free(idleMs);
      },
    });
    this.#request = request;
    return request;
  }
}
