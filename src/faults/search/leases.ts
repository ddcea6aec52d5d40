import type { ClientEvent } from "../table/index.js";
import { DOWNTIME_SECONDS } from "./types.js";

/** A lease of the store that the program was granted. */
export interface GrantedLease {
  /** In hexadecimal. */
  readonly id: string;
  readonly ttlSeconds: number;
  /** The program has renewed a lease with this TTL. Its first renewal may come later than a run ends, so one lease stands for all like it. */
  readonly isRenewed: boolean;
}

function grantsIn(events: readonly ClientEvent[]): readonly Omit<GrantedLease, "isRenewed">[] {
  return events.flatMap((event) => (event.kind === "lease granted" ? [{ id: event.lease, ttlSeconds: event.ttlSeconds ?? 0 }] : []));
}

/** `known`: all that the program has been seen to do, in any run. */
export function leasesIn(events: readonly ClientEvent[], known: readonly ClientEvent[] = events): readonly GrantedLease[] {
  const renewed = new Set(known.flatMap((event) => (event.kind === "lease renewal" ? [event.lease] : [])));
  const ttls = new Set(grantsIn(known).flatMap(({ id, ttlSeconds }) => (renewed.has(id) ? [ttlSeconds] : [])));
  return grantsIn(events).map((grant) => ({ ...grant, isRenewed: ttls.has(grant.ttlSeconds) }));
}

/** A fault can end a lease by keeping its renewals away. One that lives long without any, such as that of a cached result, outlasts every fault. */
export const mayExpire = ({ ttlSeconds, isRenewed }: GrantedLease): boolean => isRenewed || ttlSeconds <= DOWNTIME_SECONDS;
