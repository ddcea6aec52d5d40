import { type Bytes, NO_BYTES, POOLED_BYTES_MIN } from "../../base/index.ts";
import { HttpExchange, type HttpHandler, type HttpHead, headOf, type Part } from "../http/index.ts";
import {
  ERROR,
  encodeHeaders,
  type HeaderBlock,
  type HeaderList,
  HTTP2_LIMITS,
  Http2Connection,
  type Http2Stream,
  heapBytesOf,
  repeatedBlock,
} from "../http2/index.ts";
import { ExpiryBudget } from "./expiries.ts";
import { encodeMessage, isOneMessage, MESSAGE_HEAD_BYTES, MessageReader, messageHead, timeoutMs } from "./messages.ts";
import { findRefusal, type Refusal } from "./refusals.ts";

export interface CallStatus {
  readonly code: number;
  readonly message: string;
  /** Marks a DeadlineExceeded that reports the server's own time limit. The client is still waiting, so the call is never just reset. */
  readonly isServerTimeout?: true;
}

/** A call's request headers. Binary values stay in base64. */
export interface RequestHead extends HttpHead {
  readonly isGrpc: boolean;
  readonly timeoutMs: number | undefined;
  readonly encoding: string;
  readonly heapBytes: number;
}

/** The server's side of one call. */
export interface GrpcCall {
  readonly head: RequestHead;
  /** Sends the response headers at once, so that the client knows that the call was accepted. Otherwise they go with the first message. */
  accept(): void;
  /** Sends a message. Returns false when the client reads too slowly: the caller should then wait for `drained`. */
  write(message: Bytes): boolean;
  /** Like `write`, for several messages that already have their headers. */
  writeFramed(messages: Bytes): boolean;
  /** Ends a unary call: sends one message and an OK status. The call owns the message from now on, and releases it if it is borrowed. */
  finish(message: Bytes): void;
  /**
   * Starts a message that follows in pieces. `heldBytes` are charged to the connection until the next message or the end of the call.
   * `wake` is called when the pieces so far are sent, and when the call ends.
   */
  beginMessage(bytes: number, heldBytes: number, wake: () => void): void;
  /** Returns false if the piece has to wait. It must then stay unchanged until `wake`. */
  writePiece(piece: Bytes): boolean;
  end(status: CallStatus): void;
  readonly isOpen: boolean;
  /** Reports how many bytes the handler buffers until the client has sent everything. They count against its connection. */
  hold(bytes: number): void;
  /** Adjusts the memory that is charged for the call's state other than buffers, such as watchers. `bytes` may be negative. */
  keep(bytes: number): void;
  /** Reports the size of the handler's backlog. The client gets no window updates until that is 0 again. */
  throttle(backlogBytes: number): void;
  /** Called once when the call ends, however it ended. */
  onOver: (() => void) | undefined;
}

/** Handles the events of one call. */
export interface CallHandler {
  /**
   * `last`: the request ends with this message. Otherwise a handler that needs the bytes after this turn must copy them, because they are a
   * view of the socket's chunk.
   */
  message(bytes: Bytes, last: boolean): void;
  /** The client has sent everything. */
  ended(): void;
  /** The call ended before we ended it. */
  cancelled(): void;
  drained(): void;
}

export interface GrpcServerHandlers {
  /** Starts a call, or returns the status that refuses it. */
  begin(call: GrpcCall): CallHandler | CallStatus;
  /**
   * Handles a call whose only message arrived with its headers, and answers through the session's `adopt`. To have the call start
   * normally instead, it returns false and does nothing else.
   */
  whole?(streamId: number, head: RequestHead, message: Bytes): boolean;
  /** Handles a request that is not gRPC; its body follows. */
  http(exchange: HttpExchange): HttpHandler;
  gunzip(bytes: Bytes, bytesMax: number): Bytes | "tooLarge" | "malformed";
  dirty(): void;
  closed(reason: string): void;
}

export interface GrpcServerSessionOptions {
  readonly handlers: GrpcServerHandlers;
  readonly receiveBytesMax: number;
  readonly nowMs: () => number;
  readonly streamsMax?: number | undefined;
  readonly pingMsMin?: number | undefined;
}

