import type { ClientEvent } from "../table/index.ts";
import { ASSUMED_DOWNTIME_SECONDS } from "./types.ts";

// `trimast try` tests a controller by injecting faults, and records the controller's requests. This module finds the controller's etcd
// leases in those records, to decide which of them a fault may expire.

/** A lease of the store that the controller was granted. */
export interface GrantedLease {
  /** The lease ID is in hexadecimal. */
  readonly id: string;
  readonly ttlSeconds: number;
  /**
   * True if the controller is assumed to renew this lease, because it has renewed some lease with the same TTL. The lease's own
   * renewals are not enough to tell, because a run may end before the first one.
   */
  readonly isRenewed: boolean;
}

function findGrants(events: readonly ClientEvent[]): readonly Omit<GrantedLease, "isRenewed">[] {
  return events.flatMap((event) => (event.kind === "lease granted" ? [{ id: event.lease, ttlSeconds: event.ttlSeconds ?? 0 }] : []));
}

/**
 * Returns the leases that were granted in `events`. `allEvents` holds the controller's events from all runs, and shows
 * which leases it renews.
 */
export function findGrantedLeases(events: readonly ClientEvent[], allEvents: readonly ClientEvent[] = events): readonly GrantedLease[] {
  const renewed = new Set(allEvents.flatMap((event) => (event.kind === "lease renewal" ? [event.lease] : [])));
  const ttls = new Set(findGrants(allEvents).flatMap(({ id, ttlSeconds }) => (renewed.has(id) ? [ttlSeconds] : [])));
  return findGrants(events).map((grant) => ({ ...grant, isRenewed: ttls.has(grant.ttlSeconds) }));
}

/**
 * Returns whether the lease would expire while the controller is down: it depends on renewals, or its TTL is at most
 * `ASSUMED_DOWNTIME_SECONDS`. Other leases, such as for a cached result, outlast every fault.
 */
export const expiresDuringDowntime = ({ ttlSeconds, isRenewed }: GrantedLease): boolean =>
  isRenewed || ttlSeconds <= ASSUMED_DOWNTIME_SECONDS;
