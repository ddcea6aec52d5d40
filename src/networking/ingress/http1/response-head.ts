import { asBuffer, type Bytes } from "../../../lib/base/index.ts";
import type { Framing } from "../../../lib/wire/http1/index.ts";
import { HEAD_BYTES_MAX, partLines } from "../../../lib/wire/http1/index.ts";

export interface ResponseHead {
  readonly status: number;
  readonly message: string;
  /** The fields that go on, as they came. */
  readonly lines: string;
  /** The Content-Length field's value, which may be there without a body. */
  readonly lengthBytes: number | undefined;
  readonly framing: Framing;
  /** For so long the connection may wait for another request; 0: not at all; undefined: the backend does not say it. */
  readonly idleMs: number | undefined;
  /** How many bytes of those given are its own. */
  readonly bytes: number;
}

const FIRST_LINE = /^HTTP\/1\.([01]) ([1-9][0-9]{2})(?: ([\t\x20-\x7e\x80-\xff]*))?\r\n/;
const BARE_LF = /(?:^|[^\r])\n/;
const HEAD_END = /\r?\n\r?\n/;
const LENGTH = /^[0-9]{1,15}$/;
/** Source: RFC 9110, 7.6.1. */
const OF_CONNECTION: ReadonlySet<string> = new Set([
  ..."content-length transfer-encoding connection keep-alive te trailer upgrade".split(" "),
  ..."proxy-connection proxy-authenticate proxy-authorization".split(" "),
]);
/** A backend closes earlier than it says, by the time that a request takes to it. */
const SAFETY_MS = 1_000;
const END = Buffer.from("\r\n\r\n");
const [INFORMATIONAL_END, NO_CONTENT, NOT_MODIFIED] = [200, 204, 304];

/** `method`: of the request. */
export function readResponseHead(given: Bytes, method: string): ResponseHead | "more" | "malformed" {
  const bytes = asBuffer(given);
  const read = readStrictly(bytes, method);
  return read === "malformed" && bytes.length <= 2 * HEAD_BYTES_MAX ? readBareLines(bytes, method) : read;
}

/** Go's client takes lines that end in LF alone, and simple servers write them. Clients get them with a CR. */
function readBareLines(bytes: Buffer, method: string): ResponseHead | "more" | "malformed" {
  const text = bytes.toString("latin1");
  if (!BARE_LF.test(text)) return "malformed";
  const end = HEAD_END.exec(text);
  if (end === null) return text.length > HEAD_BYTES_MAX ? "malformed" : "more";
  const whole = `${text.slice(0, end.index).replace(/\r?\n/g, "\r\n")}\r\n\r\n`;
  const read = readStrictly(Buffer.from(whole, "latin1"), method);
  return typeof read === "string" ? "malformed" : { ...read, bytes: end.index + end[0].length };
}

function readStrictly(bytes: Buffer, method: string): ResponseHead | "more" | "malformed" {
  const end = bytes.indexOf(END);
  if (end > HEAD_BYTES_MAX || (end === -1 && bytes.length > HEAD_BYTES_MAX)) return "malformed";
  // Lines that end in LF alone would never end the head.
  if (end === -1) return BARE_LF.test(bytes.toString("latin1")) ? "malformed" : "more";
  const text = bytes.toString("latin1", 0, end + 2);
  const [line, minor, code, message = ""] = FIRST_LINE.exec(text) ?? [];
  const parted = line === undefined ? undefined : partLines(text.slice(line.length), OF_CONNECTION);
  if (parted === undefined) return "malformed";
  const hopByHop = new HopByHopHeaders(minor === "1");
  for (const [name, value] of parted.apart) if (!hopByHop.take(name, value)) return "malformed";
  const { lengthBytes, encoding, options } = hopByHop;
  // Both at once are what smuggled answers are made of.
  if (lengthBytes !== undefined && encoding !== undefined) return "malformed";
  const status = Number(code);
  const isEmpty = status < INFORMATIONAL_END || status === NO_CONTENT || status === NOT_MODIFIED || method === "HEAD";
  const framing: Framing =
    isEmpty || lengthBytes !== undefined
      ? { kind: "length", bytes: isEmpty ? 0 : (lengthBytes ?? 0) }
      : { kind: encoding === "chunked" ? "chunked" : "close" };
  const lines = (options.length === 0 ? parted : partLines(parted.kept, new Set(options)))?.kept ?? "";
  const length = lengthBytes === undefined ? "" : `content-length: ${lengthBytes}\r\n`;
  return { status, message, lines: lines + length, lengthBytes, framing, idleMs: hopByHop.idleMs, bytes: end + END.length };
}

/** The fields that are about this connection or the body's end. */
class HopByHopHeaders {
  lengthBytes: number | undefined;
  encoding: "chunked" | "identity" | undefined;
  /** Names of further fields that are only for this connection. */
  options: readonly string[] = [];
  #keptMs: number | undefined;
  #isKept: boolean;
  constructor(isNew: boolean) {
    this.#isKept = isNew;
  }
  get idleMs(): number | undefined {
    return this.#isKept ? this.#keptMs : 0;
  }
  /** False: malformed. Source: RFC 9112, 6.3. */
  take(name: string, value: string): boolean {
    switch (name) {
      case "content-length":
        if (this.lengthBytes !== undefined || !LENGTH.test(value)) return false;
        this.lengthBytes = Number(value);
        return true;
      case "transfer-encoding": {
        // Further encodings would have to be undone before the answer goes on.
        const encoding = value.toLowerCase();
        if (this.encoding !== undefined || (encoding !== "chunked" && encoding !== "identity")) return false;
        this.encoding = encoding;
        return true;
      }
      case "connection":
        this.#connect(value.toLowerCase());
        return true;
      case "keep-alive": {
        const seconds = /\btimeout=(\d{1,6})/i.exec(value)?.[1];
        if (seconds !== undefined) this.#keptMs = Math.max(0, Number(seconds) * 1_000 - SAFETY_MS);
        return true;
      }
      default:
        return true;
    }
  }
  #connect(value: string): void {
    if (value === "keep-alive") this.#isKept = true;
    else if (value === "close") this.#isKept = false;
    else {
      const options = value.split(",").map((one) => one.trim());
      this.options = [...this.options, ...options];
      this.#isKept = !options.includes("close") && (this.#isKept || options.includes("keep-alive"));
    }
  }
}
