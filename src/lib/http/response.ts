import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { asBuffer, type Bytes, concatBytes } from "../base/index.ts";
import type { BytesResponse, HttpResponse } from "./types.ts";

const compress = promisify(gzip);

const NOT_ASCII = /[^\x20-\x7e]/;
/** Headers must not contain control characters: a client's text that is quoted in one could end the line or the response. */
const CONTROL = /[^\t\x20-\x7e\x80-\u{10ffff}]/gu;
/** Headers carry UTF-8 as one character per byte. Texts may quote a client's input, and Node refuses any other form. */
export const onTheWire = (value: string): string =>
  NOT_ASCII.test(value) ? Buffer.from(value.replace(CONTROL, " "), "utf8").toString("latin1") : value;

export type Field = readonly [string, string];

/** One field a value. */
export function fieldsOf(answer: HttpResponse): Field[] {
  const fields: Field[] = [];
  for (const [name, value] of answer.headers) {
    if (typeof value === "string") fields.push([name, onTheWire(value)]);
    else for (const one of value) fields.push([name, onTheWire(one)]);
  }
  return fields;
}

export const lengthOf = (body: readonly Bytes[]): number => body.reduce((sum, bytes) => sum + bytes.length, 0);

/** Like Go servers, this ignores weights in Accept-Encoding. */
export const acceptsGzip = (accepts: string | undefined): boolean =>
  (accepts ?? "").split(",").some((encoding) => encoding.trim() === "gzip");
/** Large responses are compressed if the client accepts gzip. */
export const wantsGzip = (answer: BytesResponse, accepts: string | undefined, bytesMin: number): boolean =>
  (answer.pieces !== undefined || lengthOf(answer.body) >= bytesMin) && !answer.headers.has("content-encoding") && acceptsGzip(accepts);
export const GZIP_FIELDS: readonly Field[] = [
  ["content-encoding", "gzip"],
  ["vary", "Accept-Encoding"],
];
export const gzipped = (body: readonly Bytes[]): Promise<Bytes> => compress(asBuffer(concatBytes(body)), { level: 1 });
