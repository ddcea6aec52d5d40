import type { ClientEvent } from "../table/index.js";
import { DOWNTIME_SECONDS } from "./types.js";

/** A lease of the store that the program was granted. */
export interface GrantedLease {
  /** In hexadecimal. */
  readonly id: string;
  readonly ttlSeconds: number;
  readonly isRenewed: boolean;
}

export function leasesIn(events: readonly ClientEvent[]): readonly GrantedLease[] {
  const renewed = new Set(events.flatMap((event) => (event.kind === "lease renewal" ? [event.lease] : [])));
  return events.flatMap((event) =>
    event.kind === "lease granted" ? [{ id: event.lease, ttlSeconds: event.ttlSeconds ?? 0, isRenewed: renewed.has(event.lease) }] : [],
  );
}

/** A fault can end a lease by keeping its renewals away. One that lives long without any, such as that of a cached result, outlasts every fault. */
export const mayExpire = ({ ttlSeconds, isRenewed }: GrantedLease): boolean => isRenewed || ttlSeconds <= DOWNTIME_SECONDS;
