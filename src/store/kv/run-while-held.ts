import { utf8 } from "../../lib/base/index.ts";
import { rangeRequest } from "../etcd/api/index.ts";
import { LockLost } from "./errors.ts";
import type { Contender } from "./lock.ts";
import { AbortScope } from "./scope.ts";
import type { Session } from "./session.ts";

// Runs a user's callback under a lock or a leadership of `trimast/kv`, and determines whether that was held until the callback returned.

export type Outcome<T> = { readonly kind: "done"; readonly value: T } | { readonly kind: "lost"; readonly error: LockLost };

/**
 * Runs `work` and then releases the lock. It is not released earlier, even if the caller aborts or closes the client,
 * because `work` may still act as the holder.
 */
export function runWhileHeld<T>(
  session: Session,
  holder: Contender,
  signal: AbortSignal | undefined,
  work: (signal: AbortSignal) => T | Promise<T>,
): Promise<Outcome<T>> {
  const scope = new AbortScope(holder.signal, signal);
  const run = async (): Promise<Outcome<T>> => {
    try {
      const value = await work(scope.signal);
      if (holder.signal.reason instanceof LockLost) return { kind: "lost", error: holder.signal.reason };
      holder.signal.throwIfAborted();
      return { kind: "done", value };
    } catch (error) {
      if (holder.signal.reason instanceof LockLost) return { kind: "lost", error: holder.signal.reason };

      // `work` can make a write conditional on holding the lock (the `ifHeld` option). Such a write may fail with LockLost
      // before the watch reports the loss.
      if (error instanceof LockLost && !(await isHeld(session, holder))) return { kind: "lost", error };

      // Replace a generic AbortError from `work` with the reason for which its signal was aborted.
      const isAbortError = error instanceof Error && error.name === "AbortError";
      throw isAbortError && scope.signal.aborted ? scope.signal.reason : error;
    } finally {
      await holder.lease.release();
    }
  };

  const running = run();
  session.delayCloseUntil(running);
  return running;
}

async function isHeld(session: Session, { key, fence, signal }: Contender): Promise<boolean> {
  const request = rangeRequest({ key: utf8(key) });
  const reading = session.retry({ description: `get "${key}"`, signal }, (context) => session.api.range(context, request));
  return reading.then(
    ({ kvs }) => kvs[0]?.createRevision === fence,
    () => false,
  );
}
