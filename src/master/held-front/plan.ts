/** The key in the store. */
export interface Lease {
  /** The member's ID, in hexadecimal. */
  readonly holder: string;
  /** The holder's own: masters may be configured differently. */
  readonly leaseMs: number;
  readonly modRevision: number;
}

export interface Times {
  readonly renewMs: number;
  /** The address may stay so long after a renewal was begun. */
  readonly holdMs: number;
  /** Others claim a lease that they have not seen change for so long. The margin is for timers that run late. */
  readonly leaseMs: number;
}
/** The kernel counts an address's lifetime in seconds, so shorter election timeouts change nothing. */
export const SECOND_MS = 1_000;

/** A holder keeps the address through most elections, which take one to two timeouts. */
export function timesOf(electionMs: number): Times {
  const unit = Math.max(SECOND_MS, electionMs);
  return { renewMs: unit / 2, holdMs: 2.2 * unit, leaseMs: 2.5 * unit };
}

/** What this master's own member knows now. */
export interface View {
  readonly id: string;
  /** A healthy voter whose API answers. */
  readonly isFit: boolean;
  readonly isLeader: boolean;
  readonly lease: Lease | undefined;
  /** The current term while the store refuses writes for lack of space; undefined otherwise. */
  readonly fullInTerm: number | undefined;
}

/** Times are of the monotonic clock. */
export interface Memory {
  readonly modRevision: number;
  readonly changedMs: number;
  readonly fullInTerm: number | undefined;
  /** Until then, a master that held the address by the other rule, or as an earlier leader, may still have it. */
  readonly blockedUntilMs: number;
  /** When this master last began a request to the store. */
  readonly askedMs: number;
}
const NEVER = Number.NEGATIVE_INFINITY;
export const NO_MEMORY: Memory = { modRevision: 0, changedMs: NEVER, fullInTerm: undefined, blockedUntilMs: NEVER, askedMs: NEVER };

export function observe(memory: Memory, { lease, fullInTerm }: View, { nowMs, leaseMs }: Times & { readonly nowMs: number }): Memory {
  const modRevision = lease?.modRevision ?? 0;
  return {
    ...memory,
    modRevision,
    fullInTerm,
    changedMs: modRevision === memory.modRevision ? memory.changedMs : nowMs,
    blockedUntilMs: fullInTerm === memory.fullInTerm ? memory.blockedUntilMs : nowMs + Math.max(leaseMs, lease?.leaseMs ?? 0),
  };
}

export type Step =
  /** Leave the address as it is. */
  | "wait"
  /** Remove the address, if this master has it. */
  | "drop"
  /** The same, then delete the lease, so that another master need not wait for it. */
  | "release"
  /** Write the lease, unless it has changed. The address follows. */
  | "claim"
  /** Prove by a read that this member still leads a full store. The address follows. */
  | "confirm";

export function planStep(memory: Memory, view: View, { nowMs, renewMs }: Times & { readonly nowMs: number }): Step {
  const { lease, isFit } = view;
  const isDue = nowMs - memory.askedMs >= renewMs;
  const isMine = lease?.holder === view.id;
  if (nowMs < memory.blockedUntilMs) return "drop";
  if (view.fullInTerm !== undefined) {
    if (!isFit || !view.isLeader) return "drop";
    return isDue ? "confirm" : "wait";
  }
  if (!isFit) return isMine && isDue ? "release" : "drop";
  if (isMine) return isDue ? "claim" : "wait";
  const isFree = lease === undefined || nowMs - memory.changedMs >= lease.leaseMs;
  return isFree && isDue ? "claim" : "drop";
}

/** Whole seconds for which the address may stay after a request that took `tookMs`; 0 if the answer came too late. */
export const lifetimeOf = ({ holdMs }: Times, tookMs: number): number => Math.max(0, Math.floor((holdMs - tookMs) / SECOND_MS));

/** Announcements are repeated, because one may be lost, and because a master that was frozen may answer for the address once more. */
const EAGER_MS = 3_000;
const ANNOUNCE_EAGER_MS = 500;
const ANNOUNCE_MS = 10_000;
/** The API listens at a new address within a tenth of a second. One that listens at all addresses never reports it. */
const LISTEN_MS_MAX = 300;

export interface Held {
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly announcedMs: number | undefined;
}

/** Clients are called to the address only when it accepts their connections. */
export function isAnnouncementDue(
  { sinceMs, announcedMs }: Held,
  { nowMs, isListening }: { readonly nowMs: number; readonly isListening: boolean },
): boolean {
  if (announcedMs === undefined) return isListening || nowMs - sinceMs >= LISTEN_MS_MAX;
  return nowMs - announcedMs >= (announcedMs - sinceMs < EAGER_MS ? ANNOUNCE_EAGER_MS : ANNOUNCE_MS);
}
