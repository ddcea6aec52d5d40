import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import type { AdmitSocket } from "../../lib/host/node/index.ts";
import { resetSocket } from "../../lib/host/node/index.ts";

export const HOST = "127.0.0.1";
const CONNECTIONS_MAX = 4_096;

interface RelayOptions {
  readonly serverPort: number;
  /**
   * Checks the OS user of a connecting client, and returns the reason for rejecting it, or undefined to accept it. The server cannot
   * do this check, because it sees only the relay as its client.
   */
  readonly findRejectionReason: AdmitSocket | undefined;
  /** Called when a client connects or sends data. */
  readonly onActivity: (relay: Relay) => void;
}

/**
 * A TCP proxy on a loopback port between a client and a test cluster. It simulates failures of a machine or a network
 * by refusing, resetting, holding or silencing connections. For that it takes its pipes apart again, so it cannot use `joinSockets`.
 */
export class Relay {
  port = 0;
  readonly #options: RelayOptions;
  readonly #listener = createServer({ noDelay: true });
  readonly #clients = new Set<Socket>();
  /**
   * Maps each client to its connection to the server, which is undefined until the client has been accepted. A client that is silenced
   * or reset is removed.
   */
  readonly #upstreams = new Map<Socket, Socket | undefined>();
  #portReservation: readonly Socket[] = [];
  /** The number of `refuseConnections` calls that are still in effect. */
  #refusals = 0;
  /** While traffic is held, this resolves when it may flow again. */
  #released: Promise<void> | undefined;
  #listenError: Error | undefined;

  private constructor(options: RelayOptions) {
    this.#options = options;
  }

  static async open(options: RelayOptions): Promise<Relay> {
    const relay = new Relay(options);
    const listener = relay.#listener;
    listener.maxConnections = CONNECTIONS_MAX;
    await once(listener.listen(0, HOST), "listening");
    relay.port = (listener.address() as AddressInfo).port;

    // Reserve the port with a connection to the relay itself, so that the OS does not give it away while the relay is not listening.
    const selfConnection = connect(relay.port, HOST);
    const [[accepted]] = await Promise.all([once(listener, "connection"), once(selfConnection, "connect")]).catch((error: unknown) => {
      listener.close();
      throw error;
    });
    relay.#portReservation = [selfConnection, accepted as Socket].map((socket) => socket.on("error", () => {}));

    listener.on("connection", (client) => void relay.#accept(client).catch(() => client.destroy()));
    listener.on("error", (error) => {
      relay.#listenError = error;
    });
    return relay;
  }

  get hasClients(): boolean {
    return this.#upstreams.size > 0;
  }

  resetConnections(clients: readonly Socket[] = [...this.#clients]): void {
    for (const client of clients) {
      this.#closeUpstream(client);
      resetSocket(client);
    }
  }

  /** Refuses new connections until the returned function is called. */
  refuseConnections(): () => void {
    if (this.#refusals === 0) this.#listener.close();
    this.#refusals++;
    return () => {
      this.#refusals--;
      if (this.#refusals === 0) this.#listener.listen(this.port, HOST);
    };
  }

  /** Accepts connections, but forwards nothing until the returned function is called. No data is lost. */
  holdTraffic(): () => void {
    let release = (): void => {};
    this.#released = new Promise((resolve) => (release = resolve));
    for (const [client, server] of this.#upstreams) {
      // `unpipe` resumes a socket that was waiting for "drain" if it has a "data" listener, and its data would be lost.
      client.unpipe().pause();
      server?.unpipe();
    }
    return () => {
      this.#released = undefined;
      release();
      for (const [client, server] of this.#upstreams) server?.pipe(client).pipe(server);
    };
  }

  /** Makes the open connections discard their input and send nothing. The returned function resets them. */
  silenceConnections(): () => void {
    const clients = [...this.#upstreams.keys()];
    for (const client of clients) {
      this.#closeUpstream(client);
      client.resume();
    }
    return () => this.resetConnections(clients);
  }

  /**
   * Stops listening and resets all connections. Throws if the listener failed at any time, because the clients then suffered an outage
   * that the test did not ask for.
   */
  close(): void {
    this.refuseConnections();
    this.resetConnections();
    for (const socket of this.#portReservation) socket.destroy();
    if (this.#listenError !== undefined) throw new Error(`port ${this.port} could not listen: ${this.#listenError.message}`);
  }

  async #accept(client: Socket): Promise<void> {
    const { serverPort, findRejectionReason, onActivity } = this.#options;
    this.#clients.add(client);
    this.#upstreams.set(client, undefined);
    client.on("error", () => client.destroy());
    client.on("close", () => {
      this.#closeUpstream(client);
      this.#clients.delete(client);
    });

    const rejectionReason = await findRejectionReason?.(client);
    if (rejectionReason !== undefined) return this.resetConnections([client]);
    while (this.#released !== undefined) await this.#released;
    onActivity(this);
    // The callback may have injected a fault that silenced or reset this client.
    if (!this.#upstreams.has(client)) return;

    const server = connect({ port: serverPort, host: HOST, noDelay: true });
    this.#upstreams.set(client, server);
    server.on("error", () => {
      if (this.#upstreams.has(client)) this.resetConnections([client]);
    });
    client.pipe(server).pipe(client);
    client.on("data", () => {
      if (this.#upstreams.has(client)) onActivity(this);
    });
  }

  #closeUpstream(client: Socket): void {
    const server = this.#upstreams.get(client);
    this.#upstreams.delete(client);
    client.unpipe();
    server?.unpipe().destroy();
  }
}
