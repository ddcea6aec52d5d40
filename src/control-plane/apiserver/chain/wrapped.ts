import type { ApiRequest, ApiResponse, ByteSink } from "./types.ts";

type Members = { readonly [K in keyof ApiRequest]?: ApiRequest[K] | undefined };
/** The request with other members. Transports have their own classes of requests, so it is not copied. */
export const requestWith = (request: ApiRequest, members: Members): ApiRequest =>
  new Proxy(request, {
    get: (target, key) => {
      if (Object.hasOwn(members, key)) return Reflect.get(members, key);
      const value: unknown = Reflect.get(target, key, target);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });

/** Wraps a sink with a different `end`. Writes bypass intermediate wrappers, which took a fifth of the time with a thousand watchers. */
export class EndingSink implements ByteSink {
  readonly share?: NonNullable<ByteSink["share"]>;
  readonly end: () => void;
  readonly #target: ByteSink;

  constructor(sink: ByteSink, end: () => void) {
    this.#target = sink instanceof EndingSink ? sink.#target : sink;
    this.end = end;
    if (sink.share !== undefined) this.share = sink.share;
  }
  get queuedBytes(): number {
    return this.#target.queuedBytes;
  }
  write(bytes: Uint8Array): boolean {
    return this.#target.write(bytes);
  }
}

/** Calls `ended` once, when the server ends the stream or the client closes it. */
export function whenEnded(response: Extract<ApiResponse, { kind: "stream" }>, ended: () => void): ApiResponse {
  let isOver = false;
  const end = (): void => {
    if (!isOver) ended();
    isOver = true;
  };
  const start = (sink: ByteSink) => {
    const handlers = response.start(
      new EndingSink(sink, () => {
        end();
        sink.end();
      }),
    );
    const closed = (): void => {
      end();
      handlers.closed();
    };
    return { drained: () => handlers.drained(), closed };
  };
  return { ...response, start };
}

const DISCARDING_SINK: ByteSink = { write: () => true, end: () => {}, queuedBytes: 0 };

/** Disposes of a response that will not be sent. A stream releases its resources only when it is closed, so it must be started first. */
export function discardStream(response: Extract<ApiResponse, { kind: "stream" }>): void {
  response.start(DISCARDING_SINK).closed();
}