const RESPONSE_HEAD = repeatedBlock([
  [":status", "200"],
  ["content-type", "application/grpc"],
]);
const OK_TRAILERS = repeatedBlock([
  ["grpc-status", "0"],
  ["grpc-message", ""],
]);
const HOLDS_TOO_MUCH = { code: 8, message: "grpc: too many unfinished messages on this connection" } as const;
/** This is the largest message that etcd sends. */
const MESSAGE_BYTES_MAX = 2 ** 31 - 1;
const CODE = { unknown: 2, deadlineExceeded: 4, resourceExhausted: 8, internal: 13 } as const;

/** gRPC and plain HTTP on one HTTP/2 connection, without the socket. */
export class GrpcServerSession {
  readonly connection: Http2Connection<Part>;
  readonly options: GrpcServerSessionOptions;
  /** Memory used by this connection's unfinished requests. */
  heldBytes = 0;
  /** The responses that are being sent in pieces hold this memory. */
  responseBytes = 0;
  pieceBytes = 0;
  readonly expiries = new ExpiryBudget();
  readonly #heads = new WeakMap<HeaderList, RequestHead>();

  constructor(options: GrpcServerSessionOptions) {
    this.options = options;
    const { handlers } = options;
    this.connection = new Http2Connection<Part>({
      role: "server",
      nowMs: options.nowMs,
      ...(options.streamsMax === undefined ? {} : { streamsMax: options.streamsMax }),
      ...(options.pingMsMin === undefined ? {} : { pingMsMin: options.pingMsMin }),
      handlers: {
        headers: (stream, list, endStream) => this.#headers(stream, list, endStream),
        data: (stream, bytes, endStream) => stream.app?.data(bytes, endStream),
        ...(handlers.whole === undefined ? {} : { whole: this.#whole }),
        reset: (stream) => stream.app?.cancelled(),
        drained: (stream) => stream.app?.drained(),
        dirty: () => handlers.dirty(),
        closed: (reason) => handlers.closed(reason),
      },
    });
  }

  readonly #whole = (streamId: number, list: HeaderList, input: Buffer, from: number, end: number): boolean => {
    const head = this.#heads.get(list);
    if (head === undefined || !head.isGrpc || !isOneMessage(input, from, end, this.options.receiveBytesMax)) return false;
    return this.options.handlers.whole?.(streamId, head, input.subarray(from + MESSAGE_HEAD_BYTES, end)) ?? false;
  };
  /** Creates the call object for a call that arrived in one piece. */
  adopt(streamId: number, head: RequestHead): GrpcCall {
    const stream = this.connection.adopt(streamId);
    this.connection.keep(stream, HTTP2_LIMITS.STREAM_OVERHEAD_BYTES + head.heapBytes);
    const call = new ServerCall(this, stream, head);
    stream.app = call;
    return call;
  }

  #headers(stream: Http2Stream<Part>, list: HeaderList, endStream: boolean): void {
    if (stream.app !== undefined) {
      // Trailers of a request have no meaning in gRPC.
      stream.app.data(NO_BYTES, endStream);
      return;
    }
    let head = this.#heads.get(list);
    if (head === undefined) {
      const parsed = headOf(list);
      if (parsed === undefined) return this.connection.malformed(stream);
      head = callHead(parsed);
      // A refused head is never cached, so the calls that arrive whole need no check.
      const refusal = head.isGrpc ? findRefusal(head) : undefined;
      if (refusal !== undefined) return this.#refuse(stream, refusal);
      this.#heads.set(list, head);
    }
    if (head.isGrpc) this.#call(stream, head, endStream);
    else {
      const exchange = new HttpExchange(this, stream, head);
      stream.app = exchange;
      exchange.handler = this.options.handlers.http(exchange);
    }
    if (endStream) stream.app?.data(NO_BYTES, true);
  }

  #refuse(stream: Http2Stream<Part>, { httpStatus, code, message }: Refusal): void {
    const block = encodeHeaders([
      [":status", String(httpStatus)],
      ["content-type", "application/grpc"],
      ["grpc-status", String(code)],
      ["grpc-message", encodeMessage(message)],
    ]);
    this.connection.sendHeaders(stream, block, true);
    if (!stream.remoteClosed) this.connection.reset(stream, ERROR.none);
  }

  #call(stream: Http2Stream<Part>, head: RequestHead, _endStream: boolean): void {
    const call = new ServerCall(this, stream, head);
    stream.app = call;
    const handler = this.options.handlers.begin(call);
    if ("code" in handler) call.end(handler);
    else call.handler = handler;
  }
}

