import type { Entry, EntryOf, FindExit } from "./entries.ts";
import { type ClientId, type Occurrence, toClientId, toClientKey } from "./finding.ts";
import { LEASE_GRACE_MS, RETURN_MS } from "./limits.ts";

// Follows the etcd leases that clients renew. The journals do not show when a lease expires, so the caller polls the store for that.

export interface StoreState {
  readonly revision: number;
  readonly leases: readonly string[];
}

export interface LeaseFault {
  readonly name: string;
  /** The fault leaves the client no way to renew its lease. */
  readonly preventsRenewal: boolean;
  /** The fault was aimed at these instances. */
  readonly services?: readonly string[] | undefined;
}

export interface HeldLease {
  readonly id: string;
  readonly client: ClientId;
  readonly ttlSeconds: number;
}

interface Lease extends HeldLease {
  readonly grantedMs: number;
  /** This is the directory of the first key that was attached to it. */
  directory?: string;
  renewal?: EntryOf<"lease renewal">;
  /** The master ended the stream of the last renewal. */
  hasLostStream?: boolean;
  /** The time of the poll that first missed the lease. */
  goneMs?: number;
}

export type FindFaults = (fromMs: number, toMs: number) => readonly LeaseFault[];

export class LeaseCheck {
  readonly #leases = new Map<string, Lease>();
  /** For each client and directory, this is the time at which the newest lease with a key there was granted. */
  readonly #lastGrantMs = new Map<string, number>();

  /** Lists the leases that have neither expired nor been revoked, and that were renewed or hold a lock. */
  listHeld(lockLeases: ReadonlySet<string | undefined> = new Set()): readonly HeldLease[] {
    return [...this.#leases.values()].filter(({ id, renewal, goneMs }) => (renewal || lockLeases.has(id)) && goneMs === undefined);
  }

  add(entry: Entry): void {
    const { atMs } = entry;
    if (entry.kind === "lease granted")
      this.#leases.set(entry.lease, { id: entry.lease, client: toClientId(entry), ttlSeconds: entry.ttlSeconds ?? 0, grantedMs: atMs });
    const lease = "lease" in entry ? this.#leases.get(entry.lease ?? "") : undefined;
    if (lease === undefined) return;
    // A poll can miss a revoked lease before the journal is read, but a later revocation only finds it expired.
    if (entry.kind === "lease revocation" && atMs <= (lease.goneMs ?? atMs) + LEASE_GRACE_MS) this.#leases.delete(lease.id);
    if (entry.kind === "lease renewal" && lease.goneMs === undefined) Object.assign(lease, { renewal: entry, hasLostStream: false });
    if (entry.kind === "keep-alive ended" && entry.source === lease.renewal?.source) lease.hasLostStream = !entry.isByClient;
    if (entry.kind !== "stored") return;
    const directory = `${toClientKey(entry)}\n${entry.resource.slice(0, entry.resource.lastIndexOf("/") + 1) || entry.resource}`;
    lease.directory ??= directory;
    this.#lastGrantMs.set(directory, Math.max(lease.grantedMs, this.#lastGrantMs.get(directory) ?? 0));
  }
  endJournal(source: string): void {
    for (const lease of this.#leases.values())
      if (lease.renewal?.source === source && lease.goneMs === undefined) lease.hasLostStream = true;
  }

  /** Returns the leases that have ended since the last call. `requestedMs` is the time at which the state was requested. */
  addState(state: StoreState, requestedMs: number): readonly string[] {
    const live = new Set(state.leases);
    const ended = [...this.#leases.values()].filter(
      ({ id, grantedMs, goneMs }) => goneMs === undefined && grantedMs < requestedMs && !live.has(id),
    );
    for (const lease of ended) {
      lease.goneMs = requestedMs;
      if (lease.renewal === undefined) this.#leases.delete(lease.id);
    }
    return ended.map(({ id }) => id);
  }

  /** Lists the leases that expired after a fault. A lease was replaced if a newer one has keys in the same place. */
  list(findFaults: FindFaults, findExit: FindExit): readonly Occurrence[] {
    return [...this.#leases.values()].flatMap(({ id, client, renewal, hasLostStream, directory, goneMs, grantedMs, ttlSeconds }) => {
      if (renewal === undefined || goneMs === undefined || findExit(client.user, grantedMs) < goneMs + RETURN_MS) return [];
      const faults = findFaults(Math.min(renewal.atMs, goneMs - ttlSeconds * 1_000), goneMs);
      if (faults[0] === undefined) return [];
      const couldRenew = !faults.some(({ preventsRenewal, services }) => preventsRenewal || services?.includes(client.user));
      const text = `lost its lease ${id} with a TTL of ${ttlSeconds} s after "${faults[0].name}"`;
      if (directory === undefined || (this.#lastGrantMs.get(directory) ?? 0) > grantedMs)
        return couldRenew ? { kind: "lease expired", level: "observation", client, text, atMs: goneMs } : [];
      const kind = hasLostStream && couldRenew ? "keep-alive not reopened" : "lease expired";
      return { kind, level: "not judged", client, text: `${text}, and took no new one`, atMs: goneMs };
    });
  }
}
