import type { Backend, Received } from "./messages.ts";

export type Protocol = Pick<Backend, "isSecure" | "isHttp2">;

const HTTP: Protocol = { isSecure: false, isHttp2: false };
/** Sources: Kubernetes' standard application protocols, and the names that IANA gives. */
const PROTOCOLS: ReadonlyMap<string, Protocol> = new Map([
  ["http", HTTP],
  ["kubernetes.io/ws", HTTP],
  ["kubernetes.io/h2c", { isSecure: false, isHttp2: true }],
  ["https", { isSecure: true, isHttp2: false }],
  ["kubernetes.io/wss", { isSecure: true, isHttp2: false }],
]);

/** How to speak to a service's port: as its `appProtocol` says it, and HTTP/2 for gRPC, which has no other way. */
export function protocolOf(appProtocol: string | undefined, { method, headers }: Pick<Received, "method" | "headers">): Protocol {
  const isGrpc = method === "POST" && /^application\/grpc(?![\w-])/i.test(headers["content-type"] ?? "");
  const said = PROTOCOLS.get(appProtocol?.toLowerCase() ?? "");
  if (said === undefined) return { ...HTTP, isHttp2: isGrpc };
  return said.isSecure ? { ...said, isHttp2: isGrpc } : said;
}
