import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { NEXT_REQUEST_MS_MAX } from "./limits.ts";

type Connection = { readonly kind: "busy"; readonly response: ServerResponse } | { readonly kind: "idle"; readonly sinceMs: number };

/** Closes a server's HTTP/1.1 connections between two requests, so that their clients reconnect and may reach another server. */
export class Http1Drainer {
  readonly #connections = new Map<Socket, Connection>();
  readonly #upgraded = new Set<Socket>();
  /** While this is true, every connection, including a new one, is closed after its next request. */
  isLasting = false;
  /** While draining lasts, an idle connection is kept for this long after its last response. */
  nextRequestMsMax = NEXT_REQUEST_MS_MAX;

  track(server: Server): void {
    server.on("connection", (socket: Socket) =>
      socket.once("close", () => {
        this.#connections.delete(socket);
        this.#upgraded.delete(socket);
      }),
    );
    server.prependListener("request", ({ socket }: IncomingMessage, response: ServerResponse) => this.#trackRequest(socket, response));
    // A listener for this event changes how the server treats such requests, so it is added only beside an existing one.
    if (server.listenerCount("upgrade") === 0) return;
    server.prependListener("upgrade", ({ socket }: IncomingMessage) => {
      this.#connections.delete(socket);
      if (!socket.destroyed) this.#upgraded.add(socket);
    });
  }

  #trackRequest(socket: Socket, response: ServerResponse): void {
    if (this.isLasting) response.shouldKeepAlive = false;
    if (socket.destroyed) return;
    this.#upgraded.delete(socket);
    const busy = { kind: "busy", response } as const;
    this.#connections.set(socket, busy);
    response.on("close", () => {
      if (this.#connections.get(socket) === busy) this.#connections.set(socket, { kind: "idle", sinceMs: performance.now() });
    });
  }

  /** Closes each connection after its current response. Upgraded connections stay open. */
  sendAway(): void {
    for (const [socket, connection] of this.#connections) {
      if (connection.kind === "idle") this.#closeIdle(socket, performance.now() - connection.sinceMs);
      else if (connection.response.writableFinished) this.#closeIdle(socket, 0);
      else if (!connection.response.headersSent) connection.response.shouldKeepAlive = false;
      // Its headers have promised to keep the connection, so a client whose watch ends sends its next request on it.
      else connection.response.once("finish", () => this.#closeIdle(socket, 0));
    }
    this.#connections.clear();
  }

  /**
   * HTTP/1.1 has no GOAWAY, and a client cannot repeat a write that meets a closing connection. A connection that was used a moment ago
   * therefore stays open for one more request, whose response announces the end.
   */
  #closeIdle(socket: Socket, idleMs: number): void {
    if (!this.isLasting || idleMs >= this.nextRequestMsMax) return socket.destroySoon();
    const closeUnlessUsed = (): void => {
      if (!this.#connections.has(socket) && !this.#upgraded.has(socket)) socket.destroySoon();
    };
    // The extra turn reads a request that arrived while this process did not run.
    setTimeout(() => setImmediate(closeUnlessUsed), this.nextRequestMsMax - idleMs).unref();
  }

  /** Sessions such as `kubectl exec` have no end that a server could wait for. */
  cutUpgraded(): void {
    for (const socket of this.#upgraded) socket.destroy();
  }
}
