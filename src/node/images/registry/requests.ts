import { Readable } from "node:stream";
import { type Bytes, parseHostAndPort } from "../../../lib/base/index.ts";
import { type ClientTls, type Dial, HttpClient } from "../../../lib/http/index.ts";
import { RegistryError, toNetworkError } from "./errors.ts";
import { CONNECT_TIMEOUT_MS, IDLE_TIMEOUT_MS, REDIRECTS_MAX, UPLOAD_IDLE_TIMEOUT_MS } from "./limits.ts";
import type { Reply } from "./responses.ts";

// This is the HTTP layer of the image registry client: it sends single requests and follows redirects. Authentication
// and retries are handled by the callers.

export interface ConnectionOptions {
  /** Opens connections, perhaps from another network namespace. Default: TCP, directly. */
  readonly dial?: Dial;
  readonly tls?: ClientTls;
  readonly signal?: AbortSignal;
  /**
   * The idle timeout: how long the connection may be silent before the request fails. It defaults to `IDLE_TIMEOUT_MS`, or to
   * `UPLOAD_IDLE_TIMEOUT_MS` for a PUT.
   */
  readonly silenceMs?: number;
}
export interface RegistryRequest {
  /** Default: GET. */
  readonly method?: "GET" | "HEAD" | "POST" | "PUT";
  readonly url: URL;
  /** Names and values alternate, as in Node.js's `rawHeaders`. */
  readonly headers: readonly string[];
  /** Creates the request body. It is called for each attempt, because a stream can be read only once. */
  readonly body?: () => Readable | Bytes;
}
/**
 * Sends one request, without following redirects. The `Reply` holds the response together with its URL and status. Rejects
 * with RegistryError if there is no response.
 */
export type RequestSender = (request: RegistryRequest, authorization?: string) => Promise<Reply>;

export function createRequestSender({ dial, tls = {}, signal, silenceMs }: ConnectionOptions): RequestSender {
  const http = new HttpClient(dial === undefined ? {} : { dial });
  return async ({ method = "GET", url, headers, body }, authorization) => {
    const content = body?.();
    // Close the body stream when done, or a rejected upload would leak its file descriptor.
    const closeContent = (): void => {
      if (content instanceof Readable) content.destroy();
    };
    const credentials = authorization === undefined ? [] : ["authorization", authorization];
    try {
      const { response } = await http.send({
        target: { ...parseHostAndPort(url), ...(url.protocol === "https:" ? { tls } : {}) },
        method,
        path: `${url.pathname}${url.search}`,
        headers: ["host", url.host, "user-agent", "trimast", ...headers, ...credentials],
        body: content,
        signal,
        connectMs: CONNECT_TIMEOUT_MS,
        silenceMs: silenceMs ?? (method === "PUT" ? UPLOAD_IDLE_TIMEOUT_MS : IDLE_TIMEOUT_MS),
      });
      response.once("close", closeContent);
      return { url, status: response.statusCode ?? 0, response };
    } catch (error) {
      closeContent();
      throw toNetworkError(url, error);
    }
  };
}

const REDIRECT_STATUSES: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);

/**
 * Calls `send` for the request and for each redirect, so that it can choose the credentials for each host.
 * A redirect to a URL that `mayFollow` rejects is returned as the response.
 */
export async function followRedirects(
  request: RegistryRequest,
  send: (hop: RegistryRequest) => Promise<Reply>,
  mayFollow: (target: URL) => boolean = () => true,
): Promise<Reply> {
  let hop = request;
  for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
    const reply = await send(hop);
    if (!REDIRECT_STATUSES.has(reply.status)) return reply;
    const url = redirectLocation(reply);
    if (url === undefined || !mayFollow(url)) return reply;
    reply.response.destroy();
    // The error code "notFound" also covers other failures that a retry would not fix, such as a bad redirect.
    if (isDowngrade(hop.url, url)) throw new RegistryError("notFound", `${hop.url.host} redirects from HTTPS to HTTP`);
    // After 303 the upload has been processed, and only its result is fetched.
    const isProcessed = reply.status === 303 && (hop.method === "POST" || hop.method === "PUT");
    hop = isProcessed ? { url, headers: [] } : { ...hop, url };
  }
  throw new RegistryError("notFound", `${request.url.host} redirects more than ${REDIRECTS_MAX} times`);
}

export const redirectLocation = ({ url, response }: Reply): URL | undefined => parseHttpUrl(response.headers.location ?? "", url);

/** Returns undefined unless the string is an HTTP or HTTPS URL. */
export function parseHttpUrl(text: string, base?: URL): URL | undefined {
  const url = text !== "" && URL.canParse(text, base?.href) ? new URL(text, base) : undefined;
  return url?.protocol === "http:" || url?.protocol === "https:" ? url : undefined;
}

export const isDowngrade = (from: URL, to: URL): boolean => from.protocol === "https:" && to.protocol !== "https:";
/** Whether credentials for `owner` may be sent to `url`: it has the same host and port, and is not less secure. */
export const sharesCredentials = (owner: URL, url: URL): boolean => owner.host === url.host && !isDowngrade(owner, url);
