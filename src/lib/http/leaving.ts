import type { Server as Http1Server, IncomingMessage, ServerResponse } from "node:http";
import type { Server, Socket } from "node:net";
import type { HttpServerSession } from "../wire/http/index.js";

// Moves HTTP clients away from a server that keeps running, for example because it is unhealthy. `ConnectionDrainer` closes the
// existing connections gracefully, and `setAccepting` stops new connections from being accepted.

/**
 * Drains the connections of one listener: it prompts their clients to reconnect, so that they may reach another server.
 * Requests in progress are completed. Call `sendAway` to drain the current connections once, and set `isLasting` to drain continuously.
 */
export class ConnectionDrainer {
  readonly #http2 = new Set<HttpServerSession>();
  /** The latest response of each HTTP/1.1 connection; undefined once it is sent. */
  readonly #http1 = new Map<Socket, ServerResponse | undefined>();
  /** Enables continuous draining: while this is true, every connection, including a new one, is closed after its next request. */
  isLasting = false;

  /** Starts tracking the server's HTTP/1.1 connections, so that they can be drained later. Upgraded connections are not drained. */
  followHttp1(server: Http1Server): void {
    server.on("connection", (socket: Socket) => socket.once("close", () => this.#http1.delete(socket)));
    server.prependListener("request", ({ socket }: IncomingMessage, response: ServerResponse) => {
      if (this.isLasting) response.shouldKeepAlive = false;
      if (!socket.destroyed) this.#http1.set(socket, response);
      response.on("close", () => {
        if (this.#http1.get(socket) === response) this.#http1.set(socket, undefined);
      });
    });
    server.prependListener("upgrade", ({ socket }: IncomingMessage) => this.#http1.delete(socket));
  }

  /**
   * Starts tracking an HTTP/2 connection, or drains it immediately during continuous draining. Call this for each request and not on
   * connect, so that GOAWAY never rejects a connection's first request.
   */
  noteHttp2(session: HttpServerSession): void {
    if (this.isLasting) session.connection.drain();
    else this.#http2.add(session);
  }
  /** Stops tracking an HTTP/2 connection that has closed. */
  forgetHttp2(session: HttpServerSession): void {
    this.#http2.delete(session);
  }

  /** Drains the tracked connections once: HTTP/2 connections get a GOAWAY, and HTTP/1.1 connections close after their current response. */
  sendAway(): void {
    for (const session of this.#http2) session.connection.drain();
    for (const [socket, response] of this.#http1) {
      if (response === undefined || response.writableFinished) socket.destroySoon();
      else if (!response.headersSent) response.shouldKeepAlive = false;
      else response.once("finish", () => socket.destroySoon());
    }
    this.#http2.clear();
    this.#http1.clear();
  }
}

/** Node's default listen backlog. */
const BACKLOG = 511;
interface ListeningHandle {
  readStart(): number;
  readStop(): number;
  listen(backlog: number): number;
}
/**
 * Pauses or resumes accepting on a listening socket that is shared with other processes, which then get its
 * connections. Closing it would lose the descriptor, and Node can neither duplicate one nor pause a server. So this
 * uses libuv directly: `readStart` followed by `readStop` stops polling the socket, and `listen` resumes it. Returns
 * false if libuv reports an error.
 */
export function setAccepting(server: Server, isAccepting: boolean): boolean {
  const handle = Reflect.get(server, "_handle") as ListeningHandle | null;
  if (handle === null) return false;
  return isAccepting ? handle.listen(BACKLOG) === 0 : handle.readStart() === 0 && handle.readStop() === 0;
}
