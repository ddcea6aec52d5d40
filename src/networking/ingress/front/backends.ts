import http, { type ClientRequest } from "node:http";
import type { Socket } from "node:net";
import tls from "node:tls";
import type { Clock } from "../../../lib/host/index.ts";
import { asNewConnection } from "../../../lib/wire/socket/index.ts";
import type { AddressAndPort, NodeNetwork } from "../../network/index.ts";
import { BackendConnections } from "./backend-connections.ts";
import { CONNECT_TIMES, HEADER_BYTES_MAX, KEEP_ALIVE_MS } from "./limits.ts";
import type { Backend, Outgoing, Sent, SentHandlers } from "./messages.ts";
import { sendOver1 } from "./send-over1.ts";
import { sendOver2 } from "./send-over2.ts";
import { Sessions } from "./sessions.ts";

export interface BackendsOptions {
  readonly clock: Clock;
  /** In which backends are reached. */
  readonly network: NodeNetwork;
}

/** Connections to backends, which requests share. */
export class Backends {
  readonly #network: NodeNetwork;
  readonly #clock: Clock;
  readonly #connections = new Map<string, BackendConnections>();
  readonly #sessions: Sessions;

  constructor({ clock, network }: BackendsOptions) {
    this.#network = network;
    this.#clock = clock;
    this.#sessions = new Sessions(clock, (backend) => this.#connect(backend));
  }
  close(): void {
    for (const connections of this.#connections.values()) connections.close();
    this.#sessions.close();
  }

  /** Closes the connections to these addresses as soon as their requests have ended. Another pod may get such an address next. */
  retire(addresses: ReadonlySet<string>): void {
    for (const connections of this.#connections.values()) if (addresses.has(connections.address)) connections.retire();
    this.#sessions.retire(addresses);
  }

  /** Rejects if no connection can be made; throws if the backend's protocol cannot say this. */
  send(to: Backend, outgoing: Outgoing, handlers: SentHandlers): Sent | Promise<Sent> {
    if (to.isHttp2) return tryEndpoints(to, (one) => this.#sessions.use(one, (session) => sendOver2(session, one, outgoing, handlers)));
    const take = (first: Backend) => tryEndpoints(first, (one) => this.#connectionsTo(one).take());
    const source = {
      takeIdle: () => this.#connectionsTo(to).takeIdle(),
      take: () => take(to),
      takeAgain: async () => take(reselect(to, [])),
    };
    return sendOver1(source, outgoing, handlers);
  }
  /** A request to change the protocol: its connection is its own. Throws as `send` does. */
  upgrade(to: Backend, { method, authority, path, headers }: Outgoing): ClientRequest {
    const createConnection: http.ClientRequestArgs["createConnection"] = (_options, done) => {
      tryEndpoints(to, (one) => this.#connect(one)).then(
        (socket) => done(null, asNewConnection(socket)),
        (error: Error) => done(error, undefined as never),
      );
      return undefined;
    };
    const own = { ...headers, host: authority };
    const options = { createConnection, method, path, headers: own, setHost: false, maxHeaderSize: HEADER_BYTES_MAX };
    // Simple servers end their lines without a carriage return. What clients get is written anew.
    return http.request({ ...options, insecureHTTPParser: true });
  }

  #connectionsTo(to: Backend): BackendConnections {
    const key = `${to.isSecure ? "s" : ""}${to.address} ${to.port}`;
    const existing = this.#connections.get(key);
    if (existing !== undefined) return existing;
    // Endpoints come and go, so their empty pools must not pile up.
    for (const [old, connections] of this.#connections) if (connections.isEmpty) this.#connections.delete(old);
    // The pool outlives this request, so it must not keep `reselect`, which refers to the request.
    const { address, port, isSecure } = to;
    const endpoint = { address, port, isSecure, isHttp2: false };
    const connections = new BackendConnections({ clock: this.#clock, address, connect: () => this.#connect(endpoint) });
    this.#connections.set(key, connections);
    return connections;
  }
  async #connect(to: Backend): Promise<Socket> {
    const socket = await this.#network.connect(to);
    socket.allowHalfOpen = false;
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
    socket.setNoDelay(true);
    return to.isSecure ? secured(socket, to.isHttp2 ? "h2" : "http/1.1") : socket;
  }
}

/** Tries other endpoints of the Service if `connect` fails. That is safe for every request, since nothing has been sent yet. */
async function tryEndpoints<T>(first: Backend, connect: (to: Backend) => Promise<T>): Promise<T> {
  const failed: AddressAndPort[] = [];
  for (let to = first; ; to = reselect(to, failed)) {
    try {
      return await connect(to);
    } catch (error) {
      if (failed.push(to) === CONNECT_TIMES) throw error;
    }
  }
}
/** Chooses another endpoint but keeps the protocol, because the request has already been prepared for it. */
function reselect(to: Backend, failed: readonly AddressAndPort[]): Backend {
  if (to.reselect === undefined) return to;
  const next = to.reselect(failed);
  if (next === undefined) throw new Error("it has no ready endpoint left");
  return { ...to, address: next.address, port: next.port };
}

/** Certificates of pods name no authority that is known here: what they are good for is encryption. */
function secured(socket: Socket, protocol: string): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const secure = tls.connect({ socket, rejectUnauthorized: false, ALPNProtocols: [protocol] }, () => resolve(secure));
    secure.on("error", reject);
    socket.on("error", (error) => secure.destroy(error));
  });
}
