import { type LeaseId, leaseId } from "../../lib/base/index.js";
import type { Timer } from "../../lib/host/index.js";
import { hasCode, LeaseLost, messageOf } from "./errors.js";
import { ATTEMPT_MS_MAX, CALL_MS_MAX, RENEWALS_PER_TTL, TTL_TRUSTED_FRACTION } from "./limits.js";
import { AbortScope, sleep } from "./scope.js";
import type { Session } from "./session.js";
import type { Lease } from "./types.js";

// Grants etcd leases for the `trimast/kv` library, and renews them in the background. The `Session` belongs to one open client of that
// library, and sends and retries its calls. In the options of a call, `what` names it in error messages, `tryMs` is the timeout for one
// attempt, and `limitMs` is the timeout for all attempts together.

/** A successful grant or renewal. The request was sent at `sentMs`, so the lease lasts at least `ttl` seconds from then. */
interface Renewal {
  readonly ttl: number;
  readonly sentMs: number;
}

export interface GrantOptions {
  readonly ttl: number;
  readonly signal: AbortSignal | undefined;
  /** The total timeout for the grant, including retries. */
  readonly limitMs?: number;
}

/** Grants a lease and starts renewing it. The client picks the ID, so that a grant whose response was lost can be retried. */
export async function grantLease(session: Session, { ttl, ...call }: GrantOptions): Promise<RenewingLease> {
  // The ID must be a positive signed 64-bit integer.
  const id = leaseId(session.random.uint64() >> 1n || 1n);
  const initialRenewal = await session.retry({ what: "lease", ...call }, async (context) => {
    const sentMs = session.clock.monotonicMs();
    try {
      return { sentMs, ttl: (await session.api.leaseGrant(context, { id, ttl })).ttl };
    } catch (error) {
      if (!hasCode(error, "leaseExists")) throw error;
      return { sentMs, ttl: (await session.api.leaseKeepAlive(context, id)).ttl };
    }
  });
  return new RenewingLease(session, id, initialRenewal);
}

/**
 * Renews a lease until it is released or lost. `signal` aborts in both cases. If renewals fail, it aborts before the
 * store can expire the lease.
 */
export class RenewingLease {
  readonly id: LeaseId;
  readonly ttlSeconds: number;
  readonly #session: Session;
  readonly #scope = new AbortScope();
  readonly signal: AbortSignal = this.#scope.signal;
  /** Marks the lease as lost unless a renewal succeeds first. */
  #expiry: Timer | undefined;
  #releasing: Promise<void> | undefined;

  constructor(session: Session, id: LeaseId, initialRenewal: Renewal) {
    this.#session = session;
    this.id = id;
    this.ttlSeconds = initialRenewal.ttl;
    // Closing the session also aborts `signal`, which stops the renewals.
    this.#scope.follow(session.closing);
    this.#keepAlive(initialRenewal)
      .catch((cause: unknown) => this.#markLost(`could not be renewed: ${messageOf(cause)}`, { cause }))
      .finally(() => this.#expiry?.cancel());
  }

  async #keepAlive(initialRenewal: Renewal): Promise<void> {
    const { clock, api } = this.#session;
    for (let lastRenewal = initialRenewal; lastRenewal.ttl > 0; ) {
      const ttlMs = lastRenewal.ttl * 1000;
      const msUntil = (fraction: number): number => Math.max(0, lastRenewal.sentMs + ttlMs * fraction - clock.monotonicMs());
      this.#expiry?.cancel();
      // Consider the lease lost shortly before its TTL ends. The margin allows for clock drift, and gives the holder time to stop.
      this.#expiry = clock.after(msUntil(TTL_TRUSTED_FRACTION), () => this.#markLost("could not be renewed in time"));
      await sleep(clock, msUntil(1 / RENEWALS_PER_TTL), this.signal);
      const attemptTimeoutMs = Math.min(ttlMs / RENEWALS_PER_TTL, ATTEMPT_MS_MAX);
      const call = { what: "renewing a lease", signal: this.signal, limitMs: Number.POSITIVE_INFINITY, tryMs: attemptTimeoutMs };
      lastRenewal = await this.#session.retry(call, async (context) => {
        const sentMs = clock.monotonicMs();
        return { sentMs, ttl: (await api.leaseKeepAlive(context, this.id)).ttl };
      });
    }
    this.#markLost("expired or was revoked");
  }

  /** Stops the renewals, and tells the holder that it can no longer rely on the lease. Only the first reason is reported. */
  #markLost(why: string, options?: ErrorOptions): void {
    this.#scope.abort(new LeaseLost(`lease ${this.id.toString(16)} ${why}`, options));
  }

  /** Revokes the lease. If it is already lost, this does not wait for the store, which may be unreachable. */
  async release(): Promise<void> {
    // A release also aborts `signal` with LeaseLost, so that error indicates a real loss only if this is the first call.
    const isFirstCall = this.#releasing === undefined;
    const wasAlreadyLost = isFirstCall && this.signal.reason instanceof LeaseLost;
    this.#markLost("was released");
    this.#releasing ??= this.#revoke();
    if (!wasAlreadyLost) await this.#releasing;
  }

  #revoke(): Promise<void> {
    const session = this.#session;
    // Give up after the TTL at the latest, because the lease has expired by then anyway. `isCleanup` lets the call continue while
    // the session closes, which aborts ordinary calls.
    const call = { what: "revoking a lease", signal: undefined, limitMs: Math.min(this.ttlSeconds * 1000, CALL_MS_MAX), isCleanup: true };
    const revoking = session.retry(call, (context) => session.api.leaseRevoke(context, this.id));
    session.delayCloseUntil(revoking);
    return revoking.then(ignore, ignore);
  }

  /** Arranges for the lease to be released when the session closes. Without this call, closing only stops the renewals. */
  releaseOnClose(): void {
    const release = (): void => {
      if (this.#session.closing.aborted) void this.release();
    };
    if (this.signal.aborted) release();
    else this.signal.addEventListener("abort", release, { once: true });
  }
}

const ignore = (): void => {};

/** Wraps a lease in the public `Lease` interface. The lease is released when the session closes, in case the user has not done so. */
export function toLease(lease: RenewingLease): Lease {
  const release = (): Promise<void> => lease.release();
  lease.releaseOnClose();
  return { id: lease.id, ttlSeconds: lease.ttlSeconds, signal: lease.signal, release, [Symbol.asyncDispose]: release };
}
