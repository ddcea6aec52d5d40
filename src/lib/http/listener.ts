import type { Socket } from "node:net";
import tls, { type TLSSocket } from "node:tls";
import { trustWholeBundle } from "../base/index.ts";
import { type Clock, descriptorOf, openAllOrNone, setAccepting } from "../host/index.ts";
import {
  acceptBacklog,
  FIRST_REQUEST_MS_MAX,
  getMemoryBudget,
  Http2Sockets,
  OpenSockets,
  serveHttp1,
  trackHttp1Memory,
} from "../wire/socket/index.ts";
import { type ListenAt, type TakenAddress, withAddress } from "./address.ts";
import { ClientCaVerifier } from "./authorities.ts";
import { http1Server } from "./http1.ts";
import { http2Session } from "./http2.ts";
import { ConnectionDrainer } from "./leaving.ts";
import type { BodyErrors, Handle, ListenerLimits } from "./types.ts";

export interface ListenerOptions {
  /** PEMs, and the CA that client certificates must come from. */
  readonly tls: ListenerTls;
  readonly handle: Handle;
  readonly limits: ListenerLimits;
  readonly errors: BodyErrors;
  readonly clock: Pick<Clock, "monotonicMs" | "wallMs">;
}
export interface ListenerTls {
  readonly key: string;
  readonly cert: string;
  readonly ca: string | readonly string[];
  /** If absent, Node's defaults apply. `ciphers` uses OpenSSL's syntax. */
  readonly protocol?: { readonly minVersion?: "TLSv1.2" | "TLSv1.3"; readonly ciphers?: string };
}
export interface Listener {
  readonly port: number;
  /** Its socket, for processes that inherit it. */
  readonly fd: number | undefined;
  /** Applies to new connections. Existing ones are closed if their certificate comes from a CA that is no longer listed. */
  setTls(tls: ListenerTls): void;
  readonly leaving: Pick<ConnectionDrainer, "sendAway" | "isLasting">;
  /** Pauses or resumes accepting on an inherited socket. Returns false if that had no effect. */
  setAccepting(isAccepting: boolean): boolean;
  /** Accepts the connections that are waiting. Call `drain` as soon as this resolves, so that it resets none. */
  acceptBacklog(): Promise<void>;
  /** Accepts no more connections, and resolves when the open ones have finished their requests and closed. It has no time limit. */
  drain(): Promise<void>;
  close(): Promise<void>;
}

/** HTTPS for HTTP/2 and HTTP/1.1 on one or more sockets, one of them perhaps inherited and shared with other masters. */
export async function listen(options: ListenerOptions, at: readonly ListenAt[]): Promise<readonly Listener[]> {
  return openAllOrNone(at.map((one) => withAddress(one, async (taken) => listenOne(options, taken))));
}

function listenOne(options: ListenerOptions, at: TakenAddress): Promise<Listener> {
  const { clock, limits } = options;
  const keepAlive = { intervalMs: limits.silenceMs, timeoutMs: limits.pingMs };
  const http2 = new Http2Sockets({ nowMs: () => clock.monotonicMs(), keepAlive, bytesMax: limits.connectionsBytesMax });
  const http1 = http1Server(options);
  const leaving = new ConnectionDrainer();
  leaving.trackHttp1(http1);
  const sockets = new OpenSockets(limits.connectionsMax);
  const authorities = new ClientCaVerifier(options.tls.ca);
  const server = tls.createServer({
    ...contextOf(options.tls),
    ALPNProtocols: ["h2", "http/1.1"],
    requestCert: true,
    // A client without a certificate, or with one of another authority, is handled by authentication, not by TLS.
    rejectUnauthorized: false,
    handshakeTimeout: limits.handshakeMs,
    noDelay: true,
    // HTTP/1.1 has no PING to detect a vanished machine, so use TCP keep-alive, whose probes follow each second from then on.
    keepAlive: true,
    keepAliveInitialDelay: limits.silenceMs,
  });
  trustWholeBundle(server);
  server.on("connection", (socket: Socket) => sockets.admit(socket, descriptorOf(socket)));
  server.on("secureConnection", (socket: TLSSocket) => {
    socket.on("error", () => socket.destroy());
    authorities.verifyConnection(socket);
    if (socket.alpnProtocol === "h2") return http2.take(socket, http2Session({ ...options, socket, leaving }));
    trackHttp1Memory(socket, getMemoryBudget(limits.connectionsBytesMax));
    serveHttp1(http1, socket);
  });
  // Node reports a handshake timeout but leaves the socket open; destroy it.
  server.on("tlsClientError", (_error, socket) => socket.destroy());
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(at, () => {
      server.off("error", reject);
      server.on("error", () => {});
      const address = server.address();
      const port = typeof address === "object" && address ? address.port : 0;
      const close = async (): Promise<void> => {
        const closed = new Promise<void>((done) => server.close(() => done()));
        http2.close();
        http1.close();
        for (const socket of sockets) socket.destroy();
        await closed;
      };
      const drain = (): Promise<void> => drainConnections(server, { leaving, http2, sockets });
      const setTls = (tls: ListenerTls): void => {
        server.setSecureContext(contextOf(tls));
        trustWholeBundle(server);
        authorities.setTrustedCas(tls.ca);
      };
      const accepting = { setAccepting: (is: boolean) => setAccepting(server, is), acceptBacklog: () => acceptBacklog(server) };
      resolve({ port, fd: descriptorOf(server), setTls, leaving, ...accepting, drain, close });
    });
  });
}

/** A watch over a WebSocket is ended by its handler, and must be able to send its last frames. */
const LAST_FRAMES_MS_MAX = 200;

interface Connections {
  readonly leaving: ConnectionDrainer;
  readonly http2: Http2Sockets;
  readonly sockets: OpenSockets;
}

async function drainConnections(server: tls.Server, { leaving, http2, sockets }: Connections): Promise<void> {
  const closed = new Promise<void>((done) => server.close(() => done()));
  leaving.isLasting = true;
  leaving.sendAway();
  // Go's client fails a request if its new connection is closed before that request, so unused connections go last.
  const closeUnused = (): void => {
    http2.sendAway();
    leaving.cutUpgraded();
    for (const socket of sockets) if (socket.bytesRead === 0) socket.destroy();
  };
  const timers = [setTimeout(() => leaving.cutUpgraded(), LAST_FRAMES_MS_MAX), setTimeout(closeUnused, FIRST_REQUEST_MS_MAX)];
  await closed;
  for (const timer of timers) clearTimeout(timer);
}

/** Node wants an array that it may change. */
const contextOf = ({ key, cert, ca, protocol }: ListenerTls) => ({ ...protocol, key, cert, ca: typeof ca === "string" ? ca : [...ca] });
