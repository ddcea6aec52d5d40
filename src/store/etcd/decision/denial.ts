/** One start of a member's data directory. The nonce tells two starts with the same count apart. */
export interface RecordedStart {
  readonly count: number;
  readonly nonce: number;
}
/** A start as a hello states it, with the nonces of the starts before it, newest first. */
export interface StatedStart extends RecordedStart {
  readonly earlierNonces: readonly number[];
  /** All starts of its directory have had the same tag. */
  readonly hasOneTag?: boolean;
}

const TAG_BITS = 16;

/** The upper half of a nonce names the directory, and its copies. So peers of every release keep that name on record with the nonce. */
export const tagOf = (nonce: number): number => nonce >>> TAG_BITS;
export const nextNonce = (last: number | undefined, random: number): number =>
  last === undefined ? random : tagOf(last) * 2 ** TAG_BITS + (random % 2 ** TAG_BITS);

/**
 * How a peer's start relates to the newest one that this member has seen of it. "continues": it is the same directory. "contradicts": that
 * directory was emptied or put back from a copy, or this one was. "unknown": there is no record, or it is too old to be listed.
 */
export type Descent = "continues" | "contradicts" | "unknown";

export function descentOf(recorded: RecordedStart | undefined, { count, nonce, earlierNonces, hasOneTag }: StatedStart): Descent {
  if (recorded === undefined) return "unknown";
  // An empty directory that has restarted often enough would otherwise pass for one whose past is too long ago.
  if (hasOneTag === true && tagOf(nonce) !== tagOf(recorded.nonce)) return "contradicts";
  if (count < recorded.count) return "contradicts";
  const stated = [nonce, ...earlierNonces][count - recorded.count];
  if (stated === undefined) return "unknown";
  return stated === recorded.nonce ? "continues" : "contradicts";
}

/** A peer refuses this member's start, because it has seen another start of the same member. */
export interface Denial {
  /** The descent of the witness itself. If it continues a start that this directory has seen, both are of one founding. */
  readonly witness: Descent;
  /** The start that the witness has seen had this directory's tag, which proves the same. */
  readonly hasSeenThisDirectory: boolean;
  /** The witness is a member of this member's cluster. */
  readonly isListed: boolean;
  /** This member has acknowledged no client's write. */
  readonly holdsNothing: boolean;
}

export type DenialVerdict =
  /** `isFinal`: the verdict is stored, and refuses later starts without a witness. */
  | { readonly kind: "stop"; readonly rule: "ranBefore" | "oldCopy"; readonly isFinal: boolean }
  | { readonly kind: "goOn"; readonly rule: "otherFounding" };

/**
 * Ids follow from flags, so members that lost their disks can found their cluster a second time, and then each founding refuses the other.
 * Only a witness of the same founding proves that this directory is out of date.
 */
export function judgeDenial({ witness, hasSeenThisDirectory, isListed, holdsNothing }: Denial): DenialVerdict {
  // An empty founder must not come back while its peers are away. If both sides have a past, either may be the one that was there first.
  if (holdsNothing) return { kind: "stop", rule: "ranBefore", isFinal: witness !== "contradicts" };
  if (witness === "continues" || hasSeenThisDirectory) return { kind: "stop", rule: "oldCopy", isFinal: true };
  if (witness === "unknown" && isListed) return { kind: "stop", rule: "oldCopy", isFinal: false };
  return { kind: "goOn", rule: "otherFounding" };
}
