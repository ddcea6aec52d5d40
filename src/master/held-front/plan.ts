// The front is the cluster's virtual API address, which exactly one master may have at a time. These pure functions
// decide what a master does next (holder.ts performs it). Normally the holder of a lease in the store has the address.
// While the store is full (NOSPACE) and the lease cannot be written, the Raft leader has it.

/** The front's lease, as it is stored in its key. */
export interface Lease {
  /** The member's ID, in hexadecimal. */
  readonly holder: string;
  /** The holder's own lease duration, because masters may be configured differently. */
  readonly leaseMs: number;
  readonly modRevision: number;
}

export interface LeaseTimings {
  readonly renewMs: number;
  /** The address may be held for this long after the start of a renewal. */
  readonly holdMs: number;
  /** Other masters claim a lease that they have not seen change for this long. The margin allows for timers that run late. */
  readonly leaseMs: number;
}
/** The kernel counts an address's lifetime in seconds, so shorter election timeouts change nothing. */
export const SECOND_MS = 1_000;

/**
 * Derives the timings from the election timeout, so that a holder keeps the address through most elections, which take
 * one to two timeouts.
 */
export function leaseTimings(electionMs: number): LeaseTimings {
  const unit = Math.max(SECOND_MS, electionMs);
  return { renewMs: unit / 2, holdMs: 2.2 * unit, leaseMs: 2.5 * unit };
}

/** The current state as this master's own member sees it. */
export interface MemberLeaseView {
  readonly id: string;
  /** True for a healthy voter whose API responds. */
  readonly isEligible: boolean;
  readonly isLeader: boolean;
  readonly lease: Lease | undefined;
  /** The current term while the store refuses writes for lack of space; undefined otherwise. */
  readonly noSpaceTerm: number | undefined;
}

/** All times are from the monotonic clock. */
export interface LeaseState {
  readonly modRevision: number;
  readonly changedAtMs: number;
  readonly noSpaceTerm: number | undefined;
  /**
   * Until this time, a master that held the address under the other rule (by lease, or as leader of a full store), or as an earlier
   * leader, may still have it.
   */
  readonly blockedUntilMs: number;
  /** When this master last began a request to the store. */
  readonly lastRequestMs: number;
}
const NEVER = Number.NEGATIVE_INFINITY;
export const INITIAL_LEASE_STATE: LeaseState = {
  modRevision: 0,
  changedAtMs: NEVER,
  noSpaceTerm: undefined,
  blockedUntilMs: NEVER,
  lastRequestMs: NEVER,
};

/** Updates the state with a new reading of the lease. */
export function updateLeaseState(
  state: LeaseState,
  { lease, noSpaceTerm }: MemberLeaseView,
  { nowMs, leaseMs }: LeaseTimings & { readonly nowMs: number },
): LeaseState {
  const modRevision = lease?.modRevision ?? 0;
  return {
    ...state,
    modRevision,
    noSpaceTerm,
    changedAtMs: modRevision === state.modRevision ? state.changedAtMs : nowMs,
    blockedUntilMs: noSpaceTerm === state.noSpaceTerm ? state.blockedUntilMs : nowMs + Math.max(leaseMs, lease?.leaseMs ?? 0),
  };
}

export type Step =
  /** Leave the address as it is. */
  | "wait"
  /** Remove the address, if this master has it. */
  | "drop"
  /** Remove the address and then delete the lease, so that another master need not wait for it to expire. */
  | "release"
  /** Write the lease unless it has changed, and then hold the address. */
  | "claim"
  /** Prove by a read that this member still leads a full store, and then hold the address. */
  | "confirm";

export function planStep(state: LeaseState, view: MemberLeaseView, { nowMs, renewMs }: LeaseTimings & { readonly nowMs: number }): Step {
  const { lease, isEligible } = view;
  const isDue = nowMs - state.lastRequestMs >= renewMs;
  const holdsLease = lease?.holder === view.id;
  if (nowMs < state.blockedUntilMs) return "drop";
  if (view.noSpaceTerm !== undefined) {
    if (!isEligible || !view.isLeader) return "drop";
    return isDue ? "confirm" : "wait";
  }
  if (!isEligible) return holdsLease && isDue ? "release" : "drop";
  if (holdsLease) return isDue ? "claim" : "wait";
  const isFree = lease === undefined || nowMs - state.changedAtMs >= lease.leaseMs;
  return isFree && isDue ? "claim" : "drop";
}

/** Returns the whole seconds for which the address may be held after a request that took `elapsedMs`, or 0 if the response came too late. */
export const addressLifetimeSeconds = ({ holdMs }: LeaseTimings, elapsedMs: number): number =>
  Math.max(0, Math.floor((holdMs - elapsedMs) / SECOND_MS));

/** Announcements are repeated, because one may be lost, and because a master that was frozen may reply for the address once more. */
const FREQUENT_ANNOUNCE_PERIOD_MS = 3_000;
const FREQUENT_ANNOUNCE_MS = 500;
const ANNOUNCE_MS = 10_000;
/** The API listens at a new address within a tenth of a second. One that listens at all addresses never reports it. */
const LISTEN_MS_MAX = 300;

/** The period for which this master has the address, and when it last announced it by ARP. */
export interface HeldAddress {
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly announcedMs: number | undefined;
}

/** The address is announced only once it accepts connections. */
export function isAnnouncementDue(
  { sinceMs, announcedMs }: HeldAddress,
  { nowMs, isListening }: { readonly nowMs: number; readonly isListening: boolean },
): boolean {
  if (announcedMs === undefined) return isListening || nowMs - sinceMs >= LISTEN_MS_MAX;
  return nowMs - announcedMs >= (announcedMs - sinceMs < FREQUENT_ANNOUNCE_PERIOD_MS ? FREQUENT_ANNOUNCE_MS : ANNOUNCE_MS);
}
