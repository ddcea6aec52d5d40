import { type Bytes, keptBytes } from "../../../lib/base/index.ts";
import type { CallHandler, GrpcCall, RequestHead } from "../../../lib/wire/grpc/index.ts";
import { type CallContext, type Caller, GRPC, type Soon } from "../api/index.ts";
import type { Expiring } from "./deadlines.ts";
import type { RpcMethod, RpcStatus, RpcStreamHandlers } from "./method.ts";
import { ReadCall, type ReadParts } from "./read-call.ts";
import { statusOf } from "./status.ts";

/** The socket that a call's answers go to, as far as a call has to do with it. */
export interface Drain {
  readonly isFull: boolean;
  waitForDrain(handler: CallHandler): void;
  forget(handler: CallHandler): void;
}

interface ContextOptions {
  readonly nowMs: () => number;
  readonly keepsUserAgent?: boolean;
}

const NO_CONTEXT: CallContext = {};
const CONTEXTS = new WeakMap<RequestHead, CallContext>();

/** Heads that repeat (they are their connection's own) give the same context, unless a deadline makes each call its own. */
export function contextOf(
  head: RequestHead,
  options: ContextOptions,
  names: Readonly<Record<"commonName" | "certificateName", string | undefined>>,
): CallContext {
  let context = CONTEXTS.get(head);
  if (context === undefined) {
    const { commonName, certificateName } = names;
    const requireLeader = head.headers.find(([name]) => name === "hasleader")?.[1] === "true";
    const token = head.headers.find(([name]) => name === "token" || name === "authorization")?.[1];
    context =
      requireLeader || token !== undefined || commonName !== undefined
        ? {
            ...(requireLeader ? { requireLeader } : {}),
            ...(token !== undefined ? { token } : {}),
            ...(commonName !== undefined ? { commonName } : {}),
          }
        : NO_CONTEXT;
    const userAgent = options.keepsUserAgent ? head.headers.find(([name]) => name === "user-agent")?.[1] : undefined;
    if (userAgent !== undefined) context = { ...context, userAgent };
    if (certificateName !== undefined) context = { ...context, certificateName };
    CONTEXTS.set(head, context);
  }
  return head.timeoutMs === undefined ? context : { ...context, deadlineMonotonicMs: options.nowMs() + head.timeoutMs };
}

/** Uses an object literal in the common case, because spreading costs as much as decoding a put. */
export const withCaller = (context: CallContext, caller: Caller): CallContext =>
  context === NO_CONTEXT ? { caller } : { ...context, caller };

const TOO_MANY = { code: GRPC.internal, message: "grpc: a unary call has one request" } as const;
const NO_REQUEST = { code: GRPC.internal, message: "grpc: a unary call needs a request" } as const;

/** A request that stays beyond this turn: it must not keep the socket's chunk alive. */
function keep(call: GrpcCall, bytes: Bytes): Bytes {
  call.hold(bytes.length);
  return keptBytes(bytes, "connections");
}

export class UnaryCall implements CallHandler {
  readonly #call: GrpcCall;
  readonly #parts: ReadParts;
  #request: Bytes | undefined;
  #abort: AbortController | undefined;

  constructor(call: GrpcCall, parts: ReadParts) {
    this.#call = call;
    this.#parts = parts;
  }

