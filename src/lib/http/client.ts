import http from "node:http";
import { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { Bytes } from "../base/index.ts";
import { asNewConnection } from "../wire/socket/index.ts";
import { connect, type Dial, dialTcp, type Target } from "./connect.ts";

/** One request to another server. */
export interface OutgoingRequest {
  readonly target: Target;
  readonly method: string;
  /** With its query, encoded. */
  readonly path: string;
  /** Name, value, name, value. `Host` is added if it is missing. */
  readonly headers: readonly string[];
  /** A stream is sent as it comes. */
  readonly body?: NodeJS.ReadableStream | Bytes | undefined;
  /** Ends the exchange, also while the response is read. An upgraded connection belongs to its receiver. */
  readonly signal?: AbortSignal | undefined;
  /** Time for connecting, the TLS handshake included. Default: the system's. */
  readonly connectMs?: number;
  /** The exchange ends when no byte comes or goes for so long. Default: never. */
  readonly silenceMs?: number;
}
export type Answered =
  | { readonly kind: "answer"; readonly response: http.IncomingMessage }
  | { readonly kind: "upgraded"; readonly response: http.IncomingMessage; readonly socket: Duplex; readonly head: Bytes };

/** A kept connection that nothing uses is closed. Source: Go's default transport. */
const IDLE_MS_MAX = 90_000;

export interface ClientOptions {
  /** Opens connections. Default: TCP, directly. */
  readonly dial?: Dial;
  /** Reuses connections. Default: one for each request. */
  readonly keepAlive?: boolean;
  /**
   * Where a server closes a kept connection just when it is used, the request is sent once more, on a new one. Only for requests that may
   * arrive twice. Default: it fails.
   */
  readonly resends?: boolean;
}

/** HTTP/1.1 to other servers: nodes, pods, services, and whatever users name. */
export class HttpClient {
  readonly #agent: DialingAgent;
  /** For what is sent again: its connections are new. */
  readonly #again: DialingAgent | undefined;
  #open = 0;
  constructor({ dial = dialTcp, keepAlive = false, resends = false }: ClientOptions = {}) {
    this.#agent = new DialingAgent(dial, keepAlive);
    this.#again = resends ? new DialingAgent(dial, false) : undefined;
  }

  /** Requests whose response has not been read to its end. */
  get open(): number {
    return this.#open;
  }

  /** Rejects if there is no response. Redirects and error codes are responses. */
  send(outgoing: OutgoingRequest): Promise<Answered> {
    return this.#send(outgoing, this.#agent);
  }
  #send(outgoing: OutgoingRequest, agent: DialingAgent): Promise<Answered> {
    return new Promise((resolve, reject) => {
      const { signal, body, silenceMs } = outgoing;
      if (signal?.aborted) return reject(signal.reason);
      const request = this.#begin(outgoing, agent);
      this.#open++;
      const leave = (): void => {
        // A request that is still being connected reports nothing until then.
        reject(signal?.reason);
        request.destroy(signal?.reason);
      };
      if (silenceMs !== undefined) {
        const seconds = Math.ceil(silenceMs / 1000);
        request.setTimeout(silenceMs, () => request.destroy(new Error(`${outgoing.target.host} sent nothing for ${seconds} seconds`)));
      }
      signal?.addEventListener("abort", leave, { once: true });
      request.on("close", () => {
        this.#open--;
        signal?.removeEventListener("abort", leave);
      });
      let isAnswered = false;
      request.on("error", (error: NodeJS.ErrnoException) => {
        // A connection may also fail within the response.
        const isClosed = request.reusedSocket && !isAnswered && (error.code === "ECONNRESET" || error.code === "EPIPE");
        const isWhole = body === undefined || body instanceof Uint8Array;
        if (this.#again === undefined || !isClosed || !isWhole || signal?.aborted) reject(error);
        else this.#send(outgoing, this.#again).then(resolve, reject);
      });
      request.on("response", (response) => {
        isAnswered = true;
        resolve({ kind: "answer", response });
      });
      request.on("upgrade", (response, socket, head) => resolve({ kind: "upgraded", response, socket, head }));
      if (body === undefined || body instanceof Uint8Array) return void request.end(body);
      body.on("error", () => request.destroy());
      body.pipe(request);
    });
  }

  #begin(outgoing: OutgoingRequest, agent: DialingAgent): http.ClientRequest {
    const { target, method, path, headers } = outgoing;
    const options: DialingOptions = {
      host: target.host,
      port: target.port,
      defaultPort: target.tls === undefined ? 80 : 443,
      method,
      path,
      agent,
      // As Go's client, and so Kubernetes: servers made of `printf` and `nc` end their lines without a carriage return.
      insecureHTTPParser: true,
      setHost: !headers.some((name, i) => i % 2 === 0 && name.toLowerCase() === "host"),
      outgoing,
    };
    const request = http.request(options);
    for (let i = 0; i + 1 < headers.length; i += 2) request.appendHeader(headers[i] as string, headers[i + 1] as string);
    return request;
  }
}

/** node:http hands a request's options to its agent. */
interface DialingOptions extends http.RequestOptions {
  readonly outgoing: OutgoingRequest;
}

class DialingAgent extends http.Agent {
  readonly #dial: Dial;
  /** Numbers for TLS options: a connection with another client certificate must not be reused. */
  readonly #tlsIds = new WeakMap<object, number>();
  #lastTlsId = 0;
  constructor(dial: Dial, keepAlive: boolean) {
    super({ keepAlive, ...(keepAlive ? { timeout: IDLE_MS_MAX } : {}) });
    this.#dial = dial;
  }

  override createConnection(options: http.ClientRequestArgs, done?: (error: Error | null, socket: Duplex) => void): undefined {
    connect(this.#dial, (options as DialingOptions).outgoing).then(
      (socket) => done?.(null, asNewConnection(socket)),
      (error: Error) => done?.(error, undefined as unknown as Duplex),
    );
  }
  override getName(options?: http.ClientRequestArgs): string {
    const target = (options as DialingOptions | undefined)?.outgoing.target;
    return `${target?.host}|${target?.port}|${target?.tls === undefined ? "" : this.#tlsIdOf(target.tls)}`;
  }
  /** Only sockets can be idle without keeping the process alive. */
  override keepSocketAlive(socket: Duplex): void {
    return socket instanceof Socket ? super.keepSocketAlive(socket) : undefined;
  }
  #tlsIdOf(tls: object): number {
    const id = this.#tlsIds.get(tls) ?? ++this.#lastTlsId;
    this.#tlsIds.set(tls, id);
    return id;
  }
}
