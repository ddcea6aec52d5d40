// Detects a data directory that was wiped or replaced by an old copy, which would break Raft's guarantees. Each time a member boots,
// it increments a counter and picks a random nonce. It sends both in the peer handshake, and peers record them. A peer rejects
// the handshake if they contradict its record.
//
// The upper 16 bits of a nonce are the directory tag. The tag is chosen at the first boot and then stays the same, so it identifies a
// data directory and its copies. A wiped directory gets a new tag.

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
  // Look up the nonce that the peer claims to have used for the recorded boot.
  const announcedNonce = [nonce, ...earlierNonces][count - recorded.count];
  if (announcedNonce === undefined) return "unknown";
  return announcedNonce === recorded.nonce ? "continues" : "contradicts";
}

/** The facts that this member knows after a peer has rejected its handshake. */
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

/** The outcome of `decideAfterRejection`. `rule` names the case that applied. The cases are documented in RULES.md in this folder. */
export type RejectionDecision =
  /**
   * The member must stop.
   *
   * - "ranBefore": the directory was wiped. It has no client writes, but a peer knows that the member ran before.
   * - "oldCopy": the directory was replaced by an old copy.
   *
   * If `isFinal` is true, the decision is stored on disk, and the member never starts from this directory again. Otherwise the member
   * can be restarted, and it stops again only if a peer rejects it again.
   */
  | { readonly kind: "stop"; readonly rule: "ranBefore" | "oldCopy"; readonly isFinal: boolean }
  /** The member goes on running, because the peer belongs to another cluster, which was founded (bootstrapped) separately. */
  | { readonly kind: "goOn"; readonly rule: "otherFounding" };

/**
 * Decides whether a member must stop after a peer has rejected its handshake. A rejection alone does not prove that this member's
 * directory is out of date. Cluster and member IDs are derived from flags, so members that have lost their disks can bootstrap a
 * second cluster with the same IDs, and the two clusters then reject each other. A member that has data must not be stopped by such a
 * cluster.
 */
export function decideAfterRejection({
  peerContinuity,
  hasSeenThisDirectory,
  isPeerAMember,
  hasNoClientWrites,
}: HandshakeRejection): RejectionDecision {
  // A member without client writes has nothing to lose by stopping, so its directory is treated as wiped. The decision is stored,
  // because the member could otherwise be restarted while its peers are down, when nobody is there to reject it. It is not stored if
  // the peer's boot also contradicts this member's record, because it is then unknown which of the two has its original directory.
  if (hasNoClientWrites) return { kind: "stop", rule: "ranBefore", isFinal: peerContinuity !== "contradicts" };
  // Either fact proves that the peer belongs to the same cluster, so its record is right and this directory is out of date.
  if (peerContinuity === "continues" || hasSeenThisDirectory) return { kind: "stop", rule: "oldCopy", isFinal: true };
  // The peer probably belongs to the same cluster, but there is no proof. Stop to be safe, but allow a later restart.
  if (peerContinuity === "unknown" && isPeerAMember) return { kind: "stop", rule: "oldCopy", isFinal: false };
  return { kind: "goOn", rule: "otherFounding" };
}
