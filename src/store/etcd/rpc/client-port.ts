import { createServer as createHttp, type Server as HttpServer, type RequestListener } from "node:http";
import { connect, createServer, type Server, type Socket } from "node:net";
import { addressOf, descriptorOf, type Endpoint } from "../../../lib/host/index.ts";
import {
  acceptBacklog,
  declineUpgradesWithBody,
  FIRST_REQUEST_MS_MAX,
  getMemoryBudget,
  Http1Drainer,
  hasUnanswered,
  OpenSockets,
  reportExceededLimit,
  serveAsOrdinary,
  serveHttp1,
  trackHttp1Memory,
  trackRequestMemory,
} from "../../../lib/wire/socket/index.ts";
import { certificateNames } from "./certificate-names.ts";
import type { TakeUpgrade } from "./gateway-socket.ts";
import type { GrpcServer } from "./grpc-server.ts";
import { CONNECTIONS_MAX, ONLY_MEMBER_NEXT_REQUEST_MS_MAX, SNIFF_TIMEOUT_MS, SNIFFING_MAX, TCP_KEEP_ALIVE_MS } from "./limits.ts";

/**
 * Shakes hands on a socket and gives back one that is verified. `certificateName` is the common name of its certificate, and `commonName`
 * is the same if that name identifies a user.
 */
export type Secure = (secured: (socket: Socket, commonName?: string, certificateName?: string) => void) => {
  take(socket: Socket): void;
  close(): void;
};

/** One port for gRPC and HTTP/1.1, in plain text or within TLS: the HTTP/2 preface tells them apart. */
export interface ClientPort {
  readonly port: number;
  /** Bytes of all connections so far. */
  traffic(): { readonly receivedBytes: number; readonly sentBytes: number };
  countConnections(): number;
  /** Prompts clients to reconnect. Calls in progress continue. */
  sendAway(): void;
  /** Accepts the connections that are waiting. Call `drain` as soon as this resolves, so that it resets none. */
  acceptBacklog(): Promise<void>;
  /** Accepts no more connections, and resolves when the open ones have finished their calls and closed. It has no time limit. */
  drain(options: { readonly isOnlyMember: boolean }): Promise<void>;
  close(): Promise<void>;
}

/** node:http's word for it. */
const NO_IDLE_LIMIT = 0;
const PREFACE = Buffer.from("PRI * HTTP/2.0");

export interface ClientPortOptions {
  readonly endpoint: Endpoint;
  readonly grpc: GrpcServer;
  readonly http: RequestListener;
  /** Requests for another protocol; without it all are ordinary ones. */
  readonly upgrade?: TakeUpgrade | undefined;
  /** For an endpoint that is secure. */
  readonly secure?: Secure;
  /** On a secure endpoint: connections that begin without a handshake are served in plain text. */
  readonly plainToo?: boolean;
  /** For plain text: why a connection is refused; undefined: it is welcome. */
  readonly admit?: ((socket: Socket) => Promise<string | undefined>) | undefined;
}

