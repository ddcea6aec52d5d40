// Detects a data directory that was wiped or replaced by an old copy, which would break Raft's guarantees. Each time a
// member boots, it increments a counter and picks a random nonce. It sends both in the peer handshake, and peers record
// them. A peer rejects the handshake if they contradict its record.

/** Identifies one boot of a member. The nonce distinguishes two boots with the same count, such as those of a directory and its copy. */
export interface RecordedBoot {
  readonly count: number;
  readonly nonce: number;
}
/** A boot as it is sent in the handshake, with the nonces of the preceding boots, newest first. */
export interface AnnouncedBoot extends RecordedBoot {
  readonly earlierNonces: readonly number[];
  /** True if all nonces so far have the same `directoryTag`. That is not so in a directory that an older version created. */
  readonly hasOneTag?: boolean;
}

const TAG_BITS = 16;

/**
 * The upper 16 bits of a nonce stay constant, and identify the data directory and its copies. The tag is part of the
 * nonce so that peers on older versions record it too.
 */
export const directoryTag = (nonce: number): number => nonce >>> TAG_BITS;
export const nextNonce = (last: number | undefined, random: number): number =>
  last === undefined ? random : directoryTag(last) * 2 ** TAG_BITS + (random % 2 ** TAG_BITS);

/**
 * How a peer's boot relates to the last one that was recorded for it. "continues": it has the same data directory.
 * "contradicts": one of the two sides was wiped or replaced by a copy. "unknown": there is no record, or the recorded
 * boot is older than the nonces that were sent.
 */
export type BootContinuity = "continues" | "contradicts" | "unknown";

export function compareWithRecordedBoot(
  recorded: RecordedBoot | undefined,
  { count, nonce, earlierNonces, hasOneTag }: AnnouncedBoot,
): BootContinuity {
  if (recorded === undefined) return "unknown";
  // Check the tag first. Otherwise a wiped directory would be classified as "unknown" once it had been booted often enough.
  if (hasOneTag === true && directoryTag(nonce) !== directoryTag(recorded.nonce)) return "contradicts";
  if (count < recorded.count) return "contradicts";
  const announcedNonce = [nonce, ...earlierNonces][count - recorded.count];
  if (announcedNonce === undefined) return "unknown";
  return announcedNonce === recorded.nonce ? "continues" : "contradicts";
}

/** A peer has rejected this member's handshake, because it has recorded a conflicting boot of the same member. */
export interface HandshakeRejection {
  /** How the peer's own boot relates to this member's record of it. "continues" proves that both come from the same bootstrap. */
  readonly peerContinuity: BootContinuity;
  /** True if the boot that the peer has recorded had this directory's tag, which also proves a common bootstrap. */
  readonly hasSeenThisDirectory: boolean;
  /** True if the peer is in this member's member list. */
  readonly isPeerAMember: boolean;
  /** True if this member has never acknowledged a client's write. */
  readonly hasNoClientWrites: boolean;
}

export type RejectionDecision =
  /**
   * If `isFinal` is set, the decision is persisted, and the member does not start again even if the peer is down.
   * "ranBefore" means that the directory was wiped, and "oldCopy" that it is a stale copy.
   */
  | { readonly kind: "stop"; readonly rule: "ranBefore" | "oldCopy"; readonly isFinal: boolean }
  /** The member keeps running, because the peer comes from a second bootstrap ("founding") of the cluster. */
  | { readonly kind: "goOn"; readonly rule: "otherFounding" };

/**
 * Decides whether a member must stop after a peer has rejected its handshake. IDs are derived from flags, so members
 * that have lost their disks can bootstrap a second cluster with the same IDs, and the two clusters then reject each
 * other. Only a peer from the same bootstrap proves that this directory is out of date.
 */
export function decideAfterRejection({
  peerContinuity,
  hasSeenThisDirectory,
  isPeerAMember,
  hasNoClientWrites,
}: HandshakeRejection): RejectionDecision {
  // Persist the decision, so that a wiped member cannot restart while its peers are down. The exception is when both
  // sides contradict each other, because either may then be the original.
  if (hasNoClientWrites) return { kind: "stop", rule: "ranBefore", isFinal: peerContinuity !== "contradicts" };
  if (peerContinuity === "continues" || hasSeenThisDirectory) return { kind: "stop", rule: "oldCopy", isFinal: true };
  if (peerContinuity === "unknown" && isPeerAMember) return { kind: "stop", rule: "oldCopy", isFinal: false };
  return { kind: "goOn", rule: "otherFounding" };
}
