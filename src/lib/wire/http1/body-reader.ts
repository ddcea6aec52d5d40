import { asBuffer, type Bytes } from "../../base/index.ts";
import { type Fields, partLines, readFields } from "./fields.ts";
import { HEAD_BYTES_MAX, SIZE_LINE_BYTES_MAX } from "./limits.ts";

/** How a message says where its body ends. `close`: with the connection. */
export type Framing = { readonly kind: "length"; readonly bytes: number } | { readonly kind: "chunked" } | { readonly kind: "close" };
type Chunked = "size" | "data" | "gap" | "trailers";

const SIZE = /^([0-9a-f]{1,12})[\t ]*(?:;[\t\x20-\x7e\x80-\xff]*)?$/i;
/** Too late to say it. */
const FRAMING: ReadonlySet<string> = new Set(["content-length", "transfer-encoding", "host", "connection"]);
const [LF, CR] = [0x0a, "\r"];

/** Finds the end of a body. */
export class BodyReader {
  readonly #framing: Framing["kind"];
  /** Bytes that are still to come of the body, or of its current chunk. */
  #leftBytes: number;
  #state: Chunked = "size";
  /** The beginning of a line whose end has not come. */
  #line = "";
  #trailers = "";
  #fields: Fields = {};

  constructor(framing: Framing) {
    this.#framing = framing.kind;
    this.#leftBytes = framing.kind === "length" ? framing.bytes : 0;
  }
  /** What came after a chunked body. */
  get trailers(): Fields {
    return this.#fields;
  }

  /** Hands over views of `bytes`. The number is of those that belong to the body, which is complete then. */
  read(bytes: Bytes, part: (bytes: Bytes) => void): number | "more" | "malformed" {
    if (this.#framing === "chunked") return this.#readChunks(bytes, part);
    const own = this.#framing === "close" ? bytes.length : Math.min(bytes.length, this.#leftBytes);
    if (own > 0) part(own === bytes.length ? bytes : bytes.subarray(0, own));
    if (this.#framing === "close") return "more";
    this.#leftBytes -= own;
    return this.#leftBytes === 0 ? own : "more";
  }

  #readChunks(bytes: Bytes, part: (bytes: Bytes) => void): number | "more" | "malformed" {
    for (let at = 0; at < bytes.length;) {
      if (this.#state === "data") {
        const end = Math.min(bytes.length, at + this.#leftBytes);
        part(bytes.subarray(at, end));
        this.#leftBytes -= end - at;
        at = end;
        if (this.#leftBytes === 0) this.#state = "gap";
        continue;
      }
      const end = bytes.indexOf(LF, at);
      this.#line += asBuffer(bytes).toString("latin1", at, end === -1 ? bytes.length : end);
      if (this.#line.length > (this.#state === "trailers" ? HEAD_BYTES_MAX : SIZE_LINE_BYTES_MAX)) return "malformed";
      if (end === -1) return "more";
      at = end + 1;
      const line = this.#line;
      this.#line = "";
      const result = line.endsWith(CR) ? this.#takeLine(line.slice(0, -1)) : "malformed";
      if (result === "malformed") return result;
      if (result === "ended") return at;
    }
    return "more";
  }
  #takeLine(line: string): "more" | "ended" | "malformed" {
    if (this.#state === "trailers") return this.#takeTrailer(line);
    if (this.#state === "gap") {
      this.#state = "size";
      return line === "" ? "more" : "malformed";
    }
    const size = SIZE.exec(line)?.[1];
    if (size === undefined) return "malformed";
    this.#leftBytes = Number.parseInt(size, 16);
    this.#state = this.#leftBytes === 0 ? "trailers" : "data";
    return "more";
  }
  #takeTrailer(line: string): "more" | "ended" | "malformed" {
    if (line !== "") {
      this.#trailers += `${line}\r\n`;
      return this.#trailers.length > HEAD_BYTES_MAX ? "malformed" : "more";
    }
    const parted = partLines(this.#trailers, FRAMING);
    if (parted === undefined) return "malformed";
    this.#fields = readFields(parted.kept);
    return "ended";
  }
}
