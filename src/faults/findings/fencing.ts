import { FencingJudge } from "../conduct/index.ts";
import { LEASES } from "../table/index.ts";
import type { Entry, EntryOf, FindExit, Report } from "./entries.ts";
import { toClientId, toClientKey } from "./finding.ts";
import type { HeldLease } from "./leases.ts";
import { LEASE_GRACE_MS, PROTECTED_KEYS_MAX } from "./limits.ts";
import { toLockLoss } from "./takeovers.ts";

// This check reports expired locks to `FencingJudge`. In the store, a lock is a key that a transaction with a comparison
// attached to a lease. In the API, it is a Lease with a holder. Masters cannot know what a lock protects, so this is only a warning.

/** A lock is represented by the write that last took or renewed it. The client wrote `protectedPaths` while it held the lock. */
type Lock = EntryOf<"stored"> & { goneByRevision?: number; wasRenewed?: boolean; readonly protectedPaths: Set<string> };
type Holder = FencingJudge<Lock>;

export class FencingCheck {
  readonly #report: Report;
  readonly #holders = new Map<string, Holder>();

  /** Maps the name of each Kubernetes Lease that has a holder to its last write. */
  readonly #heldLeases = new Map<string, EntryOf<"stored">>();
  readonly #findExit: FindExit;

  constructor(report: Report, findExit: FindExit) {
    this.#report = report;
    this.#findExit = findExit;
  }

  finish(endMs: number): void {
    for (const held of this.#heldLeases.values()) if (hasRunOut(held, endMs)) this.#addLoss(held, endMs);
  }

  #addLoss(held: EntryOf<"stored">, noticedMs: number): void {
    const atMs = Math.min(noticedMs, held.atMs + (held.leaseSeconds ?? 0) * 1_000);
    if (this.#findExit(held.user, held.atMs) > atMs) this.#report(toLockLoss(held, `the Lease ${held.name}`, atMs));
  }

  #addLeaseWrite(write: EntryOf<"stored">): void {
    const held = this.#heldLeases.get(write.name);
    if (held !== undefined && (held.user !== write.user || hasRunOut(held, write.atMs))) this.#addLoss(held, write.atMs);
    if (write.leaseSeconds) this.#heldLeases.set(write.name, write);
    else this.#heldLeases.delete(write.name);
  }

  /** Lists the Kubernetes Leases that have not run out. */
  heldLeases(nowMs: number): readonly HeldLease[] {
    return this.#locks
      .filter((lock) => lock.side === "api" && !hasRunOut(lock, nowMs))
      .map((lock) => ({ id: lock.name, client: toClientId(lock), ttlSeconds: lock.leaseSeconds ?? 0 }));
  }

  /** Records that these etcd leases no longer existed at `revision`. */
  endLeases(ids: readonly string[], renewedIds: ReadonlySet<string | undefined>, revision: number): void {
    for (const lock of this.#locks.filter(({ lease = "" }) => ids.includes(lease))) {
      lock.goneByRevision = revision;
      lock.wasRenewed = renewedIds.has(lock.lease);
    }
  }

  add(entry: Entry): void {
    if (entry.kind !== "stored" && entry.kind !== "lease revocation") return;
    const holder: Holder = this.#holders.get(toClientKey(entry)) ?? new FencingJudge();
    this.#holders.set(toClientKey(entry), holder);
    if (entry.kind === "stored" && entry.resource === LEASES) this.#addLeaseWrite(entry);
    if (entry.kind === "stored") return this.#addWrite(holder, entry);
    for (const [path, lock] of holder.locks) if (lock.lease === entry.lease) holder.locks.delete(path);
  }

  get #locks() {
    return [...this.#holders.values()].flatMap(({ locks }) => [...locks.values()]);
  }

  #addWrite(holder: Holder, write: EntryOf<"stored">): void {
    const { locks } = holder;
    const path = [write.resource, write.name].filter(Boolean).join("/");
    const hasExpired = (lock: Lock): boolean =>
      lock.side === "api" ? hasRunOut(lock, write.atMs) : write.revision > (lock.goneByRevision ?? write.revision);
    const takesLock = (write.isGuarded && write.lease !== undefined) || (write.leaseSeconds ?? 0) > 0;
    if (takesLock) {
      for (const [lockPath, lock] of locks) if (hasExpired(lock)) locks.delete(lockPath);
      locks.set(path, { ...write, protectedPaths: new Set() });
      return;
    }
    if (write.lease !== undefined) return;
    const releasesLock = locks.delete(path);
    if (releasesLock) return;

    for (const lock of locks.values())
      if (!hasExpired(lock) && lock.protectedPaths.size < PROTECTED_KEYS_MAX) lock.protectedPaths.add(path);
    const lostPath = holder.judge({ ...write, isStored: true }, (lock) => (hasExpired(lock) ? "expired" : undefined));
    // A key that was never renewed may be meant to expire, as in a test of leases. It then concerns only what was written while it lived.
    const concernsWrite = (lock: Lock): boolean => lock.wasRenewed !== false || lock.protectedPaths.has(path);
    if (lostPath === undefined || ![...locks.values()].some(concernsWrite)) return;
    this.#report({ kind: "unfenced write", level: "warning", client: write, text: `wrote ${path} after its lock ${lostPath} had expired` });
  }
}

const hasRunOut = ({ atMs, leaseSeconds = 0 }: EntryOf<"stored">, nowMs: number): boolean =>
  nowMs > atMs + leaseSeconds * 1_000 + LEASE_GRACE_MS;
