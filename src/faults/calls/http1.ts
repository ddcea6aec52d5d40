import { latin1 } from "../../lib/base/index.ts";
import { BodyReader } from "../../lib/wire/http1/index.ts";
import { classifyRequest, isHttpFailure } from "./methods.ts";
import type { OpenCall, OpenCalls, ProtocolFollower } from "./open-calls.ts";

const HEAD_CHARS_MAX = 2 * 1024 * 1024;
const LINE_FEED = 10;
const STATUS = { switchingProtocols: 101, finalMin: 200, noContent: 204, notModified: 304 } as const;

interface Head {
  readonly startLine: readonly string[];
  readonly header: (name: string) => string | undefined;
}
/** A number is the length of the body. "rest" takes all further bytes, as after an upgrade. */
type Body = number | "chunked" | "rest";

interface MessageHandlers {
  /** Returns undefined if the head is not valid. */
  head(head: Head): Body | undefined;
  body?(piece: Uint8Array): void;
  ended(): void;
}

/** Splits one direction of an HTTP/1.1 connection into messages (RFC 9112). */
class MessageReader {
  readonly #handlers: MessageHandlers;
  /** This is undefined while a head is being read. */
  #body: BodyReader | "rest" | undefined;
  #line = "";
  #lines: string[] = [];
  #headChars = 0;

  constructor(handlers: MessageHandlers) {
    this.#handlers = handlers;
  }

  get takesRest(): boolean {
    return this.#body === "rest";
  }
  skipRest(): void {
    this.#body = "rest";
  }

  read(bytes: Uint8Array): boolean {
    for (let at = 0; at < bytes.length && this.#body !== "rest";) {
      if (this.#body !== undefined) {
        const bodyBytes = this.#body.read(bytes.subarray(at), (piece) => this.#handlers.body?.(piece));
        if (typeof bodyBytes === "string") return bodyBytes === "more";
        at += bodyBytes;
        this.#endMessage();
        continue;
      }
      const end = bytes.indexOf(LINE_FEED, at);
      this.#line += latin1(bytes.subarray(at, end < 0 ? bytes.length : end));
      if (this.#headChars + this.#line.length > HEAD_CHARS_MAX) return false;
      if (end < 0) break;
      at = end + 1;
      if (!this.#takeLine()) return false;
    }
    return true;
  }

  #takeLine(): boolean {
    const line = this.#line.trim();
    this.#line = "";
    if (line === "") return this.#lines.length === 0 || this.#takeHead();
    this.#lines.push(line);
    this.#headChars += line.length;
    return true;
  }

  #takeHead(): boolean {
    const [first = "", ...fields] = this.#lines;
    this.#lines = [];
    this.#headChars = 0;
    const header = (name: string): string | undefined =>
      fields
        .find((field) => field.slice(0, name.length + 1).toLowerCase() === `${name}:`)
        ?.slice(name.length + 1)
        .trim();
    const body = this.#handlers.head({ startLine: first.split(" "), header });
    if (body === undefined) return false;
    if (body === 0) this.#endMessage();
    else if (body === "rest") this.#body = body;
    else this.#body = new BodyReader(body === "chunked" ? { kind: body } : { kind: "length", bytes: body });
    return true;
  }

  #endMessage(): void {
    this.#body = undefined;
    this.#handlers.ended();
  }
}

function declaredBody({ header }: Head, otherwise: Body): Body | undefined {
  if (header("transfer-encoding")?.toLowerCase().includes("chunked")) return "chunked";
  const length = header("content-length");
  if (length === undefined) return otherwise;
  return /^\d+$/.test(length) ? Number(length) : undefined;
}

export class Http1Follower implements ProtocolFollower {
  readonly #calls: OpenCalls;
  /** Responses come in the order of their requests. */
  readonly #pending: { readonly call: OpenCall; readonly isHead: boolean }[] = [];
  #response: { readonly call: OpenCall | undefined; readonly status: number } | undefined;
  #nowMs = 0;
  readonly #requests = new MessageReader({
    head: (head) => this.#readRequest(head),
    body: (piece) => this.#calls.addBody(this.#pending.at(-1)?.call, piece),
    ended: () => {},
  });
  readonly #responses = new MessageReader({ head: (head) => this.#readResponse(head), ended: () => this.#endResponse() });

  constructor(calls: OpenCalls) {
    this.#calls = calls;
  }

  readonly fromClient = (bytes: Uint8Array, nowMs: number): boolean => {
    this.#nowMs = nowMs;
    return this.#requests.read(bytes);
  };

  readonly fromServer = (bytes: Uint8Array, nowMs: number): boolean => {
    this.#nowMs = nowMs;
    return this.#responses.read(bytes);
  };

  serverEnded(nowMs: number): void {
    this.#nowMs = nowMs;
    if (this.#responses.takesRest) this.#endResponse();
  }

  #readRequest(head: Head): Body | undefined {
    const [method = "", target = "", version] = head.startLine;
    if (!version?.startsWith("HTTP/1.")) return undefined;
    const kind = classifyRequest(this.#calls.context.side, { method, target, header: head.header });
    this.#pending.push({ call: this.#calls.begin(kind, this.#nowMs), isHead: method === "HEAD" });
    return declaredBody(head, 0);
  }

  #readResponse(head: Head): Body | undefined {
    const status = Number(head.startLine[1]);
    if (!Number.isInteger(status)) return undefined;
    const isUpgrade = status === STATUS.switchingProtocols;
    if (status < STATUS.finalMin && !isUpgrade) return 0;
    const { call, isHead } = this.#pending.shift() ?? {};
    if (call !== undefined) call.firstResponseMs = this.#nowMs;
    this.#response = { call, status };
    if (isUpgrade || call?.kind.expects === "opening") this.#endResponse();
    if (isUpgrade) this.#requests.skipRest();
    if (isUpgrade) return "rest";
    return isHead || status === STATUS.noContent || status === STATUS.notModified ? 0 : declaredBody(head, "rest");
  }

  #endResponse(): void {
    const { call, status = 0 } = this.#response ?? {};
    this.#response = undefined;
    this.#calls.end(call, isHttpFailure(status) ? "failed" : "answered", this.#nowMs);
  }
}
