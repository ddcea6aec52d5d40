import http, { type IncomingMessage, type ServerResponse } from "node:http";
import http2, { type Http2Server, type IncomingHttpHeaders, type ServerHttp2Session, type ServerHttp2Stream } from "node:http2";
import type { Socket } from "node:net";
import tls, { type TLSSocket } from "node:tls";
import type { Clock } from "../../../lib/host/index.ts";
import { selfSigned } from "../../../lib/pki/index.ts";
import { declineUpgradesWithBody, hasUnanswered, serveHttp1 } from "../../../lib/wire/socket/index.ts";
import { type Listener, type NodeNetwork, OpenSockets } from "../../network/index.ts";
import { type ReadTarget, readTarget } from "../routes/index.ts";
import { Backends } from "./backends.ts";
import { BAD_REQUEST, type Exchanges, exchange, refuse, UNAVAILABLE } from "./exchange.ts";
import { Reply1, received1, targetOf } from "./http1.ts";
import { Reply2, received2, targetOf2 } from "./http2.ts";
import {
  CONNECTIONS_MAX,
  FIRST_BYTES_MS,
  HEADER_BYTES_MAX,
  IDLE_MS,
  KEEP_ALIVE_MS,
  REQUEST_MS_MAX,
  REQUESTS_MAX,
  SESSION_MEMORY_MB,
  STREAMS_MAX,
  WINDOW_BYTES,
} from "./limits.ts";
import type { Directions, Received, Reply } from "./messages.ts";
import { isHttp2, peek } from "./protocol.ts";
import { QuickConnection, type QuickOptions } from "./quick-connection.ts";
import { QuickRequest } from "./quick-request.ts";
import { readServerName } from "./server-name.ts";
import { asOrdinary, offersHttp2, upgrade } from "./upgrade.ts";

export interface HttpFrontOptions {
  readonly clock: Clock;
  /** In which backends are reached. */
  readonly network: NodeNetwork;
}
/** What is served at one port. */
export interface Entrance {
  readonly isSecure: boolean;
  direct(request: Received): Directions;
  /** undefined: the host has no certificate, and gets a self-signed one. The same object as long as it is the same certificate. */
  certificate(host: string): ServerCertificate | undefined;
}
/** PEMs. */
export interface ServerCertificate {
  readonly cert: string;
  readonly key: string;
}
type Accept = (socket: Socket) => void;

/** Receives requests over HTTP/1.1 and HTTP/2, and hands each on to its backend. */
export class HttpFront {
  readonly #clock: Clock;
  readonly #backends: Backends;
  readonly #sockets = new OpenSockets(CONNECTIONS_MAX);
  readonly #closing = new Set<() => void>();
  readonly #own = ownCertificate();
  #requests = 0;
  #isClosed = false;

  constructor(options: HttpFrontOptions) {
    this.#clock = options.clock;
    this.#backends = new Backends(options);
  }
  /** Also closes ports that are just being opened. */
  close(): void {
    this.#isClosed = true;
    for (const close of this.#closing) close();
    this.#sockets.close();
    this.#backends.close();
  }
  /** Closes the connections to backends at these addresses, after their running requests. */
  retire(addresses: ReadonlySet<string>): void {
    this.#backends.retire(addresses);
  }

  /** Serves what `listen` accepts. Closing the listener ends no connection. */
  async open(entrance: Entrance, listen: (accept: Accept) => Promise<Listener>): Promise<Listener> {
    const servers = this.#serversOf(entrance);
    const accept = entrance.isSecure ? this.#secure(entrance, servers) : this.#plain(servers);
    const listener = await listen((socket) => {
      if (!this.#sockets.add(socket)) return;
      socket.setKeepAlive(true, KEEP_ALIVE_MS);
      socket.setNoDelay(true);
      accept(socket);
    });
    const close = (): void => {
      this.#closing.delete(close);
      listener.close();
      servers.close();
    };
    this.#closing.add(close);
    if (this.#isClosed) close();
    return { port: listener.port, close };
  }

  #plain({ http1, http2 }: Servers): Accept {
    return (socket) =>
      peek(this.#clock, socket, isHttp2, (speaksHttp2) => {
        if (speaksHttp2) serveHttp2(http2, socket);
        else http1(socket);
      });
  }
  /**
   * A TLS server for each certificate. With `SNICallback` the default certificate would stay beside that of the host, and clients would get the one
   * whose kind of key they like better.
   */
  #secure({ certificate }: Entrance, servers: Servers): Accept {
    const own = tlsServer(this.#own, servers);
    const byCertificate = new WeakMap<ServerCertificate, tls.Server>();
    return (socket) =>
      peek(this.#clock, socket, readServerName, (name) => {
        const shown = name === undefined ? undefined : certificate(name.toLowerCase());
        const server = shown === undefined ? own : (byCertificate.get(shown) ?? tlsServer(shown, servers));
        if (shown !== undefined) byCertificate.set(shown, server);
        // TLS has no half of a connection: it would wait for a handshake that was given up.
        socket.allowHalfOpen = false;
        server.emit("connection", socket);
      });
  }

