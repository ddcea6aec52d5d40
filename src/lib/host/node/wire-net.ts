import { connect, Socket } from "node:net";
import type { Bytes } from "../../base/index.ts";
import { type CallHandler, type GrpcCall, GrpcClientSession, GrpcServerSession } from "../../wire/grpc/index.ts";
import { UNHEARD } from "../../wire/http/index.ts";
import { type Http2Connection, writeOutput } from "../../wire/http2/index.ts";
import { addressOf, type Endpoint, endpointOf, type Link, type LinkHandlers, type Net } from "../index.ts";
import { lookup } from "../lookup/index.ts";
import { type EtcdCaller, etcdVersionAt, explainDialError, explainHttp1Response, refuseHttp1 } from "./foreign-peer.ts";
import { ADMISSION_MS_MAX, HELLO_BYTES_MAX, HELLO_TIMEOUT_MS, PEER_PING_MS, PEER_SILENCE_MS } from "./limits.ts";
import type { NetLimits, PeerPortCalls } from "./net.ts";
import { openPeerPort } from "./peer-port.ts";
import { type AdmitSocket, isLoopback } from "./socket-owner.ts";
import { connectWithProof, receiveFromAdmittedListener, respondWithProof } from "./user-proof.ts";

const STREAM_PATH = "/trimast.peer.v1.Peer/Stream";
const UNKNOWN = 2;
const UNIMPLEMENTED = { code: 12, message: "peers speak /trimast.peer.v1.Peer/Stream" } as const;

/** TLS between peers. Only loaded if an address uses https. */
export interface PeerSecurity {
  connect(endpoint: Endpoint): Socket;
  accept(secured: (socket: Socket) => void): { take(socket: Socket): void; close(): void };
}

export interface WireNetOptions {
  readonly limits: NetLimits;
  /** Answers clients that only know peer addresses, such as a member that is about to join. */
  readonly calls?: PeerPortCalls;
  readonly security?: PeerSecurity | undefined;
  /** Decides on plaintext connections, accepted or dialled, whose other end has no user proof. By default all are admitted. */
  readonly admit?: AdmitSocket | undefined;
  /** Called when a request from an etcd member was refused: it took this port for one of its own members'. */
  readonly etcdRefused?: (caller: EtcdCaller) => void;
}

/**
 * Links as long-lived gRPC streams over our own HTTP/2, with TLS if the address is https. One message per frame, and one write per link and
 * loop turn.
 */
export function wireNet(options: WireNetOptions): Net {
  return {
    dial: (address, handlers) => dial(address, handlers, options),
    listen: async (address, accept) => listen(endpointOf(address), { ...options, accept }),
  };
}

function open(endpoint: Endpoint, security: PeerSecurity | undefined, connectPlain = connectWithProof): Socket {
  if (!endpoint.secure) return connectPlain({ ...addressOf(endpoint), noDelay: true, lookup });
  if (security !== undefined) return security.connect(endpoint);
  // A member was added with an https address: report an error on the link instead of crashing.
  return new Socket().destroy(new Error("the address is https, and there are no peer certificates here"));
}
const schemeOf = (endpoint: Endpoint): "http" | "https" => (endpoint.secure ? "https" : "http");
/** A path is not a valid authority; Go's clients send "localhost" too. */
const authorityOf = (endpoint: Endpoint): string => (endpoint.kind === "unix" ? "localhost" : `${endpoint.host}:${endpoint.port}`);
const nowMs = (): number => performance.now();

/** Writes a session's output once, at the end of the loop turn. */
class Outlet {
  readonly #socket: Socket;
  readonly #connection: () => Pick<Http2Connection, "takeOutput">;
  #scheduled = false;

