import type { Socket } from "node:net";
import type { HttpClientSession } from "../../lib/wire/http/index.js";
import { CONNECTION_CHECK_MS, PING_AFTER_CHECKS, SILENT_AFTER_CHECKS, UPLOAD_BYTES_PER_CHECK } from "./limits.js";
import type { ApiServers, SuspicionReason } from "./servers.js";
import { TransportError } from "./transport.js";

// The client knows the addresses of several API servers, one on each control plane machine ("master"). If the current server seems
// to be unavailable, the client searches for a ready server and fails over to it. This file detects when that search is needed.

const PING_PAYLOAD = Buffer.from("trimast!");

export interface ConnectionMonitorOptions {
  readonly server: string;
  /** Tells the monitor which server a search has chosen. That may be the same server again. */
  readonly servers: Pick<ApiServers, "onChosen">;
  /** Starts a search for a ready server, because this one is unresponsive ("silent") or accepts no new streams ("leaving"). */
  readonly reportSuspect: (reason: SuspicionReason) => void;
}
interface ConnectionState {
  /** Undefined during the handshake. */
  session: HttpClientSession | undefined;
  bytesRead: number;
  /** The socket's `bytesWritten` when data last arrived. */
  bytesWritten: number;
  /** Checks are counted instead of elapsed time, so that a pause of this process is not blamed on the server. */
  checksWithoutData: number;
  isUnresponsive: boolean;
  /** True if the connection accepts no new streams, as after GOAWAY. */
  isDraining: boolean;
}

const RESPONSIVE: Pick<ConnectionState, "checksWithoutData" | "isUnresponsive"> = { checksWithoutData: 0, isUnresponsive: false };

const isStillUnresponsive = (socket: Socket, { isUnresponsive, bytesRead }: ConnectionState): boolean =>
  isUnresponsive && socket.bytesRead === bytesRead;

/**
 * Detects an unresponsive API server, by checking that its busy HTTP/2 connections receive data and sending a PING if
 * they do not. Once a search has chosen a server, it closes the unresponsive connections, or all of them if the
 * client has switched servers.
 */
export class ConnectionMonitor {
  readonly #options: ConnectionMonitorOptions;
  readonly #connections = new Map<Socket, ConnectionState>();
  #running: { readonly timer: NodeJS.Timeout; readonly observer: { stop(): void } } | undefined;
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
      bytesWritten: 0,
      checksWithoutData: 0,
      isUnresponsive: false,
      isDraining: false,
    });
    socket.once("close", () => this.#connections.delete(socket));
    this.ensureRunning();
  }
  onConnected(socket: Socket, session: HttpClientSession): void {
    const state = this.#connections.get(socket);
    if (state !== undefined) Object.assign(state, { session, ...RESPONSIVE });
  }
  /** Called when the client closes its own connections, so that this is not blamed on the server. */
  onClientClosing(): void {
    for (const state of this.#connections.values()) state.isDraining = true;
  }
  /** Starts the periodic checks if they are not running. It is called whenever a request is sent. */
  ensureRunning(): void {
    this.#running ??= {
      timer: setInterval(() => this.#checkAll(), CONNECTION_CHECK_MS).unref(),
      observer: this.#options.servers.onChosen((chosen) => this.#closeAfterFailover(chosen)),
    };
  }

  #checkAll(): void {
    let isBusy = false;
    for (const [socket, state] of this.#connections) {
      if (state.session?.connection.streamCount === 0) Object.assign(state, { ...RESPONSIVE });
      else {
        isBusy = true;
        this.#checkConnection(socket, state);
      }
    }
    if (isBusy) return;
    clearInterval(this.#running?.timer);
    this.#running?.observer.stop();
    this.#running = undefined;
  }

  #checkConnection(socket: Socket, state: ConnectionState): void {
    const connection = state.session?.connection;
    if (connection?.canOpen === false && !state.isDraining) {
      state.isDraining = true;
      this.#options.reportSuspect("leaving");
    }
    if (socket.bytesRead !== state.bytesRead) {
      Object.assign(state, { bytesRead: socket.bytesRead, bytesWritten: socket.bytesWritten, ...RESPONSIVE });
      return;
    }
    state.checksWithoutData++;
    if (state.checksWithoutData === PING_AFTER_CHECKS) connection?.ping(PING_PAYLOAD);
    // The PING queues behind the data that was sent before it, so allow extra time for a large upload.
    const uploadChecks = Math.floor((socket.bytesWritten - state.bytesWritten) / UPLOAD_BYTES_PER_CHECK);
    state.isUnresponsive = state.checksWithoutData >= (connection === undefined ? PING_AFTER_CHECKS : SILENT_AFTER_CHECKS + uploadChecks);
    if (state.isUnresponsive) this.#options.reportSuspect("silent");
  }

  #closeAfterFailover(chosen: string): void {
    for (const [socket, state] of this.#connections) {
      if (chosen === this.#options.server && !isStillUnresponsive(socket, state)) continue;
      this.closedCount++;
      // `lost` marks the connection as broken, which fails its open streams with this reason.
      state.session?.connection.lost("another master is ready");
      socket.destroy(new TransportError("ETIMEDOUT", "the connection was abandoned because another master is ready"));
    }
  }
}
