import type { Socket } from "node:net";
import type { HttpClientSession } from "../../lib/wire/http/index.ts";
import {
  CONNECTION_CHECK_MS,
  PING_AFTER_CHECKS,
  RESPONSE_CHECK_MS,
  SILENT_AFTER_CHECKS,
  SLOW_CONNECTION_MS,
  UPLOAD_BYTES_PER_CHECK,
} from "./limits.ts";
import { MASTER_HEADER } from "./readiness.ts";
import type { ApiServers, SuspicionReason } from "./servers.ts";
import { TransportError, type TransportResponse } from "./transport.ts";

// The client knows the addresses of several API servers, one on each control plane machine ("master"). If the current server seems
// to be unavailable, the client searches for a ready server and fails over to it. This file detects when that search is needed.
//
// A timer checks each busy HTTP/2 connection to the server. If a connection stops receiving data:
// 1. After `PING_AFTER_CHECKS` checks, the monitor sends a PING, because a healthy watch may also be quiet.
// 2. After `SILENT_AFTER_CHECKS` checks, the connection counts as unresponsive, and the monitor starts a search.
// 3. The connection stays open until the search has chosen a server. If that is the same server, only the connections that are still
//    unresponsive are closed. If it is another server, all connections are closed.
//
// While a response is awaited, quicker checks may start a search earlier. A short silence alone closes nothing, because the server may be busy, and the
// outcome of its writes would become unknown. It is enough only if the search finds that the connection leads to a replaced leader.

const PING_PAYLOAD = Buffer.from("trimast!");

export interface ConnectionMonitorOptions {
  readonly server: string;
  /** Tells the monitor which server a search has chosen. That may be the same server again. */
  readonly servers: Pick<ApiServers, "onChosen">;
  /** Starts a search for a ready server. */
  readonly reportSuspect: (reason: SuspicionReason) => void;
}

interface ConnectionState {
  /** Undefined during the handshake. */
  session: HttpClientSession | undefined;
  /** The socket's byte counters at the last check that found new incoming data. */
  bytesRead: number;
  bytesWrittenAtLastRead: number;
  /** Checks are counted instead of elapsed time, so that a pause of this process is not blamed on the server. */
  checksWithoutData: number;
  isUnresponsive: boolean;
  /** The socket's count of received bytes at the last quick check, and the number of such checks since it changed. */
  quick: { readonly bytesRead: number; checks: number };
  /** A search was needless, so the link or the server is slow, and the quick checks pause until this time. */
  slowUntilMs: number;
  /** True if the connection accepts no new streams, as after GOAWAY. */
  isDraining: boolean;
}

function markResponsive(state: ConnectionState): void {
  state.checksWithoutData = 0;
  state.isUnresponsive = false;
}

const isStillUnresponsive = (socket: Socket, { isUnresponsive, bytesRead }: ConnectionState): boolean =>
  isUnresponsive && socket.bytesRead === bytesRead;

/** The first quick check without data sends a PING. */
const OVERDUE_AFTER_CHECKS = 2;

/** Monitors the client's connections to one API server. */
export class ConnectionMonitor {
  readonly #options: ConnectionMonitorOptions;
  readonly #connections = new Map<Socket, ConnectionState>();
  #running: { readonly timer: NodeJS.Timeout; readonly observer: { stop(): void } } | undefined;
  /** The name of the master behind each connection that has had a response. It is undefined if the server gave none. */
  readonly #masters = new WeakMap<HttpClientSession, string | undefined>();
  #quickTimer: NodeJS.Timeout | undefined;
  #awaitedResponses = 0;
  /** The number of connections that this monitor has closed. */
  closedCount = 0;

  constructor(options: ConnectionMonitorOptions) {
    this.#options = options;
  }

  get hasUnresponsiveConnection(): boolean {
    return [...this.#connections].some(([socket, state]) => isStillUnresponsive(socket, state));
  }

  add(socket: Socket): void {
    this.#connections.set(socket, {
      session: undefined,
      bytesRead: 0,
      bytesWrittenAtLastRead: 0,
      checksWithoutData: 0,
      isUnresponsive: false,
      quick: { bytesRead: 0, checks: 0 },
      slowUntilMs: 0,
      isDraining: false,
    });
    socket.once("close", () => this.#connections.delete(socket));
    this.#ensureRunning();
  }

  onConnected(socket: Socket, session: HttpClientSession): void {
    const state = this.#connections.get(socket);
    if (state === undefined) return;
    state.session = session;
    markResponsive(state);
  }

