import type { Bytes } from "../../../lib/base/index.ts";
import type { CallContext, GrpcCode, Soon } from "../api/index.ts";

/** The port between gRPC servers and the services: bytes in, bytes out. Two adapters serve the same table of methods. */
export type RpcMethod =
  | {
      readonly kind: "unary";
      readonly path: string;
      readonly cancellable: boolean;
      /** A read, whose answer may be large: it changes nothing and may be handled again when its client had no room for the answer. */
      readonly rereadable?: boolean;
      /** At once where nothing has to be waited for. Throws or rejects with what `statusOf` knows. */
      handle(context: CallContext, request: Bytes): Soon<Bytes>;
    }
  | { readonly kind: "serverStream"; readonly path: string; handle(context: CallContext, request: Bytes): AsyncIterable<Bytes> }
  | { readonly kind: "bidi"; readonly path: string; open(context: CallContext, stream: RpcStream): RpcStreamHandlers };

/** The server's side of a stream that both ends write to. */
export interface RpcStream {
  /** False: the client does not read; `drained` will be called. What was given is sent all the same, and copied before this returns: the
   *  caller may write over it. */
  write(message: Bytes): boolean;
  /** The same for messages that have their heads already, one behind the other. */
  writeFramed?(messages: Bytes): boolean;
  /** Reports the size of the stream's backlog. The transport stops reading, if it can, until that is 0 again. */
  throttle?(backlogBytes: number): void;
  /** Adjusts the memory that the stream's state, such as watchers, holds by `bytes`. It is charged to the connection until the stream ends. */
  keep?(bytes: number): void;
  end(): void;
  fail(error: unknown): void;
}
export interface RpcStreamHandlers {
  message(bytes: Bytes): void;
  /** The client has said all it will say. */
  ended(): void;
  /** The stream is over, for whatever reason. Called once. */
  closed(): void;
  drained(): void;
}

/** What goes into the trailers. */
export interface RpcStatus {
  readonly code: GrpcCode;
  readonly message: string;
  /** See `CallStatus.isServerTimeout`. */
  readonly isServerTimeout?: true;
}
