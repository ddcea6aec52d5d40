import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import type { AdmitSocket } from "../../lib/host/node/index.js";

export const HOST = "127.0.0.1";
const CONNECTIONS_MAX = 4_096;

interface RelayOptions {
  readonly serverPort: number;
  /**
   * Checks the OS user of a connecting client, and returns the reason for rejecting it, or undefined to accept it. The server cannot
   * do this check, because it sees only the relay as its client.
   */
  readonly admit: AdmitSocket | undefined;
  /** Called when a client connects or sends data. */
  readonly onActivity: (relay: Relay) => void;
}

/**
 * A TCP proxy on a loopback port between a client and a test cluster. It simulates failures of a machine or a network
 * by refusing, resetting or silencing connections.
 */
export class Relay {
  port = 0;
  readonly #options: RelayOptions;
  readonly #listener = createServer({ noDelay: true });
  readonly #clients = new Set<Socket>();
  /** Maps each client that is not silenced to its server connection, which exists once the client is admitted. */
  readonly #upstreams = new Map<Socket, Socket | undefined>();
  /** Both ends of a connection to the relay itself. They keep the OS from giving the port to another server while the relay is not listening. */
  #placeholder: readonly Socket[] = [];
  /** The number of `refuse` calls that are still in effect. */
  #refusals = 0;
  #failure: Error | undefined;

  private constructor(options: RelayOptions) {
    this.#options = options;
  }
  static async open(options: RelayOptions): Promise<Relay> {
    const relay = new Relay(options);
    const listener = relay.#listener;
    listener.maxConnections = CONNECTIONS_MAX;
    await once(listener.listen(0, HOST), "listening");
    relay.port = (listener.address() as AddressInfo).port;
    const selfConnection = connect(relay.port, HOST);
    const [[accepted]] = await Promise.all([once(listener, "connection"), once(selfConnection, "connect")]).catch((error: unknown) => {
      listener.close();
      throw error;
    });
    relay.#placeholder = [selfConnection, accepted as Socket].map((socket) => socket.on("error", () => {}));
    listener.on("connection", (client) => void relay.#accept(client).catch(() => client.destroy()));
    listener.on("error", (error) => {
      relay.#failure = error;
    });
    return relay;
  }

  get hasClients(): boolean {
    return this.#upstreams.size > 0;
  }
  reset(clients: readonly Socket[] = [...this.#clients]): void {
    for (const client of clients) {
      this.#detach(client);
      // A socket that is shutting down cannot be reset.
      if (client.writableEnded || client.destroyed) client.destroy();
      else client.resetAndDestroy();
    }
  }
  /** Refuses new connections until the returned function is called. */
  refuse(): () => void {
    if (this.#refusals === 0) this.#listener.close();
    this.#refusals++;
    return () => {
      this.#refusals--;
      if (this.#refusals === 0) this.#listener.listen(this.port, HOST);
    };
  }
  /** Makes the open connections discard their input and send nothing. The returned function resets them. */
  silence(): () => void {
    const clients = [...this.#upstreams.keys()];
    for (const client of clients) {
      this.#detach(client);
      client.resume();
    }
    return () => this.reset(clients);
  }
  /**
   * Stops listening and resets all connections. Throws if the listener failed at any time, because the clients then suffered an outage
   * that the test did not ask for.
   */
  close(): void {
    this.refuse();
    this.reset();
    for (const socket of this.#placeholder) socket.destroy();
    if (this.#failure !== undefined) throw new Error(`port ${this.port} could not listen: ${this.#failure.message}`);
  }

  async #accept(client: Socket): Promise<void> {
    const { serverPort, admit, onActivity } = this.#options;
    this.#clients.add(client);
    this.#upstreams.set(client, undefined);
    client.on("error", () => client.destroy());
    client.on("close", () => {
      this.#detach(client);
      this.#clients.delete(client);
    });
    const rejection = await admit?.(client);
    if (rejection !== undefined) return this.reset([client]);
    onActivity(this);
    if (!this.#upstreams.has(client)) return;
    const server = connect({ port: serverPort, host: HOST, noDelay: true });
    this.#upstreams.set(client, server);
    server.on("error", () => {
      if (this.#upstreams.has(client)) this.reset([client]);
    });
    client.pipe(server).pipe(client);
    client.on("data", () => {
      if (this.#upstreams.has(client)) onActivity(this);
    });
  }
  #detach(client: Socket): void {
    const server = this.#upstreams.get(client);
    this.#upstreams.delete(client);
    client.unpipe();
    server?.unpipe().destroy();
  }
}
