import { conflict } from "../../../kube/meta/index.js";
import type { Bytes } from "../../../lib/base/index.js";
import type { Soon } from "../../../lib/host/index.js";
import { CachedObject } from "./cached-object.js";
import type { Stored, WriteFence, Written } from "./types.js";

type ReadLease = () => Promise<{ readonly found: Stored | undefined }>;

/**
 * Tracks the Leases that fence writes. A fenced write compares the revision at which its writer was last known to hold the Lease, so any
 * later write to the Lease fails it, whichever master or release sent that. Renewals pass through this server, which keeps fenced writes
 * out of their way.
 */
export class Fences {
  readonly #leases = new Map<string, CachedObject>();
  /** Holds the update of each Lease that is in flight. These promises never reject. */
  readonly #updates = new Map<string, Promise<void>>();

  /** Returns the Lease's revision to compare with. Rejects with Conflict if another process holds the Lease. */
  revision(fence: WriteFence, read: ReadLease): Soon<number> {
    // A write that followed a renewal into the log would fail its comparison, and pass through Raft again with its whole value.
    const update = this.#updates.get(fence.key);
    return update === undefined ? this.#heldRevision(fence, read) : update.then(() => this.#heldRevision(fence, read));
  }
  #heldRevision(fence: WriteFence, read: ReadLease): Soon<number> {
    const cached = this.#leases.get(fence.key);
    if (cached !== undefined && fence.holds(cached)) return cached.revision;
    return read().then(({ found }) => this.check(fence, found));
  }

  /** Records the Lease as the store has reported it, and returns its revision. Throws Conflict if the writer no longer holds it. */
  check(fence: WriteFence, current: Stored | undefined): number {
    const lease = current && new CachedObject(current);
    if (lease !== undefined && fence.holds(lease)) {
      this.#remember(lease);
      return lease.revision;
    }
    this.#leases.delete(fence.key);
    const [, name = ""] = fence.lease.split("/");
    throw conflict(
      { group: "coordination.k8s.io", resource: "leases" },
      name,
      `the Lease ${fence.lease} is not held any more by who writes: its writes are refused`,
    );
  }

  /** Call this with each update that this server sends. If its key fences other writes, they wait for it and use its revision. */
  observeUpdate(key: string, value: Bytes, update: Promise<Written>): void {
    if (!this.#leases.has(key)) return;
    const finish = (written?: Written): void => {
      if (written?.kind === "ok") this.#remember(new CachedObject({ key, value, revision: written.revision }));
      if (this.#updates.get(key) === finished) this.#updates.delete(key);
    };
    const finished = update.then(finish, () => finish());
    this.#updates.set(key, finished);
  }

  #remember(lease: CachedObject): void {
    if (lease.revision > (this.#leases.get(lease.key)?.revision ?? 0)) this.#leases.set(lease.key, lease);
  }
}
