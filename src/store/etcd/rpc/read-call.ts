import { type Bytes, keptBytes } from "../../../lib/base/index.ts";
import type { GrpcCall } from "../../../lib/wire/grpc/index.ts";
import { type CallContext, GRPC, Later, type Listener, type Soon } from "../api/index.ts";
import type { AnswerLine, WaitingRead } from "./answer-line.ts";
import type { RpcMethod } from "./method.ts";
import { RpcError } from "./status.ts";
import type { WireOutlet } from "./wire-outlet.ts";

/** What a call runs with. */
export interface ReadParts {
  readonly method: Extract<RpcMethod, { kind: "unary" }>;
  readonly context: CallContext;
  readonly outlet: WireOutlet;
  readonly line: AnswerLine;
}

/** A read, done again if its answer finds no room on the connection. */
export class ReadCall implements Listener<Bytes>, WaitingRead {
  readonly #call: GrpcCall;
  readonly #parts: ReadParts;
  #request: Bytes;
  #state: "reading" | "waited" | "hasTurn" = "reading";

  constructor(call: GrpcCall, parts: ReadParts, request: Bytes) {
    this.#call = call;
    this.#parts = parts;
    this.#request = request;
  }
  get requestBytes(): number {
    return this.#request.length;
  }

  start(): void {
    if (this.#parts.line.isFull) this.#wait();
    else this.#read();
  }
  takeTurn(): void {
    this.#state = "hasTurn";
    this.#read();
  }

  #read(): void {
    const { method, context } = this.#parts;
    let answer: Soon<Bytes>;
    try {
      answer = method.handle(context, this.#request);
    } catch (error) {
      return this.failed(error);
    }
    if (answer instanceof Uint8Array) this.done(answer);
    else if (answer instanceof Later) answer.tell(this);
    else
      answer.then(
        (bytes) => this.done(bytes),
        (error: unknown) => this.failed(error),
      );
  }

  done(bytes: Bytes): void {
    const { line, outlet } = this.#parts;
    if (this.#state !== "hasTurn" && line.isFull && this.#call.isOpen && !outlet.hasBegun) this.#wait();
    else outlet.done(bytes);
  }
  failed(error: unknown): void {
    this.#parts.outlet.failed(error);
  }

  #wait(): void {
    // A copy: a view would keep the socket's whole chunk alive.
    this.#request = keptBytes(this.#request, "connections");
    const { line } = this.#parts;
    if (line.join(this) === "full") return this.failed(new RpcError(GRPC.resourceExhausted, TAKES_NO_ANSWERS));
    this.#state = "waited";
    const before = this.#call.onOver;
    this.#call.onOver = () => {
      before?.();
      line.leave(this);
    };
  }
}

const TAKES_NO_ANSWERS = "grpc: too much unread data waits for this connection";
