import type { CallContext } from "../../store/etcd/api/index.js";
import type { Injector } from "../injector/index.js";
import { isServerError } from "./calls.js";

/**
 * Reports the outcome of each etcd call to the fault injector's `onResponse` callback. `trimast run --chaos` uses these
 * reports to measure errors and outages as clients see them.
 */
export class ResponseReporter {
  readonly #injector: Injector;
  constructor(injector: Injector) {
    this.#injector = injector;
  }

  /** Reports the call's outcome when it settles, unless the client has canceled it. Returns the same promise. */
  track<T>(context: CallContext, isWrite: boolean, call: Promise<T>): Promise<T> {
    if (this.#injector.onResponse === undefined) return call;
    const report = (isError: boolean): void => {
      if (!context.signal?.aborted) this.#injector.onResponse?.({ kind: "response", isWrite, isError });
    };
    call.then(
      () => report(false),
      (error: unknown) => report(isServerError(error)),
    );
    return call;
  }
  /** Opening a stream counts as a response only if it is rejected. The calls on the stream are counted separately. */
  trackStreamOpening<T>(open: () => T): T {
    try {
      return open();
    } catch (error) {
      this.#injector.onResponse?.({ kind: "response", isWrite: false, isError: isServerError(error) });
      throw error;
    }
  }
}