export async function openClientPort(options: ClientPortOptions): Promise<ClientPort> {
  const { endpoint, grpc, secure } = options;
  const drainer = new Http1Drainer();
  const http = createHttp1Server(options);
  drainer.track(http);
  const sockets = new OpenSockets(CONNECTIONS_MAX);
  /** Those that have not said yet what they speak, their handshake included. */
  const undecided = new Map<string, Socket>();
  const past = { receivedBytes: 0, sentBytes: 0 };
  const listen = (socket: Socket, commonName?: string, certificateName?: string): void => {
    const isPlain = secured === undefined || sockets.has(socket);
    const admitted = isPlain ? options.admit?.(socket) : undefined;
    const serve = (speaks: "http1" | "http2", refusal?: string): void => {
      if (socket.destroyed) return;
      if (speaks === "http1" && certificateName !== undefined) certificateNames.set(socket, certificateName);
      if (speaks === "http2") grpc.take(socket, commonName, refusal, certificateName);
      else if (refusal === undefined) serveCounted(http, socket);
      else refuseHttp1(socket, refusal);
      // This connection was accepted just before the port began to drain.
      if (drainer.isLasting) grpc.sendAway?.();
    };
    sniff(socket, (speaks) => {
      // The wait for `admit` is the server's own, and must not count against a proxy that opens many connections at once.
      undecided.delete(keyOf(socket));
      if (admitted === undefined) serve(speaks);
      else admitted.then((refusal) => serve(speaks, refusal));
    });
  };
  const secured = secure?.(listen);
  const server = createServer({ noDelay: true, keepAlive: true, keepAliveInitialDelay: TCP_KEEP_ALIVE_MS }, (socket) => {
    if (!sockets.admit(socket, descriptorOf(socket))) return;
    const key = keyOf(socket);
    socket.on("close", () => {
      if (undecided.get(key) === socket) undecided.delete(key);
      past.receivedBytes += socket.bytesRead;
      past.sentBytes += socket.bytesWritten;
    });
    // Without a listener a reset connection would be an uncaught error.
    socket.on("error", () => socket.destroy());
    // Connections over a unix socket have no address, and are not counted: local users could do worse.
    if (key !== "") undecided.set(key, socket);
    if (undecided.size > SNIFFING_MAX) dropOldest(undecided);
    if (secured === undefined) listen(socket);
    else if (options.plainToo) firstByte(socket, (byte) => (byte === HANDSHAKE ? secured.take(socket) : listen(socket)));
    else secured.take(socket);
  });
  await listenAt(server, endpoint).catch((error: unknown) => {
    // `grpc` stays open, because other ports may share it.
    secured?.close();
    http.close();
    throw error;
  });
  const address = server.address();
  return {
    port: typeof address === "object" && address !== null ? address.port : 0,
    traffic: () => addTraffic(past, sockets),
    countConnections: () => sockets.size,
    sendAway: () => {
      grpc.sendAway?.();
      drainer.sendAway();
    },
    acceptBacklog: () => acceptBacklog(server),
    drain: ({ isOnlyMember }) => {
      if (isOnlyMember) drainer.nextRequestMsMax = ONLY_MEMBER_NEXT_REQUEST_MS_MAX;
      return drainConnections(server, { grpc, drainer, undecided });
    },
    close: async () => {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      secured?.close();
      grpc.close();
      http.close();
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}

/** The request must be read and discarded, or the client's close behind it is never noticed, and a planned stop waits for it. */
function refuseHttp1(socket: Socket, refusal: string): void {
  socket.end(`HTTP/1.1 403 Forbidden\r\ncontent-type: text/plain; charset=utf-8\r\nconnection: close\r\n\r\n${refusal}\n`);
  socket.resume().setTimeout(FIRST_REQUEST_MS_MAX, () => socket.destroy());
}

function createHttp1Server({ http: listener, upgrade }: ClientPortOptions): HttpServer {
  // Go's server, as etcd sets it up, never closes an idle connection: a client that kept one would lose the request that it is just sending.
  const http = createHttp({ keepAliveTimeout: NO_IDLE_LIMIT }, listener);
  // node:http watches over slow heads and bodies only once its server listens; this one is handed its sockets.
  http.emit("listening");
  if (upgrade !== undefined) {
    declineUpgradesWithBody(http);
    http.on("upgrade", (request, socket: Socket, head) => {
      if (hasUnanswered(request, socket)) socket.destroy();
      else if (!upgrade({ request, socket, head })) serveAsOrdinary(http, { request, socket, head });
    });
  }
  trackRequestMemory(http);
  return http;
}

interface Connections {
  readonly grpc: GrpcServer;
  readonly drainer: Http1Drainer;
  readonly undecided: ReadonlyMap<string, Socket>;
}

async function drainConnections(server: Server, { grpc, drainer, undecided }: Connections): Promise<void> {
  const closed = new Promise<void>((resolve) => server.close(() => resolve()));
  drainer.isLasting = true;
  drainer.sendAway();
  grpc.sendAway?.();
  const timer = setTimeout(() => {
    drainer.cutUpgraded();
    for (const socket of undecided.values()) socket.destroy();
  }, FIRST_REQUEST_MS_MAX);
  await closed;
  clearTimeout(timer);
}

function addTraffic(past: ReturnType<ClientPort["traffic"]>, sockets: Iterable<Socket>): ReturnType<ClientPort["traffic"]> {
  const total = { ...past };
  for (const socket of sockets) {
    total.receivedBytes += socket.bytesRead;
    total.sentBytes += socket.bytesWritten;
  }
  return total;
}

function serveCounted(http: HttpServer, socket: Socket): void {
  trackHttp1Memory(socket, getMemoryBudget());
  serveHttp1(http, socket);
}

/** The same for a socket and for the TLS within it. */
const keyOf = (socket: Socket): string =>
  socket.remotePort === undefined ? "" : `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`;

/** Beyond the limit the oldest is closed, so that silent ones do not block others. */
function dropOldest(undecided: Map<string, Socket>): void {
  for (const [key, oldest] of undecided) {
    reportExceededLimit(oldest, `it is the oldest of ${SNIFFING_MAX} connections that have not shown their protocol`);
    oldest.destroy();
    undecided.delete(key);
    return;
  }
}

async function listenAt(server: Server, endpoint: Endpoint): Promise<void> {
  if (endpoint.kind === "unix") await clearTheWay(endpoint.path);
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(addressOf(endpoint), () => {
      server.removeListener("error", reject);
      resolve();
    });
  });
}

