import type { Socket } from "node:net";
import { asBuffer, type Bytes } from "../../../lib/base/index.ts";
import { BodyReader, type Framing, readResponseHead, writeFields, writeRequestLine } from "../http1/index.ts";
import type { Source } from "./flow.ts";
import { HeaderLines } from "./headers.ts";
import { MessageWriter } from "./message-writer.ts";
import type { Headers, Outgoing, Sent, SentHandlers } from "./messages.ts";

export interface RequestEvents extends SentHandlers {
  /** The answer is complete. `idleMs`: for so long the backend waits for another request; 0: for none; undefined: it says nothing of it. */
  completed(idleMs: number | undefined): void;
}
type Receiver = Parameters<Source["flow"]>[0];

const [SWITCHING, INFORMATIONAL_END] = [101, 200];
/** Requests of other methods say that they have no body. */
const WITHOUT_BODY: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS", "DELETE", "TRACE"]);
const EMPTY: Framing = { kind: "length", bytes: 0 };
const NOBODY: Receiver = { part: () => {}, ended: () => {} };

/** A request on a connection over HTTP/1.1, and its answer. */
export class BackendRequest implements Sent, Source {
  readonly body: MessageWriter;
  readonly #socket: Socket;
  readonly #method: string;
  readonly #events: RequestEvents;
  #isSent: boolean;
  #isOver = false;
  /** The beginning of a head whose end has not arrived. */
  #seen: Buffer | undefined;
  #reader: BodyReader | undefined;
  #endsWithConnection = false;
  #idleMs: number | undefined;
  #to = NOBODY;

  constructor(socket: Socket, { method, hasBody, head, framing }: Message, events: RequestEvents) {
    this.#socket = socket;
    this.#method = method;
    this.#events = events;
    this.#isSent = !hasBody;
    this.body = new MessageWriter(socket, head, framing);
    if (this.#isSent) this.body.end({});
  }
  end(trailers: Headers): void {
    if (!this.#isSent && !this.#isOver) this.#isSent = this.body.end(trailers);
  }
  abort(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#socket.destroy();
  }

  flow(to: Receiver): void {
    this.#to = to;
  }
  pause(): void {
    if (!this.#isOver) this.#socket.pause();
  }
  resume(): void {
    if (!this.#isOver) this.#socket.resume();
  }

  /** What the backend says. */
  read(bytes: Buffer): void {
    let rest: Bytes = bytes;
    while (this.#reader === undefined) {
      const after = this.#readHead(asBuffer(rest));
      if (after === undefined) return;
      rest = after;
    }
    const end = this.#reader.read(rest, this.#part);
    if (end === "malformed") this.#fail("its answer is malformed");
    else if (end !== "more") this.#complete(end === rest.length ? this.#idleMs : 0);
  }
  /** The backend ended the connection, as some answers end. */
  readEnd(): void {
    if (!this.#isOver && this.#endsWithConnection) this.#complete(0);
  }
  get isUnanswered(): boolean {
    return this.#reader === undefined && this.#seen === undefined;
  }
  /** The connection is gone. */
  cut(why: Error): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#events.failed(why);
  }

  readonly #part = (bytes: Bytes): void => {
    if (!this.#isOver) this.#to.part(bytes);
  };
  /** What follows the head. undefined: there is nothing to go on with. */
  #readHead(bytes: Buffer): Buffer | undefined {
    const all = this.#seen === undefined ? bytes : Buffer.concat([this.#seen, bytes]);
    const head = readResponseHead(all, this.#method);
    if (head === "more") {
      if (all.length > 0) this.#seen = all;
      return undefined;
    }
    if (head === "malformed" || head.status === SWITCHING) return void this.#fail("its answer is malformed");
    this.#seen = undefined;
    const rest = all.subarray(head.bytes);
    if (head.status < INFORMATIONAL_END) return rest;
    const { status, message, lines, lengthBytes, framing } = head;
    const reader = new BodyReader(framing);
    this.#reader = reader;
    this.#endsWithConnection = framing.kind === "close";
    this.#idleMs = head.idleMs;
    const headers = new HeaderLines(lines, lengthBytes);
    this.#events.answered({ status, message, headers, isWhole: false, body: this, trailers: () => reader.trailers });
    return this.#isOver ? undefined : rest;
  }
  #complete(idleMs: number | undefined): void {
    if (this.#isOver) return;
    // The receiver may have had enough just before the end.
    this.#socket.resume();
    this.#isOver = true;
    this.#to.ended();
    // A backend may answer before it has read everything. What it would still get would be its next request.
    this.#events.completed(this.#isSent ? idleMs : 0);
  }
  #fail(why: string): void {
    this.cut(new Error(why));
    this.#socket.destroy();
  }
}

/** A request as HTTP/1.1 says it. */
export interface Message {
  readonly method: string;
  readonly hasBody: boolean;
  /** Up to its empty line, one character a byte. */
  readonly head: string;
  readonly framing: Framing;
}
/** Throws if HTTP cannot say it. */
export function messageOf({ method, path, authority, headers, hasBody }: Outgoing): Message {
  const start = writeRequestLine({ method, path, authority });
  const withHead = (lines: string, framing: Framing): Message => ({ method, hasBody, head: `${start}${lines}\r\n`, framing });
  if (headers instanceof HeaderLines) return withHead(headers.text, EMPTY);
  const { host: _host, "content-length": length, ...fields } = headers;
  const lines = writeFields(fields);
  if (!hasBody) return withHead(WITHOUT_BODY.has(method) ? lines : `${lines}content-length: 0\r\n`, EMPTY);
  if (length === undefined) return withHead(`${lines}transfer-encoding: chunked\r\n`, { kind: "chunked" });
  return withHead(`${lines}content-length: ${Number(length)}\r\n`, { kind: "length", bytes: Number(length) });
}
