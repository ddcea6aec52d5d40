import type { GrpcCalls } from "./grpc-calls.ts";
import type { Following, SocketCallsOptions, SocketMethod, SocketPlace } from "./types.ts";

/** gRPC calls over a unix socket, or to a port. */
export class SocketCalls {
  readonly #place: SocketPlace;
  readonly #options: SocketCallsOptions;
  #calls: Promise<GrpcCalls> | undefined;
  #isClosed = false;
  constructor(place: SocketPlace, options: SocketCallsOptions) {
    this.#place = place;
    this.#options = options;
  }
  async unary<Q, A>(method: SocketMethod<Q, A>, request: Q, timeoutMs = this.#options.timeoutMs): Promise<A> {
    return (await this.#open()).unary(method, request, timeoutMs);
  }
  /** Answers that come one after another, until the other program or `stop` ends them. */
  follow<Q, A>(method: SocketMethod<Q, A>, request: Q, on: Following<A>): { stop(): void } {
    let isOver = false;
    let following: { stop(): void } | undefined;
    this.#open().then(
      (calls) => {
        if (!isOver) following = calls.follow(method, request, on);
      },
      (error: Error) => isOver || on.ended(error),
    );
    return {
      stop: () => {
        isOver = true;
        following?.stop();
      },
    };
  }
  close(): void {
    this.#isClosed = true;
    this.#calls?.then(
      (calls) => calls.close(),
      () => {},
    );
  }
  #open(): Promise<GrpcCalls> {
    this.#calls ??= import("./grpc-calls.ts").then(({ GrpcCalls }) => {
      const calls = new GrpcCalls(this.#place, this.#options);
      if (this.#isClosed) calls.close();
      return calls;
    });
    return this.#calls;
  }
}
