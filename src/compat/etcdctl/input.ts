import { type Bytes, latin1, NO_BYTES } from "../../lib/base/index.ts";
import { invalidInput } from "./failure.ts";
import { INPUT_BYTES_MAX } from "./limits.ts";
import type { ByteString } from "./syntax/byte-string.ts";

const LINE_FEED = 10;
const BYTE_ORDER_MARK = /^\xef\xbb\xbf/;

export interface Line {
  readonly text: ByteString;
  /** False if the input ended before a line feed. */
  readonly isComplete: boolean;
}

/** Reads standard input as bytes, whole or by lines, and stops at INPUT_BYTES_MAX. */
export class Input {
  readonly #open: () => AsyncIterable<Bytes>;
  #chunks: AsyncIterator<Bytes> | undefined;
  #unread: Bytes = NO_BYTES;
  #bytesRead = 0;
  #isFirstLine = true;

  /** `open` is called at the first read, so that a command which needs no input leaves it to the rest of its script. */
  constructor(open: () => AsyncIterable<Bytes>) {
    this.#open = open;
  }

  async readAll(): Promise<Bytes> {
    const parts = [this.#unread];
    while (await this.#fill()) parts.push(this.#unread);
    return Buffer.concat(parts);
  }

  async readLine(): Promise<Line> {
    const parts: Bytes[] = [];
    let end = this.#unread.indexOf(LINE_FEED);
    while (end < 0) {
      parts.push(this.#unread);
      if (!(await this.#fill())) break;
      end = this.#unread.indexOf(LINE_FEED);
    }
    const text = latin1(Buffer.concat([...parts, this.#unread.subarray(0, end)]));
    this.#unread = this.#unread.subarray(end + 1);
    const isFirstLine = this.#isFirstLine;
    this.#isFirstLine = false;
    return { text: isFirstLine ? text.replace(BYTE_ORDER_MARK, "") : text, isComplete: end >= 0 };
  }

  /** etcdctl takes input that ends too early for an error, so that half of a transaction never runs. */
  async readCompleteLine(): Promise<ByteString> {
    const { text, isComplete } = await this.readLine();
    if (!isComplete) throw invalidInput("EOF");
    return text;
  }

  async #fill(): Promise<boolean> {
    this.#chunks ??= this.#open()[Symbol.asyncIterator]();
    const next = await this.#chunks.next();
    this.#unread = next.done ? NO_BYTES : next.value;
    this.#bytesRead += this.#unread.length;
    if (this.#bytesRead > INPUT_BYTES_MAX) throw invalidInput(`standard input is larger than ${INPUT_BYTES_MAX / 2 ** 20} MiB`);
    return !next.done;
  }
}
