import { STATUS_CODES } from "node:http";
import type { Socket } from "node:net";
import { writeFields } from "../http1/index.ts";
import type { Sink } from "./flow.ts";
import { HeaderLines } from "./headers.ts";
import { MessageWriter } from "./message-writer.ts";
import type { Headers, Reply, ResponseHead } from "./messages.ts";

export interface QuickReplyOptions {
  readonly isHead: boolean;
  /** The connection ends with it. */
  readonly isLast: boolean;
  wallMs(): number;
  /** The answer was sent, and its connection may have another one. */
  ended(): void;
}
const [NO_CONTENT, NOT_MODIFIED] = [204, 304];
/** A proxy adds it where the backend sends none. Source: RFC 9110, 6.6.1. */
const DATE = /^date:/im;
const NOWHERE: Sink = { isOver: true, write: () => true, onReady: () => {} };

/** An answer on a connection that `QuickConnection` serves. */
export class QuickReply implements Reply {
  readonly #socket: Socket;
  readonly #options: QuickReplyOptions;
  readonly #closing: (() => void)[] = [];
  #writer: MessageWriter | undefined;
  #isEnded = false;
  isClosed = false;
  constructor(socket: Socket, options: QuickReplyOptions) {
    this.#socket = socket;
    this.#options = options;
  }
  get isStarted(): boolean {
    return this.#writer !== undefined;
  }
  get isOver(): boolean {
    return this.#isEnded || this.#socket.destroyed || this.#socket.writableEnded;
  }

  start({ status, message, headers, isWhole }: ResponseHead): Sink {
    const { isHead, isLast, wallMs } = this.#options;
    const isRaw = headers instanceof HeaderLines;
    const length = isRaw ? headers.lengthBytes : headers["content-length"];
    let head = `HTTP/1.1 ${status} ${message ?? STATUS_CODES[status] ?? ""}\r\n${isRaw ? headers.text : writeFields(headers)}`;
    const hasDate = isRaw ? DATE.test(headers.text) : headers.date !== undefined;
    if (!hasDate) head += `date: ${new Date(wallMs()).toUTCString()}\r\n`;
    if (isLast) head += "connection: close\r\n";
    const isEmpty = isHead || status === NO_CONTENT || status === NOT_MODIFIED;
    if (isEmpty || length !== undefined) {
      this.#writer = new MessageWriter(this.#socket, `${head}\r\n`, { kind: "length", bytes: isEmpty ? 0 : Number(length) });
      return isEmpty ? NOWHERE : this.#writer;
    }
    const framing = isWhole ? "content-length: 0" : "transfer-encoding: chunked";
    this.#writer = new MessageWriter(
      this.#socket,
      `${head}${framing}\r\n\r\n`,
      isWhole ? { kind: "length", bytes: 0 } : { kind: "chunked" },
    );
    return this.#writer;
  }
  end(trailers: Headers): void {
    if (this.#writer?.end(trailers) !== true) return;
    this.#isEnded = true;
    if (this.#options.isLast) this.#socket.end();
    // Less than that is no burden, and the client gets it before the next answer.
    if (this.#socket.writableNeedDrain) this.#socket.once("drain", () => this.#finish());
    else this.#finish();
  }
  abort(): void {
    this.#socket.destroy();
  }
  onClose(run: () => void): void {
    if (this.isClosed) run();
    else this.#closing.push(run);
  }
  /** The answer was sent, or the client is gone. */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    for (const run of this.#closing) run();
  }
  #finish(): void {
    this.close();
    this.#options.ended();
  }
}
