import type { Socket } from "node:net";
import type { Clock } from "../../../lib/host/index.ts";
import { type RequestHead, readRequestHead } from "../http1/index.ts";
import { KEPT_MS } from "./limits.ts";
import type { Received } from "./messages.ts";
import { QuickReply } from "./quick-reply.ts";

export interface QuickOptions {
  readonly clock: Clock;
  request(head: RequestHead, from: Pick<Received, "isSecure" | "address">, reply: QuickReply): void;
  /** What the client said last is of another form. The socket is as if it had not been read. */
  other(socket: Socket): void;
}

/**
 * Serves a connection over HTTP/1.1 as long as its requests are of the most frequent form. Node.js' server would take twice the time for them; it
 * gets all others, with the rest of their connection.
 */
export class QuickConnection {
  readonly #socket: Socket;
  readonly #options: QuickOptions;
  readonly #from: Pick<Received, "isSecure" | "address">;
  #reply: QuickReply | undefined;
  /** Came before the answer to an earlier request had ended. */
  #next: Buffer | undefined;

  constructor(socket: Socket, options: QuickOptions) {
    this.#socket = socket;
    this.#options = options;
    this.#from = { isSecure: "encrypted" in socket, address: socket.remoteAddress ?? "" };
    socket.on("data", this.#read);
    socket.on("end", this.#end);
    socket.on("close", this.#close);
    socket.on("timeout", this.#idle);
    socket.setTimeout(KEPT_MS);
  }

  readonly #read = (bytes: Buffer): void => {
    if (this.#reply === undefined) return this.#take(bytes);
    this.#next = this.#next === undefined ? bytes : Buffer.concat([this.#next, bytes]);
    this.#socket.pause();
  };
  // As Node.js' server does: a client that ends the connection waits for no response.
  readonly #end = (): void => void this.#socket.end();
  readonly #close = (): void => this.#reply?.close();
  readonly #idle = (): void => {
    if (this.#reply === undefined) this.#socket.destroy();
  };

  #take(bytes: Buffer): void {
    const head = readRequestHead(bytes);
    if (head === undefined) return this.#leave(bytes);
    if (head.bytes < bytes.length) {
      this.#next = bytes.subarray(head.bytes);
      this.#socket.pause();
    }
    this.#reply = new QuickReply(this.#socket, {
      isHead: head.method === "HEAD",
      isLast: head.isLast,
      wallMs: () => this.#options.clock.wallMs(),
      ended: () => this.#goOn(),
    });
    this.#options.request(head, this.#from, this.#reply);
  }
  #goOn(): void {
    this.#reply = undefined;
    if (this.#next === undefined || this.#socket.writableEnded) return;
    // Not at once: a thousand requests in one packet would be as many calls within each other.
    process.nextTick(() => {
      const bytes = this.#next;
      this.#next = undefined;
      if (bytes === undefined || this.#socket.destroyed) return;
      this.#socket.resume();
      this.#take(bytes);
    });
  }
  #leave(bytes: Buffer): void {
    const socket = this.#socket;
    socket.setTimeout(0);
    socket.off("data", this.#read).off("end", this.#end).off("close", this.#close).off("timeout", this.#idle);
    socket.pause();
    socket.unshift(bytes);
    this.#options.other(socket);
    socket.resume();
  }
}
