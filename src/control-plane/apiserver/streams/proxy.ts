import type { IncomingMessage } from "node:http";
import { posix } from "node:path";
import { failure, serverNotFound } from "../../../kube/meta/index.ts";
import { dialText, hostPort, streamed } from "../../../lib/http/index.ts";
import { type ApiRequest, type ApiResponse, pathSegments, type RequestInfo, requestInfo } from "../chain/index.ts";
import type { Exchange } from "../verbs/index.ts";
import { nodeProxyPlace, type Place, podProxyPlace, serviceProxyPlace } from "./location.ts";
import { bodyOf, forwarded, headerMap, headersWithout, withoutHops } from "./outgoing.ts";
import { asPage } from "./page.ts";
import type { StreamParts } from "./parts.ts";
import { isUpgrade, passUpgrade } from "./upgrade.ts";

/** pods/x/proxy, services/x/proxy, nodes/x/proxy: any request goes on to it, and its answer comes back. */
export async function proxyAction(x: Exchange, parts: StreamParts): Promise<ApiResponse> {
  const { request, info } = x;
  const place = await placeOf(x, parts);
  const asked = proxied(request.url, info);
  if (isUpgrade(request)) return passUpgrade(request, place, asked.target, parts);
  if (asked.path === "" && (request.method === "GET" || request.method === "HEAD"))
    return { kind: "bytes", code: 301, headers: new Map([["location", `${info.path}/${asked.query}`]]), body: [] };
  const { body, headers: framing } = bodyOf(request);
  const headers = [...forwarded(request, false), "X-Forwarded-Uri", asked.whole, ...framing];
  const sent = await parts.outgoings
    .send({ place, method: request.method, path: asked.target, headers, body, signal: request.signal })
    .catch((error: Error) => {
      throw failure("ServiceUnavailable", `error trying to reach service: ${dialText(error, place)}`);
    });
  if (sent.kind === "upgraded") {
    sent.socket.destroy();
    throw failure("ServiceUnavailable", "error trying to reach service: it upgraded what was no upgrade");
  }
  return passedBack(sent.response, request, place, asked.prefix);
}

function placeOf({ info }: Exchange, parts: StreamParts): Promise<Place> {
  const { reader } = parts;
  if (info.resource === "pods") return podProxyPlace(reader, info.namespace, info.name);
  if (info.resource === "services") return serviceProxyPlace(parts, info.namespace, info.name);
  return nodeProxyPlace(reader, info.name);
}

interface Proxied {
  /** Before what is proxied: what links on the same host get before them. */
  readonly prefix: string;
  /** Behind "proxy", encoded; "" when there is nothing, not even a slash. */
  readonly path: string;
  readonly query: string;
  /** As it is asked of the pod. */
  readonly target: string;
  readonly whole: string;
}
/** Splits a URL after ".../NAME/proxy", at the segment that authorization used. */
export function proxied(url: string, info: RequestInfo = requestInfo("GET", url)): Proxied {
  const mark = url.indexOf("?");
  const whole = mark < 0 ? url : url.slice(0, mark);
  const segments = pathSegments(whole);
  const cut = pathSegments(info.path).length - Math.max(0, info.parts.length - PROXY_PARTS);
  const before = segments.slice(0, cut);
  // An escaped slash before that point would turn one segment into two.
  if (before.some((segment) => /%2f/i.test(segment))) throw serverNotFound();
  const rest = segments.slice(cut).join("/");
  const behind = whole.endsWith("/") ? posix.join("/", rest, "/") : rest === "" ? "" : posix.join("/", rest);
  const query = mark < 0 ? "" : url.slice(mark);
  return { prefix: `/${before.join("/")}`, path: behind, query, target: `${behind === "" ? "/" : behind}${query}`, whole };
}
/** Resource, name, "proxy". */
const PROXY_PARTS = 3;

const CORS = /^access-control-allow-(credentials|headers|methods|origin)$/;

function passedBack(response: IncomingMessage, request: ApiRequest, place: Place, prefix: string): ApiResponse | Promise<ApiResponse> {
  const kept = headersWithout(withoutHops(response.rawHeaders), (name) => CORS.test(name));
  const headers = new Map(headerMap(kept));
  const location = headers.get("location");
  const hosts = [hostPort(place), request.header("host") ?? request.header(":authority") ?? ""];
  if (typeof location === "string") headers.set("location", rewritten(location, prefix, hosts));
  else if (request.method !== "HEAD") {
    const page = asPage(response, headers, (link) => rewritten(link, prefix, hosts));
    if (page !== undefined) return page;
  }
  return streamed(response.statusCode ?? 502, headers, response);
}

/**
 * Rewrites links to the same host, so that they lead through the proxy; other links, and relative ones, stay unchanged. `hosts`: the
 * target's and the client's.
 */
export function rewritten(link: string, prefix: string, hosts: readonly string[]): string {
  const found = /^(?:([a-z][a-z0-9+.-]*):)?(?:\/\/([^/?#]*))?([^?#]*)(.*)$/is.exec(link);
  if (found === null) return link;
  const [, scheme = "", host = "", path = "", rest = ""] = found;
  if ((host !== "" && !hosts.includes(host)) || !path.startsWith("/")) return link;
  // As the client itself named the host, it stays.
  const isClients = host !== "" && host === hosts[1];
  const before = isClients ? `${scheme === "" ? "" : `${scheme}:`}//${host}` : "";
  if (path.startsWith(prefix)) return `${before}${path}${rest}`;
  const joined = posix.join(prefix, path);
  return `${before}${joined}${path.endsWith("/") && !joined.endsWith("/") ? "/" : ""}${rest}`;
}
