import { Readable } from "node:stream";
import { type Bytes, utf8 } from "../../lib/base/index.ts";
import { streamed } from "../../lib/http/index.ts";
import type { Headers, HttpResponse, IncomingRequest } from "../../lib/http/types.ts";

export const VERSION: readonly (readonly [string, string])[] = [["docker-distribution-api-version", "registry/2.0"]];
type Fields = readonly (readonly [string, string])[];
const headersOf = (fields: Fields): Headers => new Map([...VERSION, ...fields]);

export const empty = (code: number, fields: Fields = []): HttpResponse => ({ kind: "bytes", code, headers: headersOf(fields), body: [] });
export const bytes = (code: number, type: string, body: Bytes, fields: Fields = []): HttpResponse => ({
  kind: "bytes",
  code,
  headers: headersOf([["content-type", type], ...fields]),
  body: [body],
});
export const json = (code: number, value: unknown, fields: Fields = []): HttpResponse =>
  bytes(code, "application/json", utf8(JSON.stringify(value)), fields);

/** An answer whose length is known from elsewhere: to HEAD, or of a large blob. */
export const headOnly = (code: number, fields: Fields): HttpResponse => ({
  kind: "stream",
  code,
  headers: headersOf(fields),
  start: (sink) => {
    sink.end();
    return { drained: () => {}, closed: () => {} };
  },
});
/** Resolves with the first bytes at hand: what fails before them is an error with a code. */
export async function streamedFrom(code: number, fields: Fields, source: AsyncIterable<Bytes>): Promise<HttpResponse> {
  const chunks = source[Symbol.asyncIterator]();
  const first = await chunks.next();
  async function* all(): AsyncGenerator<Bytes> {
    try {
      for (let step = first; step.done !== true; step = await chunks.next()) yield step.value;
    } finally {
      await chunks.return?.();
    }
  }
  return streamed(code, headersOf(fields), Readable.from(all()));
}

export const bodyOf = async (request: IncomingRequest): Promise<Readable> => request.raw?.body ?? Readable.from([await request.body()]);
export const queryOf = ({ url }: IncomingRequest): URLSearchParams => new URLSearchParams(url.split("?")[1] ?? "");

/** `bytes=START-END` or `START-END`; undefined: all. The end is included. */
export function rangeOf(header: string | undefined, sizeBytes: number): { readonly start: number; readonly end: number } | undefined {
  const [, start, end = ""] = /^(?:bytes=)?(\d{1,15})-(\d{0,15})$/.exec(header ?? "") ?? [];
  if (start === undefined) return undefined;
  return { start: Number(start), end: Math.min(end === "" ? Number.POSITIVE_INFINITY : Number(end), sizeBytes - 1) };
}
