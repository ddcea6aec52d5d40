import type { Call, Outcome, Party } from "./call.js";
import type { CallKind } from "./methods.js";

export interface OpenCall {
  readonly kind: CallKind;
  readonly startMs: number;
  firstResponseMs: number | undefined;
}

/** Reads one direction of a connection. It returns false if it cannot follow the bytes, and must then get no more. */
export type ReadBytes = (bytes: Uint8Array, nowMs: number) => boolean;
export interface ProtocolFollower {
  readonly fromClient: ReadBytes;
  readonly fromServer: ReadBytes;
  /** This is called before the open calls are ended, if the server has closed the connection in order. */
  serverEnded?(nowMs: number): void;
}

export interface CallContext extends Party {
  /** The master may become known only after the first calls have begun. */
  readonly master: () => string;
  readonly onCall: (call: Call) => void;
}

/** A connection with more open calls is not followed, so that a client cannot use up the relay's memory. */
const OPEN_CALLS_MAX = 100_000;

/** Holds the calls of one connection from their beginning to their end. */
export class OpenCalls {
  readonly context: CallContext;
  readonly #open = new Set<OpenCall>();
  lastAgent = "";
  hasBegunAny = false;

  constructor(context: CallContext) {
    this.context = context;
  }

  get isFull(): boolean {
    return this.#open.size >= OPEN_CALLS_MAX;
  }

  begin(kind: CallKind, startMs: number): OpenCall {
    const call = { kind, startMs, firstResponseMs: undefined };
    this.lastAgent = kind.agent;
    this.hasBegunAny = true;
    this.#open.add(call);
    return call;
  }

  /** Only the first end of a call counts. */
  end(call: OpenCall | undefined, outcome: Outcome, nowMs: number): void {
    if (call !== undefined && this.#open.delete(call)) this.context.onCall(this.#describe(call, outcome, nowMs));
  }

  endAll(outcome: Outcome, nowMs: number): void {
    for (const call of this.#open) this.end(call, outcome, nowMs);
  }

  dropAll(): void {
    this.#open.clear();
  }

  listWaiting(nowMs: number): readonly Call[] {
    return [...this.#open].map((call) => this.#describe(call, "waiting", nowMs));
  }

  #describe(
    { kind: { agent, method, isGrpc, hasDeadline, expects }, startMs, firstResponseMs }: OpenCall,
    outcome: Outcome,
    endMs: number,
  ): Call {
    const { side, instance, master } = this.context;
    return { side, instance, agent, method, isGrpc, hasDeadline, expects, master: master(), startMs, firstResponseMs, endMs, outcome };
  }
}
