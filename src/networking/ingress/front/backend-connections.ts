import type { Socket } from "node:net";
import type { Clock } from "../../../lib/host/index.ts";
import { BackendConnection } from "./backend-connection.ts";
import { BACKEND_CONNECTION_MS, BACKEND_IDLE_SOCKETS_MAX, BACKEND_SOCKETS_MAX } from "./limits.ts";

export interface ConnectionsOptions {
  readonly clock: Clock;
  readonly address: string;
  connect(): Promise<Socket>;
}
interface Waiting {
  resolve(connection: BackendConnection): void;
  reject(why: Error): void;
}

/** Connections to one backend over HTTP/1.1, which requests use one after the other. */
export class BackendConnections {
  readonly #options: ConnectionsOptions;
  readonly #idle: BackendConnection[] = [];
  readonly #all = new Set<BackendConnection>();
  readonly #waiting: Waiting[] = [];
  #opening = 0;
  #retirements = 0;
  #isClosed = false;
  constructor(options: ConnectionsOptions) {
    this.#options = options;
  }
  get address(): string {
    return this.#options.address;
  }
  get isEmpty(): boolean {
    return this.#all.size + this.#opening === 0;
  }
  close(): void {
    this.#isClosed = true;
    for (const { socket } of this.#all) socket.destroy();
  }
  /** Closes the idle connections now, and the others after their current requests. Waiting requests are rejected, and choose another endpoint. */
  retire(): void {
    this.#retirements++;
    for (const { reject } of this.#waiting.splice(0)) reject(new Error("its endpoint is no longer ready"));
    for (const connection of this.#all) connection.endMs = Number.NEGATIVE_INFINITY;
    for (const { socket } of this.#idle.splice(0)) socket.destroy();
  }

  takeIdle(): BackendConnection | undefined {
    const now = this.#options.clock.monotonicMs();
    // The last one that was used is the least likely to be closed by its backend.
    for (let idle = this.#idle.pop(); idle !== undefined; idle = this.#idle.pop()) {
      if (!idle.socket.destroyed && now < idle.idleUntilMs) return idle;
      idle.socket.destroy();
    }
    return undefined;
  }
  /** Rejects if no connection can be made. */
  async take(): Promise<BackendConnection> {
    const idle = this.takeIdle();
    if (idle !== undefined) return idle;
    if (this.#all.size + this.#opening < BACKEND_SOCKETS_MAX) return this.#open();
    return new Promise((resolve, reject) => this.#waiting.push({ resolve, reject }));
  }
  async #open(): Promise<BackendConnection> {
    const { clock, connect } = this.#options;
    this.#opening++;
    try {
      const retirements = this.#retirements;
      const socket = await connect();
      const endMs = retirements === this.#retirements ? clock.monotonicMs() + BACKEND_CONNECTION_MS : Number.NEGATIVE_INFINITY;
      const connection = new BackendConnection(socket, endMs, {
        free: (idleMs) => this.#free(connection, idleMs),
        closed: () => {
          this.#all.delete(connection);
          this.#goOn();
        },
      });
      this.#all.add(connection);
      if (this.#isClosed) socket.destroy();
      return connection;
    } finally {
      this.#opening--;
      if (this.#all.size + this.#opening < BACKEND_SOCKETS_MAX) this.#goOn();
    }
  }
  #free(connection: BackendConnection, idleMs: number | undefined): void {
    const now = this.#options.clock.monotonicMs();
    connection.idleUntilMs = Math.min(connection.endMs, idleMs === undefined ? connection.endMs : now + idleMs);
    if (now >= connection.idleUntilMs) return void connection.socket.destroy();
    const next = this.#waiting.shift();
    if (next !== undefined) next.resolve(connection);
    else if (this.#idle.length < BACKEND_IDLE_SOCKETS_MAX) this.#idle.push(connection);
    else connection.socket.destroy();
  }
  #goOn(): void {
    const next = this.#waiting.shift();
    if (next !== undefined) this.#open().then(next.resolve, next.reject);
  }
}
