import type { IncomingHttpHeaders } from "node:http";
import type { Readable } from "node:stream";
import type { AddressAndPort } from "../../network/index.ts";
import type { HeaderChanges, Target } from "../routes/index.ts";
import type { Sink, Source } from "./flow.ts";
import type { HeaderLines } from "./headers.ts";

/** Names in lower case, without those that are about one connection. */
export type Headers = Readonly<IncomingHttpHeaders>;

/** How a backend wants to be spoken to. */
export interface Backend extends AddressAndPort {
  readonly isSecure: boolean;
  readonly isHttp2: boolean;
  /** Chooses among the Service's current endpoints again, avoiding those in `failed`. Returns undefined if none is left. */
  reselect?(failed: readonly AddressAndPort[]): Backend | undefined;
}
/** A request as it came, over either protocol. */
export interface Received {
  readonly method: string;
  readonly target: Target;
  readonly headers: Headers;
  /** The same, if it came so. */
  readonly lines: HeaderLines | undefined;
  readonly isSecure: boolean;
  /** The client's address. */
  readonly address: string;
  /** undefined: there is none. */
  readonly body: Readable | undefined;
  /** After the body has ended. undefined: it was cut short, and must not pass for a whole one. */
  trailers(): Headers | undefined;
}
export interface ResponseHead {
  readonly status: number;
  /** The words of HTTP/1.1 beside the status. */
  readonly message?: string | undefined;
  readonly headers: Headers | HeaderLines;
  /** There is no body, and the headers are the trailers: gRPC tells the two apart. */
  readonly isWhole: boolean;
}
/** What becomes of a request. */
export type Directions =
  | { readonly kind: "refuse"; readonly status: number; readonly text: string }
  | { readonly kind: "redirect"; readonly status: number; readonly location: string }
  | {
      readonly kind: "forward";
      readonly to: Backend;
      /** As the backend gets them; the path is without its query. */
      readonly authority: string;
      readonly path: string;
      readonly request: readonly HeaderChanges[];
      readonly response: readonly HeaderChanges[];
      /** They get the same request; their answers are thrown away. */
      readonly mirrors: readonly Backend[];
      /** From the request to the end of its answer. Upgraded connections have none. */
      readonly timeoutMs: number | undefined;
    };
/** A request for a backend. */
export interface Outgoing {
  readonly method: string;
  readonly authority: string;
  /** With its query. */
  readonly path: string;
  readonly headers: Headers | HeaderLines;
  readonly hasBody: boolean;
}
/** Where an answer goes. */
export interface Reply {
  readonly isStarted: boolean;
  /** All was said, or the client is gone. */
  readonly isOver: boolean;
  /** All was also sent, or the client is gone. */
  readonly isClosed: boolean;
  /** Throws where the protocol cannot say this. */
  start(head: ResponseHead): Sink;
  end(trailers: Headers): void;
  /** The client learns that the answer is not complete. `code`: of HTTP/2. */
  abort(code?: number): void;
  /** Called at once if it is closed. */
  onClose(run: () => void): void;
}
/** A request on its way to a backend. */
export interface Sent {
  readonly body: Sink;
  end(trailers: Headers): void;
  abort(): void;
}
export interface Answer extends ResponseHead {
  readonly body: Source;
  /** As those of a request. */
  trailers(): Headers | undefined;
}
export interface SentHandlers {
  answered(answer: Answer): void;
  /** Also after `answered`: the rest of the answer will not come. `code`: of HTTP/2. */
  failed(error: Error, code?: number): void;
}