  message(bytes: Bytes, last: boolean): void {
    if (this.#request !== undefined) return this.#call.end(TOO_MANY);
    this.#request = last ? bytes : keep(this.#call, bytes);
  }

  ended(): void {
    if (this.#request === undefined) return this.#call.end(NO_REQUEST);
    const { method, context } = this.#parts;
    if (method.rereadable) return new ReadCall(this.#call, this.#parts, this.#request).start();
    if (!method.cancellable) return this.#run(context, this.#request);
    this.#abort = new AbortController();
    this.#run({ ...context, signal: this.#abort.signal }, this.#request);
  }

  #run(context: CallContext, request: Bytes): void {
    const { method, outlet } = this.#parts;
    let answer: Soon<Bytes>;
    try {
      answer = method.handle(context, request);
    } catch (error) {
      return outlet.failed(error);
    }
    if (answer instanceof Uint8Array) return outlet.done(answer);
    Promise.resolve(answer).then(
      (bytes) => outlet.done(bytes),
      (error: unknown) => outlet.failed(error),
    );
  }

  cancelled(): void {
    this.#abort?.abort();
  }
  drained(): void {}
}

export class ServerStreamCall implements CallHandler {
  readonly #call: GrpcCall;
  readonly #method: Extract<RpcMethod, { kind: "serverStream" }>;
  readonly #context: CallContext;
  readonly #observe: (code: number) => void;
  readonly #connection: Drain;
  readonly #abort = new AbortController();
  #request: Bytes | undefined;
  #resume: (() => void) | undefined;

  constructor(
    call: GrpcCall,
    method: Extract<RpcMethod, { kind: "serverStream" }>,
    context: CallContext,
    observe: (code: number) => void,
    connection: Drain,
  ) {
    this.#call = call;
    this.#method = method;
    this.#context = { ...context, signal: this.#abort.signal };
    this.#observe = observe;
    this.#connection = connection;
  }

  message(bytes: Bytes): void {
    if (this.#request !== undefined) return this.#call.end(TOO_MANY);
    this.#request = keep(this.#call, bytes);
  }
  ended(): void {
    if (this.#request === undefined) return this.#call.end(NO_REQUEST);
    void this.#pump(this.#request);
  }

  async #pump(request: Bytes): Promise<void> {
    try {
      for await (const answer of this.#method.handle(this.#context, request)) {
        if (!this.#call.isOpen) return this.#observe(GRPC.cancelled);
        // The stream says itself when its windows open; waiting for the socket as well would wake it for nothing.
        const written = this.#call.write(answer);
        if (written && this.#connection.isFull) this.#connection.waitForDrain(this);
        if (!written || this.#connection.isFull) await this.#untilDrained();
      }
      this.#observe(this.#call.isOpen ? 0 : GRPC.cancelled);
      this.#call.end({ code: 0, message: "" });
    } catch (error) {
      const status = statusOf(error);
      this.#observe(status.code);
      this.#call.end(status);
    }
  }

  #untilDrained(): Promise<void> {
    return new Promise((resolve) => {
      this.#resume = resolve;
    });
  }

  cancelled(): void {
    this.#abort.abort();
    this.drained();
    this.#connection.forget(this);
  }
  drained(): void {
    const resume = this.#resume;
    this.#resume = undefined;
    resume?.();
  }
}

export class BidiCall implements CallHandler {
  readonly #handlers: RpcStreamHandlers;
  readonly #connection: Drain;
  /** Streams that began less those that ended are those that are open: each must be counted when it ends, however that is. */
  readonly #observe: (code: number) => void;
  #open = true;
  #isObserved = false;

  constructor(
    call: GrpcCall,
    method: Extract<RpcMethod, { kind: "bidi" }>,
    context: CallContext,
    observe: (code: number) => void,
    connection: Drain,
  ) {
    this.#connection = connection;
    this.#observe = observe;
    const finish = (status: RpcStatus): void => {
      if (!this.#open) return;
      this.#ended(status.code);
      call.end(status);
      // The handlers may still be under construction when a call fails at once.
      queueMicrotask(() => this.#close());
    };
    const isRead = (written: boolean): boolean => {
      if (!written) return false;
      if (!connection.isFull) return true;
      connection.waitForDrain(this);
      return false;
    };
    this.#handlers = method.open(context, {
      write: (message) => !this.#open || isRead(call.write(message)),
      writeFramed: (messages) => !this.#open || isRead(call.writeFramed(messages)),
      keep: (bytes) => call.keep(bytes),
      throttle: (backlogBytes) => call.throttle(backlogBytes),
      end: () => finish({ code: 0, message: "" }),
      fail: (error) => finish(statusOf(error)),
    });
  }

  message(bytes: Bytes): void {
    if (this.#open) this.#handlers.message(bytes);
  }
  ended(): void {
    if (this.#open) this.#handlers.ended();
  }
  cancelled(): void {
    if (this.#open) this.#ended(GRPC.cancelled);
    this.#close();
  }
  drained(): void {
    if (this.#open) this.#handlers.drained();
  }

  #ended(code: number): void {
    if (this.#isObserved) return;
    this.#isObserved = true;
    this.#observe(code);
  }

  #close(): void {
    if (!this.#open) return;
    this.#open = false;
    this.#connection.forget(this);
    this.#handlers.closed();
  }
}

const DEADLINE_EXCEEDED = { code: GRPC.deadlineExceeded, message: "context deadline exceeded" } as const;

/** A call whose client waits no longer than it said: it gets its status, and the work on it is abandoned. */
export class TimedCall implements Expiring {
  handler: CallHandler | undefined;
  readonly #call: GrpcCall;
  readonly #observe: (code: number) => void;
  #observed = false;

  constructor(call: GrpcCall, observe: (code: number) => void) {
    this.#call = call;
    this.#observe = observe;
  }
  readonly observe = (code: number): void => {
    if (this.#observed) return;
    this.#observed = true;
    this.#observe(code);
  };
  expired(): void {
    if (!this.#call.isOpen) return;
    this.observe(DEADLINE_EXCEEDED.code);
    this.#call.end(DEADLINE_EXCEEDED);
    this.handler?.cancelled();
  }
}
