import { conflict } from "../../../kube/meta/index.ts";
import type { Bytes } from "../../../lib/base/index.ts";
import type { Soon } from "../../../lib/host/index.ts";
import { CachedObject } from "./cached-object.ts";
import type { Stored, WriteFence, Written } from "./types.ts";

type ReadLease = () => Promise<{ readonly found: Stored | undefined }>;

/**
 * Tracks the leader-election Leases that fence a controller's writes. A fenced write is conditional on the revision at
 * which the writer was last known to hold its Lease. It therefore fails if the Lease has changed since, through any API
 * server. Lease renewals that pass through this server update the cached revision, so they do not cause such failures.
 */
export class LeaseFences {
  readonly #leases = new Map<string, CachedObject>();
  /** Holds the update of each Lease that is in flight. These promises never reject. */
  readonly #updates = new Map<string, Promise<void>>();

  /**
   * Returns the Lease revision on which a fenced write must be conditional. The result is a plain number if it is cached,
   * and otherwise a promise, which rejects with Conflict if the writer no longer holds the Lease.
   */
  revision(fence: WriteFence, read: ReadLease): Soon<number> {
    // Wait for a renewal that is in flight. Otherwise the write would fail its comparison, and have to go through Raft a second time.
    const update = this.#updates.get(fence.key);
    return update === undefined ? this.#heldRevision(fence, read) : update.then(() => this.#heldRevision(fence, read));
  }
  /** Uses the cached Lease if it shows that the writer holds it. Otherwise the cache may be stale, so the Lease is read from the store. */
  #heldRevision(fence: WriteFence, read: ReadLease): Soon<number> {
    const cached = this.#leases.get(fence.key);
    if (cached !== undefined && fence.holds(cached)) return cached.revision;
    return read().then(({ found: stored }) => this.check(fence, stored));
  }

  /** Records the Lease as the store has reported it, and returns its revision. Throws Conflict if the writer no longer holds it. */
  check(fence: WriteFence, current: Stored | undefined): number {
    const lease = current && new CachedObject(current);
    if (lease !== undefined && fence.holds(lease)) {
      this.#remember(lease);
      return lease.revision;
    }
    this.#leases.delete(fence.key);
    // `fence.lease` has the form "namespace/name".
    const [, name = ""] = fence.lease.split("/");
    throw conflict(
      { group: "coordination.k8s.io", resource: "leases" },
      name,
      `the Lease ${fence.lease} is no longer held by this writer, so its writes are rejected`,
    );
  }

  /** Call this with each update that this server sends. If it updates a tracked Lease, fenced writes wait for it and use its revision. */
  observeUpdate(key: string, value: Bytes, update: Promise<Written>): void {
    if (!this.#leases.has(key)) return;
    const finish = (result?: Written): void => {
      if (result?.kind === "ok") this.#remember(new CachedObject({ key, value, revision: result.revision }));
      if (this.#updates.get(key) === finished) this.#updates.delete(key);
    };
    const finished = update.then(finish, () => finish());
    this.#updates.set(key, finished);
  }

  #remember(lease: CachedObject): void {
    if (lease.revision > (this.#leases.get(lease.key)?.revision ?? 0)) this.#leases.set(lease.key, lease);
  }
}
