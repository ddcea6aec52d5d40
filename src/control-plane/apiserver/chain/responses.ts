import { encodeJson, type Status, type StatusError } from "../../../kube/meta/index.ts";
import { utf8 } from "../../../lib/base/index.ts";
import type { ApiResponse, Headers } from "./types.ts";

export const JSON_TYPE = "application/json";

export const bytesResponse = (code: number, type: string, body: Uint8Array | string, headers: Headers = new Map()): ApiResponse => ({
  kind: "bytes",
  code,
  headers: new Map([["content-type", type], ...headers]),
  body: [typeof body === "string" ? utf8(body) : body],
});
export const textResponse = (code: number, text: string, headers: Headers = new Map()): ApiResponse =>
  bytesResponse(code, "text/plain; charset=utf-8", text, headers);
export const NO_PAGE: ApiResponse = textResponse(404, "404 page not found\n", new Map([["x-content-type-options", "nosniff"]]));

/** Browsers and curl get indented JSON, as from Kubernetes; so does ?pretty. */
export function wantsPretty(userAgent: string | undefined, query: URLSearchParams): boolean {
  const asked = query.get("pretty");
  if (asked !== null && asked !== "") return asked === "1" || asked.toLowerCase() === "true" || asked.toLowerCase() === "t";
  return /^(curl|Wget|Mozilla\/5\.0)/.test(userAgent ?? "");
}
export const jsonText = (value: unknown, pretty: boolean): string => (pretty ? encodeJson(value, undefined, 2) : `${encodeJson(value)}\n`);

export function statusResponse(status: Status, pretty: boolean, headers: Headers = new Map()): ApiResponse {
  const retry = status.details?.retryAfterSeconds;
  // Kubernetes omits a zero. With 503, zero requests an immediate retry, which client-go makes only if the header is present.
  const isRetried = retry !== undefined && (retry !== 0 || status.reason === "ServiceUnavailable");
  const all = isRetried ? new Map([...headers, ["retry-after", String(retry)] as const]) : headers;
  return bytesResponse(status.code, JSON_TYPE, jsonText(status, pretty), all);
}
export const errorResponse = (error: StatusError, pretty: boolean, headers?: Headers): ApiResponse =>
  statusResponse(error.status, pretty, headers);
