import { parseHostAndPort, utf8 } from "../../../lib/base/index.ts";
import { answerText, type ClientTls, dialTcp, dialThrough, HttpClient, type Target } from "../../../lib/http/index.ts";
import { type Login, logIn } from "./login.ts";
import { cleanPath } from "./path.ts";

/** Where a server is that the API sends to, as a kubeconfig says. */
export interface ServerAt {
  readonly server: string;
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly token?: () => string | undefined;
  /** Credentials that a program returns, in place of `cert`, `key` and `token`. The same object is returned until they change. */
  readonly credentials?: { current(): Promise<ProgramCredentials>; refused(credentials: ProgramCredentials): void };
  /** Sent with every request; a list is sent as several fields. */
  readonly headers?: Readonly<Record<string, string | readonly string[]>>;
  /** URL of the proxy that connections go through. */
  readonly proxy?: string;
  readonly tlsServerName?: string;
  readonly insecureSkipTlsVerify?: boolean;
}
interface ProgramCredentials {
  readonly token?: string;
  readonly cert?: string;
  readonly key?: string;
}

/** An answer without success. */
export class AnswerError extends Error {
  override readonly name = "AnswerError";
  readonly code: number;
  /** Whether it is worth asking again soon. Source: Kubernetes (DefaultShouldRetry). */
  readonly mayPass: boolean;
  constructor(server: string, code: number, retryAfter: string | undefined) {
    super(`${server} answers ${code}`);
    this.code = code;
    this.mayPass = retryAfter !== undefined || code === 429 || code === 500 || code === 504;
  }
}

/** A server that a kubeconfig names. It gets JSON, over connections that are kept. */
export class ConfiguredServer {
  readonly #at: ServerAt;
  readonly #http: HttpClient;
  /** Kept: connections are reused between requests with the same TLS options. */
  #tls: { readonly cert: string | undefined; readonly options: ClientTls } | undefined;

  constructor(at: ServerAt) {
    this.#at = at;
    this.#http = new HttpClient({ keepAlive: true, resends: true, dial: at.proxy === undefined ? dialTcp : dialThrough(at.proxy) });
  }

  /** The text of its answer. Rejects if there is none in time, or one that says no. */
  async post(json: string, { timeoutMs, bytesMax }: { readonly timeoutMs: number; readonly bytesMax: number }): Promise<string> {
    const { server } = this.#at;
    const signal = AbortSignal.timeout(timeoutMs);
    const login = await logIn(this.#at);
    const { pathname, search } = new URL(server);
    const body = utf8(json);
    const headers = [
      "Content-Type",
      "application/json",
      "Accept",
      "application/json",
      "Content-Length",
      String(body.length),
      ...login.headers,
    ];
    const target = this.#target(login);
    const { response } = await this.#http.send({ target, method: "POST", path: `${cleanPath(pathname)}${search}`, headers, body, signal });
    const text = await answerText(response, bytesMax);
    const { statusCode: code = 0, headers: answered } = response;
    login.answered(code);
    if (code < 200 || code > 299) throw new AnswerError(server, code, answered["retry-after"]);
    return text;
  }

  #target({ cert, key }: Login): Target {
    const place = parseHostAndPort(this.#at.server);
    if (!this.#at.server.startsWith("https:")) return place;
    if (this.#tls === undefined || this.#tls.cert !== cert) this.#tls = { cert, options: tlsOf(this.#at, cert, key) };
    return { ...place, tls: this.#tls.options };
  }
}

const tlsOf = ({ ca, tlsServerName, insecureSkipTlsVerify }: ServerAt, cert: string | undefined, key: string | undefined): ClientTls => ({
  ...(ca === undefined ? {} : { ca }),
  ...(cert === undefined ? {} : { cert }),
  ...(key === undefined ? {} : { key }),
  ...(tlsServerName === undefined ? {} : { servername: tlsServerName }),
  ...(insecureSkipTlsVerify ? { rejectUnauthorized: false } : {}),
});
