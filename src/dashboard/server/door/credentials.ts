import type { IncomingRequest } from "../../../lib/http/types.ts";

/** Also a subprotocol of WebSockets, for which pages cannot set headers: `page.SECRET`. */
export const PAGE_HEADER = "x-trimast-page";
const PAGE_PROTOCOL = "page.";

/** Cookies do not distinguish ports, so the port is part of the name: two clusters on one machine keep theirs apart. */
export const cookieName = (port: number): string => `trimast-${port}`;

export interface Shown {
  readonly cookie: string;
  readonly page: string;
}
/** What a request shows; undefined if one of the two is missing. */
export function shownBy(request: IncomingRequest, port: number): Shown | undefined {
  const wanted = `${cookieName(port)}=`;
  const cookie = (request.header("cookie") ?? "").split(/;\s*/).find((pair) => pair.startsWith(wanted));
  const page =
    request.header(PAGE_HEADER) ??
    protocols(request)
      .find((p) => p.startsWith(PAGE_PROTOCOL))
      ?.slice(PAGE_PROTOCOL.length);
  return cookie === undefined || page === undefined ? undefined : { cookie: cookie.slice(wanted.length), page };
}
const protocols = (request: IncomingRequest): readonly string[] =>
  (request.header("sec-websocket-protocol") ?? "")
    .split(",")
    .map((p) => p.trim())
    .filter((p) => p !== "");

/** The page's credentials are for this door alone: nodes, pods and other servers to which a request is forwarded do not get them. */
const OWN = new Set(["cookie", PAGE_HEADER, "authorization"]);
export const isOwnHeader = (name: string): boolean => OWN.has(name.toLowerCase());
export const withoutPage = (value: string): string =>
  value
    .split(",")
    .map((p) => p.trim())
    .filter((p) => !p.startsWith(PAGE_PROTOCOL))
    .join(", ");

export const setCookie = (port: number, value: string, maxAgeMs: number): string =>
  `${cookieName(port)}=${value}; Path=/; HttpOnly; SameSite=Strict; Max-Age=${Math.floor(maxAgeMs / 1_000)}`;
