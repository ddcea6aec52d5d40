import type { LeaseId } from "../../../lib/base/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import type { LeaseView, Mvcc } from "../../mvcc/types.ts";
import { LEASE_CHECKPOINT_MS, LEASE_REVOKES_AT_ONCE } from "./limits.ts";
import type { MemberTimeouts } from "./timeouts.ts";

/** The clock side of leases: only the leader renews and expires. What is replicated (grants, attached keys, checkpoints) is mvcc's. */
export class Lessor {
  readonly #clock: Clock;
  readonly #times: MemberTimeouts;
  /** Monotonic times at which leases end, while leading. */
  readonly #expiry = new Map<LeaseId, number>();
  readonly #revoking = new Map<LeaseId, number>();
  /** Leases whose remaining time this leader has proposed and not withdrawn since, with the number of that checkpoint. */
  readonly #checkpointed = new Map<LeaseId, number>();
  #checkpoints = 0;
  readonly #checkpointMs: number;
  #leading = false;
  #lastCheckpointMs = 0;

  constructor(clock: Clock, times: MemberTimeouts, checkpointMs = LEASE_CHECKPOINT_MS) {
    this.#times = times;
    this.#checkpointMs = checkpointMs;
    this.#clock = clock;
  }

  /** A new leader knows no renewals of the old one: every lease gets its whole time again, and an election more. */
  promote(mvcc: Mvcc): void {
    this.demote();
    this.#leading = true;
    const now = this.#clock.monotonicMs();
    this.#lastCheckpointMs = now;
    for (const lease of mvcc.leases()) this.#inherit(lease);
  }

  #inherit({ id, ttl, remainingTtl }: LeaseView): void {
    const until = this.#clock.monotonicMs() + (remainingTtl > 0 ? remainingTtl : ttl) * 1_000 + this.#times.leaseWordMs;
    this.#expiry.set(id, Math.max(until, this.#expiry.get(id) ?? 0));
  }

  demote(): void {
    this.#leading = false;
    this.#expiry.clear();
    this.#revoking.clear();
    this.#checkpointed.clear();
  }

  /**
   * Updates the lessor from the applied state. `isInherited` means that no entry of this leader's term had been applied before. Until
   * then it can renew nothing, and may not know its predecessor's last grants and renewals. So the time of all leases starts again, as in etcd.
   */
  follow(mvcc: Mvcc, isInherited = false): void {
    for (const change of mvcc.takeLeaseChanges()) {
      if (!this.#leading) continue;
      if (change.kind === "revoked") {
        this.#expiry.delete(change.id);
        this.#revoking.delete(change.id);
        this.#checkpointed.delete(change.id);
        continue;
      }
      const lease = mvcc.lease(change.id);
      if (lease !== undefined && change.kind === "granted") this.#expiry.set(lease.id, this.#clock.monotonicMs() + lease.ttl * 1_000);
    }
    if (isInherited && this.#leading) for (const lease of mvcc.leases()) this.#inherit(lease);
  }

  /** True if a remaining TTL is in the log or has been proposed. The next leader would expire the lease by that TTL, despite any renewal here. */
  isCheckpointed({ id, remainingTtl }: LeaseView): boolean {
    return remainingTtl > 0 || this.#checkpointed.has(id);
  }

  /** `propose` clears the remaining TTL in the log. A checkpoint that is proposed meanwhile follows that entry, and stays in force. */
  async withdrawCheckpoint(id: LeaseId, propose: () => Promise<unknown>): Promise<void> {
    const withdrawn = this.#checkpointed.get(id);
    await propose();
    if (this.#checkpointed.get(id) === withdrawn) this.#checkpointed.delete(id);
  }

  /** Seconds granted anew, or 0 when the lease is over. The caller has confirmed that it leads. */
  renew({ id, ttl }: LeaseView): number {
    if (!this.#leading || this.#revoking.has(id)) return 0;
    this.#expiry.set(id, this.#clock.monotonicMs() + ttl * 1_000);
    return ttl;
  }

  /**
   * Gives back the time in which this leader stood still or was sick, because no client could renew then.
   */
  postpone(mvcc: Mvcc, stalledMs: number): void {
    const now = this.#clock.monotonicMs();
    for (const { id, ttl } of mvcc.leases()) {
      const until = this.#expiry.get(id);
      // A lease may have been renewed since the stall ended, so none is extended beyond its whole TTL.
      if (until !== undefined) this.#expiry.set(id, Math.max(until, Math.min(until + stalledMs, now + ttl * 1_000)));
    }
  }

  /** Whole seconds left, -1 for no such lease. */
  remaining(mvcc: Mvcc, id: LeaseId): number {
    const until = this.#expiry.get(id);
    if (!mvcc.lease(id) || until === undefined) return -1;
    return Math.max(0, Math.floor((until - this.#clock.monotonicMs()) / 1_000));
  }

  /** etcd lists leases in this order. Only the leader knows it. */
  sortByExpiry(ids: readonly LeaseId[]): readonly LeaseId[] {
    const entries = ids.map((id) => ({ id, untilMs: this.#expiry.get(id) ?? Number.MAX_VALUE }));
    return entries.sort((a, b) => a.untilMs - b.untilMs).map(({ id }) => id);
  }

  /** Leases that are over now and not already being revoked. */
  expired(): readonly LeaseId[] {
    if (!this.#leading) return [];
    const now = this.#clock.monotonicMs();
    const over: LeaseId[] = [];
    for (const [id, until] of this.#expiry) {
      if (until > now || (this.#revoking.get(id) ?? 0) > now) continue;
      this.#revoking.set(id, now + this.#times.leaseRetryMs);
      over.push(id);
      if (over.length >= LEASE_REVOKES_AT_ONCE) break;
    }
    return over;
  }

  /** What remains of long leases, every five minutes: a new leader must not give them their whole time again and again. */
  checkpoint(mvcc: Mvcc): readonly { readonly id: LeaseId; readonly remainingTtl: number }[] {
    const now = this.#clock.monotonicMs();
    if (!this.#leading || now - this.#lastCheckpointMs < this.#checkpointMs) return [];
    this.#lastCheckpointMs = now;
    const leases = mvcc.leases().filter((l) => l.ttl * 1_000 > this.#checkpointMs);
    this.#checkpoints++;
    for (const { id } of leases) this.#checkpointed.set(id, this.#checkpoints);
    return leases.map(({ id }) => ({ id, remainingTtl: Math.max(1, Math.ceil(((this.#expiry.get(id) ?? now) - now) / 1_000)) }));
  }

  get count(): number {
    return this.#expiry.size;
  }
}
