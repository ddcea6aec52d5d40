import { asBuffer, type Bytes } from "../../../lib/base/index.ts";
import { HEAD_BYTES_MAX, partLines } from "../../../lib/wire/http1/index.ts";
import { isClaim } from "./claims.ts";

/** A request without a body. */
export interface RequestHead {
  readonly method: "GET" | "HEAD";
  readonly path: string;
  readonly host: string | undefined;
  /** All fields, as they came. */
  readonly all: string;
  /** Those that go on, but for the host. */
  readonly lines: string;
  /** Its client wants no further answer on this connection. */
  readonly isLast: boolean;
  /** How many bytes of those given are its own. */
  readonly bytes: number;
}

const FIRST_LINE = /^(GET|HEAD) (\/[\x21-\x7e]*) HTTP\/1\.1\r\n/;
/** What these ask for is more than an answer, or they tell of a body. */
const OTHERS = [
  ..."content-length transfer-encoding te trailer upgrade expect keep-alive http2-settings".split(" "),
  ..."proxy-connection proxy-authenticate proxy-authorization".split(" "),
];
const KNOWN: ReadonlySet<string> = new Set(["host", "connection", ...OTHERS]);
const APART = { has: (name: string): boolean => KNOWN.has(name) || isClaim(name) };
const END = Buffer.from("\r\n\r\n");

/** undefined: the request is of another form, malformed, or not there as a whole. */
export function readRequestHead(given: Bytes): RequestHead | undefined {
  const bytes = asBuffer(given);
  const end = bytes.indexOf(END);
  if (end === -1 || end > HEAD_BYTES_MAX) return undefined;
  const text = bytes.toString("latin1", 0, end + 2);
  const [line, method, path] = FIRST_LINE.exec(text) ?? [];
  if (line === undefined || path === undefined) return undefined;
  const all = text.slice(line.length);
  const parted = partLines(all, APART);
  if (parted === undefined) return undefined;
  let host: string | undefined;
  let isLast = false;
  for (const [name, value] of parted.apart) {
    if (name === "host" && host === undefined) host = value;
    else if (name === "connection" && value === "close") isLast = true;
    else if (!(name === "connection" && value === "keep-alive") && !isClaim(name)) return undefined;
  }
  return { method: method === "HEAD" ? "HEAD" : "GET", path, host, all, lines: parted.kept, isLast, bytes: end + END.length };
}