  /** Called when the client closes its own connections, so that this is not blamed on the server. */
  onClientClosing(): void {
    for (const state of this.#connections.values()) state.isDraining = true;
  }

  /** Returns the headers that a request on this connection needs, so that its response names the master. */
  headersFor(session: HttpClientSession): readonly (readonly [string, string])[] {
    return this.#masters.has(session) ? [] : [[MASTER_HEADER, "?"]];
  }

  /** Checks the connections quickly until the response of a request has begun. */
  async awaitResponse(
    session: HttpClientSession,
    response: Promise<TransportResponse | "refused">,
  ): Promise<TransportResponse | "refused"> {
    this.#ensureRunning();
    this.#awaitedResponses++;
    this.#quickTimer ??= setTimeout(() => this.#checkQuickly(), RESPONSE_CHECK_MS).unref();
    try {
      const begun = await response;
      if (begun !== "refused" && !this.#masters.has(session)) this.#masters.set(session, begun.header(MASTER_HEADER));
      return begun;
    } finally {
      this.#awaitedResponses--;
    }
  }

  /** Marks the overdue connections to a replaced leader as unresponsive, so that they are closed when a server is chosen. */
  giveUpOverdueConnections(silentLeader: string | undefined): void {
    if (silentLeader === undefined) return;
    for (const [socket, state] of this.#connections) {
      const isOverdue = state.quick.checks >= OVERDUE_AFTER_CHECKS && socket.bytesRead === state.quick.bytesRead;
      if (!isOverdue || this.#masterOf(state) !== silentLeader) continue;
      state.bytesRead = socket.bytesRead;
      state.isUnresponsive = true;
    }
  }

  #masterOf({ session }: ConnectionState): string | undefined {
    return session && this.#masters.get(session);
  }

  #checkQuickly(): void {
    const isWaiting = this.#awaitedResponses > 0;
    this.#quickTimer = isWaiting ? this.#quickTimer?.refresh() : undefined;
    const nowMs = performance.now();
    for (const [socket, state] of this.#connections) {
      if (this.#masterOf(state) === undefined || nowMs < state.slowUntilMs) continue;
      const hasReceivedData = socket.bytesRead !== state.quick.bytesRead;
      if (!isWaiting || state.session?.connection.streamCount === 0 || hasReceivedData) {
        // Only late data shows that the connection is slow. A caller that gives up may have waited at a frozen master.
        if (hasReceivedData && state.quick.checks >= OVERDUE_AFTER_CHECKS) state.slowUntilMs = nowMs + SLOW_CONNECTION_MS;
        state.quick = { bytesRead: socket.bytesRead, checks: 0 };
        continue;
      }
      state.quick.checks++;
      if (state.quick.checks < OVERDUE_AFTER_CHECKS) state.session?.connection.ping(PING_PAYLOAD);
      if (state.quick.checks === OVERDUE_AFTER_CHECKS) this.#options.reportSuspect("silent");
    }
  }

  #ensureRunning(): void {
    this.#running ??= {
      timer: setInterval(() => this.#checkAll(), CONNECTION_CHECK_MS).unref(),
      observer: this.#options.servers.onChosen((chosen, silentLeader) => {
        // Another client of this process may have started the search.
        this.giveUpOverdueConnections(silentLeader);
        this.#closeAbandonedConnections(chosen);
      }),
    };
  }

  #checkAll(): void {
    let isBusy = false;
    for (const [socket, state] of this.#connections) {
      const isIdle = state.session?.connection.streamCount === 0;
      if (isIdle) markResponsive(state);
      else {
        isBusy = true;
        this.#checkForDraining(state);
        this.#checkForSilence(socket, state);
      }
    }
    if (!isBusy) this.#stopRunning();
  }

  #stopRunning(): void {
    clearInterval(this.#running?.timer);
    this.#running?.observer.stop();
    this.#running = undefined;
  }

  /** A server that stops accepting new streams may be shutting down. */
  #checkForDraining(state: ConnectionState): void {
    const refusesNewStreams = state.session?.connection.canOpen === false;
    if (!refusesNewStreams || state.isDraining) return;
    state.isDraining = true;
    this.#options.reportSuspect("leaving");
  }

  #checkForSilence(socket: Socket, state: ConnectionState): void {
    const hasReceivedData = socket.bytesRead !== state.bytesRead;
    if (hasReceivedData) {
      state.bytesRead = socket.bytesRead;
      state.bytesWrittenAtLastRead = socket.bytesWritten;
      markResponsive(state);
      return;
    }

    state.checksWithoutData++;
    if (state.checksWithoutData === PING_AFTER_CHECKS) state.session?.connection.ping(PING_PAYLOAD);
    state.isUnresponsive = state.checksWithoutData >= checksUntilUnresponsive(socket, state);
    if (state.isUnresponsive) this.#options.reportSuspect("silent");
  }

  #closeAbandonedConnections(chosen: string): void {
    for (const [socket, state] of this.#connections) {
      if (chosen === this.#options.server && !isStillUnresponsive(socket, state)) continue;
      this.closedCount++;
      // This fails the connection's open streams.
      state.session?.connection.lost("another master is ready");
      socket.destroy(new TransportError("ETIMEDOUT", "the connection was abandoned because another master is ready"));
    }
  }
}

function checksUntilUnresponsive(socket: Socket, state: ConnectionState): number {
  // No PING can be sent during the handshake, so there is no reply to wait for.
  if (state.session === undefined) return PING_AFTER_CHECKS;
  // The PING queues behind the data that was sent before it, so allow extra time for a large upload.
  const uploadChecks = Math.floor((socket.bytesWritten - state.bytesWrittenAtLastRead) / UPLOAD_BYTES_PER_CHECK);
  return SILENT_AFTER_CHECKS + uploadChecks;
}
