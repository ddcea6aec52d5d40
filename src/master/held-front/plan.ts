// Decides which master (control-plane process) holds the virtual IP address (VIP) through which clients reach the API servers. At most
// one master at a time may have this address on its network interface. These pure functions decide what a master does next, and
// `VipManager` carries it out. Each master contains one member of the etcd-compatible store, and is identified by that member's ID.
//
// There are two modes:
// - Normally, the VIP belongs to the holder of a lease. As in Kubernetes' leader election, the lease is an ordinary key that the holder
//   keeps rewriting. Another master takes over when it has seen no change to the key for the lease duration.
// - While the store's NOSPACE alarm prevents those writes, the VIP belongs to the Raft leader, which keeps confirming its leadership.
//
// In both modes, the master adds the VIP to its interface with a short lifetime, and extends it after each successful request to the
// store. If the master hangs or dies, the lifetime expires and the kernel removes the VIP.

/** The VIP's lease, as read from the store. */
export interface Lease {
  /** The member ID of the master that holds the lease, in hexadecimal. */
  readonly holder: string;
  /** The holder's own lease duration, because masters may be configured differently. */
  readonly leaseMs: number;
  readonly modRevision: number;
}

export interface LeaseTimings {
  /** The interval at which the holder renews the lease. */
  readonly renewMs: number;
  /** The holder may keep the VIP for this long after it began a successful renewal. */
  readonly holdMs: number;
  /**
   * Other masters claim a lease that they have not seen change for this long. It is longer than `holdMs`, so that the previous holder
   * has removed the VIP by then even if its timers run late.
   */
  readonly leaseMs: number;
}
/** The kernel counts an address's lifetime in whole seconds, so this is the smallest unit for the timings. */
export const SECOND_MS = 1_000;

/**
 * Derives the timings from the election timeout, so that a holder keeps the VIP through most elections, which take
 * one to two timeouts.
 */
export function leaseTimings(electionMs: number): LeaseTimings {
  const unit = Math.max(SECOND_MS, electionMs);
  return { renewMs: unit / 2, holdMs: 2.2 * unit, leaseMs: 2.5 * unit };
}

/** The current state according to this master's own store member. */
export interface MemberLeaseView {
  readonly memberId: string;
  /** Whether this master may hold the VIP: its store member is a healthy Raft voter, and its API server responds. */
  readonly isEligible: boolean;
  /** True from this master's removal from the cluster until its API server has stopped. */
  readonly isDraining: boolean;
  readonly isLeader: boolean;
  readonly lease: Lease | undefined;
  /** The current Raft term while the NOSPACE alarm is active, and otherwise undefined. */
  readonly noSpaceTerm: number | undefined;
}

/** The state that a master keeps between steps. All times are from the monotonic clock. */
export interface LeaseState {
  /** The lease's revision at the last reading, or 0 if there was no lease. */
  readonly modRevision: number;
  /** When this master last saw `modRevision` change. */
  readonly changedAtMs: number;
  /** The view's `noSpaceTerm` at the last reading. It changes when the alarm is raised or cleared, and with each election during it. */
  readonly noSpaceTerm: number | undefined;
  /**
   * This master must not hold the VIP before this time. When `noSpaceTerm` changes, the VIP may change hands without any lease having
   * expired. Every master therefore waits one lease duration, in which the previous holder removes the VIP.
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
  const longestLeaseMs = Math.max(leaseMs, lease?.leaseMs ?? 0);
  return {
    ...state,
    modRevision,
    noSpaceTerm,
    changedAtMs: modRevision === state.modRevision ? state.changedAtMs : nowMs,
    blockedUntilMs: noSpaceTerm === state.noSpaceTerm ? state.blockedUntilMs : nowMs + longestLeaseMs,
  };
}

export type Step =
  /** Leave the VIP as it is. */
  | "wait"
  /** Remove the VIP, if this master has it. */
  | "removeVip"
  /** Remove the VIP and then delete the lease, so that another master need not wait for it to expire. */
  | "releaseLease"
  /** Acquire or renew the lease with a compare-and-swap on its `modRevision`, and hold the VIP if that succeeds. */
  | "acquireOrRenewLease"
  /** Confirm with a linearizable read that this member is still the leader (during NOSPACE), and then hold the VIP. */
  | "confirmLeadership";

export function planStep(state: LeaseState, view: MemberLeaseView, { nowMs, renewMs }: LeaseTimings & { readonly nowMs: number }): Step {
  const { lease, isEligible } = view;
  const isRequestDue = nowMs - state.lastRequestMs >= renewMs;
  // The API server needs the VIP to close its clients' connections. A removed master cannot release the lease, so the others wait
  // until the VIP's lifetime has ended in any case.
  if (view.isDraining) return "wait";
  if (nowMs < state.blockedUntilMs) return "removeVip";

  const hasNoSpaceAlarm = view.noSpaceTerm !== undefined;
  if (hasNoSpaceAlarm) {
    if (!isEligible || !view.isLeader) return "removeVip";
    return isRequestDue ? "confirmLeadership" : "wait";
  }

  const holdsLease = lease?.holder === view.memberId;
  if (holdsLease) {
    if (!isEligible) return isRequestDue ? "releaseLease" : "removeVip";
    return isRequestDue ? "acquireOrRenewLease" : "wait";
  }

  const isLeaseFree = lease === undefined || nowMs - state.changedAtMs >= lease.leaseMs;
  return isEligible && isLeaseFree && isRequestDue ? "acquireOrRenewLease" : "removeVip";
}

/** Returns the whole seconds for which the VIP may be held after a request that took `elapsedMs`, or 0 if the response came too late. */
export const addressLifetimeSeconds = ({ holdMs }: LeaseTimings, elapsedMs: number): number =>
  Math.max(0, Math.floor((holdMs - elapsedMs) / SECOND_MS));

/**
 * After a master has taken the VIP, it sends ARP announcements frequently for this long. An announcement may be lost, and a previous
 * holder that resumes after a pause may answer one more ARP request for the VIP.
 */
const INITIAL_ANNOUNCE_PHASE_MS = 3_000;
const INITIAL_ANNOUNCE_INTERVAL_MS = 500;
const ANNOUNCE_INTERVAL_MS = 10_000;
/**
 * How long to wait for the API server to bind the VIP before announcing it anyway. The timeout is needed because a server that
 * listens on a wildcard address such as 0.0.0.0 never binds the VIP itself.
 */
const LISTEN_WAIT_MS_MAX = 300;

/** The period for which this master has the VIP, and when it last announced it by ARP. */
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
  const isInitialPhase = announcedMs - sinceMs < INITIAL_ANNOUNCE_PHASE_MS;
  const intervalMs = isInitialPhase ? INITIAL_ANNOUNCE_INTERVAL_MS : ANNOUNCE_INTERVAL_MS;
  return nowMs - announcedMs >= intervalMs;
}
