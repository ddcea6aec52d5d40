import { type Bytes, NO_BYTES, utf8, utf8Text } from "../../../lib/base/index.ts";
import { type AuthenticateResponse, AuthService } from "../../../lib/wire/gen/etcd-rpc.ts";
import { Reader } from "../../../lib/wire/index.ts";
import { asUnsent, type CallContext, type Credentials, EtcdError, hasEnded, Later } from "../api/index.ts";
import { type Calls, CancellationMonitor, type ClientMethod, type Duplex, errorOf, type StreamEnds } from "../rpc/stub/index.ts";
import { type Frame, openNumber } from "./frames.ts";
import { TAKEN_BYTES_MIN } from "./limits.ts";
import { eachFrame, Outbox, type Port } from "./outbox.ts";

/** What a call does with the frames that are sent to it. */
interface Receiver {
  data(bytes: Bytes): void;
  /** The call is over. */
  closed(error: Error | undefined): void;
}

export interface CallerOptions {
  readonly port: Port;
  /** Paths of the store's methods, in the order in which the store has them. */
  readonly paths: readonly string[];
  readonly nowMs: () => number;
}

/** Numbers of calls begin again behind it: 32 bits. */
const CALLS_MAX = 2 ** 32;
const ignore = (): void => {};

/** Calls to the store of the same process, which runs in another thread. */
export class ThreadCalls implements Calls {
  readonly #port: Port;
  readonly #outbox: Outbox;
  readonly #nowMs: () => number;
  readonly #indexes: ReadonlyMap<string, number>;
  readonly #calls = new Map<number, Receiver>();
  readonly #ends = new CancellationMonitor();
  #last = 0;

  constructor({ port, paths, nowMs }: CallerOptions) {
    this.#port = port;
    this.#outbox = new Outbox(port);
    this.#nowMs = nowMs;
    this.#indexes = new Map(paths.map((path, i) => [path, i]));
    eachFrame(port, (frame) => this.#receive(frame));
  }

  unary<Q, A>(method: ClientMethod<Q, A>, context: CallContext, request: Q): Promise<A> {
    if (hasEnded(context)) return Later.failed(asUnsent(new EtcdError("requestCanceled")));
    const answer = new Later<Bytes>();
    const call = this.#open(method, context, method.request.bytes(request), {
      data: (bytes) => {
        this.#calls.delete(call);
        unfollow();
        answer.resolve(bytes);
      },
      closed: (error) => {
        unfollow();
        answer.reject(error ?? new Error(`${method.path} ended without an answer`));
      },
    });
    const unfollow = this.#ends.cancelWhenEnded(context, () => this.#outbox.add("cancel", call, 0, NO_BYTES));
    return answer.as((bytes) => method.response.decode(Reader.create(bytes)));
  }

  async *serverStream<Q, A>(method: ClientMethod<Q, A>, context: CallContext, request: Q): AsyncGenerator<A> {
    const answers: Bytes[] = [];
    let end: { readonly error: Error | undefined } | undefined;
    let wake = ignore;
    const call = this.#open(method, context, method.request.bytes(request), {
      data: (bytes) => {
        answers.push(bytes);
        wake();
      },
      closed: (error) => {
        end = { error };
        wake();
      },
    });
    try {
      for (;;) {
        const bytes = answers.shift();
        if (bytes !== undefined) {
          this.#outbox.add("taken", call, bytes.length, NO_BYTES);
          yield method.response.decode(Reader.create(bytes));
        } else if (end === undefined) {
          await new Promise<void>((resolve) => {
            wake = resolve;
          });
        } else if (end.error === undefined) return;
        else throw end.error;
      }
    } finally {
      if (end === undefined) this.#cancel(call);
    }
  }

  duplex<Q, A>(method: ClientMethod<Q, A>, context: CallContext, on: StreamEnds<A>): Duplex<Q> {
    /** Answers that came while the stream is paused: no more than the window allows. */
    let waiting: Bytes[] | undefined;
    let takenBytes = 0;
    const take = (bytes: Bytes): void => {
      takenBytes += bytes.length;
      if (takenBytes >= TAKEN_BYTES_MIN) {
        this.#outbox.add("taken", call, takenBytes, NO_BYTES);
        takenBytes = 0;
      }
      on.message(method.response.decode(Reader.create(bytes)));
    };
    const receive = (bytes: Bytes): void => {
      if (waiting === undefined) take(bytes);
      else waiting.push(bytes);
    };
    const call = this.#open(method, context, NO_BYTES, {
      data: receive,
      closed: (error) => on.closed(error),
    });
    return {
      send: (request) => this.#outbox.add("data", call, 0, method.request.bytes(request)),
      end: () => this.#outbox.add("end", call, 0, NO_BYTES),
      cancel: () => this.#cancel(call),
      pause: () => {
        waiting ??= [];
      },
      resume: () => {
        const late = waiting ?? [];
        waiting = undefined;
        for (const bytes of late) receive(bytes);
      },
    };
  }

  /** The thread is trusted: calls have no credentials of their own. */
  asSomebody<A>(context: CallContext, call: (context: CallContext) => Promise<A>): Promise<A> {
    return call(context);
  }
  authenticate(context: CallContext, credentials: Credentials): Promise<AuthenticateResponse> {
    return this.unary(AuthService.authenticate, context, credentials);
  }

  close(): void {
    this.#port.close();
    const calls = [...this.#calls.values()];
    this.#calls.clear();
    for (const call of calls) call.closed(new Error("the store's thread is no longer asked"));
  }

  #open<Q, A>(method: ClientMethod<Q, A>, context: CallContext, request: Bytes, receiver: Receiver): number {
    const index = this.#indexes.get(method.path);
    if (index === undefined) throw new Error(`the store has no method ${method.path}`);
    this.#last = (this.#last + 1) % CALLS_MAX;
    const call = this.#last;
    this.#calls.set(call, receiver);
    if (context.token !== undefined) this.#outbox.add("token", call, 0, utf8(context.token));
    const waitMs = context.deadlineMonotonicMs === undefined ? undefined : context.deadlineMonotonicMs - this.#nowMs();
    this.#outbox.add(context.requireLeader ? "openLed" : "open", call, openNumber(index, waitMs), request);
    return call;
  }
  #cancel(call: number): void {
    if (this.#calls.delete(call)) this.#outbox.add("cancel", call, 0, NO_BYTES);
  }

  #receive({ kind, call, number, body }: Frame): void {
    const receiver = this.#calls.get(call);
    if (receiver === undefined) return;
    if (kind === "data") return receiver.data(body);
    this.#calls.delete(call);
    if (kind === "end") return receiver.closed(undefined);
    const error = errorOf(number, utf8Text(body));
    receiver.closed(kind === "unsent" ? asUnsent(error) : error);
  }
}
