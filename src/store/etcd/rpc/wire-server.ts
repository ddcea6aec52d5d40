import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { gunzipSync } from "node:zlib";
import type { Bytes } from "../../../lib/base/index.ts";
import { type CallHandler, type GrpcCall, GrpcServerSession, type RequestHead } from "../../../lib/wire/grpc/index.ts";
import { type HttpExchange, type HttpHandler, UNHEARD } from "../../../lib/wire/http/index.ts";
import { type Http2Socket, Http2Sockets, type SessionEvents } from "../../../lib/wire/socket/index.ts";
import { type CallContext, GRPC, Later, type Soon } from "../api/index.ts";
import { AnswerLine } from "./answer-line.ts";
import { CallClock } from "./call-clock.ts";
import { Deadlines } from "./deadlines.ts";
import { DEFAULT_KEEP_ALIVE, type GrpcServer, type GrpcServerOptions, type KeepAlive } from "./grpc-server.ts";
import type { RpcMethod, RpcStatus } from "./method.ts";
import { ReadCall } from "./read-call.ts";
import { BidiCall, contextOf, ServerStreamCall, TimedCall, UnaryCall, withCaller } from "./wire-calls.ts";
import { WireOutlet } from "./wire-outlet.ts";

/** Requests over HTTP/2 that are not gRPC; `serverName`: what the client called us in its TLS handshake. */
export type HttpService = (exchange: HttpExchange, serverName?: string, certificateName?: string) => HttpHandler;

export interface WireServerOptions extends GrpcServerOptions {
  readonly http: HttpService;
  /** Told of the headers of each call. */
  readonly heard?: ((head: RequestHead) => void) | undefined;
  /** What all connections together may keep in memory. */
  readonly connectionsBytesMax?: number;
}

/** The server port over our own HTTP/2: one pass from socket bytes to method, one write a connection and turn. */
export function wireServer(options: WireServerOptions): GrpcServer {
  const methods = new Map(
    options.methods.map((m) => [m.path, { method: m, observe: (code: number, tookMs: number) => options.observe?.(m.path, code, tookMs) }]),
  );
  const services = new Set(options.methods.map((m) => m.path.slice(1, m.path.lastIndexOf("/"))));
  const deadlines = new Deadlines(options.nowMs);
  const keepAlive = options.keepAlive ?? DEFAULT_KEEP_ALIVE;
  const sockets = new Http2Sockets({ nowMs: options.nowMs, keepAlive, bytesMax: options.connectionsBytesMax });
  const shared = { options, methods, services, deadlines, keepAlive, clock: new CallClock(options.nowMs) };
  return {
    take: (socket, commonName, refusal, certificateName) =>
      sockets.take(socket, (events, at) => {
        const connection = new WireConnection({ ...shared, commonName, certificateName, serverName: serverNameOf(socket), refusal }, at);
        return connection.session(events);
      }),
    sendAway: () => sockets.sendAway(),
    close: () => sockets.close(),
  };
}

interface Observed {
  readonly method: RpcMethod;
  readonly observe: (code: number, tookMs: number) => void;
}
/** Measures a call that begins now; call the result with its status. */
function timing({ observe }: Observed, clock: CallClock): (code: number) => void {
  const began = clock.now();
  return (code) => observe(code, clock.now() - began);
}
interface Beginning {
  readonly context: CallContext;
  readonly observe: (code: number) => void;
}
interface Shared {
  readonly options: WireServerOptions;
  readonly methods: ReadonlyMap<string, Observed>;
  readonly services: ReadonlySet<string>;
  readonly deadlines: Deadlines;
  readonly keepAlive: KeepAlive;
  readonly clock: CallClock;
  readonly commonName: string | undefined;
  readonly certificateName: string | undefined;
  readonly serverName: string | undefined;
  readonly refusal: string | undefined;
}

export const serverNameOf = (socket: Socket): string | undefined =>
  ("servername" in socket && (socket as TLSSocket).servername) || undefined;

/** From calls of one connection to methods. */
class WireConnection {
  readonly #shared: Shared;
  readonly #socket: Http2Socket;
  readonly #line: AnswerLine;

  constructor(shared: Shared, socket: Http2Socket) {
    this.#shared = shared;
    this.#socket = socket;
    this.#line = new AnswerLine(socket);
  }

