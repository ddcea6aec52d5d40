import { ByteCollector, type Bytes, NO_BYTES } from "../../base/index.ts";
import { ERROR, encodeHeaders, type HeaderList, HTTP2_LIMITS, type Http2Connection, type Http2Stream } from "../http2/index.ts";
import type { HttpHead } from "./head.ts";
import { LATE_BYTES_MAX } from "./limits.ts";

/** Handles one request. */
export interface HttpHandler {
  /** A piece of the body. It is a view of the socket's chunk: copy it to keep it. `last`: the body ends with it. */
  data(bytes: Bytes, last: boolean): void;
  /** The request ended before we ended it. */
  cancelled(): void;
  /** Called when the data for which `write` returned false has been sent. */
  drained(): void;
}

/** The part of a session that its exchanges use. */
export interface ExchangeHost {
  readonly connection: Http2Connection<Part>;
  /** Memory used by this connection's unfinished requests. */
  heldBytes: number;
}
/** Handler of one stream on a server's connection. */
export interface Part {
  data(bytes: Bytes, last: boolean): void;
  cancelled(): void;
  drained(): void;
}

/** The server's side of one HTTP/2 request that is not gRPC. */
export class HttpExchange implements Part {
  readonly head: HttpHead;
  /** Set before the first piece of the body arrives. */
  handler: HttpHandler | undefined;
  readonly #host: ExchangeHost;
  readonly #stream: Http2Stream<Part>;
  #held = 0;
  #cameBytes = 0;
  #over = false;

  constructor(host: ExchangeHost, stream: Http2Stream<Part>, head: HttpHead) {
    this.#host = host;
    this.#stream = stream;
    this.head = head;
  }

  get isOpen(): boolean {
    return !this.#over;
  }
  /** Bytes written that wait for flow control. */
  get pendingBytes(): number {
    return this.#stream.pendingBytes;
  }

  /** Stops reading the body until `resume`: the client's window is not enlarged meanwhile. */
  pause(): void {
    this.#host.connection.pause(this.#stream);
  }
  resume(): void {
    this.#host.connection.resume(this.#stream);
  }

  /**
   * Reports that the handler buffers this many bytes more, or fewer, until the request ends. Returns false when its connection uses too
   * much memory.
   */
  hold(bytes: number): boolean {
    if (this.#over) return true;
    this.#held += bytes;
    this.#host.heldBytes += bytes;
    return this.#host.heldBytes <= HTTP2_LIMITS.HELD_BYTES_MAX;
  }
  /** Adjusts the memory that is charged for the request's state other than buffers, such as watchers. `bytes` may be negative. */
  keep(bytes: number): void {
    this.#host.connection.keep(this.#stream, bytes);
  }

  respond(status: number, headers: HeaderList, last = false): void {
    if (this.#over) return;
    this.#host.connection.sendHeaders(this.#stream, encodeHeaders([[":status", String(status)], ...headers]), last);
    if (last) this.#end();
  }
  /** Returns false when flow control delays the data; `drained` is called later. The bytes must not change any more. */
  write(bytes: Bytes): boolean {
    return this.#over || this.#host.connection.sendData(this.#stream, NO_BYTES, bytes, false);
  }
  end(bytes: Bytes = NO_BYTES): void {
    if (this.#over) return;
    this.#host.connection.sendData(this.#stream, NO_BYTES, bytes, true);
    this.#end();
  }
  /** Aborts the response, because it cannot be sent or completed. */
  reset(): void {
    if (this.#over) return;
    this.#finish();
    this.#host.connection.reset(this.#stream, ERROR.internal);
  }

  #end(): void {
    this.#finish();
    if (!this.#stream.remoteClosed) this.#stream.app = new LateBody(this.#host.connection, this.#stream);
    // The client may still be sending, or waiting for a window update that would otherwise never come.
    this.resume();
  }
  #finish(): void {
    this.#over = true;
    this.#host.heldBytes -= this.#held;
    this.#held = 0;
  }

  data(bytes: Bytes, last: boolean): void {
    if (this.#over) return;
    this.#cameBytes += bytes.length;
    const { contentLength } = this.head;
    // RFC 9113 8.1.1: if it were forwarded over HTTP/1.1, data beyond the declared length would become a request of its own.
    if (contentLength !== undefined && (last ? this.#cameBytes !== contentLength : this.#cameBytes > contentLength))
      return this.#host.connection.malformed(this.#stream);
    this.handler?.data(bytes, last);
  }
  cancelled(): void {
    if (this.#over) return;
    this.#finish();
    this.handler?.cancelled();
  }
  drained(): void {
    if (!this.#over) this.handler?.drained();
  }
}

/**
 * Takes the exchange's place once the response has ended, so that a stream which the client leaves open does not keep the request's headers
 * and its handler in memory. A client that goes on to send much is stopped without an error (RFC 9113 8.1), after the response.
 */
class LateBody implements Part {
  readonly #connection: Http2Connection<Part>;
  readonly #stream: Http2Stream<Part>;
  #bytes = 0;

  constructor(connection: Http2Connection<Part>, stream: Http2Stream<Part>) {
    this.#connection = connection;
    this.#stream = stream;
  }

  data(bytes: Bytes): void {
    this.#bytes += bytes.length;
    if (this.#bytes <= LATE_BYTES_MAX) return;
    if (this.#stream.pending === undefined) this.#connection.reset(this.#stream, ERROR.none);
    else this.#connection.pause(this.#stream);
  }
  cancelled(): void {}
  drained(): void {
    this.data(NO_BYTES);
  }
}

/** Ignores the rest of a request that is already answered. */
export const UNHEARD: HttpHandler = { data: () => {}, cancelled: () => {}, drained: () => {} };

/** Collects a whole body. Calls `done` once; with "tooLarge" as soon as the limit is exceeded. */
export class WholeBody {
  readonly #exchange: HttpExchange;
  readonly #bytesMax: number;
  readonly #done: (body: Bytes | "tooLarge") => void;
  readonly #parts = new ByteCollector();
  #over = false;

  constructor(exchange: HttpExchange, bytesMax: number, done: (body: Bytes | "tooLarge") => void) {
    this.#exchange = exchange;
    this.#bytesMax = bytesMax;
    this.#done = done;
  }

  data(bytes: Bytes, last: boolean): void {
    if (this.#over) return;
    if (this.#parts.length + bytes.length > this.#bytesMax || !this.#exchange.hold(bytes.length)) {
      this.#over = true;
      this.#parts.take();
      return this.#done("tooLarge");
    }
    this.#parts.append(bytes);
    if (!last) return;
    this.#over = true;
    this.#done(this.#parts.take());
  }
}
