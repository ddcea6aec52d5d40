import { toInstance } from "../table/index.ts";
import type { Entry, EntryOf, Report } from "./entries.ts";
import { type ClientId, toClientId, toClientKey } from "./finding.ts";
import { RETURN_MS } from "./limits.ts";

// Follows the etcd leases that clients renew. The journals do not show when a lease expires, so the caller polls the store for that.

export interface StoreState {
  readonly revision: number;
  readonly leases: readonly string[];
}

export interface LeaseFault {
  readonly name: string;
  /** The fault leaves the client no way to renew its lease, so that it may rightly give the lease up. */
  readonly preventsRenewal: boolean;
  /** These masters keep their connections, but cannot renew a lease. */
  readonly stalledMasters: readonly string[];
  /** The fault was aimed at these instances, which are not blamed for what it cost them. */
  readonly services?: readonly string[] | undefined;
}

export interface HeldLease {
  readonly id: string;
  readonly client: ClientId;
  readonly ttlSeconds: number;
}

interface Lease extends HeldLease {
  readonly grantedMs: number;
  renewal?: EntryOf<"lease renewal">;
  /** Says how the stream of the last renewal ended. */
  streamEnd?: { readonly atMs: number; readonly isByClient: boolean } | undefined;
  /** The time of the poll that first missed the lease. */
  goneMs?: number;
  /** The time of the last renewal that came before that poll. */
  lastChanceMs?: number;
}

type FindFaults = (fromMs: number, toMs: number) => readonly LeaseFault[];

/** Returns whether the client chose to stop renewing. If its master was stalled, it may have closed the stream after a timeout. */
function wasLetGo({ renewal, streamEnd, goneMs = Number.POSITIVE_INFINITY }: Lease, findFaults: FindFaults): boolean {
  if (renewal === undefined || !streamEnd?.isByClient || renewal.atMs >= goneMs) return false;
  return !findFaults(streamEnd.atMs, streamEnd.atMs).some(({ stalledMasters }) => stalledMasters.includes(renewal.master));
}

export class LeaseCheck {
  readonly #leases = new Map<string, Lease>();
  readonly #lastGrantMs = new Map<string, number>();
  readonly #lastWriteMs = new Map<string, number>();

  get hasLiveLeases(): boolean {
    return [...this.#leases.values()].some(({ goneMs }) => goneMs === undefined);
  }
  /** Lists the leases that were renewed, and that have neither expired nor been revoked. */
  get held(): readonly HeldLease[] {
    return [...this.#leases.values()].filter(({ renewal, goneMs }) => renewal !== undefined && goneMs === undefined);
  }

  add(entry: Entry): void {
    const { atMs } = entry;
    if (entry.kind === "stored") this.#lastWriteMs.set(toClientKey(entry), atMs);
    if (entry.kind === "lease revocation") this.#leases.delete(entry.lease);
    if (entry.kind === "lease granted") {
      this.#leases.set(entry.lease, { id: entry.lease, client: toClientId(entry), ttlSeconds: entry.ttlSeconds ?? 0, grantedMs: atMs });
      this.#lastGrantMs.set(toClientKey(entry), atMs);
    }
    if (entry.kind === "lease renewal" || entry.kind === "keep-alive ended") this.#addStreamEvent(entry);
  }
  endJournal(source: string, atMs: number): void {
    for (const lease of this.#leases.values()) if (lease.renewal?.source === source) lease.streamEnd ??= { atMs, isByClient: false };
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
      else lease.lastChanceMs = lease.renewal.atMs;
    }
    return ended.map(({ id }) => id);
  }

  conclude(endMs: number, findFaults: FindFaults, report: Report): void {
    const abandoned = new Set([...this.#leases.values()].filter((lease) => wasLetGo(lease, findFaults)));
    // A client that lets leases expire on purpose, as a test suite does, may also have done so just after its stream broke.
    const abandoningClients = new Set([...abandoned].map(({ client }) => toClientKey(client)));
    for (const lease of this.#leases.values()) {
      const { id, client, renewal, streamEnd, goneMs, lastChanceMs = 0, ttlSeconds } = lease;
      if (renewal === undefined || goneMs === undefined) continue;
      const faults = findFaults(Math.min(lastChanceMs, goneMs - ttlSeconds * 1_000), goneMs);
      const key = toClientKey(client);
      const isReplaced = (this.#lastGrantMs.get(key) ?? 0) > renewal.atMs;
      if (faults[0] === undefined || abandoned.has(lease) || faults.some(({ services }) => services?.includes(toInstance(client.user))))
        continue;

      const couldRenew = !faults.some(({ preventsRenewal }) => preventsRenewal);
      const text = `lost its lease ${id} with a TTL of ${ttlSeconds} s after "${faults[0].name}"`;
      if (streamEnd !== undefined && !isReplaced && renewal.atMs < goneMs && streamEnd.atMs < goneMs) {
        const mayBeIntended = streamEnd.isByClient || abandoningClients.has(key);
        const isProven = couldRenew && !mayBeIntended && (this.#lastWriteMs.get(key) ?? 0) > goneMs && endMs - streamEnd.atMs >= RETURN_MS;
        report({
          kind: "keep-alive not reopened",
          level: isProven ? "failure" : "warning",
          client,
          atMs: goneMs,
          text: isProven ? `${text}, and went on writing` : text,
        });
      } else if (couldRenew) report({ kind: "lease expired", level: "warning", client, text, atMs: goneMs });
    }
  }

  #addStreamEvent(entry: EntryOf<"lease renewal" | "keep-alive ended">): void {
    const lease = this.#leases.get(entry.lease);
    if (lease === undefined) return;
    if (entry.kind === "lease renewal") {
      lease.renewal = entry;
      lease.streamEnd = undefined;
    } else if (entry.source === lease.renewal?.source) lease.streamEnd = entry;
  }
}
