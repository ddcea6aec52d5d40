// At most one master at a time may have the cluster's virtual API address (VIP). These pure functions decide what a master
// does next, and `VipManager` carries it out. Normally the VIP belongs to the holder of a lease in the store. While the
// NOSPACE alarm prevents writing the lease, it belongs to the Raft leader.

/** The VIP's lease, as read from the store. */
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
/** The kernel counts an address's lifetime in whole seconds, so this is the smallest unit for the timings. */
export const SECOND_MS = 1_000;

/**
 * Derives the timings from the election timeout, so that a holder keeps the address through most elections, which take
 * one to two timeouts.
 */
export function leaseTimings(electionMs: number): LeaseTimings {
  const unit = Math.max(SECOND_MS, electionMs);
  return { renewMs: unit / 2, holdMs: 2.2 * unit, leaseMs: 2.5 * unit };
}

/** The current state according to the local store member. */
export interface MemberLeaseView {
  readonly id: string;
  /** True for a healthy voter whose API responds. */
  readonly isEligible: boolean;
  readonly isLeader: boolean;
  readonly lease: Lease | undefined;
  /** The current Raft term while the NOSPACE alarm is active, and otherwise undefined. */
  readonly noSpaceTerm: number | undefined;
}

/** The state that a master keeps between steps. All times are from the monotonic clock. */
export interface LeaseState {
  readonly modRevision: number;
  readonly changedAtMs: number;
  readonly noSpaceTerm: number | undefined;
  /**
   * This master must not take the VIP before this time. It is set when the NOSPACE alarm is raised or cleared, and when the Raft
   * term changes during the alarm, because the previous holder may still have the VIP.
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
  /** Confirm with a linearizable read that this member is still the leader (during NOSPACE), and then hold the address. */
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

/**
 * ARP announcements are sent frequently during this initial period, because one may be lost, and because a previous holder
 * that resumes after a pause may answer one more ARP request for the address.
 */
const INITIAL_ANNOUNCE_PHASE_MS = 3_000;
const INITIAL_ANNOUNCE_INTERVAL_MS = 500;
const ANNOUNCE_INTERVAL_MS = 10_000;
/**
 * How long to wait for the API server to bind the VIP before announcing it anyway. A server on a wildcard address never
 * reports a bind.
 */
const LISTEN_WAIT_MS_MAX = 300;

/** The period for which this master has the address, and when it last announced it by ARP. */
export interface HeldAddress {
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly announcedMs: number | undefined;
}

/** Returns true if it is time to send an ARP announcement. The first one waits until the API server accepts connections. */
export function isAnnouncementDue(
  { sinceMs, announcedMs }: HeldAddress,
  { nowMs, isListening }: { readonly nowMs: number; readonly isListening: boolean },
): boolean {
  if (announcedMs === undefined) return isListening || nowMs - sinceMs >= LISTEN_WAIT_MS_MAX;
  return nowMs - announcedMs >= (announcedMs - sinceMs < INITIAL_ANNOUNCE_PHASE_MS ? INITIAL_ANNOUNCE_INTERVAL_MS : ANNOUNCE_INTERVAL_MS);
}
