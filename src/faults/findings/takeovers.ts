import { COMMAND_INSTANCE, formatShortDuration, isSameResource, isServiceInstance } from "../table/index.ts";
import type { Entry, EntryOf, FaultTimes, FindExit, Report } from "./entries.ts";
import { type ClientId, formatService, type Occurrence, toClientKey } from "./finding.ts";
import { LEASE_GRACE_MS, LOST_LOCKS_MAX } from "./limits.ts";

// Detects a lock in the store that expired while its holder lived. The work under a lock is invisible to the masters, so only a check can
// say whether that did harm. `--fail-on` has a narrower test: a holder that releases the lock long after a takeover may have worked on.

type Claim = EntryOf<"stored">;

/** A lock is also an election, or a Lease of Kubernetes. */
export interface LockHolder {
  readonly lock: string;
  readonly user: string;
}

interface LostLock {
  readonly claim: Claim;
  takeover: { readonly user: string; readonly atMs: number } | undefined;
  /** The key got another lease at this time, and no poll has shown yet whether the old lease had ended. */
  unconfirmedSinceMs?: number | undefined;
  /** The former holder has since been shown the rival's key, as one is that stays on as a standby. */
  hasSeenRival?: true;
}

/** In etcd's lock recipe, each contender has a key that ends with its lease's ID, and the oldest key holds the lock. */
function toLockName({ resource, lease = "" }: Claim): string {
  const slash = resource.lastIndexOf("/");
  return resource.slice(slash + 1).padStart(lease.length, "0") === lease ? resource.slice(0, slash) : resource;
}

const isOneProcess = ({ user }: Claim): boolean => isServiceInstance(user) && user !== COMMAND_INSTANCE;

export const toLockLoss = (client: ClientId, lock: string, atMs: number): Occurrence => ({
  ...{ kind: "two holders", level: "not judged", isInconclusive: true, client, atMs },
  text: `lost ${lock} while it lived, and the cluster cannot see whether its work went on`,
});

export class TakeoverCheck {
  readonly #report: Report;
  /** Maps each lock's name to its holder, followed by the clients that wait for it. */
  readonly #queues = new Map<string, readonly Claim[]>();
  #lostLocks: LostLock[] = [];
  /** Maps each claim to the time of the poll that missed its lease. */
  readonly #expiriesMs = new Map<Claim, number>();
  readonly #faults: readonly FaultTimes[];
  readonly #findExit: FindExit;

  constructor(report: Report, faults: readonly FaultTimes[], findExit: FindExit) {
    this.#report = report;
    this.#faults = faults;
    this.#findExit = findExit;
  }

