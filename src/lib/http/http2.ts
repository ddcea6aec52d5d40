import type { TLSSocket } from "node:tls";
import type { Bytes } from "../base/index.ts";
import type { Clock } from "../host/index.ts";
import { type HttpExchange, type HttpHandler, type HttpHead, HttpServerSession } from "../wire/http/index.ts";
import type { Drained, Http2Socket, Session, SessionEvents } from "../wire/socket/index.ts";
import { clientAddressOf } from "./address.ts";
import { getClientCertificate } from "./authorities.ts";
import { Disconnect } from "./disconnect.ts";
import { gzipChunks } from "./gzip.ts";
import type { ConnectionDrainer } from "./leaving.ts";
import { ChunkedResponseWriter } from "./pieces.ts";
import { RequestBody } from "./request-body.ts";
import { type Field, fieldsOf, GZIP_FIELDS, gzipped, lengthOf, wantsGzip } from "./response.ts";
import type {
  BodyErrors,
  ByteSink,
  ClientCertificateInfo,
  Handle,
  HttpResponse,
  IncomingRequest,
  ListenerLimits,
  Pieces,
  RawRequest,
  StreamHandlers,
} from "./types.ts";

interface At {
  readonly handle: Handle;
  readonly limits: ListenerLimits;
  readonly errors: BodyErrors;
  readonly clock: Pick<Clock, "monotonicMs" | "wallMs">;
  readonly socket: TLSSocket;
  readonly leaving: ConnectionDrainer;
}

/** HTTP/2 on one connection, over our own framing. */
export function http2Session(at: At): (events: SessionEvents, out: Http2Socket) => Session {
  const { clock, limits, errors, socket } = at;
  const facts = {
    get certificate() {
      return getClientCertificate(socket);
    },
    remoteAddress: clientAddressOf(socket),
    serverName: socket.servername || undefined,
    clock,
    limits,
    errors,
  };
  return (events, out) => {
    const session: HttpServerSession = new HttpServerSession({
      nowMs: () => clock.monotonicMs(),
      streamsMax: limits.streamsMax,
      handlers: {
        begin: (exchange) => {
          at.leaving.trackHttp2(session);
          const request = new Http2Request(exchange, facts, out);
          at.handle(request)
            .then((answer) => request.answer(answer))
            .catch(() => exchange.reset());
          return request;
        },
        ...events,
      },
    });
    socket.once("close", () => at.leaving.untrackHttp2(session));
    return session;
  };
}

interface Facts {
  readonly certificate: ClientCertificateInfo | undefined;
  readonly remoteAddress: string;
  readonly serverName: string | undefined;
  readonly clock: Pick<Clock, "monotonicMs" | "wallMs">;
  readonly limits: ListenerLimits;
  readonly errors: BodyErrors;
}

/** One object for all requests of a connection that bring the same head. */
const FIELDS = new WeakMap<HttpHead, ReadonlyMap<string, string>>();
function headersOf(head: HttpHead): ReadonlyMap<string, string> {
  const cached = FIELDS.get(head);
  if (cached !== undefined) return cached;
  const fields = new Map<string, string>();
  for (const [name, value] of head.headers) {
    const before = fields.get(name);
    fields.set(name, before === undefined ? value : `${before}${name === "cookie" ? "; " : ", "}${value}`);
  }
  FIELDS.set(head, fields);
  return fields;
}

/** A request, and the way of its response back. */
class Http2Request implements IncomingRequest, HttpHandler, Drained, ByteSink {
  readonly #exchange: HttpExchange;
  readonly #facts: Facts;
  readonly #out: Http2Socket;
  readonly #body: RequestBody;
  readonly #gone = new Disconnect();
  #left = false;
  #ended = false;
  #handlers: StreamHandlers | undefined;
  /** For a stream: bytes written since the socket was full. */
  #behindBytes = 0;