  /** `connection` is a function because the connection is created after its outlet. */
  constructor(socket: Socket, connection: () => Pick<Http2Connection, "takeOutput">) {
    this.#socket = socket;
    this.#connection = connection;
  }
  dirty(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    process.nextTick(this.#flush);
  }
  readonly #flush = (): void => {
    this.#scheduled = false;
    writeOutput(this.#socket, this.#connection().takeOutput());
  };
  end(): void {
    this.#flush();
    this.#socket.end();
  }
}

/** Reports the end of a link once, and not inside the call that caused it. */
function once(handlers: () => LinkHandlers | undefined): (reason: string) => void {
  let closed = false;
  return (reason) => {
    if (closed) return;
    closed = true;
    setImmediate(() => handlers()?.onClose(reason));
  };
}

function dial(address: string, handlers: LinkHandlers, { limits, security, admit }: WireNetOptions): Link {
  const endpoint = endpointOf(address);
  const socket = open(endpoint, security);
  const closed = once(() => handlers);
  const outlet = new Outlet(socket, () => session.connection);
  const session: GrpcClientSession = new GrpcClientSession({
    authority: authorityOf(endpoint),
    scheme: schemeOf(endpoint),
    receiveBytesMax: limits.frameBytesMax,
    nowMs,
    dirty: () => outlet.dirty(),
    closed: (reason) => {
      closed(reason);
      outlet.end();
    },
  });
  const stream = session.open(STREAM_PATH, {
    accepted: () => handlers.onOpen?.(),
    message: (bytes) => handlers.onFrame(bytes),
    ended: ({ message }) => {
      closed(message);
      socket.destroy();
    },
  });
  session.connection.widenStreamWindows();
  /** Shook hands, and has heard nothing since. */
  let isWaiting = false;
  socket.once("secureConnect", () => {
    isWaiting = true;
  });
  const heard = giveUpSilent(socket, limits, () => session.connection.isSettled && session.connection.ping(PING_PAYLOAD));
  socket.once("connect", () => {
    if (endpoint.secure || !isLoopback(socket.remoteAddress ?? "")) return;
    heard(ADMISSION_MS_MAX);
    handlers.onQueued?.(ADMISSION_MS_MAX);
  });
  onHttp1Response(socket, closed);
  receiveFromAdmittedListener(socket, admit, (chunk) => {
    heard();
    isWaiting = false;
    session.connection.receive(chunk);
  });
  socket.on("error", (error) => isWaiting || closed(explainDialError(error)));
  socket.on("close", () => {
    // Go's name for it: Node's TLS cannot tell the other side why it refuses a certificate, it can only hang up.
    if (isWaiting) closed("the peer hung up after the handshake, remote error: tls: bad certificate");
    session.connection.lost("socket closed");
    closed("closed");
  });
  return link(
    {
      send: (frame) => void stream?.send(frame),
      queued: () => session.connection.queuedBytes + socket.writableLength,
      isOpen: () => !session.connection.isClosed && !socket.destroyed,
    },
    limits,
    () => {
      closed("closed here");
      socket.destroy();
    },
  );
}

/** Call this before the session gets the socket's data, because it would report such a response as a malformed frame. */
function onHttp1Response(socket: Socket, report: (why: string) => void): void {
  socket.once("data", (chunk: Buffer) => {
    const why = explainHttp1Response(chunk);
    if (why !== undefined) report(why);
  });
}

const PING_PAYLOAD = new Uint8Array(8);

/**
 * Pings the peer, and closes the socket when nothing arrives for several pings: the peer or the network between is gone. Returns a function
 * to call for every received chunk. Pings are counted instead of time, so that a stall of this process does not look like silence.
 * `graceMs` prolongs the wait for the next chunk.
 */
function giveUpSilent(socket: Socket, { silenceMs = PEER_SILENCE_MS }: NetLimits, ping: () => unknown): (graceMs?: number) => void {
  let silent = 0;
  const timer = setInterval(() => {
    if (silent++ >= silenceMs / PEER_PING_MS) socket.destroy(new Error("the peer is silent"));
    else ping();
  }, PEER_PING_MS);
  socket.once("close", () => clearInterval(timer));
  return (graceMs = 0) => {
    silent = -graceMs / PEER_PING_MS;
  };
}

export interface PeerQuestion {
  readonly path: string;
  readonly request: Bytes;
  readonly timeoutMs: number;
  readonly answerBytesMax: number;
  readonly security?: PeerSecurity | undefined;
  readonly admit?: AdmitSocket | undefined;
}

/** Returns the version of the etcd that listens at a peer address, if there is one. */
export async function probeEtcdVersion(
  address: string,
  { security, timeoutMs }: Pick<PeerQuestion, "security" | "timeoutMs">,
): Promise<string | undefined> {
  const endpoint = endpointOf(address);
  return etcdVersionAt(open(endpoint, security, connect), { host: authorityOf(endpoint), timeoutMs });
}

/** Sends one unary request to a peer port. Resolves with the response, or with the reason why there is none. */
export function callPeerPort(address: string, question: PeerQuestion): Promise<Bytes | { readonly why: string }> {
  return new Promise((resolve) => {
    const endpoint = endpointOf(address);
    const socket = open(endpoint, question.security);
    const done = (answer: Bytes | { readonly why: string }): void => {
      clearTimeout(timer);
      resolve(answer);
      socket.destroy();
    };
    const timer = setTimeout(() => done({ why: `no answer within ${question.timeoutMs} ms` }), question.timeoutMs);
    const outlet = new Outlet(socket, () => session.connection);
    const session: GrpcClientSession = new GrpcClientSession({
      authority: authorityOf(endpoint),
      scheme: schemeOf(endpoint),
      receiveBytesMax: question.answerBytesMax,
      nowMs,
      dirty: () => outlet.dirty(),
      closed: (why) => done({ why }),
    });
    const stream = session.open(question.path, {
      accepted: () => {},
      message: (bytes) => done(Buffer.from(bytes)),
      ended: ({ message }) => done({ why: message }),
    });
    let isSent = false;
    const sendOnce = (): void => {
      // grpc-js handles a unary call only when its request has ended.
      if (!isSent) stream?.send(question.request, true);
      isSent = true;
    };
    // The request may hold this member's status, so a listener whose user has to be checked gets it only afterwards.
    if (endpoint.secure || question.admit === undefined) sendOnce();
    onHttp1Response(socket, (why) => done({ why }));
    receiveFromAdmittedListener(socket, question.admit, (chunk) => {
      sendOnce();
      session.connection.receive(chunk);
    });
    socket.on("error", (error) => done({ why: explainDialError(error) }));
    const hint = endpoint.secure ? ", perhaps because it refuses this member's certificate" : "";
    socket.on("close", () => done({ why: `the peer closed the connection${hint}` }));
  });
}

function link(at: { send(frame: Bytes): void; queued(): number; isOpen(): boolean }, limits: NetLimits, close: () => void): Link {
  return {
    send: (frame) => {
      if (!at.isOpen()) return "closed";
      if (at.queued() > limits.linkQueueBytesMax) return "full";
      at.send(frame);
      return "sent";
    },
    copiesFrames: true,
    close,
  };
}

interface Listening extends WireNetOptions {
  readonly accept: (link: Link) => LinkHandlers;
}

async function listen(endpoint: Endpoint, at: Listening): Promise<{ close(): Promise<void> }> {
  if (endpoint.secure && at.security === undefined) throw new Error(`${authorityOf(endpoint)} is https and there are no peer certificates`);
  const secured = endpoint.secure ? at.security?.accept((socket) => serve(socket, at)) : undefined;
  if (secured === undefined) return openPeerPort(endpoint, { admit: at.admit, serve: (socket) => serve(socket, at) });
  const port = await openPeerPort(endpoint, { admit: undefined, serve: (socket) => secured.take(socket) });
  return {
    close: () => {
      secured.close();
      return port.close();
    },
  };
}

/** Limits a connection in bytes and time until the member has answered its hello. */
class Stranger {
  readonly #socket: Socket;
  readonly #timer: NodeJS.Timeout;
  #bytes = 0;
  known = false;

