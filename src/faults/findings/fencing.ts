import { concernsLeaseOrEvent, toRequestKey } from "../table/index.js";
import { type Entry, type EntryOf, type Report, toClientId, toClientKey } from "./entries.js";
import type { HeldLease } from "./leases.js";
import { LEASE_GRACE_MS, UNLOCKED_KEYS_MAX } from "./limits.js";

// Detects clients that write on after they have lost their lock. In the store, a lock is a key that a transaction with a comparison
// attached to a lease. In the API, it is a Lease with a holder. Masters cannot know what a lock protects, so this is only a warning.

interface Holder {
  /** Maps each lock's key or name to the write that last took or renewed it. */
  readonly locks: Map<string, EntryOf<"stored"> & { goneByRevision?: number }>;
  /** The client made these writes while it claimed no lock, so they need none. */
  readonly unlockedWrites: Set<string>;
}

export class FencingCheck {
  readonly #report: Report;
  readonly #holders = new Map<string, Holder>();

  constructor(report: Report) {
    this.#report = report;
  }

  /** Lists the Kubernetes Leases that have not run out. */
  heldLeases(nowMs: number): readonly HeldLease[] {
    return this.#locks
      .filter((lock) => lock.side === "api" && !hasRunOut(lock, nowMs))
      .map((lock) => ({ id: lock.name, client: toClientId(lock), ttlSeconds: lock.leaseSeconds ?? 0 }));
  }

  /** Records that these etcd leases no longer existed at `revision`. */
  endLeases(ids: readonly string[], revision: number): void {
    for (const lock of this.#locks) if (ids.includes(lock.lease ?? "")) lock.goneByRevision = revision;
  }

  add(entry: Entry): void {
    if (entry.kind !== "stored" && entry.kind !== "lease revocation") return;
    const holder: Holder = this.#holders.get(toClientKey(entry)) ?? { locks: new Map(), unlockedWrites: new Set() };
    this.#holders.set(toClientKey(entry), holder);
    if (entry.kind === "stored") return this.#addWrite(holder, entry);
    for (const [path, lock] of holder.locks) if (lock.lease === entry.lease) holder.locks.delete(path);
  }

  get #locks() {
    return [...this.#holders.values()].flatMap(({ locks }) => [...locks.values()]);
  }

  #addWrite({ locks, unlockedWrites }: Holder, write: EntryOf<"stored">): void {
    const path = [write.resource, write.name].filter(Boolean).join("/");
    const lostPaths = [...locks]
      .filter(([, lock]) => (lock.side === "api" ? hasRunOut(lock, write.atMs) : write.revision > (lock.goneByRevision ?? write.revision)))
      .map(([lockPath]) => lockPath);
    const takesLock = (write.isGuarded && write.lease !== undefined) || (write.leaseSeconds ?? 0) > 0;
    if (takesLock) {
      for (const lostPath of lostPaths) locks.delete(lostPath);
      locks.set(path, { ...write });
      return;
    }
    if (write.lease !== undefined) return;
    const releasesLock = locks.delete(path);
    if (releasesLock || write.isGuarded || concernsLeaseOrEvent(write) || unlockedWrites.has(toRequestKey(write))) return;

    if (locks.size === 0 && unlockedWrites.size < UNLOCKED_KEYS_MAX) unlockedWrites.add(toRequestKey(write));
    if (locks.size > 0 && lostPaths.length === locks.size)
      this.#report({
        kind: "unfenced write",
        level: "warning",
        client: write,
        text: `wrote ${path} after its lock ${lostPaths[0]} had expired`,
      });
  }
}

const hasRunOut = ({ atMs, leaseSeconds = 0 }: EntryOf<"stored">, nowMs: number): boolean =>
  nowMs > atMs + leaseSeconds * 1_000 + LEASE_GRACE_MS;
