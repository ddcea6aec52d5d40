import type { Bytes } from "../../../../lib/base/index.ts";
import type { AuthenticateResponse } from "../../../../lib/wire/gen/etcd-rpc.ts";
import type { Reader } from "../../../../lib/wire/index.ts";
import { type CallContext, type Credentials, EtcdError, etcdCodeOf, GRPC, RemoteError, UnproposedTimeout } from "../../api/index.ts";

export interface ClientMethod<Q, A> {
  readonly path: string;
  readonly request: { bytes(request: Q): Bytes };
  readonly response: { decode(r: Reader): A };
}
export interface StreamEnds<A> {
  message(answer: A): void;
  closed(error: Error | undefined): void;
}

export interface Duplex<Q> {
  send(request: Q): void;
  end(): void;
  cancel(): void;
  pause(): void;
  resume(): void;
}

/** Calls to a store's methods: over gRPC, or to another thread of the same process. */
export interface Calls {
  /** `repeatable`: a read, which may be asked again elsewhere; a write whose outcome is unknown is never repeated. */
  unary<Q, A>(method: ClientMethod<Q, A>, context: CallContext, request: Q, repeatable?: boolean): Promise<A>;
  serverStream<Q, A>(method: ClientMethod<Q, A>, context: CallContext, request: Q): AsyncGenerator<A>;
  duplex<Q, A>(method: ClientMethod<Q, A>, context: CallContext, on: StreamEnds<A>): Duplex<Q>;
  /** Runs a call with the credentials that these calls are made with, and again when they were refused for their age. */
  asSomebody<A>(context: CallContext, call: (context: CallContext) => Promise<A>): Promise<A>;
  /** Without a token of its own. */
  authenticate(context: CallContext, credentials: Credentials): Promise<AuthenticateResponse>;
  close(): void;
}

/** The error behind a status of gRPC. */
export function errorOf(code: number, message: string, options?: ErrorOptions): Error {
  const known = etcdCodeOf(message);
  if (known === undefined) return new RemoteError(code, message);
  // The status alone proves nothing, because a call that runs out of its own time has it too, with another text.
  const isUnproposed = code === GRPC.deadlineExceeded && (known === "timeout" || known === "timeoutLeaderFail");
  return isUnproposed ? new UnproposedTimeout(known, options) : new EtcdError(known, options);
}
