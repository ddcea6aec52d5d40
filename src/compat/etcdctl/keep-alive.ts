import { setTimeout as sleep } from "node:timers/promises";
import { backoffMs, type LeaseId } from "../../lib/base/index.ts";
import { type CallContext, EtcdError, GRPC, isUnavailable, RemoteError } from "../../store/etcd/api/index.ts";
import type { RemoteEtcd } from "../../store/etcd/rpc/client/index.ts";
import { RENEWAL_TIMEOUT_MS, RETRY_PAUSE_MS_MAX, RETRY_PAUSE_MS_MIN, TIMER_MS_MAX } from "./limits.ts";

export type Renewal = Awaited<ReturnType<RemoteEtcd["leaseKeepAlive"]>>;

export interface KeepAliveOptions {
  readonly context?: CallContext;
  /** The first renewal must succeed within this time. */
  readonly firstTimeoutMs: number;
  /** An outage is waited out for the lease's TTL, or for this time if it is longer. */
  readonly outageMsMin?: number;
  readonly signal?: AbortSignal;
}

export const isTimeout = (error: unknown): boolean =>
  (error instanceof RemoteError && error.code === GRPC.deadlineExceeded) ||
  (error instanceof EtcdError && error.code === "contextDeadline");

export const isOutage = (error: unknown): boolean => isUnavailable(error) || isTimeout(error);

/**
 * Renews a lease after each third of its TTL, and yields each response. It returns when the store reports that the lease is gone. It throws
 * the last error if an outage lasts so long that the lease may have expired.
 */
export async function* keepLeaseAlive(api: RemoteEtcd, id: LeaseId, options: KeepAliveOptions): AsyncGenerator<Renewal> {
  const { context, firstTimeoutMs, outageMsMin = 0, signal } = options;
  let giveUpAtMs = performance.now() + firstTimeoutMs;
  for (let failures = 0; ;) {
    const sentAtMs = performance.now();
    let pauseMs = backoffMs(failures++, RETRY_PAUSE_MS_MIN, RETRY_PAUSE_MS_MAX);
    try {
      // A process that was suspended beyond the TTL still asks once, because the store may have extended the lease.
      const timeoutMs = giveUpAtMs > sentAtMs ? Math.min(giveUpAtMs - sentAtMs, RENEWAL_TIMEOUT_MS) : RENEWAL_TIMEOUT_MS;
      const renewal = await api.leaseKeepAlive({ ...context, deadlineMonotonicMs: sentAtMs + timeoutMs }, id);
      if (renewal.ttl <= 0) return;
      failures = 0;
      giveUpAtMs = sentAtMs + Math.max(renewal.ttl * 1_000, outageMsMin);
      pauseMs = Math.min((renewal.ttl * 1_000) / 3, TIMER_MS_MAX);
      yield renewal;
    } catch (error) {
      if (!isOutage(error) || performance.now() + pauseMs >= giveUpAtMs) throw error;
    }
    await sleep(pauseMs, undefined, { signal });
  }
}
