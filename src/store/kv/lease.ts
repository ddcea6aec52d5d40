import { type LeaseId, leaseId } from "../../lib/base/index.ts";
import type { Timer } from "../../lib/host/index.ts";
import { hasCode, LeaseLost, messageOf } from "./errors.ts";
import { ATTEMPT_MS_MAX, CALL_MS_MAX, RENEWALS_PER_TTL, TTL_TRUSTED_FRACTION } from "./limits.ts";
import { AbortScope, sleep } from "./scope.ts";
import type { Session } from "./session.ts";
import type { Lease } from "./types.ts";

// Grants etcd leases for the `trimast/kv` library, and renews them in the background. The `Session` belongs to one open client of that
// library, and sends and retries its calls.

/** A successful grant or renewal. The request was sent at `sentMs`, so the lease lasts at least `ttl` seconds from then. */
interface Renewal {
  readonly ttl: number;
  readonly sentMs: number;
}

export interface GrantOptions {
  readonly ttl: number;
  readonly signal: AbortSignal | undefined;
  /** The total timeout for the grant, including retries. */
  readonly timeoutMs?: number;
}

/** Grants a lease and starts renewing it. The client picks the ID, so that a grant whose response was lost can be retried. */
export async function grantLease(session: Session, { ttl, ...call }: GrantOptions): Promise<RenewingLease> {
  // The ID must be a positive signed 64-bit integer.
  const id = leaseId(session.random.uint64() >> 1n || 1n);
  const initialRenewal = await session.retry({ description: "lease", ...call }, async (context) => {
    const sentMs = session.clock.monotonicMs();
    try {
      return { sentMs, ttl: (await session.api.leaseGrant(context, { id, ttl })).ttl };
    } catch (error) {
      if (!hasCode(error, "leaseExists")) throw error;
      // An earlier attempt has created the lease. Renew it, so that its TTL counts from this attempt.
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
  /** Ends the lease unless a renewal succeeds first. */
  #expiryTimer: Timer | undefined;
  #releasing: Promise<void> | undefined;

  constructor(session: Session, id: LeaseId, initialRenewal: Renewal) {
    this.#session = session;
    this.id = id;
    this.ttlSeconds = initialRenewal.ttl;
    // Closing the session also aborts `signal`, which stops the renewals.
    this.#scope.addParent(session.closing);
    this.#keepAlive(initialRenewal)
      .catch((cause: unknown) => this.#end(`could not be renewed: ${messageOf(cause)}`, { cause }))
      .finally(() => this.#expiryTimer?.cancel());
  }

  async #keepAlive(initialRenewal: Renewal): Promise<void> {
    const { clock, api } = this.#session;
    let lastRenewal = initialRenewal;
    // The store responds with a TTL of 0 if the lease no longer exists.
    while (lastRenewal.ttl > 0) {
      const ttlMs = lastRenewal.ttl * 1000;
      const msUntilFractionOfTtl = (fraction: number): number => Math.max(0, lastRenewal.sentMs + ttlMs * fraction - clock.monotonicMs());

      // Consider the lease lost shortly before its TTL ends. The margin allows for clock drift, and gives the holder time to stop.
      this.#expiryTimer?.cancel();
      this.#expiryTimer = clock.after(msUntilFractionOfTtl(TTL_TRUSTED_FRACTION), () => this.#end("could not be renewed in time"));

      await sleep(clock, msUntilFractionOfTtl(1 / RENEWALS_PER_TTL), this.signal);
      const attemptTimeoutMs = Math.min(ttlMs / RENEWALS_PER_TTL, ATTEMPT_MS_MAX);
      const call = { description: "renewing a lease", signal: this.signal, timeoutMs: Number.POSITIVE_INFINITY, attemptTimeoutMs };
      lastRenewal = await this.#session.retry(call, async (context) => {
        const sentMs = clock.monotonicMs();
        return { sentMs, ttl: (await api.leaseKeepAlive(context, this.id)).ttl };
      });
    }
    this.#end("expired or was revoked");
  }

  /** Stops the renewals, and tells the holder that it can no longer rely on the lease. Only the first reason is reported. */
  #end(why: string, options?: ErrorOptions): void {
    this.#scope.abort(new LeaseLost(`lease ${this.id.toString(16)} ${why}`, options));
  }

  /** Revokes the lease. If it is already lost, this does not wait for the store, which may be unreachable. */
  async release(): Promise<void> {
    if (this.#releasing !== undefined) {
      await this.#releasing;
      return;
    }

    const wasAlreadyLost = this.signal.reason instanceof LeaseLost;
    this.#end("was released");
    // An abort listener may have called `release` just now.
    this.#releasing ??= this.#revoke();
    if (!wasAlreadyLost) await this.#releasing;
  }

  #revoke(): Promise<void> {
    const session = this.#session;
    // Give up after the TTL at the latest, because the lease has expired by then anyway.
    const call = {
      description: "revoking a lease",
      signal: undefined,
      timeoutMs: Math.min(this.ttlSeconds * 1000, CALL_MS_MAX),
      continuesWhileClosing: true,
    };
    const revoking = session.retry(call, (context) => session.api.leaseRevoke(context, this.id));
    session.delayCloseUntil(revoking);
    return revoking.then(ignore, ignore);
  }

  /** Arranges for the lease to be released when the session closes. Without this call, closing only stops the renewals. */
  releaseOnClose(): void {
    const releaseIfClosing = (): void => {
      if (this.#session.closing.aborted) void this.release();
    };
    if (this.signal.aborted) releaseIfClosing();
    else this.signal.addEventListener("abort", releaseIfClosing, { once: true });
  }
}

const ignore = (): void => {};

/** Wraps a lease in the public `Lease` interface. The lease is released when the session closes, in case the user has not done so. */
export function toLease(lease: RenewingLease): Lease {
  const release = (): Promise<void> => lease.release();
  lease.releaseOnClose();
  return { id: lease.id, ttlSeconds: lease.ttlSeconds, signal: lease.signal, release, [Symbol.asyncDispose]: release };
}
