import { type Bytes, NO_BYTES, utf8, utf8Text } from "../../../lib/base/index.ts";
import { type CallContext, type Caller, Later, outcomeOf } from "../api/index.ts";
import type { RpcMethod, RpcStatus, RpcStream, RpcStreamHandlers } from "../rpc/index.ts";
import { type Frame, openedBy } from "./frames.ts";
import { STREAM_WINDOW_BYTES } from "./limits.ts";
import { eachFrame, Outbox, type Port } from "./outbox.ts";

export interface ServeThreadOptions {
  readonly port: Port;
  readonly methods: readonly RpcMethod[];
  readonly nowMs: () => number;
  /** While authentication is on, calls without a token are made as this user. */
  readonly user?: string;
  /** Passed in, so that the other thread, which loads this room too, need not load gRPC's servers. */
  readonly statusOf: (error: unknown) => RpcStatus;
}

/** A call that is not answered yet, or a stream that is open. */
interface Running {
  frame(frame: Frame): void;
}

/** Answers calls of another thread of this process, which is trusted as an in-process caller is. Returns what ends it. */
export function serveThread({ port, methods, nowMs, statusOf, user = "" }: ServeThreadOptions): { close(): void } {
  const outbox = new Outbox(port);
  const running = new Map<number, Running>();
  /** Token of the call that is opened next. */
  let token: string | undefined;
  const open = (frame: Frame): void => {
    const { method: index, waitMs } = openedBy(frame.number);
    const method = methods[index] as RpcMethod;
    const over = (): void => void running.delete(frame.call);
    const call = new OpenCall(frame.call, { outbox, over, statusOf });
    const context: CallContext = {
      caller: call,
      user,
      ...(waitMs === undefined ? {} : { deadlineMonotonicMs: nowMs() + waitMs }),
      ...(frame.kind === "openLed" ? { requireLeader: true } : {}),
      ...(token === undefined ? {} : { token }),
    };
    token = undefined;
    const begun = BEGIN[method.kind](call, method as never, context, frame.body);
    if (call.isOpen) running.set(frame.call, begun);
  };
  eachFrame(port, (frame) => {
    if (frame.kind === "token") token = utf8Text(frame.body);
    else if (frame.kind === "open" || frame.kind === "openLed") open(frame);
    else running.get(frame.call)?.frame(frame);
  });
  return { close: () => port.close() };
}

/** The store's end of a call: after its end nothing more is sent. */
class OpenCall implements Caller {
  readonly #id: number;
  readonly #outbox: Outbox;
  readonly #over: () => void;
  readonly #statusOf: ServeThreadOptions["statusOf"];
  isOpen = true;
  /** A cancelled unary call stays open, because its response shows whether the write reached a log. */
  hasEnded = false;

  constructor(id: number, parts: { readonly outbox: Outbox; readonly over: () => void } & Pick<ServeThreadOptions, "statusOf">) {
    this.#id = id;
    this.#outbox = parts.outbox;
    this.#over = parts.over;
    this.#statusOf = parts.statusOf;
  }

  data(bytes: Bytes, canWait = false): void {
    if (this.isOpen) this.#outbox.add("data", this.#id, 0, bytes, canWait);
  }
  answer(bytes: Bytes): void {
    this.data(bytes);
    this.close();
  }
  end(): void {
    if (this.isOpen) this.#outbox.add("end", this.#id, 0, NO_BYTES);
    this.close();
  }
  fail(error: unknown): void {
    const { code, message } = this.#statusOf(error);
    if (this.isOpen) this.#outbox.add(outcomeOf(error) === "notStored" ? "unsent" : "fail", this.#id, code, utf8(message));
    this.close();
  }
  close(): void {
    this.isOpen = false;
    this.#over();
  }
}

type MethodOf<K extends RpcMethod["kind"]> = Extract<RpcMethod, { readonly kind: K }>;
type Begin<K extends RpcMethod["kind"]> = (call: OpenCall, method: MethodOf<K>, context: CallContext, request: Bytes) => Running;

const BEGIN: { readonly [K in RpcMethod["kind"]]: Begin<K> } = {
  unary: (call, method, context, request) => {
    const abort = method.cancellable ? new AbortController() : undefined;
    const answered = { done: (bytes: Bytes) => call.answer(bytes), failed: (error: unknown) => call.fail(error) };
    try {
      const answer = method.handle(abort === undefined ? context : { ...context, signal: abort.signal }, request);
      if (answer instanceof Later) answer.tell(answered);
      else if (answer instanceof Promise) answer.then(answered.done, answered.failed);
      else call.answer(answer);
    } catch (error) {
      call.fail(error);
    }
    return {
      frame: ({ kind }) => {
        if (kind !== "cancel") return;
        call.hasEnded = true;
        abort?.abort();
      },
    };
  },
  serverStream: (call, method, context, request) => {
    const abort = new AbortController();
    const window = new Window();
    void (async () => {
      try {
        for await (const bytes of method.handle({ ...context, signal: abort.signal }, request)) {
          if (!call.isOpen) return;
          call.data(bytes);
          if (!window.sent(bytes.length)) await window.drained();
        }
        call.end();
      } catch (error) {
        call.fail(error);
      }
    })();
    return {
      frame: ({ kind, number }) => {
        if (kind === "taken") window.taken(number);
        if (kind !== "cancel") return;
        abort.abort();
        call.close();
        window.open();
      },
    };
  },
  bidi: (call, method, context) => {
    const window = new Window();
    const finish = (how: () => void): void => {
      if (!call.isOpen) return;
      how();
      // The handlers may still be under construction when a call fails at once.
      queueMicrotask(() => handlers.closed());
    };
    const stream: RpcStream = {
      write: (message) => {
        call.data(message, true);
        return window.sent(message.length);
      },
      end: () => finish(() => call.end()),
      fail: (error) => finish(() => call.fail(error)),
    };
    const handlers: RpcStreamHandlers = method.open(context, stream);
    return {
      frame: ({ kind, number, body }) => {
        if (kind === "data") handlers.message(body);
        else if (kind === "end") handlers.ended();
        else if (kind === "cancel") finish(() => call.close());
        else if (kind === "taken" && window.taken(number)) handlers.drained();
      },
    };
  },
};

/** Bytes on their way in a stream. */
class Window {
  #bytes = 0;
  #isFull = false;
  #wake: (() => void) | undefined;

  /** False: no more until the other thread has taken some. */
  sent(bytes: number): boolean {
    this.#bytes += bytes;
    this.#isFull ||= this.#bytes >= STREAM_WINDOW_BYTES;
    return !this.#isFull;
  }
  /** True when there is room again after there was none. */
  taken(bytes: number): boolean {
    this.#bytes -= bytes;
    if (!this.#isFull || this.#bytes > STREAM_WINDOW_BYTES / 2) return false;
    this.open();
    return true;
  }
  open(): void {
    this.#isFull = false;
    this.#wake?.();
    this.#wake = undefined;
  }
  drained(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }
}
