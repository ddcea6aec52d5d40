import { type IncomingMessage, STATUS_CODES } from "node:http";
import { type Bytes, concatBytes, escapeControls, isRecord, utf8Text } from "../../../lib/base/index.ts";
import { parseChallenge } from "./challenge.ts";
import { RegistryError } from "./errors.ts";
import { ERROR_BYTES_MAX, ERROR_CHARS_MAX } from "./limits.ts";

// This module reads the HTTP responses of an image registry, and turns error responses into RegistryErrors with one of three codes:
// - "unavailable": the server is failing or overloaded. The request is retried only if the error also has a `retryAfterMs`.
// - "unauthorized": access was denied.
// - "notFound": any other failure, such as a 404 or an oversized response.

/** A response, and the URL that it came from after all redirects. */
export interface Reply {
  readonly url: URL;
  readonly status: number;
  readonly response: IncomingMessage;
}
export const isSuccess = ({ status }: Reply): boolean => status >= 200 && status < 300;

export async function readBody(response: IncomingMessage, bytesMax: number): Promise<Bytes> {
  const parts: Bytes[] = [];
  let size = 0;
  for await (const part of response as AsyncIterable<Bytes>) {
    size += part.length;
    if (size > bytesMax) throw new RegistryError("notFound", `the registry's response is larger than ${bytesMax} bytes`);
    parts.push(part);
  }
  return concatBytes(parts);
}

/** Parses a JSON object. Returns an empty object if the bytes are anything else. */
export function parseJsonObject(bytes: Bytes): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(utf8Text(bytes));
    return isRecord(value) ? value : {};
  } catch {
    return {};
  }
}

/** These are the statuses that containerd retries, plus 502, which a proxy returns while the registry behind it restarts. */
const TRANSIENT_STATUSES: ReadonlySet<number> = new Set([408, 429, 500, 502, 503, 504]);

const PLAIN_HTTP_HINT = " to plain HTTP, which is used on loopback; if the registry has TLS, use a host name other than localhost";

/** Consumes a registry's error response. */
export async function readRegistryError(reply: Reply, action: "pull" | "push"): Promise<RegistryError> {
  const { status } = reply;
  const { summary, detail, isUnavailable, retryAfterMs } = await readFailure(reply);
  if (isUnavailable) return new RegistryError("unavailable", `${summary}${detail}`, { status, retryAfterMs });
  if (status === 401 || status === 403) {
    const denied = `${action} access denied, repository does not exist or may require authorization`;
    return new RegistryError("unauthorized", `${denied}: ${summary}${detail}`, { status });
  }
  // A server that expects TLS responds to plain HTTP with 400, and without a registry's error document.
  const hint = status === 400 && detail === "" && reply.url.protocol === "http:" ? PLAIN_HTTP_HINT : "";
  return new RegistryError("notFound", `${status === 404 ? "not found" : summary}${detail}${hint}`, { status });
}

/** Consumes a token service's error response. Overload is reported as "unavailable", because the credentials were not checked. */
export async function readTokenError(reply: Reply): Promise<RegistryError> {
  const { summary, detail, isUnavailable, retryAfterMs } = await readFailure(reply);
  return new RegistryError(isUnavailable ? "unavailable" : "unauthorized", `cannot get a token: ${summary}${detail}`, { retryAfterMs });
}

interface Failure {
  /** Includes the host but not the full URL, whose query may contain a signature. */
  readonly summary: string;
  /** The server's own explanation after a colon, or "". */
  readonly detail: string;
  readonly isUnavailable: boolean;
  /** Set only for TRANSIENT_STATUSES. It is 0 if the server did not ask for a delay. */
  readonly retryAfterMs: number | undefined;
}
async function readFailure({ url, status, response }: Reply): Promise<Failure> {
  const fields = await readBody(response, ERROR_BYTES_MAX).then(parseJsonObject, () => ({}));
  const challenge = parseChallenge(response.headers["www-authenticate"]);
  const text = describeErrors(fields) || (challenge?.kind === "bearer" ? (challenge.error ?? "") : "");
  const retryAfterMs = TRANSIENT_STATUSES.has(status) ? parseRetryAfter(response) : undefined;
  const wait = retryAfterMs ? ` (retry after ${Math.ceil(retryAfterMs / 1000)} s)` : "";
  return {
    summary: `${url.host} responded with ${`${status} ${STATUS_CODES[status] ?? ""}`.trim()}${wait}`,
    detail: text === "" ? "" : `: ${escapeControls(text.slice(0, ERROR_CHARS_MAX).replace(/\s+/g, " "))}`,
    isUnavailable: TRANSIENT_STATUSES.has(status) || status >= 500,
    retryAfterMs,
  };
}

/** Reads the distribution specification's `errors`, OAuth's `error` and `error_description`, and Docker Hub's `details`. */
function describeErrors({ errors, error, error_description, details }: Readonly<Record<string, unknown>>): string {
  if (!Array.isArray(errors)) return joinStrings([error, error_description, details]);
  const describe = ({ code, message }: Readonly<Record<string, unknown>>): string =>
    joinStrings([typeof code === "string" ? code.toLowerCase().replaceAll("_", " ") : "", message]);
  return errors.filter(isRecord).map(describe).join("; ");
}
const joinStrings = (values: readonly unknown[]): string =>
  [...new Set(values.filter((value) => typeof value === "string" && value !== ""))].join(": ");

/** The header has seconds or a date (RFC 9110, 10.2.3). A date is compared with the server's own clock, since the node's may differ. */
function parseRetryAfter({ headers }: IncomingMessage): number {
  const { "retry-after": value = "", date = "" } = headers;
  if (/^\d+$/.test(value)) return Number(value) * 1000;
  const serverNowMs = Date.parse(date) || Date.now();
  const waitMs = Date.parse(value) - serverNowMs;
  return waitMs > 0 ? waitMs : 0;
}
