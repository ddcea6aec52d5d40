import type { BackendConnection } from "./backend-connection.ts";
import { type BackendRequest, type Message, messageOf } from "./backend-request.ts";
import type { Sink } from "./flow.ts";
import { CONNECT_TIMES } from "./limits.ts";
import type { Headers, Outgoing, Sent, SentHandlers } from "./messages.ts";

/** The connections that one request may use. */
export interface ConnectionSource {
  takeIdle(): BackendConnection | undefined;
  take(): Promise<BackendConnection>;
  /** Chooses the endpoint again for a repeated request, because the first one may have left its Service. */
  takeAgain(): Promise<BackendConnection>;
}

/** They change nothing, so they may be sent twice. */
const SAFE: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS"]);

/** At once if a connection is free: most are, and a promise would cost more than the rest of this. */
export function sendOver1(connections: ConnectionSource, outgoing: Outgoing, handlers: SentHandlers): Sent | Promise<Sent> {
  const message = messageOf(outgoing);
  const connection = connections.takeIdle();
  if (connection !== undefined) return new SentOver1(connections, message, handlers, connection);
  return connections.take().then((made) => new SentOver1(connections, message, handlers, made));
}

class SentOver1 implements Sent {
  readonly #connections: ConnectionSource;
  readonly #message: Message;
  readonly #handlers: SentHandlers;
  #request: BackendRequest;
  #isAborted = false;
  #timesLeft = CONNECT_TIMES - 1;
  constructor(connections: ConnectionSource, message: Message, handlers: SentHandlers, connection: BackendConnection) {
    this.#connections = connections;
    this.#message = message;
    this.#handlers = handlers;
    this.#request = this.#sendOn(connection);
  }
  get body(): Sink {
    return this.#request.body;
  }
  end(trailers: Headers): void {
    this.#request.end(trailers);
  }
  abort(): void {
    this.#isAborted = true;
    this.#request.abort();
  }

  #sendOn(connection: BackendConnection): BackendRequest {
    return connection.send(this.#message, this.#handlers, (error) => this.#repeat(error));
  }
  /** A backend may close an idle connection just when a request is on its way there. */
  #repeat(error: Error): void {
    const { method, hasBody } = this.#message;
    if (!SAFE.has(method) || hasBody || this.#timesLeft-- === 0) return this.#handlers.failed(error);
    this.#connections.takeAgain().then((connection) => {
      this.#request = this.#sendOn(connection);
      if (this.#isAborted) this.#request.abort();
    }, this.#handlers.failed);
  }
}