  /** Lists the leases of the clients that hold a lock, rather than wait for one. */
  get holdingLeases(): ReadonlySet<string | undefined> {
    return new Set([...this.#queues.values()].map(([holder]) => holder?.lease));
  }

  get holders(): readonly LockHolder[] {
    return [...this.#queues].flatMap(([lock, [holder]]) => (holder === undefined ? [] : { lock, user: holder.user }));
  }

  #exitOf({ user, atMs }: Claim): number {
    return this.#findExit(user, atMs);
  }

  /** A replica cannot release its lock while it is paused or cut off, so that time says nothing about its work. */
  #countFromMs({ user }: Claim, takeoverMs: number): number {
    return Math.max(takeoverMs, this.#faults.findLast(({ services }) => services?.includes(user))?.endMs ?? 0);
  }

  /** Returns whether a running replica has lost a lock to a rival, and has neither released it nor contended again. */
  mayStillWork(client: ClientId): boolean {
    return this.#unreleased.some(({ claim }) => toClientKey(claim) === toClientKey(client) && !Number.isFinite(this.#exitOf(claim)));
  }

  /** Reports the former holders of which it is unknown when they stopped their work. Call it after the command has exited. */
  finish(endMs: number, isCutShort: boolean): void {
    for (const [claim, atMs] of this.#expiriesMs)
      if (this.#exitOf(claim) > atMs) this.#report(toLockLoss(claim, `the lock ${toLockName(claim)}`, atMs));
    for (const { claim, takeover } of isCutShort ? [] : this.#unreleased) {
      const silenceMs = Math.min(this.#exitOf(claim), endMs) - this.#countFromMs(claim, takeover?.atMs ?? endMs);
      if (takeover === undefined || silenceMs <= LEASE_GRACE_MS) continue;
      const loss = `lost the lock ${toLockName(claim)} to ${formatService(takeover.user)}`;
      const text = `${loss}, and ran for ${formatShortDuration(silenceMs)} more without releasing it or asking for it again`;
      this.#report({ kind: "lock not released", level: "observation", client: claim, text, atMs: takeover.atMs });
    }
  }

  /** Only a replica is known to be one process, whose next request for the lock shows that it knows of its loss. */
  get #unreleased(): readonly LostLock[] {
    return this.#lostLocks.filter(
      ({ claim, takeover, unconfirmedSinceMs, hasSeenRival }) =>
        takeover !== undefined && !hasSeenRival && unconfirmedSinceMs === undefined && isOneProcess(claim),
    );
  }

  add(entry: Entry): void {
    if (entry.kind === "stored" && entry.isGuarded && entry.lease !== undefined) this.#addClaim(entry);
    if (entry.kind === "deletion") this.#addDeletion(entry);
    if (entry.kind === "read" || entry.kind === "sent") this.#addSighting(entry);
    if (entry.kind !== "lease revocation") return;
    this.#removeClaims(({ lease }) => lease === entry.lease);
    this.#release(entry, ({ lease }) => lease === entry.lease);
  }

  /** Call this after each poll of the leases, with the time at which the poll began. */
  endLeases(ids: readonly string[], atMs: number): void {
    for (const lost of this.#lostLocks) if (ids.includes(lost.claim.lease ?? "")) lost.unconfirmedSinceMs = undefined;
    // If the old lease outlives the change, the key was updated and has not expired.
    this.#lostLocks = this.#lostLocks.filter(({ unconfirmedSinceMs = atMs }) => unconfirmedSinceMs >= atMs);
    for (const claim of this.#removeClaims(({ lease = "" }) => ids.includes(lease))) {
      const [next] = this.#queues.get(toLockName(claim)) ?? [];
      this.#addLoss({ claim, takeover: next && { user: next.user, atMs } });
    }
    for (const { claim } of this.#lostLocks)
      if (ids.includes(claim.lease ?? "") && this.#expiriesMs.size < LOST_LOCKS_MAX) this.#expiriesMs.set(claim, atMs);
  }

  #addClaim(claim: Claim): void {
    const name = toLockName(claim);
    const queue = this.#queues.get(name) ?? [];
    const existing = queue.find(({ resource }) => resource === claim.resource);
    if (existing?.lease === claim.lease) return;
    // A rival can take the key before a poll has shown that the lease is gone.
    if (existing !== undefined) this.#addLoss({ claim: existing, takeover: undefined, unconfirmedSinceMs: claim.atMs });
    this.#queues.set(name, [...queue.filter((other) => other !== existing), claim]);

    const isSameLock = (lost: LostLock): boolean => toLockName(lost.claim) === name;
    // A replica is one process, so by contending again it shows that it knows of its loss.
    if (isOneProcess(claim)) this.#lostLocks = this.#lostLocks.filter((lost) => !isSameLock(lost) || lost.claim.user !== claim.user);
    for (const lost of this.#lostLocks.filter(isSameLock)) lost.takeover ??= claim;
  }

  #addDeletion(deletion: EntryOf<"deletion">): void {
    const isOwn = (claim: Claim): boolean => toClientKey(claim) === toClientKey(deletion);
    const holders = deletion.isStored ? this.#removeClaims(({ resource }) => isSameResource("store", resource, deletion.resource)) : [];
    if (!holders.some(isOwn)) this.#release(deletion, (claim) => isOwn(claim) && claim.resource === deletion.resource);
  }

  #addSighting(entry: EntryOf<"read" | "sent">): void {
    for (const lost of this.#lostLocks) {
      const [holder] = entry.user === lost.claim.user ? (this.#queues.get(toLockName(lost.claim)) ?? []) : [];
      if (holder !== undefined && entry.shown.some(({ name, revision }) => name === holder.resource && revision >= holder.revision))
        lost.hasSeenRival = true;
    }
  }

  #addLoss(lost: LostLock): void {
    if (this.#lostLocks.push(lost) > LOST_LOCKS_MAX) this.#lostLocks.shift();
  }

  /** Returns those of the removed claims that held their lock. */
  #removeClaims(matches: (claim: Claim) => boolean): readonly Claim[] {
    const holders: Claim[] = [];
    for (const [name, queue] of this.#queues) {
      if (!queue.some(matches)) continue;
      holders.push(...queue.slice(0, 1).filter(matches));
      const remaining = queue.filter((claim) => !matches(claim));
      if (remaining.length > 0) this.#queues.set(name, remaining);
      else this.#queues.delete(name);
    }
    return holders;
  }

  #release({ atMs }: Entry, matches: (claim: Claim) => boolean): void {
    // A poll can miss a lease before the journal with its revocation is read.
    for (const [claim, expiryMs] of this.#expiriesMs)
      if (matches(claim) && atMs <= expiryMs + LEASE_GRACE_MS) this.#expiriesMs.delete(claim);
    const lost = this.#lostLocks.findLast(({ claim }) => matches(claim));
    this.#lostLocks = this.#lostLocks.filter(({ claim }) => !matches(claim));
    if (lost?.takeover === undefined || lost.unconfirmedSinceMs !== undefined) return;
    const { claim, takeover } = lost;
    if (atMs - this.#countFromMs(claim, takeover.atMs) <= LEASE_GRACE_MS) return;
    const text = `released its expired lock ${toLockName(claim)} ${formatShortDuration(atMs - takeover.atMs)} after ${formatService(takeover.user)} had taken it`;
    this.#report({ kind: "two holders", level: "observation", client: claim, text });
  }
}
