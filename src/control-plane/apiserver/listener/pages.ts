import { StatusError } from "../../../kube/meta/index.ts";
import { judgePage, type PagePolicy } from "../../../lib/wire/http/index.ts";
import { type ApiRequest, type ApiResponse, errorResponse, type Headers } from "../chain/index.ts";
import type { Handle } from "./types.ts";

/** Host names and origins that browsers may use, besides IP addresses, our own names, and pages that this machine serves. */
export type AllowedPages = Pick<PagePolicy, "hosts" | "origins">;

/**
 * Refuses requests from web pages of other origins, or under other host names. Browsers send a client certificate automatically, so a page
 * could act as its owner. They send an `Authorization` header for a foreign page only after a preflight request, which is refused here.
 * Pages on loopback come through `kubectl proxy` and the like, which forward their origin.
 */
export function guardPages(allowed: AllowedPages, handle: Handle): Handle {
  const policy: PagePolicy = { ...allowed, loopbackPages: true };
  return (request) => {
    const verdict = judgePage(pageOf(request), policy);
    if (verdict.kind === "own") return handle(request);
    if (verdict.kind === "refused") return Promise.resolve(errorResponse(refusal(verdict.status, verdict.message), true));
    return withCors(request, corsHeaders(verdict.origin), handle);
  };
}

async function withCors(request: ApiRequest, cors: Headers, handle: Handle): Promise<ApiResponse> {
  if (request.method === "OPTIONS") return { kind: "bytes", code: 204, headers: cors, body: [] };
  const answer = await handle(request);
  return { ...answer, headers: new Map([...answer.headers, ...cors]) };
}

const pageOf = (request: ApiRequest) => ({
  host: request.header(":authority") ?? request.header("host"),
  origin: request.header("authorization") === undefined ? request.header("origin") : undefined,
  serverName: request.serverName,
});

function refusal(code: 403 | 421, message: string): StatusError {
  const key = code === 421 ? "spec.allowedHosts" : "spec.allowedOrigins";
  return new StatusError({
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    message: `${message} with ${key}`,
    reason: "Forbidden",
    code,
  });
}

/** As kube-apiserver answers pages that --cors-allowed-origins names. */
const corsHeaders = (origin: string): Headers =>
  new Map([
    ["access-control-allow-origin", origin],
    ["access-control-allow-methods", "POST, GET, OPTIONS, PUT, DELETE, PATCH"],
    [
      "access-control-allow-headers",
      "Content-Type, Content-Length, Accept-Encoding, X-CSRF-Token, Authorization, X-Requested-With, If-Modified-Since",
    ],
    ["access-control-expose-headers", "Date"],
    ["access-control-allow-credentials", "true"],
  ]);
