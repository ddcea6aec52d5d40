import type { IncomingHttpHeaders } from "node:http";
import type { IncomingHttpHeaders as Http2Headers } from "node:http2";
import { hopByHop } from "../../../lib/http/index.ts";
import { isClaim, readFields } from "../http1/index.ts";
import type { Headers } from "./messages.ts";

/** What is said to this server alone: it answered `expect` itself, and settings of HTTP/2 are about the connection. */
const TO_US: ReadonlySet<string> = new Set(["expect", "http2-settings"]);

/** Headers as lines of HTTP/1.1. Most go on as they came, and making them an object takes as long as all the rest of a request. */
export class HeaderLines {
  /** With their ends, one character a byte. */
  readonly text: string;
  /** Length of the body, if the headers name it. */
  readonly lengthBytes: number | undefined;
  constructor(text: string, lengthBytes: number | undefined) {
    this.text = text;
    this.lengthBytes = lengthBytes;
  }
}
export const asObject = (headers: Headers | HeaderLines): Headers => (headers instanceof HeaderLines ? readFields(headers.text) : headers);

/** What goes on to the other side. HTTP/2's own fields, which begin with a colon, are told otherwise. */
export function endToEnd(headers: IncomingHttpHeaders | Http2Headers): Headers {
  const isOfConnection = hopByHop(headers.connection);
  const kept: Record<string, string | string[] | undefined> = {};
  // A loop: this is done twice for each request.
  for (const name of Object.keys(headers))
    if (!isOfConnection(name) && !TO_US.has(name) && !name.startsWith(":")) kept[name] = headers[name];
  return kept;
}

/** A client's headers without what it claims about itself. */
export function withoutClaims(headers: Headers): Headers {
  const kept: Record<string, string | readonly string[] | undefined> = {};
  for (const name of Object.keys(headers)) if (!isClaim(name)) kept[name] = headers[name];
  return kept as Headers;
}
