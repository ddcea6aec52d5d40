import tls, { type ConnectionOptions } from "node:tls";
import type { Clock } from "../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { type ListenAt, type Listener, listen } from "../../../src/lib/http/index.ts";
import type { BodyErrors, ByteSink, HttpResponse, IncomingRequest, ListenerLimits } from "../../../src/lib/http/types.ts";
import { TestCa } from "../../kit/certificates.ts";
import { Raw } from "../wire/raw.ts";

type Answer = (request: IncomingRequest) => HttpResponse | Promise<HttpResponse>;

export const LIMITS: ListenerLimits = {
  connectionsMax: 16_384,
  connectionsBytesMax: 512 * 1024 * 1024,
  streamsMax: 1_000,
  handshakeMs: 10_000,
  idleMs: 90_000,
  silenceMs: 30_000,
  pingMs: 15_000,
  bodyBytesMax: 3 * 1024 * 1024,
  bodyAheadBytes: 64 * 1024,
  gzipBytesMin: 128 * 1024,
};
export class BodyError extends Error {
  readonly code: number;
  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}
export const ERRORS: BodyErrors = {
  tooLarge: () => new BodyError(413, "too large"),
  wentAway: () => new BodyError(400, "the client went away"),
};
export const textResponse = (code: number, text: string): HttpResponse => ({
  kind: "bytes",
  code,
  headers: new Map([["content-type", "text/plain"]]),
  body: [Buffer.from(text)],
});

/** A listener on a free port, whose requests a test answers itself. */
export class Field {
  readonly ca: TestCa;
  readonly listeners: readonly Listener[];
  readonly #answers: Map<string, Answer>;

  private constructor(ca: TestCa, listeners: readonly Listener[], answers: Map<string, Answer>) {
    this.ca = ca;
    this.listeners = listeners;
    this.#answers = answers;
  }
  static async open(
    options: { readonly at?: readonly ListenAt[]; readonly clock?: Clock; readonly limits?: Partial<ListenerLimits> } = {},
  ): Promise<Field> {
    const ca = new TestCa();
    const { keyPem: key, certPem: cert } = ca.issue("server");
    const answers = new Map<string, Answer>([["/echo", echo]]);
    const serving = {
      tls: { key, cert, ca: ca.ca.certPem },
      clock: options.clock ?? createNodeClock(),
      limits: { ...LIMITS, ...options.limits },
      errors: ERRORS,
      handle: async (request: IncomingRequest) => {
        const answer = answers.get(request.url.split("?")[0] as string);
        return answer === undefined ? textResponse(404, "nobody answers here") : answer(request);
      },
    };
    const listeners = await listen(serving, options.at ?? [{ host: "127.0.0.1", port: 0 }]).catch((error: unknown) => {
      ca.remove();
      throw error;
    });
    return new Field(ca, listeners, answers);
  }
  get port(): number {
    return this.listeners[0]?.port ?? 0;
  }
  /** Who answers a path from now on. */
  on(path: string, answer: Answer): void {
    this.#answers.set(path, answer);
  }
  /** What a well-behaved client needs to know. */
  get trust(): ConnectionOptions {
    return { host: "127.0.0.1", port: this.port, ca: this.ca.ca.certPem };
  }
  /** A socket of TLS that says whatever it is told. */
  async raw(protocol: "h2" | "http/1.1" | "none" = "h2"): Promise<Raw> {
    const socket = tls.connect({ ...this.trust, ...(protocol === "none" ? {} : { ALPNProtocols: [protocol] }) });
    await new Promise<void>((resolve, reject) => {
      socket.once("secureConnect", resolve);
      socket.once("error", reject);
    });
    return new Raw(socket);
  }
  async close(): Promise<void> {
    await Promise.all(this.listeners.map((l) => l.close()));
    this.ca.remove();
  }
}

/** The body comes back; an error's text for one that cannot be had. */
export async function echo(request: IncomingRequest): Promise<HttpResponse> {
  try {
    return { kind: "bytes", code: 200, headers: new Map(), body: [await request.body()] };
  } catch (error) {
    if (error instanceof BodyError) return textResponse(error.code, error.message);
    throw error;
  }
}

/** A stream's answer in a test's hands. */
export class Streamed {
  sink: ByteSink | undefined;
  drained = 0;
  closed = 0;
  onDrained: () => void = () => {};

  answer(code = 200, began: (sink: ByteSink) => void = () => {}): HttpResponse {
    return {
      kind: "stream",
      code,
      headers: new Map([["content-type", "application/json"]]),
      start: (sink) => {
        this.sink = sink;
        began(sink);
        return {
          drained: () => {
            this.drained++;
            this.onDrained();
          },
          closed: () => {
            this.closed++;
          },
        };
      },
    };
  }
  get open(): ByteSink {
    if (this.sink === undefined) throw new Error("it has not begun");
    return this.sink;
  }
}

/** Something that a test waits for, and settles itself. */
export class Later<T = void> {
  readonly promise: Promise<T>;
  settle: (value: T) => void = () => {};
  constructor() {
    this.promise = new Promise((resolve) => {
      this.settle = resolve;
    });
  }
}
