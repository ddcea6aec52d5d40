import { ConnectionMonitor } from "./connection-monitor.js";
import { http1Transport } from "./http1.js";
import { Http2Connections } from "./http2.js";
import type { HttpsOptions } from "./https-options.js";
import { FAILOVERS_MAX } from "./limits.js";
import { outcomeOf } from "./outcome.js";
import { findReady } from "./readiness.js";
import { ApiServers, type SuspicionReason } from "./servers.js";
import { type Transport, TransportError, type TransportRequest, type TransportResponse } from "./transport.js";

/** An unhealthy API server "steps aside" if it knows that another one is ready: it adds this header to its error responses. */
const RETRY_ELSEWHERE_HEADER = "trimast-aside";

interface ServerConnections {
  readonly http1: Transport;
  /** Undefined without TLS. */
  readonly http2: Http2Connections | undefined;
  readonly monitor: ConnectionMonitor;
}

/**
 * A transport that fails over between API servers. A request is retried on another server only if it was never sent, if
 * it is a GET, or if the server asked for that.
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
      const { closedCount: closedCountBefore } = monitor;
      try {
        const response = (await http2?.request(request)) ?? (await http1.request(request));
        // The header is followed only on the first attempt. After that, the caller gets the error and waits for Retry-After.
        if (failovers > 0 || response.header(RETRY_ELSEWHERE_HEADER) === undefined) return response;
        await response.bytes().catch(() => {});
        await this.#suspectServer(server, "aside");
      } catch (error) {
        if (!(error instanceof TransportError) || request.signal?.aborted || failovers >= FAILOVERS_MAX) throw error;
        const isUnsent = outcomeOf(error) === "notStored";
        const wasDisconnected = monitor.closedCount !== closedCountBefore;
        if (isUnsent && !wasDisconnected) await this.#suspectServer(server, "unreachable");
        const canReconnect = wasDisconnected || this.#servers.current !== server;
        if (!canReconnect || !(isUnsent || request.method === "GET")) throw error;
      }
    }
  }

  /** Searches for a ready server and switches to it, if `server` is the one in use. The reason "silent" means that it stopped responding. */
  #suspectServer(server: string, reason: SuspicionReason): Promise<void> {
    return this.#servers.doubt(server, reason, async (servers) => {
      const readiness = await findReady(servers, this.#options);
      // A server that has responded since was only slow. If all are slow, a client that failed over each time would never finish a request.
      const hasResponded = reason === "silent" && this.#connectionsByServer.get(server)?.monitor.hasUnresponsiveConnection !== true;
      return hasResponded ? { ...readiness, ready: undefined } : readiness;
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
