// Detects a member whose data directory was wiped or replaced by an old copy. Such a member has forgotten votes and log entries, which
// would break Raft's guarantees. The member cannot see that in its own directory, so its peers check it:
//
// 1. At each boot, a member increments a boot count and picks a random nonce. It stores both in its data directory.
// 2. The member announces this boot in the handshake with each peer, and the peer records it.
// 3. At a later handshake, the peer rejects the member if the announced boot contradicts that record (`compareWithRecordedBoot`).
// 4. The rejected member decides whether it must stop (`decideAfterRejection`).
//
// Only the lower 16 bits of the nonce change at each boot. The upper 16 bits, the directory tag, are chosen at the first boot.
// So a copy of a directory has the same tag as the original, whereas a wiped directory gets a new tag.

/** Identifies one boot of a member. The nonce distinguishes two boots with the same count, such as those of a directory and its copy. */
export interface RecordedBoot {
  readonly count: number;
  readonly nonce: number;
}

/** A boot as it is sent in the handshake, with the nonces of the preceding boots, newest first. */
export interface AnnouncedBoot extends RecordedBoot {
  readonly earlierNonces: readonly number[];
  /** True if all of the directory's boots have used one tag. An older release had no tags, and chose the whole nonce at random. */
  readonly hasOneTag?: boolean;
}

const TAG_BITS = 16;

/** Extracts the directory tag. It is part of the nonce, and not a separate field, so that older Trimast releases record it too. */
export const directoryTag = (nonce: number): number => nonce >>> TAG_BITS;

/** Returns the nonce for a new boot, which keeps the directory tag of the `last` nonce. `random` is a random 32-bit number. */
export const nextNonce = (last: number | undefined, random: number): number =>
  last === undefined ? random : directoryTag(last) * 2 ** TAG_BITS + (random % 2 ** TAG_BITS);

/**
 * How the boot that a member announces relates to the last boot that was recorded for that member:
 * - "continues": the member's directory has been through the recorded boot.
 * - "contradicts": the directory has not been through that boot, so it is a different directory or an old copy.
 * - "unknown": there is no record, or the announced nonces do not reach back to the recorded boot.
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

/** What the local member knows after a peer has rejected its handshake. */
export interface HandshakeRejection {
  /** The result of the same check in the other direction: the peer's boot, compared with the local record of that peer. */
  readonly peerContinuity: BootContinuity;
  /** True if the peer has seen the local data directory before, which means that it has recorded the same directory tag. */
  readonly hasSeenThisDirectory: boolean;
  /** True if the peer is in the local member list. */
  readonly isPeerAMember: boolean;
  /** True if the local member has never acknowledged a client's write. */
  readonly hasNoClientWrites: boolean;
}

/** `rule` is the diagnosis. A permanent stop is stored on disk, so that the member never starts from this directory again. */
export type RejectionDecision =
  | { readonly kind: "stop"; readonly rule: "directoryWiped" | "oldCopy"; readonly isPermanent: boolean }
  | { readonly kind: "keepRunning"; readonly rule: "secondBootstrap" };

/**
 * Decides whether the local member must stop after a peer has rejected its handshake. There are three possible diagnoses:
 * - "directoryWiped": the member has started from an empty directory. It stops.
 * - "oldCopy": the member has started from an old copy of its directory. It stops.
 * - "secondBootstrap": the member's directory is fine, and the peer belongs to an accidental second cluster. The member keeps running.
 *
 * For an example of the last case, suppose that m1, m2 and m3 start while their disks are not mounted. They bootstrap a second, empty
 * cluster with the same IDs, because IDs are derived from flags. Then m1 restarts with its original disk. m2 and m3 reject m1, because
 * they have recorded the boot of its empty directory. But m1 has the real data.
 */
export function decideAfterRejection({
  peerContinuity,
  hasSeenThisDirectory,
  isPeerAMember,
  hasNoClientWrites,
}: HandshakeRejection): RejectionDecision {
  // A directory without client writes looks wiped. Even if that diagnosis is wrong, stopping the member loses no data.
  if (hasNoClientWrites) {
    // The peer's directory has changed too, so it is uncertain which side has the wrong one. The member may try to start again.
    if (peerContinuity === "contradicts") return { kind: "stop", rule: "directoryWiped", isPermanent: false };
    // Otherwise the stop is permanent, because at the next boot the peers may be down and unable to reject the member.
    return { kind: "stop", rule: "directoryWiped", isPermanent: true };
  }

  // The directory has client writes, so either it is an old copy, or the peer is in a second cluster.
  // A second cluster is ruled out if either side recognizes the other's directory.
  const isCertainlySameCluster = peerContinuity === "continues" || hasSeenThisDirectory;
  if (isCertainlySameCluster) return { kind: "stop", rule: "oldCopy", isPermanent: true };

  // The peer is on the member list, but its boot cannot be checked. An old copy is likely but not proven, so the stop is not permanent.
  const isProbablySameCluster = peerContinuity === "unknown" && isPeerAMember;
  if (isProbablySameCluster) return { kind: "stop", rule: "oldCopy", isPermanent: false };

  // The peer has a different directory than the recorded one, or is not on the member list. Both point to a second cluster.
  return { kind: "keepRunning", rule: "secondBootstrap" };
}