  /** `silenceMs` scales with the election timeout, and so does the time for which a peer waits for the response to its hello. */
  constructor(socket: Socket, { silenceMs = 0 }: NetLimits) {
    this.#socket = socket;
    this.#timer = setTimeout(() => socket.destroy(), Math.max(HELLO_TIMEOUT_MS, silenceMs));
    socket.once("close", () => clearTimeout(this.#timer));
  }
  /** Counts received bytes; returns false when there are too many. */
  acceptBytes(bytes: number): boolean {
    if (this.known) return true;
    this.#bytes += bytes;
    if (this.#bytes <= HELLO_BYTES_MAX) return true;
    this.#socket.destroy();
    return false;
  }
  answered(): void {
    if (this.known) return;
    this.known = true;
    clearTimeout(this.#timer);
  }
}

/** We send nothing before the client has sent data: an etcd member would take our first frames for a broken response. */
function serve(socket: Socket, at: Listening): void {
  const stranger = new Stranger(socket, at.limits);
  socket.on("error", () => socket.destroy());
  socket.once("data", (chunk: Buffer) => {
    const etcd = refuseHttp1(socket, chunk);
    if (etcd === undefined) speak(socket, chunk, { ...at, stranger });
    else if (etcd !== "ours") at.etcdRefused?.(etcd);
  });
}

function speak(socket: Socket, first: Buffer, at: Listening & { readonly stranger: Stranger }): void {
  const { limits, calls = () => undefined, stranger } = at;
  const outlet = new Outlet(socket, () => session.connection);
  const session: GrpcServerSession = new GrpcServerSession({
    receiveBytesMax: limits.frameBytesMax,
    nowMs,
    handlers: {
      begin: (call) => (call.head.path === STREAM_PATH ? peerStream(call, { socket, session, ...at }) : new PeerPortCall(call, calls)),
      http: (exchange) => {
        exchange.respond(404, [], true);
        return UNHEARD;
      },
      gunzip: () => "malformed",
      dirty: () => outlet.dirty(),
      closed: () => outlet.end(),
    },
  });
  outlet.dirty();
  if (at.admit !== undefined) respondWithProof(socket, first);
  const hear = (chunk: Buffer): void => {
    if (stranger.acceptBytes(chunk.length)) session.connection.receive(chunk);
  };
  socket.on("data", hear);
  socket.on("close", () => session.connection.lost("socket closed"));
  hear(first);
}

function peerStream(
  call: GrpcCall,
  at: Listening & { readonly socket: Socket; readonly session: GrpcServerSession; readonly stranger: Stranger },
): CallHandler {
  const { socket, session, stranger } = at;
  call.accept();
  // Raft paces its own messages. The default window would limit a link to 1 MB for each round trip, and delay its heartbeats.
  session.connection.widenStreamWindows();
  let handlers: LinkHandlers | undefined;
  const closed = once(() => handlers);
  const open = link(
    {
      send: (frame) => {
        stranger.answered();
        call.write(frame);
      },
      queued: () => session.connection.queuedBytes + socket.writableLength,
      isOpen: () => call.isOpen,
    },
    at.limits,
    () => {
      closed("closed here");
      call.end({ code: 0, message: "" });
      // One link per connection: after a refusal the client must not open another one as if it were accepted.
      session.connection.drain();
    },
  );
  handlers = at.accept(open);
  return {
    message: (bytes) => handlers?.onFrame(bytes),
    ended: () => {
      closed("ended");
      call.end({ code: 0, message: "" });
    },
    cancelled: () => closed("cancelled"),
    drained: () => {},
  };
}

class PeerPortCall implements CallHandler {
  readonly #call: GrpcCall;
  readonly #calls: PeerPortCalls;
  #answered = false;

  constructor(call: GrpcCall, calls: PeerPortCalls) {
    this.#call = call;
    this.#calls = calls;
  }
  message(bytes: Bytes): void {
    if (this.#answered) return;
    this.#answered = true;
    const answer = this.#calls(this.#call.head.path, bytes);
    if (answer === undefined) return this.#call.end(UNIMPLEMENTED);
    answer.then(
      (message) => this.#call.finish(message),
      (error: unknown) => this.#call.end({ code: UNKNOWN, message: error instanceof Error ? error.message : String(error) }),
    );
  }
  ended(): void {
    if (!this.#answered) this.#call.end(UNIMPLEMENTED);
  }
  cancelled(): void {}
  drained(): void {}
}
