import type { ApiRequest } from "./types.ts";

/** Prefix of the subprotocol that carries a browser's token. Source: Kubernetes' websocket protocol authenticator. */
export const TOKEN_PROTOCOL = "base64url.bearer.authorization.k8s.io.";
/** The protocols of a WebSocket request, without the client's token. */
export function removeTokenProtocol(protocols: string): string {
  const all = protocols.split(",");
  const kept = all.filter((protocol) => !protocol.trim().startsWith(TOKEN_PROTOCOL));
  return kept.length === all.length ? protocols : kept.join(",").trim();
}

/** X-Forwarded-For for a forwarded request: the addresses in its header, then the client's. Empty if there is none. */
export const forwardedFor = (request: ApiRequest): string =>
  [request.header("x-forwarded-for"), request.remoteAddress].filter((address) => address !== undefined && address !== "").join(", ");
