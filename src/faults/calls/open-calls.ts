import { NO_BYTES } from "../../lib/base/index.ts";
import type { Call, Outcome, Party } from "./call.ts";
import { BODY_BYTES_MAX, findStoreKey, nameStoreMethod } from "./keys.ts";
import { type CallKind, isProbe } from "./methods.ts";

export interface OpenCall {
  readonly kind: CallKind;
  readonly startMs: number;
  firstResponseMs: number | undefined;
  /** This holds the beginning of a request to the store until the call ends, because its key may arrive in pieces. */
  bodyStart: Uint8Array;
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
    const call = { kind, startMs, firstResponseMs: undefined, bodyStart: NO_BYTES };
    this.lastAgent = kind.agent;
    this.hasBegunAny = true;
    this.#open.add(call);
    return call;
  }

  addBody(call: OpenCall | undefined, piece: Uint8Array): void {
    if (call === undefined || this.context.side === "api" || call.bodyStart.length >= BODY_BYTES_MAX) return;
    const earlier = call.bodyStart;
    call.bodyStart = new Uint8Array(Math.min(BODY_BYTES_MAX, earlier.length + piece.length));
    call.bodyStart.set(earlier);
    call.bodyStart.set(piece.subarray(0, BODY_BYTES_MAX - earlier.length), earlier.length);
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

  #describe({ kind, startMs, firstResponseMs, bodyStart }: OpenCall, outcome: Outcome, endMs: number): Call {
    const { side, instance, master } = this.context;
    const { agent, isGrpc, hasDeadline, expects } = kind;
    const method = nameStoreMethod(kind, bodyStart);
    const key = kind.key || findStoreKey(kind, bodyStart);
    return {
      side,
      instance,
      agent,
      method,
      key,
      isProbe: isProbe(method, key),
      isGrpc,
      hasDeadline,
      expects,
      master: master(),
      startMs,
      firstResponseMs,
      endMs,
      outcome,
    };
  }
}