/** A socket file that a dead process left behind; one that answers is in use, and listening fails. */
async function clearTheWay(path: string): Promise<void> {
  const { rm, stat } = await import("node:fs/promises");
  const found = await stat(path).catch(() => undefined);
  if (!found?.isSocket()) return;
  const answers = await new Promise<boolean>((resolve) => {
    const socket = connect(path, () => resolve(true));
    socket.on("error", () => resolve(false));
    socket.on("connect", () => socket.destroy());
  });
  if (!answers) await rm(path, { force: true });
}

/** Type of the TLS record that begins a connection (RFC 8446, 5.1). */
const HANDSHAKE = 22;
function firstByte(socket: Socket, decide: (byte: number) => void): void {
  const timer = setTimeout(() => socket.destroy(), SNIFF_TIMEOUT_MS);
  socket.once("close", () => clearTimeout(timer));
  const onReadable = (): void => {
    const chunk = socket.read() as Buffer | null;
    if (chunk === null) return;
    clearTimeout(timer);
    socket.removeListener("readable", onReadable);
    socket.unshift(chunk);
    decide(chunk[0] ?? 0);
  };
  socket.on("readable", onReadable);
}

/** Reads just enough to know, and puts it back. */
function sniff(socket: Socket, decide: (speaks: "http1" | "http2") => void): void {
  let seen = Buffer.alloc(0);
  const timer = setTimeout(() => socket.destroy(), SNIFF_TIMEOUT_MS);
  const onReadable = (): void => {
    const chunk = socket.read() as Buffer | null;
    if (chunk === null) return;
    seen = Buffer.concat([seen, chunk]);
    const length = Math.min(seen.length, PREFACE.length);
    const isPrefix = seen.subarray(0, length).equals(PREFACE.subarray(0, length));
    if (isPrefix && seen.length < PREFACE.length) return;
    clearTimeout(timer);
    socket.removeListener("readable", onReadable);
    socket.unshift(seen);
    decide(isPrefix ? "http2" : "http1");
  };
  socket.on("readable", onReadable);
  socket.once("close", () => clearTimeout(timer));
}
