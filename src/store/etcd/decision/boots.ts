// Detects a data directory that was wiped or replaced by an old copy, which would break Raft's guarantees. Each time a member boots,
// it increments a counter and picks a random nonce. It sends both in the peer handshake, and peers record them. A peer rejects
// the handshake if they contradict its record.
//
// The upper 16 bits of a nonce are the directory tag. The tag is chosen at the first boot and then stays the same, so it identifies a
// data directory and its copies. A wiped directory gets a new tag.
//
// `compareWithRecordedBoot` is the check of a handshake. `decideAfterRejection` decides what the rejected member does next.

/** Identifies one boot of a member. The nonce distinguishes two boots with the same count, such as those of a directory and its copy. */
export interface RecordedBoot {
  readonly count: number;
  readonly nonce: number;
}

/** A boot as it is sent in the handshake, with the nonces of the preceding boots, newest first. */
export interface AnnouncedBoot extends RecordedBoot {
  readonly earlierNonces: readonly number[];
  /**
   * True if this directory has had one and the same tag in all its boots, so that the tag can be compared. Older Trimast releases
   * randomized the whole nonce at every boot, so the tag of a directory that they created has no meaning.
   */
  readonly hasOneTag?: boolean;
}

const TAG_BITS = 16;

/** Extracts the directory tag. It is part of the nonce, and not a separate field, so that older Trimast releases record it too. */
export const directoryTag = (nonce: number): number => nonce >>> TAG_BITS;

/** Returns the nonce for a new boot, which keeps the directory tag of the `last` nonce. `random` is a random 32-bit number. */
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
  // For example, if boot 5 is recorded and boot 7 is announced, the nonces are those of boots 7, 6, 5 and so on, and the third must match.
  const announcedNonce = [nonce, ...earlierNonces][count - recorded.count];
  if (announcedNonce === undefined) return "unknown";
  return announcedNonce === recorded.nonce ? "continues" : "contradicts";
}

/** What this member knows after a peer has rejected its handshake. */
export interface HandshakeRejection {
  /** The result of the reverse check, in which this member compares the peer's boot with its own record of that peer. */
  readonly peerContinuity: BootContinuity;
  /** True if the peer's record of this member has this member's current directory tag. */
  readonly hasSeenThisDirectory: boolean;
  /** True if the peer is in this member's member list. */
  readonly isPeerAMember: boolean;
  /** True if this member has never acknowledged a client's write. */
  readonly hasNoClientWrites: boolean;
}

export type RejectionDecision =
  /** A permanent stop is stored on disk, so that the member does not start from this directory again. */
  | { readonly kind: "stop"; readonly rule: "directoryWiped" | "oldCopy"; readonly isPermanent: boolean }
  | { readonly kind: "keepRunning"; readonly rule: "secondBootstrap" };

/**
 * Decides whether a member must stop after a peer has rejected its handshake. Usually it must, but the peer may be the one with the wrong
 * data. For example:
 * 1. m1, m2 and m3 start while their disks are not mounted, and bootstrap a second, empty cluster. It has the same IDs as the first,
 *    because IDs are derived from flags.
 * 2. m1 restarts with its original disk. m2 and m3 reject it, because they have recorded the boot of its empty directory.
 * 3. m1 finds that their boots contradict its own records too. It has the real data, so it keeps running ("secondBootstrap").
 */
export function decideAfterRejection({
  peerContinuity,
  hasSeenThisDirectory,
  isPeerAMember,
  hasNoClientWrites,
}: HandshakeRejection): RejectionDecision {
  // A member without client writes loses nothing by stopping, so its directory is treated as wiped.
  if (hasNoClientWrites) {
    // Each side contradicts the other's record, so this member may be the one with its original directory, and may try again.
    if (peerContinuity === "contradicts") return { kind: "stop", rule: "directoryWiped", isPermanent: false };
    // The stop is permanent, because the peers may be down at the next startup and unable to reject the member.
    return { kind: "stop", rule: "directoryWiped", isPermanent: true };
  }

  // The member has client writes, so it was not just wiped. Either its directory is an old copy, or the peer is in a second cluster.
  // If either side recognizes the other's directory, they are in the same cluster, which leaves only the old copy.
  const isCertainlySameCluster = peerContinuity === "continues" || hasSeenThisDirectory;
  if (isCertainlySameCluster) return { kind: "stop", rule: "oldCopy", isPermanent: true };

  // Without a usable record of the peer there is no proof, so the member stops but may try again.
  const isProbablySameCluster = peerContinuity === "unknown" && isPeerAMember;
  if (isProbablySameCluster) return { kind: "stop", rule: "oldCopy", isPermanent: false };

  return { kind: "keepRunning", rule: "secondBootstrap" };
}
