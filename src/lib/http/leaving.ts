import type { Server as Http1Server } from "node:http";
import type { HttpServerSession } from "../wire/http/index.ts";
import { Http1Drainer } from "../wire/socket/index.ts";

// Moves HTTP clients away from a server that keeps running, for example because it is unhealthy. `ConnectionDrainer` closes the
// existing connections gracefully.

/**
 * Drains the connections of one listener: it closes them gracefully, so that their clients reconnect and may reach another server.
 * Requests in progress are completed.
 *
 * `sendAway` drains once, and affects only the current connections. Their clients may reconnect to this same server. To make the
 * draining last, also set `isLasting`.
 */
export class ConnectionDrainer {
  readonly #http2 = new Set<HttpServerSession>();
  readonly #http1 = new Http1Drainer();

  /** While this is true, every connection, including a new one, is closed after its next request. */
  get isLasting(): boolean {
    return this.#http1.isLasting;
  }
  set isLasting(isLasting: boolean) {
    this.#http1.isLasting = isLasting;
  }

  /** Starts tracking the server's HTTP/1.1 connections, so that they can be drained later. Upgraded connections are not drained. */
  trackHttp1(server: Http1Server): void {
    this.#http1.track(server);
  }

  cutUpgraded(): void {
    this.#http1.cutUpgraded();
  }

  /**
   * Starts tracking an HTTP/2 connection, or drains it immediately if `isLasting` is true. Call this for each request, not on
   * connect, so that GOAWAY never rejects a connection's first request.
   */
  trackHttp2(session: HttpServerSession): void {
    if (this.isLasting) session.connection.sendAway();
    else this.#http2.add(session);
  }

  untrackHttp2(session: HttpServerSession): void {
    this.#http2.delete(session);
  }

  /** Sends GOAWAY on the tracked HTTP/2 connections, and closes each HTTP/1.1 connection after its current response. */
  sendAway(): void {
    for (const session of this.#http2) session.connection.sendAway();
    this.#http2.clear();
    this.#http1.sendAway();
  }
}
