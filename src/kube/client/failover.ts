import { ConnectionMonitor } from "./connection-monitor.js";
import { http1Transport } from "./http1.js";
import { Http2Connections } from "./http2.js";
import type { HttpsOptions } from "./https-options.js";
import { FAILOVERS_MAX } from "./limits.js";
import { outcomeOf } from "./outcome.js";
import { findReady } from "./readiness.js";
import { ApiServers, type SuspicionReason } from "./servers.js";
import { type Transport, TransportError, type TransportRequest, type TransportResponse } from "./transport.js";

/**
 * If an API server is unhealthy and knows that another server is ready, it rejects requests, and adds this header to tell clients to
 * retry on another server.
 */
const RETRY_ELSEWHERE_HEADER = "trimast-aside";

interface ServerConnections {
  readonly http1: Transport;
  /** Undefined without TLS. */
  readonly http2: Http2Connections | undefined;
  /**
   * Detects HTTP/2 connections that have stopped responding, and starts a search for a ready server. If the search chooses this server
   * again, the monitor closes the unresponsive connections. If it chooses another server, the monitor closes all connections to this one.
   */
  readonly monitor: ConnectionMonitor;
}

/**
 * A transport that fails over between API servers. A request is retried on another server only if it was never sent, if
 * it is a GET, or if the server asked for that. When the server in use seems to be unavailable, the transport starts a search: it
 * probes the known servers, and switches to a server that is ready.
 */
export class FailoverTransport implements Transport {
  readonly #options: HttpsOptions;
  readonly #servers: ApiServers;
  readonly #connectionsByServer = new Map<string, ServerConnections>();

  constructor(options: HttpsOptions) {
    this.#options = options;
    this.#servers = options.servers ?? new ApiServers(options.server);
    // Create the connections now, so that an invalid URL fails here and not at the first request.
    this.#connectionsFor(this.#servers.current);
  }
  close(): void {
    for (const { http1, http2 } of this.#connectionsByServer.values()) {
      http1.close();
      http2?.close();
    }
  }

  async request(request: TransportRequest): Promise<TransportResponse> {
    for (let failovers = 0; ; failovers++) {
      const server = this.#servers.current;
      const { http1, http2, monitor } = this.#connectionsFor(server);
      const closedCountBefore = monitor.closedCount;
      try {
        // The HTTP/2 request resolves with undefined if the server only supports HTTP/1.1.
        const response = (await http2?.request(request)) ?? (await http1.request(request));
        // The header is followed only on the first attempt. After that, the caller gets the error and waits for Retry-After.
        if (failovers > 0 || response.header(RETRY_ELSEWHERE_HEADER) === undefined) return response;
        // Drain the body, so that the connection can be reused.
        await response.bytes().catch(() => {});
        await this.#suspectServer(server, "aside");
      } catch (error) {
        if (!(error instanceof TransportError) || request.signal?.aborted || failovers >= FAILOVERS_MAX) throw error;
        // For a transport error, the outcome "notStored" means that the request never reached the server.
        const isUnsent = outcomeOf(error) === "notStored";
        // The monitor closes connections only after a search has found a server to use, so no further search is needed in that case.
        const wasClosedByMonitor = monitor.closedCount !== closedCountBefore;
        if (isUnsent && !wasClosedByMonitor) await this.#suspectServer(server, "unreachable");
        // A retry is useful only if such a search has succeeded. Otherwise it would fail in the same way.
        const isRetryUseful = wasClosedByMonitor || this.#servers.current !== server;
        if (!isRetryUseful || !(isUnsent || request.method === "GET")) throw error;
      }
    }
  }

  /**
   * Reports that `server` seems to be unavailable. If it is the server in use, `ApiServers` runs the callback below as its search,
   * and switches to the server that the callback finds. The reasons are:
   * - "aside": the server sent RETRY_ELSEWHERE_HEADER.
   * - "unreachable": a request could not be sent.
   * - "silent": the monitor found that an open connection has stopped responding.
   * - "leaving": the monitor found that the server may be shutting down, for example because it sent GOAWAY.
   */
  #suspectServer(server: string, reason: SuspicionReason): Promise<void> {
    return this.#servers.doubt(server, reason, async (servers) => {
      const readiness = await findReady(servers, this.#options);
      // If a silent server has responded again during the search, report no ready server, so that the client stays with it. When all
      // servers are slow, a client that switched every time would never finish a request.
      const wasOnlySlow = reason === "silent" && this.#connectionsByServer.get(server)?.monitor.hasUnresponsiveConnection !== true;
      return wasOnlySlow ? { ...readiness, ready: undefined } : readiness;
    });
  }
  #connectionsFor(server: string): ServerConnections {
    const existing = this.#connectionsByServer.get(server);
    if (existing !== undefined) return existing;
    // Drop the entries of servers that are no longer listed, or they would accumulate.
    for (const staleServer of this.#connectionsByServer.keys())
      if (!this.#servers.all.includes(staleServer)) this.#connectionsByServer.delete(staleServer);
    const options = { ...this.#options, server };
    const monitor = new ConnectionMonitor({
      server,
      servers: this.#servers,
      reportSuspect: (reason) => void this.#suspectServer(server, reason),
    });
    const http2 = new URL(server).protocol === "https:" ? new Http2Connections(options, monitor) : undefined;
    const connections = { http1: http1Transport(options), http2, monitor };
    this.#connectionsByServer.set(server, connections);
    return connections;
  }
}
