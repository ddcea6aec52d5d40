import { badRequest, failure } from "../../../kube/meta/index.ts";
import type { ApiResponse } from "../chain/index.ts";
import type { Exchange } from "../verbs/index.ts";
import { admitConnect } from "./admission.ts";
import { logAction } from "./log.ts";
import type { StreamParts } from "./parts.ts";
import { proxied, proxyAction } from "./proxy.ts";
import { tunnelAction } from "./upgrade.ts";

export { flag } from "./options.ts";
export { type NodeTls, Outgoings } from "./outgoing.ts";
export type { StreamParts } from "./parts.ts";

const PROXIED = new Set(["GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS"]);

/** Handles subresources whose response comes from a node or a pod; returns undefined for all others. */
export function streamAction(x: Exchange, parts: StreamParts): Promise<ApiResponse> | undefined {
  const sub = x.found.row.subresources.find((s) => s.name === x.info.subresource);
  if (sub?.kind !== "connect") return undefined;
  const { method } = x.request;
  if (sub.name === "log") return method === "GET" ? logAction(x, parts) : undefined;
  if (x.info.query.has("dryRun")) return Promise.reject(badRequest("dryRun is not supported"));
  if (sub.name === "proxy") {
    if (!PROXIED.has(method)) return undefined;
    return admitConnect(x, sub, proxied(x.request.url, x.info).path).then(() => proxyAction(x, parts));
  }
  if (method !== "GET" && method !== "POST") {
    const text = "the server does not allow this method on the requested resource";
    return Promise.reject(failure("MethodNotAllowed", text, { details: {} }));
  }
  const { name } = sub;
  return admitConnect(x, sub, "").then(() => tunnelAction(x, name, parts));
}
