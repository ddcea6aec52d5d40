import { constants, type IncomingHttpHeaders, type ServerHttp2Stream } from "node:http2";
import { type ReadTarget, readTarget } from "../routes/index.ts";
import { type Sink, sinkOf } from "./flow.ts";
import { asObject, endToEnd } from "./headers.ts";
import type { Headers, Received, Reply, ResponseHead } from "./messages.ts";

/** The target of a request over HTTP/2. One host may be named twice if both say the same. */
export function targetOf2(headers: IncomingHttpHeaders): ReadTarget {
  const hosts = [headers[":authority"], headers.host].filter((name) => name !== undefined);
  return readTarget(hosts, headers[":path"] ?? "");
}
export function received2(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, target: Received["target"]): Received {
  let trailers: Headers = {};
  stream.on("trailers", (fields) => (trailers = endToEnd(fields)));
  const socket = stream.session?.socket;
  return {
    ...{ method: headers[":method"] ?? "GET", target, headers: endToEnd(headers), lines: undefined },
    ...{ isSecure: stream.session?.encrypted ?? false, address: socket?.remoteAddress ?? "" },
    body: stream.endAfterHeaders ? undefined : stream,
    // Node.js also ends the body of a stream that its client gives up; only that one is closed before its answer.
    trailers: () => (stream.closed ? undefined : trailers),
  };
}

export class Reply2 implements Reply {
  readonly #stream: ServerHttp2Stream;
  #trailers: Headers = {};
  /** Node.js ends the stream of a HEAD request before it is answered. */
  #isEnded = false;
  constructor(stream: ServerHttp2Stream) {
    this.#stream = stream;
    stream.on("wantTrailers", () => {
      // The client may have left just now.
      if (!stream.closed && !stream.destroyed) stream.sendTrailers(this.#trailers);
    });
  }
  get isStarted(): boolean {
    return this.#stream.headersSent;
  }
  get isOver(): boolean {
    return this.#isEnded || this.#stream.destroyed || this.#stream.closed;
  }
  /** A stream that Node.js calls closed has yet to say so. */
  get isClosed(): boolean {
    return this.#stream.destroyed;
  }
  start({ status, headers, isWhole }: ResponseHead): Sink {
    this.#stream.respond({ ...asObject(headers), ":status": status }, isWhole ? { endStream: true } : { waitForTrailers: true });
    return sinkOf(this.#stream);
  }
  end(trailers: Headers): void {
    this.#isEnded = true;
    this.#trailers = trailers;
    this.#stream.end();
  }
  abort(code: number = constants.NGHTTP2_INTERNAL_ERROR): void {
    this.#stream.close(code);
  }
  onClose(run: () => void): void {
    if (this.isClosed) run();
    else this.#stream.once("close", run);
  }
}