  #serversOf({ direct }: Entrance): Servers {
    const exchanges = { clock: this.#clock, backends: this.#backends, direct };
    const http1 = http.createServer({ requestTimeout: REQUEST_MS_MAX, maxHeaderSize: HEADER_BYTES_MAX });
    // Node.js only enforces its time limit for headers after it listens; these servers get their sockets from other listeners.
    http1.emit("listening");
    http1.on("request", (request, response) => this.#serve1(exchanges, request, response));
    const other = (socket: Socket): void => serveHttp1(http1, socket);
    declineUpgradesWithBody(http1, offersHttp2);
    http1.on("upgrade", (request: IncomingMessage, socket: Socket, head) => {
      if (hasUnanswered(request, socket)) socket.destroy();
      else if (!asOrdinary(http1, { request, socket, head })) {
        try {
          upgrade(exchanges, { request, socket, head });
        } catch {
          socket.destroy();
        }
      }
    });
    const request: QuickOptions["request"] = (head, from, reply) =>
      this.#take(
        exchanges,
        readTarget(head.host === undefined ? [] : [head.host], head.path),
        reply,
        (target) => new QuickRequest(head, from, target),
      );
    return {
      http1: (socket) => void new QuickConnection(socket, { clock: this.#clock, request, other }),
      http2: this.#http2(exchanges),
      close: () => http1.close(),
    };
  }
  #http2(exchanges: Exchanges): Http2Server {
    const settings = { maxConcurrentStreams: STREAMS_MAX, initialWindowSize: WINDOW_BYTES, maxHeaderListSize: HEADER_BYTES_MAX };
    const server = http2.createServer({ settings, maxSessionMemory: SESSION_MEMORY_MB });
    server.on("session", (session: ServerHttp2Session) => {
      session.setLocalWindowSize(WINDOW_BYTES);
      let streams = 0;
      // Node.js stops reading after an error of the protocol, and would wait for the client's end forever.
      const idle = () => this.#clock.after(IDLE_MS, () => session.destroy());
      let timer = idle();
      session.on("stream", (stream) => {
        streams++;
        timer.cancel();
        stream.once("close", () => {
          if (--streams === 0 && !session.closed) timer = idle();
        });
      });
      session.on("error", () => session.destroy());
      session.once("close", () => timer.cancel());
    });
    server.on("sessionError", () => {});
    server.on("stream", (stream: ServerHttp2Stream, headers) => this.#serve2(exchanges, stream, headers));
    return server;
  }

  #serve1(exchanges: Exchanges, request: IncomingMessage, response: ServerResponse): void {
    this.#take(exchanges, targetOf(request), new Reply1(response), (target) => received1(request, target));
  }
  #serve2(exchanges: Exchanges, stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
    // Its end is told by `close` too.
    stream.on("error", () => {});
    // A client may cancel its request in the same packet.
    if (stream.destroyed || stream.closed) return;
    if (headers.expect === "100-continue") stream.additionalHeaders({ ":status": 100 });
    this.#take(exchanges, targetOf2(headers), new Reply2(stream), (target) => received2(stream, headers, target));
  }
  #take(exchanges: Exchanges, read: ReadTarget, reply: Reply, receive: (target: Received["target"]) => Received): void {
    if (read.kind === "refused") return refuse(reply, BAD_REQUEST, `${read.whyNot}\n`);
    if (this.#requests >= REQUESTS_MAX) return refuse(reply, UNAVAILABLE, "too many requests wait for their answers\n");
    this.#requests++;
    reply.onClose(() => this.#requests--);
    // A route may ask for headers that HTTP cannot say.
    exchange(exchanges, receive(read.target), reply).catch(() => reply.abort());
  }
}
interface Servers {
  readonly http1: Accept;
  readonly http2: Http2Server;
  close(): void;
}
function ownCertificate(): ServerCertificate {
  const { certPem: cert, keyPem: key } = selfSigned({ commonName: "trimast ingress", usages: ["server"] });
  return { cert, key };
}
function tlsServer({ cert, key }: ServerCertificate, { http1, http2 }: Servers): tls.Server {
  const server = tls.createServer({ cert, key, ALPNProtocols: ["h2", "http/1.1"], handshakeTimeout: FIRST_BYTES_MS });
  server.on("tlsClientError", (_error, socket) => socket.destroy());
  server.on("secureConnection", (socket: TLSSocket) => {
    socket.on("error", () => socket.destroy());
    if (socket.alpnProtocol === "h2") serveHttp2(http2, socket);
    else http1(socket);
  });
  return server;
}
function serveHttp2(server: Http2Server, socket: Socket): void {
  // HTTP/1.1 minds its own ends.
  socket.allowHalfOpen = false;
  server.emit("connection", socket);
}