  session(events: SessionEvents): GrpcServerSession {
    const { options, keepAlive, serverName, certificateName, refusal } = this.#shared;
    const session: GrpcServerSession = new GrpcServerSession({
      receiveBytesMax: options.receiveBytesMax,
      nowMs: options.nowMs,
      streamsMax: options.streamsMax,
      pingMsMin: keepAlive.minTimeMs > 0 ? keepAlive.minTimeMs : undefined,
      handlers: {
        begin: (call) => {
          options.heard?.(call.head);
          return this.#begin(call);
        },
        whole: (streamId, head, message) => {
          const isAnswered = this.#whole(session, streamId, head, message);
          if (isAnswered) options.heard?.(head);
          return isAnswered;
        },
        http: (exchange) =>
          refusal === undefined ? options.http(exchange, serverName, certificateName) : refuseExchange(exchange, refusal),
        gunzip,
        ...events,
      },
    });
    return session;
  }

  /** Nearly all calls are one request that came whole, without a deadline or cancellation. They need no handler while they wait. */
  #whole(session: GrpcServerSession, streamId: number, head: RequestHead, request: Bytes): boolean {
    const known = this.#shared.refusal === undefined ? this.#shared.methods.get(head.path) : undefined;
    if (known === undefined || known.method.kind !== "unary" || known.method.cancellable || head.timeoutMs !== undefined) return false;
    const { method } = known;
    const observe = timing(known, this.#shared.clock);
    const line = this.#line;
    const call = session.adopt(streamId, head);
    const outlet = new WireOutlet(this.#socket, observe, call);
    const context = withCaller(contextOf(head, this.#shared.options, this.#shared), outlet);
    if (method.rereadable) {
      new ReadCall(call, { method, context, outlet, line }, request).start();
      return true;
    }
    let answer: Soon<Bytes>;
    try {
      answer = method.handle(context, request);
    } catch (error) {
      answer = Later.failed(error);
    }
    if (answer instanceof Uint8Array) outlet.done(answer);
    else if (answer instanceof Later) answer.tell(outlet);
    else
      answer.then(
        (bytes) => outlet.done(bytes),
        (error: unknown) => outlet.failed(error),
      );
    return true;
  }

  #begin(call: GrpcCall): CallHandler | RpcStatus {
    const { refusal } = this.#shared;
    if (refusal !== undefined) return { code: GRPC.permissionDenied, message: refusal };
    const known = this.#shared.methods.get(call.head.path);
    if (known === undefined) return unknownMethod(call.head.path, this.#shared.services);
    const { method } = known;
    const observe = timing(known, this.#shared.clock);
    const context = contextOf(call.head, this.#shared.options, this.#shared);
    if (context.deadlineMonotonicMs === undefined) return this.#handler(call, method, { context, observe });
    const timed = new TimedCall(call, observe);
    timed.handler = this.#handler(call, method, { context, observe: timed.observe });
    const waiting = this.#shared.deadlines.add(timed, context.deadlineMonotonicMs);
    call.onOver = () => void waiting.delete(timed);
    return timed.handler;
  }

  #handler(call: GrpcCall, method: RpcMethod, { context, observe }: Beginning): CallHandler {
    switch (method.kind) {
      case "unary": {
        const outlet = new WireOutlet(this.#socket, observe, call);
        return new UnaryCall(call, {
          method,
          context: method.cancellable ? context : withCaller(context, outlet),
          outlet,
          line: this.#line,
        });
      }
      case "serverStream":
        return new ServerStreamCall(call, method, withCaller(context, new WireOutlet(this.#socket, observe, call)), observe, this.#socket);
      case "bidi":
        return new BidiCall(call, method, context, observe, this.#socket);
    }
  }
}

function refuseExchange(exchange: HttpExchange, refusal: string): HttpHandler {
  exchange.respond(403, [["content-type", "text/plain; charset=utf-8"]]);
  exchange.end(Buffer.from(`${refusal}\n`, "utf8"));
  return UNHEARD;
}

function gunzip(bytes: Bytes, bytesMax: number): Bytes | "tooLarge" | "malformed" {
  try {
    return gunzipSync(bytes, { maxOutputLength: bytesMax });
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE" ? "tooLarge" : "malformed";
  }
}

function unknownMethod(path: string, services: ReadonlySet<string>): RpcStatus {
  const cut = path.lastIndexOf("/");
  const service = path.slice(1, cut);
  const message =
    cut < 1
      ? `malformed method name: "${path}"`
      : services.has(service)
        ? `unknown method ${path.slice(cut + 1)} for service ${service}`
        : `unknown service ${service}`;
  return { code: GRPC.unimplemented, message };
}
