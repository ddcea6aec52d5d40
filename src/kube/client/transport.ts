import type { Bytes } from "../../lib/base/index.ts";
import type { Json } from "../meta/index.ts";

/** Carries one HTTP request to an apiserver: over HTTPS, or into one in this process. */
export interface Transport {
  /** Server and client are in one process: a body may be passed as a value instead of text. */
  readonly takesValues?: boolean;
  /** Rejects with TransportError when no answer came; every answer, refusals too, is a value. */
  request(request: TransportRequest): Promise<TransportResponse>;
  /** Ends idle connections. Requests under way go on. */
  close(): void;
}
export interface TransportRequest {
  readonly method: string;
  /** Path and query, encoded. */
  readonly path: string;
  /** Lower-case names. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Bytes | undefined;
  /** Replaces `body` if the transport accepts values: what parsing its JSON would return. No other code holds a reference to it. */
  readonly value?: Json | undefined;
  /** Aborted: the request, and its stream, end as soon as possible. */
  readonly signal: AbortSignal | undefined;
  /** The answer is read as it comes and may last for ever. */
  readonly stream: boolean;
  /** A watch's events are only read: where server and client are one process, they may be the server's own objects. */
  readonly shared?: boolean | undefined;
  /** For a shared watch, called at each event: returns whether the object will not be needed soon, and so may be built later. */
  readonly isLate?: (() => boolean) | undefined;
  /** The body of a success may come as a value instead of text. */
  readonly wantsValue?: boolean | undefined;
  /** The caller ignores the body of a successful response, so it may be empty. */
  readonly unread?: boolean | undefined;
}
/** An event of a watch in this process: the apiserver's own object, frozen, instead of its bytes. */
export interface SharedEvent {
  readonly type: string;
  /** What `keyOf` says of the event's object, without building it. */
  readonly key: string;
  readonly object: object;
  /** Approximate size of the event in bytes. */
  readonly length: number;
}
export interface TransportResponse {
  readonly status: number;
  header(name: string): string | undefined;
  /** The whole body. Call this or `chunks`, once. */
  bytes(): Promise<Bytes>;
  /** The body as a value that the caller owns, if the server sent one: there are no bytes then. */
  readonly value?: Json | undefined;
  /** Ends with the stream; throws TransportError when it breaks. Leaving the loop closes it. */
  chunks(): AsyncIterable<Bytes>;
  /** Instead of `chunks`, of a request with `shared`, where the transport can. */
  events?(): AsyncIterable<readonly (Bytes | SharedEvent)[]>;
}

/** The response is missing or incomplete: it is unknown whether the request was carried out. */
export class TransportError extends Error {
  override readonly name = "TransportError";
  /** errno's name where there is one: ECONNREFUSED means that nothing was carried out. */
  readonly code: string;
  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}
/** No connection was established, so the request had no effect. */
export class NotSentError extends TransportError {}
/** The client has been closed. */
export class ClientClosed extends NotSentError {
  constructor() {
    super("CLOSED", "the client is closed");
  }
}
