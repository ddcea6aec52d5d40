import { Readable } from "node:stream";
import type { ApiRequest, ApiResponse, RequestInfo } from "../../../src/control-plane/apiserver/chain/index.ts";
import { requestInfo } from "../../../src/control-plane/apiserver/chain/index.ts";
import { utf8Text } from "../../../src/lib/base/index.ts";

export interface Asked {
  readonly request: ApiRequest;
  readonly info: RequestInfo;
}
/** A request as a transport would bring it. A header with several values has several lines. */
export function asked(url: string, headers: Readonly<Record<string, string | readonly string[]>> = {}, method = "GET"): Asked {
  const lines = Object.entries(headers).flatMap(([name, value]) => [value].flat().map((line) => [name, line as string] as const));
  const request: ApiRequest = {
    method,
    url,
    raw: { headers: lines.flat(), body: Readable.from([]) },
    header: (name) => (headers[name] === undefined ? undefined : [headers[name]].flat().join(", ")),
    headerNames: () => Object.keys(headers),
    body: () => Promise.resolve(new Uint8Array(0)),
    certificate: undefined,
    identity: undefined,
    remoteAddress: "127.0.0.1",
    signal: new AbortController().signal,
  };
  return { request, info: requestInfo(method, url) };
}
export function answered(response: ApiResponse | undefined): {
  readonly code: number;
  readonly text: string;
  header(name: string): string | undefined;
  readonly bytes: Uint8Array;
} {
  if (response?.kind !== "bytes") throw new Error("no answer, or one that streams");
  const bytes = Buffer.concat(response.body);
  return { code: response.code, bytes, text: utf8Text(bytes), header: (name) => response.headers.get(name) as string | undefined };
}