function callHead(head: HttpHead): RequestHead {
  let contentType = "";
  let timeout: number | undefined;
  let encoding = "identity";
  for (const [name, value] of head.headers) {
    if (name === "content-type") contentType = value;
    else if (name === "grpc-timeout") timeout = timeoutMs(value);
    else if (name === "grpc-encoding") encoding = value;
  }
  return {
    ...head,
    isGrpc: contentType.startsWith("application/grpc"),
    timeoutMs: timeout,
    encoding,
    heapBytes: heapBytesOf(head.headers),
  };
}

class ServerCall implements GrpcCall, Part {
  readonly head: RequestHead;
  handler: CallHandler | undefined;
  onOver: (() => void) | undefined;
  readonly #session: GrpcServerSession;
  readonly #stream: Http2Stream<Part>;
  #reader: MessageReader | undefined;
  #answered = false;
  #over = false;
  /** This call's share of the session's `heldBytes`: in the message reader, and in the handler. */
  #counted = 0;
  #byHandler = 0;
  #message: { readonly heldBytes: number; readonly wake: () => void } | undefined;

  constructor(session: GrpcServerSession, stream: Http2Stream<Part>, head: RequestHead) {
    this.#session = session;
    this.#stream = stream;
    this.head = head;
  }

  get isOpen(): boolean {
    return !this.#over;
  }

