// Detects a data directory that was emptied or replaced by an old copy, which would break Raft's guarantees. Each start
// of a directory gets a count and a random nonce, which the member sends in its peer handshake ("hello") and which
// peers record. A peer whose record contradicts them (the "witness") rejects the connection, and that is called a
// denial.

/** One start of a member's data directory. The nonce tells two starts with the same count apart. */
export interface RecordedStart {
  readonly count: number;
  readonly nonce: number;
}
/** A start as it is sent in a hello, with the nonces of the earlier starts, newest first. */
export interface AnnouncedStart extends RecordedStart {
  readonly earlierNonces: readonly number[];
  /** True if all starts of the directory have had the same tag. */
  readonly hasOneTag?: boolean;
}

const TAG_BITS = 16;

/** The upper half of a nonce is a tag that identifies the directory and its copies. Peers of every release thus record it with the nonce. */
export const directoryTag = (nonce: number): number => nonce >>> TAG_BITS;
export const nextNonce = (last: number | undefined, random: number): number =>
  last === undefined ? random : directoryTag(last) * 2 ** TAG_BITS + (random % 2 ** TAG_BITS);

/**
 * How a peer's start relates to the newest one that this member has seen of it. "continues": it is the same directory. "contradicts": that
 * directory was emptied or put back from a copy, or this one was. "unknown": there is no record, or it is too old to be listed.
 */
export type StartContinuity = "continues" | "contradicts" | "unknown";

export function compareWithRecordedStart(
  recorded: RecordedStart | undefined,
  { count, nonce, earlierNonces, hasOneTag }: AnnouncedStart,
): StartContinuity {
  if (recorded === undefined) return "unknown";
  // Otherwise an emptied directory that has restarted often enough would look like one whose recorded start is too old to be listed.
  if (hasOneTag === true && directoryTag(nonce) !== directoryTag(recorded.nonce)) return "contradicts";
  if (count < recorded.count) return "contradicts";
  const announcedNonce = [nonce, ...earlierNonces][count - recorded.count];
  if (announcedNonce === undefined) return "unknown";
  return announcedNonce === recorded.nonce ? "continues" : "contradicts";
}

/** A peer refuses this member's start, because it has seen another start of the same member. */
export interface Denial {
  /** How the witness's own start relates to this member's record of it. "continues" proves that both come from the same bootstrap. */
  readonly witness: StartContinuity;
  /** True if the start that the witness has seen had this directory's tag, which also proves a common bootstrap. */
  readonly hasSeenThisDirectory: boolean;
  /** The witness is a member of this member's cluster. */
  readonly isListed: boolean;
  /** True if this member has never acknowledged a client's write. */
  readonly holdsNothing: boolean;
}

export type DenialDecision =
  /** If `isFinal` is set, the verdict is stored, and later starts are refused even without a witness. */
  | { readonly kind: "stop"; readonly rule: "ranBefore" | "oldCopy"; readonly isFinal: boolean }
  | { readonly kind: "goOn"; readonly rule: "otherFounding" };

/**
 * Decides whether a member stops after a denial. IDs are derived from flags, so members that lost their disks can
 * bootstrap their cluster a second time, and the two clusters then reject each other. Only a witness from the same
 * bootstrap proves that this directory is out of date.
 */
export function decideAfterDenial({ witness, hasSeenThisDirectory, isListed, holdsNothing }: Denial): DenialDecision {
  // An empty founder must not restart while its peers are down. If the histories contradict each other, either side may be the original.
  if (holdsNothing) return { kind: "stop", rule: "ranBefore", isFinal: witness !== "contradicts" };
  if (witness === "continues" || hasSeenThisDirectory) return { kind: "stop", rule: "oldCopy", isFinal: true };
  if (witness === "unknown" && isListed) return { kind: "stop", rule: "oldCopy", isFinal: false };
  return { kind: "goOn", rule: "otherFounding" };
}
