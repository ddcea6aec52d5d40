import { type ClientHttp2Session, connect, constants } from "node:http2";
import { Agent, request } from "node:https";
import { createSecureContext, type SecureContext } from "node:tls";
import type { Reply, Sent } from "../../sim/writes/client.ts";

const PROBE_MS_MAX = 30_000;
const headersOf = ({ headers }: Sent) => ({ "content-type": "application/json", ...headers });
const bodyOf = ({ body }: Sent): string | undefined => (body === undefined ? undefined : JSON.stringify(body));

interface Session {
  readonly http2: ClientHttp2Session;
  /** The server's GOAWAY sets this. Streams with higher IDs were not processed. */
  lastStreamId: number;
}

/** Collects one response, and settles the request once. */
class Exchange {
  readonly sent: Sent;
  readonly reply: Promise<Reply>;
  #settle: ((reply: Reply) => void) | undefined;
  #head: { readonly code: number; readonly retryAfter: string | undefined } | undefined;
  #text = "";

  constructor(sent: Sent) {
    this.sent = sent;
    this.reply = new Promise((resolve) => {
      this.#settle = resolve;
    });
  }
  onDisconnect(disconnect: () => void): void {
    const abort = (): void => void (this.end({ kind: "disconnected" }) && disconnect());
    this.sent.signal.addEventListener("abort", abort);
    void this.reply.then(() => this.sent.signal.removeEventListener("abort", abort));
  }
  begin(code: number, retryAfter: string | undefined): void {
    this.#head = { code, retryAfter };
  }
  add(text: string): void {
    if (this.#settle === undefined) return;
    if (this.#head?.code === 200 && this.sent.onText !== undefined) this.sent.onText(text);
    else this.#text += text;
  }
  complete(): void {
    if (this.#head !== undefined && this.end({ kind: "response", ...this.#head, text: this.#text })) this.sent.onEnded?.();
  }
  /** Returns false if the request had its reply already. */
  end(reply: Reply): boolean {
    const settle = this.#settle;
    this.#settle = undefined;
    settle?.(reply);
    return settle !== undefined;
  }
}

/**
 * Requests to one master. A server learns of a disconnect late, above all while it is paused. So such a request counts as ended only after
 * the server has reacted to it (it closed the socket, or acknowledged a PING behind the reset) and has then answered another request.
 */
export class Connections {
  readonly #url: string;
  readonly #secureContext: SecureContext;
  readonly #agent = new Agent({ keepAlive: true });
  readonly #sessions = new Set<ClientHttp2Session>();
  #session: Session | undefined;
  #isClosed = false;

  constructor(url: string, { ca, cert, key }: { readonly ca: Buffer; readonly cert: Buffer; readonly key: Buffer }) {
    this.#url = url;
    this.#secureContext = createSecureContext({ ca, cert, key });
  }
  close(): void {
    this.#isClosed = true;
    this.#agent.destroy();
    for (const session of this.#sessions) session.destroy();
  }

  overHttp1(sent: Sent): Promise<Reply> {
    const exchange = new Exchange(sent);
    const options = { method: sent.method, headers: headersOf(sent), agent: this.#agent, secureContext: this.#secureContext };
    const outgoing = request(`${this.#url}${sent.path}`, options, (response) => {
      exchange.begin(response.statusCode ?? 0, response.headers["retry-after"]);
      response.setEncoding("utf8");
      response.on("data", (text: string) => exchange.add(text));
      response.on("end", () => exchange.complete());
      response.on("error", () => exchange.end({ kind: "connection lost" }));
    });
    outgoing.on("error", (error) => exchange.end({ kind: isRefusal(error) ? "unreachable" : "connection lost" }));
    outgoing.end(bodyOf(sent));
    exchange.onDisconnect(() => {
      const { socket } = outgoing;
      if (socket === null || sent.onEnded === undefined) return void outgoing.destroy();
      // A half-close sends the same FIN as a close, but lets the client observe the server's FIN.
      socket.once("end", () => this.#confirmEnd(sent));
      socket.end();
    });
    return exchange.reply;
  }

  overHttp2(sent: Sent): Promise<Reply> {
    const exchange = new Exchange(sent);
    const session = this.#openSession();
    const stream = session.http2.request({ ":method": sent.method, ":path": sent.path, ...headersOf(sent) }, { endStream: false });
    stream.setEncoding("utf8");
    // Node.js emits the headers a tick late, so a data listener that was added earlier could fire before them.
    stream.on("response", (headers) => {
      exchange.begin(headers[":status"] ?? 0, headers["retry-after"]);
      stream.on("data", (text: string) => exchange.add(text));
      // Node also ends the body of a stream whose connection broke.
      stream.on("end", () => stream.destroyed || (stream.rstCode ?? 0) !== constants.NGHTTP2_NO_ERROR || exchange.complete());
    });
    stream.on("error", ({ cause }) => isRefusal(cause) && exchange.end({ kind: "unreachable" }));
    stream.on("close", () => {
      const isUnprocessed = stream.rstCode === constants.NGHTTP2_REFUSED_STREAM || (stream.id ?? 0) > session.lastStreamId;
      exchange.end({ kind: isUnprocessed ? "unprocessed" : "connection lost" });
    });
    stream.end(bodyOf(sent));
    exchange.onDisconnect(() => {
      // The reset has been written when the stream closes.
      stream.once("close", () => session.http2.destroyed || session.http2.ping((error) => error === null && this.#confirmEnd(sent)));
      stream.resume().close(constants.NGHTTP2_CANCEL);
    });
    return exchange.reply;
  }

  #openSession(): Session {
    if (this.#session !== undefined && !this.#session.http2.closed && !this.#session.http2.destroyed) return this.#session;
    const http2 = connect(this.#url, { secureContext: this.#secureContext, maxOutstandingPings: 1_000 });
    const session: Session = { http2, lastStreamId: Number.POSITIVE_INFINITY };
    http2.on("goaway", (_code, lastStreamId) => Object.assign(session, { lastStreamId }));
    http2.on("error", () => {});
    http2.on("close", () => this.#sessions.delete(http2));
    this.#sessions.add(http2);
    this.#session = session;
    return session;
  }

  #confirmEnd({ onEnded }: Sent): void {
    if (onEnded === undefined || this.#isClosed) return;
    void this.overHttp2({ method: "GET", path: "/version", signal: AbortSignal.timeout(PROBE_MS_MAX), onEnded });
  }
}

const isRefusal = (error: unknown): boolean => (error as NodeJS.ErrnoException | undefined)?.code === "ECONNREFUSED";