  data(bytes: Bytes, endStream: boolean): void {
    if (this.#over) return;
    if (bytes.length > 0) this.#take(bytes, endStream);
    if (this.#over) return;
    if (!endStream) return this.#count((this.#reader?.heldBytes ?? 0) + this.#byHandler);
    this.#count(0);
    if (this.#reader !== undefined && !this.#reader.isEmpty) {
      this.end({ code: CODE.internal, message: "unexpected EOF" });
      return;
    }
    this.handler?.ended();
  }

  hold(bytes: number): void {
    this.#byHandler += bytes;
  }

  keep(bytes: number): void {
    this.#session.connection.keep(this.#stream, bytes);
  }

  throttle(backlogBytes: number): void {
    if (this.#over) return;
    this.#byHandler = backlogBytes;
    if (backlogBytes > 0) return this.#session.connection.pause(this.#stream);
    this.#count(this.#reader?.heldBytes ?? 0);
    this.#session.connection.resume(this.#stream);
  }

  #count(bytes: number): void {
    this.#session.heldBytes += bytes - this.#counted;
    this.#counted = bytes;
    if (bytes > 0 && this.#session.heldBytes > HTTP2_LIMITS.HELD_BYTES_MAX) this.end(HOLDS_TOO_MUCH);
  }

  #take(bytes: Bytes, endStream: boolean): void {
    // Nearly every unary call consists of exactly one message, which needs no reader.
    if (this.#reader === undefined && endStream && isOneMessage(bytes, 0, bytes.length, this.#session.options.receiveBytesMax)) {
      this.handler?.message(bytes.subarray(MESSAGE_HEAD_BYTES), true);
      return;
    }
    this.#reader ??= new MessageReader(this.#session.options.receiveBytesMax);
    const messages = this.#reader.push(bytes);
    if ("tooLarge" in messages) {
      const max = this.#session.options.receiveBytesMax;
      return this.end({
        code: CODE.resourceExhausted,
        message: `grpc: received message larger than max (${messages.tooLarge} vs. ${max})`,
      });
    }
    const last = endStream && messages.length === 1;
    for (const m of messages) {
      if (this.#over) return;
      if (m.flag > 1) this.end({ code: CODE.internal, message: `grpc: received unexpected payload format ${m.flag}` });
      else if (m.compressed) this.#compressed(m.bytes, last);
      else this.handler?.message(m.bytes, last);
    }
  }

  #compressed(bytes: Bytes, last: boolean): void {
    // Calls with any other encoding were refused before they began.
    if (this.head.encoding !== "gzip")
      return this.end({ code: CODE.internal, message: "grpc: compressed flag set with identity or empty encoding" });
    const max = this.#session.options.receiveBytesMax;
    const plain = this.#session.options.handlers.gunzip(bytes, max);
    if (plain === "tooLarge")
      return this.end({ code: CODE.resourceExhausted, message: `grpc: received message after decompression larger than max ${max}` });
    if (plain === "malformed") return this.end({ code: CODE.internal, message: "grpc: failed to decompress the received message" });
    this.handler?.message(plain, last);
  }

  write(message: Bytes): boolean {
    if (this.#over) return true;
    this.accept();
    return this.#session.connection.sendData(this.#stream, messageHead(message.length), message, false);
  }

  writeFramed(messages: Bytes): boolean {
    if (this.#over) return true;
    this.accept();
    // Pass it in two parts: data in two parts is copied if it has to wait.
    const [head, rest] = [messages.subarray(0, MESSAGE_HEAD_BYTES), messages.subarray(MESSAGE_HEAD_BYTES)];
    return this.#session.connection.sendData(this.#stream, head, rest, false);
  }

  beginMessage(bytes: number, heldBytes: number, wake: () => void): void {
    if (bytes > MESSAGE_BYTES_MAX) {
      const message = `grpc: trying to send message larger than max (${bytes} vs. ${MESSAGE_BYTES_MAX})`;
      this.end({ code: CODE.resourceExhausted, message });
    }
    if (this.#over) return;
    this.#session.responseBytes += heldBytes - (this.#message?.heldBytes ?? 0);
    this.#message = { heldBytes, wake };
    this.accept();
    this.writePiece(Buffer.from(messageHead(bytes)));
  }

  writePiece(piece: Bytes): boolean {
    this.#session.pieceBytes += piece.length;
    return this.#over || this.#session.connection.sendData(this.#stream, NO_BYTES, piece, false);
  }

  #endMessage(): void {
    if (this.#message === undefined) return;
    this.#session.responseBytes -= this.#message.heldBytes;
    this.#message.wake();
    this.#message = undefined;
  }

  finish(message: Bytes): void {
    if (this.#over) return;
    if (message.length < POOLED_BYTES_MIN) this.write(message);
    else {
      // Send prefix and message separately, so that the message can be queued without being copied.
      this.#stream.borrowed = message;
      this.accept();
      for (const part of [Buffer.from(messageHead(message.length)), message])
        this.#session.connection.sendData(this.#stream, NO_BYTES, part, false);
    }
    this.#close(OK_TRAILERS);
  }

  end(status: CallStatus): void {
    if (this.#over) return;
    if (status.code === 0) {
      this.accept();
      return this.#close(OK_TRAILERS);
    }
    const hasExpired = status.code === CODE.deadlineExceeded && !status.isServerTimeout && this.head.timeoutMs !== undefined;
    if (hasExpired && !this.#session.expiries.take(this.#session.options.nowMs())) return this.#close("reset");
    const trailers: [string, string][] = [
      ["grpc-status", String(status.code)],
      ["grpc-message", encodeMessage(status.message)],
    ];
    if (this.#answered) return this.#close(encodeHeaders(trailers));
    this.#close(encodeHeaders([[":status", "200"], ["content-type", "application/grpc"], ...trailers]));
  }

  accept(): void {
    if (this.#answered || this.#over) return;
    this.#answered = true;
    this.#session.connection.sendHeaders(this.#stream, RESPONSE_HEAD, false);
  }

  #close(block: HeaderBlock | "reset"): void {
    this.#over = true;
    this.#endMessage();
    this.#count(0);
    this.#reader = undefined;
    const { connection } = this.#session;
    const early = !this.#stream.remoteClosed;
    if (block === "reset") connection.reset(this.#stream, ERROR.cancel);
    else connection.sendHeaders(this.#stream, block, true);
    this.onOver?.();
    // The client may still be sending: stop it without an error (RFC 9113 8.1).
    if (early && this.#stream.pending === undefined) connection.reset(this.#stream, ERROR.none);
  }

  cancelled(): void {
    if (this.#over) return;
    this.#over = true;
    this.#endMessage();
    this.#count(0);
    this.#reader = undefined;
    this.onOver?.();
    this.handler?.cancelled();
  }
  drained(): void {
    this.#message?.wake();
    if (!this.#over) this.handler?.drained();
  }
}
