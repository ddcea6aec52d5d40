import { type HeaderList, PREFACE } from "../../lib/wire/http2/index.ts";
import type { Outcome } from "./call.ts";
import { FrameReader } from "./frames.ts";
import { type CallKind, classifyRequest, isGrpcFailure, isHttpFailure } from "./methods.ts";
import type { OpenCall, OpenCalls, ProtocolFollower } from "./open-calls.ts";

const MESSAGE_PREFIX_BYTES = 5;
const HTTP_FINAL_STATUS_MIN = 200;

/** Counts the gRPC messages of one direction of a stream. */
class MessageCounter {
  #prefixBytes = 0;
  #remainingBytes = 0;

  /** Returns the number of messages that begin in this piece. */
  count(piece: Uint8Array): number {
    let begun = 0;
    for (let at = 0; at < piece.length;) {
      if (this.#prefixBytes < MESSAGE_PREFIX_BYTES) {
        // The prefix is a flag for compression, and then the length.
        if (this.#prefixBytes++ === 0) begun++;
        else this.#remainingBytes = this.#remainingBytes * 256 + (piece[at] ?? 0);
        at++;
      } else {
        const skipped = Math.min(this.#remainingBytes, piece.length - at);
        this.#remainingBytes -= skipped;
        at += skipped;
      }
      if (this.#prefixBytes === MESSAGE_PREFIX_BYTES && this.#remainingBytes === 0) this.#prefixBytes = 0;
    }
    return begun;
  }
}

interface Stream {
  readonly kind: CallKind;
  /** Only a keep-alive stream has more than one call. They are answered in order. */
  readonly calls: OpenCall[];
  readonly renewals: { readonly requests: MessageCounter; readonly responses: MessageCounter } | undefined;
  /** Nothing is due on a gRPC stream before its client has sent a message. */
  awaitsFirstRequest: boolean;
  isFailure: boolean;
}

const findField = (fields: HeaderList, name: string): string | undefined => fields.find(([key]) => key === name)?.[1];

export class Http2Follower implements ProtocolFollower {
  readonly #calls: OpenCalls;
  readonly #streams = new Map<number, Stream>();
  #prefaceBytes = PREFACE.length;
  #nowMs = 0;

  readonly #requests = new FrameReader({
    headers: (id, fields) => this.#openStream(id, fields),
    data: (id, piece) => this.#readRequestData(id, piece),
    dataEnded: () => {},
    reset: (id) => this.#endStream(id, "cancelled"),
    goaway: () => {},
  });
  readonly #responses = new FrameReader({
    headers: (id, fields, endsStream) => this.#readResponseHead(id, fields, endsStream),
    data: (id, piece) => this.#readResponseData(id, piece),
    dataEnded: (id) => this.#endStream(id),
    reset: (id) => this.#endStream(id, "failed"),
    goaway: (lastStream) => {
      for (const id of this.#streams.keys()) if (id > lastStream) this.#endStream(id, "failed");
    },
  });

  constructor(calls: OpenCalls) {
    this.#calls = calls;
  }

  readonly fromClient = (bytes: Uint8Array, nowMs: number): boolean => {
    const skipped = Math.min(this.#prefaceBytes, bytes.length);
    this.#prefaceBytes -= skipped;
    this.#nowMs = nowMs;
    return this.#requests.read(skipped === 0 ? bytes : bytes.subarray(skipped));
  };

  readonly fromServer = (bytes: Uint8Array, nowMs: number): boolean => {
    this.#nowMs = nowMs;
    return this.#responses.read(bytes);
  };

  #openStream(id: number, fields: HeaderList): void {
    const header = (name: string): string | undefined => findField(fields, name);
    const target = header(":path");
    // A request's trailers have no path.
    if (target === undefined) return;
    const kind = classifyRequest(this.#calls.context.side, { method: header(":method") ?? "", target, header });
    const renewals = kind.expects === "renewal" ? { requests: new MessageCounter(), responses: new MessageCounter() } : undefined;
    const awaitsFirstRequest = kind.isGrpc && kind.expects === "opening";
    const calls = renewals !== undefined || awaitsFirstRequest ? [] : [this.#calls.begin(kind, this.#nowMs)];
    this.#streams.set(id, { kind, calls, renewals, awaitsFirstRequest, isFailure: false });
  }

  #readRequestData(id: number, piece: Uint8Array): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    const count = stream.renewals?.requests.count(piece) ?? Number(stream.awaitsFirstRequest);
    stream.awaitsFirstRequest = false;
    for (let i = 0; i < count; i++) stream.calls.push(this.#calls.begin(stream.kind, this.#nowMs));
    if (stream.renewals === undefined) this.#calls.addBody(stream.calls[0], piece);
  }

  #readResponseHead(id: number, fields: HeaderList, endsStream: boolean): void {
    const stream = this.#streams.get(id);
    const status = Number(findField(fields, ":status") ?? HTTP_FINAL_STATUS_MIN);
    if (stream === undefined || status < HTTP_FINAL_STATUS_MIN) return;
    stream.isFailure ||= isHttpFailure(status) || isGrpcFailure(findField(fields, "grpc-status"), findField(fields, "grpc-message"));
    const [call] = stream.calls;
    if (call !== undefined) call.firstResponseMs ??= this.#nowMs;
    // The headers of a gRPC stream say nothing yet about its request.
    if (endsStream || (stream.kind.expects === "opening" && !stream.kind.isGrpc)) this.#endStream(id);
  }

  #readResponseData(id: number, piece: Uint8Array): void {
    const stream = this.#streams.get(id);
    if (stream?.kind.expects === "opening" && !stream.awaitsFirstRequest) this.#endStream(id);
    for (const call of stream?.calls.splice(0, stream.renewals?.responses.count(piece) ?? 0) ?? []) {
      call.firstResponseMs ??= this.#nowMs;
      this.#calls.end(call, "answered", this.#nowMs);
    }
  }

  #endStream(id: number, outcome?: Outcome): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    this.#streams.delete(id);
    if (stream.awaitsFirstRequest && stream.isFailure) stream.calls.push(this.#calls.begin(stream.kind, this.#nowMs));
    const isFailure = stream.isFailure || stream.renewals !== undefined;
    for (const call of stream.calls) this.#calls.end(call, outcome ?? (isFailure ? "failed" : "answered"), this.#nowMs);
  }
}
