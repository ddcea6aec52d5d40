import type { HeaderList } from "../http2/index.ts";

/**
 * The headers of a request. All requests of a connection with the same header block share one object, so derived data may be cached with
 * it.
 */
export interface HttpHead {
  readonly method: string;
  readonly path: string;
  /** Including pseudo-headers, as received. */
  readonly headers: HeaderList;
  readonly contentLength: number | undefined;
}

/** RFC 9113 8.2: only visible ASCII without upper case. Headers that are specific to HTTP/1.1 connections are malformed here. */
const NAME = /^:?[!#$%&'*+\-.^_`|~0-9a-z]+$/;
/** 8.2.1: above all no line ends, which would start a new header when the request is forwarded over HTTP/1.1. */
const VALUE = /^[\t\x20-\x7e\x80-\xff]*$/;
const LENGTH = /^[0-9]{1,15}$/;
const SCHEME_BIT = 1;
const PSEUDO_BITS: ReadonlyMap<string, number> = new Map([
  [":scheme", SCHEME_BIT],
  [":path", 2],
  [":method", 4],
  [":authority", 8],
]);
const CONNECTION_FIELDS: ReadonlySet<string> = new Set(["connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade"]);

/** Returns undefined for malformed headers (RFC 9113 8.2 and 8.3). */
export function headOf(list: HeaderList): HttpHead | undefined {
  let path: string | undefined;
  let method: string | undefined;
  let contentLength: number | undefined;
  let pseudoSeen = 0;
  let fields = false;
  for (const [name, value] of list) {
    if (!NAME.test(name) || CONNECTION_FIELDS.has(name) || !VALUE.test(value)) return undefined;
    if (name.startsWith(":")) {
      // RFC 9113 8.3: only known pseudo-headers, each once, before all others.
      const bit = PSEUDO_BITS.get(name);
      if (fields || bit === undefined || (pseudoSeen & bit) !== 0) return undefined;
      pseudoSeen |= bit;
    } else fields = true;
    if (name === "te" && value.toLowerCase() !== "trailers") return undefined;
    if (name === ":path") path = value;
    else if (name === ":method") method = value;
    else if (name === "content-length") {
      if (contentLength !== undefined || !LENGTH.test(value)) return undefined;
      contentLength = Number(value);
    }
  }
  if (path === undefined || path === "" || method === undefined || (pseudoSeen & SCHEME_BIT) === 0) return undefined;
  return { path, method, headers: list, contentLength };
}
