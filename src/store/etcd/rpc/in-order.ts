import { type Bytes, keptBytes } from "../../../lib/base/index.ts";
import { GRPC, Later, type Listener, type Soon } from "../api/index.ts";
import { BACKLOG_MESSAGE_OVERHEAD_BYTES, BACKLOG_MESSAGES_MAX } from "./limits.ts";
import type { RpcStream, RpcStreamHandlers } from "./method.ts";
import { RpcError } from "./status.ts";

interface Questions {
  /** Maximum number of requests in progress on one stream. Beyond it the stream is paused, because etcd reads no faster than it responds. */
  readonly pendingMax: number;
  /** What they are called in the error of one too many. */
  readonly what: string;
  /** Handles one request. It is called without waiting for earlier responses. */
  answer(message: Bytes): Soon<Bytes>;
  /** Called when the stream has ended, from either side. */
  closed?(): void;
}

type Outcome = { readonly kind: "waiting" } | { readonly kind: "failed"; readonly error: unknown } | Bytes;
const WAITING: Outcome = { kind: "waiting" };

/** An answer that is owed, and whose turn comes after all before it. */
class Owed implements Listener<Bytes> {
  readonly #line: Line;
  outcome: Outcome = WAITING;
  next: Owed | undefined;

  constructor(line: Line) {
    this.#line = line;
  }
  done(answer: Bytes): void {
    this.outcome = answer;
    this.#line.settled(this);
  }
  failed(error: unknown): void {
    this.outcome = { kind: "failed", error };
    this.#line.settled(this);
  }
}

/** Answers of one stream, in the order of its messages. Without promises: a batch of renewals is answered inside the turn that grants it. */
class Line implements RpcStreamHandlers {
  readonly #stream: RpcStream;
  readonly #questions: Questions;
  #first: Owed | undefined;
  #last: Owed | undefined;
  #pending = 0;
  /** Messages that have not been started, from `#backlogAt` on. */
  #backlog: Bytes[] = [];
  #backlogAt = 0;
  #backlogBytes = 0;
  #isStarting = false;
  /** True while the client is not reading its responses. */
  #isBlocked = false;
  #state: "open" | "ended" | "closed" = "open";

  constructor(stream: RpcStream, questions: Questions) {
    this.#stream = stream;
    this.#questions = questions;
  }

  message(message: Bytes): void {
    if (this.#state !== "open") return;
    if (this.#backlog.length === 0 && this.#hasRoom) return this.#begin(message, this.#append());
    if (this.#backlog.length >= BACKLOG_MESSAGES_MAX)
      return this.#fail(new RpcError(GRPC.resourceExhausted, `too many ${this.#questions.what} wait on this stream`));
    // A copy: a view would keep the socket's whole chunk alive.
    this.#backlog.push(keptBytes(message, "connections"));
    this.#backlogBytes += message.length + BACKLOG_MESSAGE_OVERHEAD_BYTES;
    this.#stream.throttle?.(this.#backlogBytes);
  }
  get #hasRoom(): boolean {
    return this.#pending < this.#questions.pendingMax && !this.#isBlocked && this.#state !== "closed";
  }
  /** Starts the requests in the backlog, and ends the stream after its last response. */
  #proceed(): void {
    // A response that is ready immediately re-enters this method.
    if (this.#isStarting) return;
    if (this.#backlog.length > 0) {
      this.#isStarting = true;
      while (this.#backlogAt < this.#backlog.length && this.#hasRoom)
        this.#begin(this.#backlog[this.#backlogAt++] as Bytes, this.#append());
      this.#isStarting = false;
      if (this.#backlogAt < this.#backlog.length) return;
      this.#backlog = [];
      this.#backlogAt = 0;
      this.#backlogBytes = 0;
      this.#stream.throttle?.(0);
    }
    if (this.#state === "ended" && this.#first === undefined) this.#end();
  }
  #append(): Owed {
    const owed = new Owed(this);
    if (this.#last === undefined) this.#first = owed;
    else this.#last.next = owed;
    this.#last = owed;
    this.#pending++;
    return owed;
  }
  #begin(message: Bytes, owed: Owed): void {
    try {
      const answer = this.#questions.answer(message);
      if (answer instanceof Later) answer.tell(owed);
      else if (answer instanceof Promise)
        answer.then(
          (bytes) => owed.done(bytes),
          (error: unknown) => owed.failed(error),
        );
      else owed.done(answer);
    } catch (error) {
      owed.failed(error);
    }
  }

  settled(owed: Owed): void {
    if (owed !== this.#first) return;
    for (let next: Owed | undefined = owed; next !== undefined; next = this.#first) {
      const { outcome } = next;
      if (this.#state === "closed") return;
      if (outcome instanceof Uint8Array) this.#isBlocked = !this.#stream.write(outcome);
      else if (outcome.kind === "failed") return this.#fail(outcome.error);
      else break;
      this.#first = next.next;
      if (this.#first === undefined) this.#last = undefined;
      this.#pending--;
    }
    this.#proceed();
  }

  ended(): void {
    if (this.#state !== "open") return;
    this.#state = "ended";
    this.#proceed();
  }
  #end(): void {
    this.#state = "closed";
    this.#stream.end();
  }
  #fail(error: unknown): void {
    this.#state = "closed";
    this.#stream.fail(error);
  }
  closed(): void {
    this.#state = "closed";
    this.#questions.closed?.();
  }
  drained(): void {
    this.#isBlocked = false;
    this.#proceed();
  }
}

/** The handlers of a stream on which every message gets one answer, in the order of the messages. The first error ends the stream. */
export const answerInOrder = (stream: RpcStream, questions: Questions): RpcStreamHandlers => new Line(stream, questions);
