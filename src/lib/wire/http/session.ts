import { NO_BYTES } from "../../base/index.ts";
import { type HeaderList, Http2Connection, type Http2Stream } from "../http2/index.ts";
import { type ExchangeHost, HttpExchange, type HttpHandler, type Part } from "./exchange.ts";
import { type HttpHead, headOf } from "./head.ts";

export interface HttpServerHandlers {
  /** A request arrived; its body follows. */
  begin(exchange: HttpExchange): HttpHandler;
  dirty(): void;
  closed(reason: string): void;
}

/** Requests on one HTTP/2 connection that are not gRPC, without the socket. */
export class HttpServerSession implements ExchangeHost {
  readonly connection: Http2Connection<Part>;
  heldBytes = 0;
  readonly #heads = new WeakMap<HeaderList, HttpHead>();
  readonly #begin: (exchange: HttpExchange) => HttpHandler;

  constructor(options: { readonly handlers: HttpServerHandlers; readonly nowMs: () => number; readonly streamsMax: number }) {
    const { handlers, nowMs, streamsMax } = options;
    this.#begin = handlers.begin;
    this.connection = new Http2Connection<Part>({
      role: "server",
      nowMs,
      streamsMax,
      handlers: {
        headers: (stream, list, last) => this.#headers(stream, list, last),
        data: (stream, bytes, last) => stream.app?.data(bytes, last),
        reset: (stream) => stream.app?.cancelled(),
        drained: (stream) => stream.app?.drained(),
        dirty: handlers.dirty,
        closed: handlers.closed,
      },
    });
  }

  #headers(stream: Http2Stream<Part>, list: HeaderList, last: boolean): void {
    // Trailers of a request have no meaning here.
    if (stream.app !== undefined) return stream.app.data(NO_BYTES, last);
    const head = this.#heads.get(list) ?? headOf(list);
    // The request declares a body but has none. A handler would wait for it, or forward the wrong length.
    if (head === undefined || (last && (head.contentLength ?? 0) > 0)) return this.connection.malformed(stream);
    this.#heads.set(list, head);
    const exchange = new HttpExchange(this, stream, head);
    stream.app = exchange;
    exchange.handler = this.#begin(exchange);
    if (last) exchange.data(NO_BYTES, true);
  }
}
