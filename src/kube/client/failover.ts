import { ConnectionMonitor } from "./connection-monitor.ts";
import { http1Transport } from "./http1.ts";
import { Http2Connections } from "./http2.ts";
import type { HttpsOptions } from "./https-options.ts";
import { FAILOVERS_MAX } from "./limits.ts";
import { wasNeverSent } from "./outcome.ts";
import { findReady } from "./readiness.ts";
import { ApiServers, type SuspicionReason } from "./servers.ts";
import { type Transport, TransportError, type TransportRequest, type TransportResponse } from "./transport.ts";

// Fails over between API servers. When the server in use seems to be unavailable, the transport starts a search: it probes the known
// servers, and switches to one that is ready.

/** An unhealthy API server steps aside if another one is ready: it rejects requests, and adds this header to its responses. */
const STEPPED_ASIDE_HEADER = "trimast-aside";

interface ServerConnections {
  readonly http1: Transport;
  /** Undefined without TLS. */
  readonly http2: Http2Connections | undefined;
  /** Starts a search if an HTTP/2 connection stops responding, and closes the abandoned connections once a server has been chosen. */
  readonly monitor: ConnectionMonitor;
}

/** Retries a request on another server only if it was never sent, if it is a GET, or if the server has stepped aside. */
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
        const shouldFailOver = failovers === 0 && response.header(STEPPED_ASIDE_HEADER) !== undefined;
        if (!shouldFailOver) return response;

        // Drain the body, so that the connection can be reused.
        await response.bytes().catch(() => {});
        await this.#searchForReadyServer(server, "aside");
      } catch (error) {
        if (!(error instanceof TransportError) || request.signal?.aborted || failovers >= FAILOVERS_MAX) throw error;

        const isUnsent = wasNeverSent(error);
        // The monitor closes connections only after a search. If it has closed one during this attempt, another search is unnecessary.
        const hasJustChosenServer = monitor.closedCount !== closedCountBefore;
        if (isUnsent && !hasJustChosenServer) await this.#searchForReadyServer(server, "unreachable");

        const isRetrySafe = isUnsent || request.method === "GET";
        const canRetrySucceed = hasJustChosenServer || this.#servers.current !== server;
        if (!isRetrySafe || !canRetrySucceed) throw error;
      }
    }
  }

  /** Switches to a ready server if there is one. It does nothing if `suspect` is no longer the server in use. */
  #searchForReadyServer(suspect: string, reason: SuspicionReason): Promise<void> {
    return this.#servers.doubt(suspect, reason, async (servers) => {
      const readiness = await findReady(servers, this.#options);
      // The reason "silent" means that the suspect had stopped responding. If it has resumed during the search, report no ready server, so
      // that the client stays with it. When all servers are slow, a client that switched every time would never finish a request.
      const monitor = this.#connectionsByServer.get(suspect)?.monitor;
      monitor?.giveUpOverdueConnections(readiness.silentLeader);
      const wasOnlySlow = reason === "silent" && !monitor?.hasUnresponsiveConnection;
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
      reportSuspect: (reason) => void this.#searchForReadyServer(server, reason),
    });
    const http2 = new URL(server).protocol === "https:" ? new Http2Connections(options, monitor) : undefined;
    const connections = { http1: http1Transport(options), http2, monitor };
    this.#connectionsByServer.set(server, connections);
    return connections;
  }
}
