import { setTimeout as sleep } from "node:timers/promises";
import { type CallContext, type EtcdCode, EtcdError, isUnavailable } from "../../store/etcd/api/index.ts";

/**
 * Timeout for a membership change. Changes are rejected until the peer connections have been up for 5 s, and while
 * another change is in progress.
 */
export const MEMBERSHIP_CHANGE_MS_MAX = 20_000;
const MEMBERSHIP_CHANGE_RETRY_MS = 500;

/** Errors after which a change is retried. */
const TRANSIENT_CODES: ReadonlySet<EtcdCode> = new Set([
  "unhealthy",
  "learnerNotReady",
  "notForLearner",
  // Adding a member fails with this error if a removed member had the same ID. The ID is derived from the peer URLs and the current
  // time in seconds, so a later attempt gets a different one.
  "memberNotFound",
  // A member with that URL was added after the member list was read, for example by an earlier attempt.
  "peerUrlExists",
]);

/**
 * Retries a store request after transient errors. It must be safe to repeat, because an attempt that timed out may have been applied.
 */
export async function retryStoreRequest<T>(
  request: (context: CallContext) => Promise<T>,
  attemptMs = MEMBERSHIP_CHANGE_MS_MAX / 2,
): Promise<T> {
  const deadlineMs = performance.now() + MEMBERSHIP_CHANGE_MS_MAX;
  for (;;) {
    try {
      return await request({ deadlineMonotonicMs: performance.now() + attemptMs });
    } catch (error) {
      const isTransient = isUnavailable(error) || (error instanceof EtcdError && TRANSIENT_CODES.has(error.code));
      if (!isTransient || performance.now() > deadlineMs) throw error;
    }
    await sleep(MEMBERSHIP_CHANGE_RETRY_MS);
  }
}
