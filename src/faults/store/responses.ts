import type { KeyRange } from "../../store/etcd/api/index.ts";
import type { Injector } from "../injector/index.ts";
import { isCheckUser, PROBE_KEY } from "../table/index.ts";
import { isServerError } from "./calls.ts";
import { describeStoreCall, formatRange, type StoreCaller } from "./subjects.ts";

type CallType = "read" | "write" | "renew";

/**
 * Reports the outcome of each etcd call to the fault injector's `onResponse` callback. `trimast run --chaos` uses these
 * reports to measure errors and outages as clients see them.
 */
export class ResponseReporter {
  readonly #injector: Injector;
  readonly #instance: string | undefined;

  constructor(injector: Injector, instance: string | undefined) {
    this.#instance = instance;
    this.#injector = injector;
  }

  /** Reports the call's outcome when it settles. Returns the same promise. */
  track<T>(caller: StoreCaller, type: CallType, call: Promise<T>, range?: KeyRange): Promise<T> {
    if (this.#injector.onResponse === undefined) return call;
    const report = this.#begin(caller, type, range);
    call.then(() => report(), report);
    return call;
  }
  async *trackChunks<T>(caller: StoreCaller, chunks: AsyncIterable<T>, range: KeyRange): AsyncIterable<T> {
    const report = this.#begin(caller, "read", range);
    try {
      yield* chunks;
    } catch (error) {
      report(error);
      throw error;
    }
    report();
  }
  /** Opening a stream counts as a response only if it is rejected. The calls on the stream are counted separately. */
  trackStreamOpening<T>(identifyCaller: () => StoreCaller, open: () => T): T {
    try {
      return open();
    } catch (error) {
      this.#begin(identifyCaller(), "read")(error);
      throw error;
    }
  }

  /** Returns the function that reports the call's end. A call that the client has canceled has no response. */
  #begin(caller: StoreCaller, type: CallType, range?: KeyRange): (error?: unknown) => void {
    if (type === "read" && range !== undefined && formatRange(range) === PROBE_KEY) return () => {};
    const { signal } = caller.context;
    return (error) => {
      const isError = error !== undefined && isServerError(error);
      const attributes = describeStoreCall({ ...caller, instance: this.#instance }, type, range && formatRange(range));
      this.#injector.onNote?.(attributes, { kind: "call", isError });
      if (!signal?.aborted && !isCheckUser(caller.user))
        this.#injector.onResponse?.({ kind: "response", isWrite: type === "write", isError });
    };
  }
}

/** A refused client makes no call, so without this note a chaos run could not explain why it saw none. */
export function noteRefusedUser(injector: Injector, reason: string): void {
  injector.onNote?.(describeStoreCall({ user: "", context: {} }, "connect"), { kind: "refused user", reason });
}
