import type { ResponseQueue } from "../../../lib/wire/socket/index.js";
import { type CallContext, EtcdError, type RequestOp, type Soon } from "../api/index.js";
import { LONG_READS_WAITING_MAX } from "./limits.js";

// Keeps a client that reads its responses slowly from filling the server's memory. A long read, which is a range read of many
// keys, waits in a queue while earlier responses are unread.

/** True if the operation reads a range of keys. Reads of a single key skip `withBackPressure`, which would double their cost. */
export function readsKeyRange(op: RequestOp): boolean {
  if (op.kind === "txn") return op.success.some(readsKeyRange) || op.failure.some(readsKeyRange);
  return op.kind === "range" && op.rangeEnd.length > 0;
}

/**
 * Runs `call`, which returns a value or a promise (`Soon`). If the store finds that the call is a long read, it calls
 * `admitLongRead`, which waits for a slot in `queue`. The slot is held until the response is encoded.
 */
export async function withBackPressure<T>(queue: ResponseQueue, context: CallContext, call: (context: CallContext) => Soon<T>): Promise<T> {
  let hasEntered = false;
  const admitLongRead = async (): Promise<void> => {
    if (queue.length >= LONG_READS_WAITING_MAX) throw new EtcdError("tooManyRequests");
    await queue.enter();
    hasEntered = true;
  };
  try {
    return await call({ ...context, admitLongRead });
  } finally {
    // Release the slot only after this event loop iteration, when the connection has accounted for the response's memory.
    if (hasEntered) setImmediate(() => queue.leave());
  }
}