  constructor(exchange: HttpExchange, facts: Facts, out: Http2Socket) {
    this.#exchange = exchange;
    this.#facts = facts;
    this.#out = out;
    this.#body = new RequestBody(exchange, facts, {
      announced: exchange.head.contentLength ?? 0,
      awaited: this.header("expect")?.toLowerCase() === "100-continue",
    });
  }

  get method(): string {
    return this.#exchange.head.method;
  }
  get url(): string {
    return this.#exchange.head.path;
  }
  get certificate(): ClientCertificateInfo | undefined {
    return this.#facts.certificate;
  }
  get serverName(): string | undefined {
    return this.#facts.serverName;
  }
  get remoteAddress(): string {
    return this.#facts.remoteAddress;
  }
  get takesPieces(): boolean {
    return true;
  }
  get signal(): AbortSignal {
    return this.#gone.signal;
  }
  get isGone(): boolean {
    return this.#gone.isOver;
  }
  header(name: string): string | undefined {
    return headersOf(this.#exchange.head).get(name);
  }
  headerNames(): readonly string[] {
    return [...headersOf(this.#exchange.head).keys()].filter((name) => !name.startsWith(":"));
  }
  body(): Promise<Bytes> {
    return this.#body.whole();
  }
  reset(): void {
    this.#exchange.reset();
    if (!this.#left && !this.#ended) this.cancelled();
  }
  get raw(): RawRequest {
    const body = this.#body;
    return {
      headers: this.#exchange.head.headers.flat(),
      // Created when it is first used: a handler that only reads the headers may still want the whole body.
      get body() {
        return body.stream();
      },
    };
  }

  // ---------------------------------------------------------------- what the connection says

  data(bytes: Bytes, last: boolean): void {
    this.#body.take(bytes, last);
  }
  cancelled(): void {
    this.#left = true;
    this.#gone.end();
    this.#body.gone();
    this.#out.forget(this);
    this.#handlers?.closed();
  }
  /** A window opened, or the socket has room again. */
  drained(): void {
    if (this.#exchange.pendingBytes > 0) return;
    // The windows of many streams may have opened at once. Wait for the socket: no other event would report that it has room.
    if (this.#out.isFull) return this.#out.waitForDrain(this);
    this.#behindBytes = 0;
    this.#handlers?.drained();
  }

  // ---------------------------------------------------------------- the answer

  answer(answer: HttpResponse): void | Promise<void> {
    const fields = [...fieldsOf(answer), ["date", httpDate(this.#facts.clock.wallMs())] as Field];
    if (answer.kind === "stream") {
      this.#exchange.respond(answer.code, fields);
      this.#handlers = answer.start(this);
      // The client disconnected before the response started, so no event would report it.
      if (this.#left && !this.#ended) this.#handlers.closed();
      return;
    }
    const gzip = wantsGzip(answer, this.header("accept-encoding"), this.#facts.limits.gzipBytesMin);
    if (answer.pieces !== undefined) return this.#pieces(answer.code, fields, { pieces: answer.pieces, gzip });
    if (!gzip) return this.#bytes(answer.code, fields, answer.body);
    return gzipped(answer.body).then((body) => this.#bytes(answer.code, [...fields, ...GZIP_FIELDS], [body]));
  }

  #bytes(code: number, fields: readonly Field[], body: readonly Bytes[]): void {
    const all: readonly Field[] = [...fields, ["content-length", String(lengthOf(body))]];
    const bodiless = this.method === "HEAD" || body.length === 0;
    this.#exchange.respond(code, all, bodiless);
    if (bodiless) return;
    for (let i = 0; i < body.length - 1; i++) this.#exchange.write(body[i] as Bytes);
    this.#exchange.end(body.at(-1) as Bytes);
  }

  #pieces(code: number, fields: readonly Field[], { pieces, gzip }: { readonly pieces: Pieces; readonly gzip: boolean }): void {
    const exchange = this.#exchange;
    exchange.respond(code, gzip ? [...fields, ...GZIP_FIELDS] : fields, this.method === "HEAD");
    if (!exchange.isOpen) return;
    exchange.hold(pieces.heldBytes);
    this.#handlers = new ChunkedResponseWriter(gzip ? gzipChunks(pieces) : pieces, {
      write: (bytes) => {
        if (!exchange.write(bytes)) return false;
        if (!this.#out.isBusy) return true;
        this.#out.waitForDrain(this);
        return false;
      },
      end: () => exchange.end(),
      abort: () => exchange.reset(),
    });
  }

  // ---------------------------------------------------------------- the sink of a stream

  get queuedBytes(): number {
    return Math.max(this.#exchange.pendingBytes, this.#behindBytes);
  }
  end(): void {
    this.#ended = true;
    this.#out.forget(this);
    this.#exchange.end();
  }
  write(bytes: Bytes): boolean {
    const taken = this.#exchange.write(bytes);
    if (!this.#out.isFull) return taken;
    this.#behindBytes += bytes.length;
    this.#out.waitForDrain(this);
    return false;
  }
}

const SECOND_MS = 1_000;
let date = { second: 0, text: "" };
/** Worked out once a second: RFC 9110 6.6.1. */
function httpDate(nowMs: number): string {
  const second = Math.floor(nowMs / SECOND_MS);
  if (second !== date.second) date = { second, text: new Date(nowMs).toUTCString() };
  return date.text;
}
