import type { MemberId } from "../../../../lib/base/index.ts";
import type { Disk, Host } from "../../../../lib/host/index.ts";
import { type Incarnation, StoredLineage } from "../../../../lib/wire/gen/trimast-promise.ts";
import { readChecksummedFile, writeChecksummedFile } from "../start/checksummed-file.ts";

// Stores the history of --force-new-cluster. Each use keeps the cluster ID but begins a new generation ("incarnation")
// of the cluster, with a random ID. The lineage is the list of incarnations. Members compare lineages in their
// handshake, so that removed members cannot rejoin by accident.

/** The cluster's incarnations, oldest first. The list is empty if --force-new-cluster was never used. */
export type Lineage = readonly Incarnation[];

/**
 * The lineage is stored twice, in files that are separate from the member's database and its Raft log. A member that loses
 * its database or its log must still know which cluster it may fetch the data from.
 */
export const LINEAGE_FILES = ["lineage.1", "lineage.2"] as const;
/**
 * The lineage is capped because every handshake carries it. A peer whose incarnation has been dropped from it is still
 * rejected, as unrelated.
 */
const INCARNATIONS_MAX = 16;

export interface LineageCopies {
  readonly lineage: Lineage | "damaged";
  /** True if one copy is missing, damaged or outdated. */
  readonly needsRewrite: boolean;
}

export async function readLineage(disk: Disk): Promise<LineageCopies> {
  const copies = await Promise.all(LINEAGE_FILES.map((path) => readChecksummedFile(disk, path)));
  const intactCopies = copies.filter((copy) => copy !== "absent" && copy !== "damaged");
  const [first, second] = intactCopies.map((bytes) => StoredLineage.from(bytes).incarnations);
  if (first === undefined) return { lineage: copies.includes("damaged") ? "damaged" : [], needsRewrite: false };
  return { lineage: first, needsRewrite: second === undefined || compareLineages(first, second).kind !== "same" };
}

/** Writes the copies sequentially, so that the first is never the older one. */
export async function writeLineage(disk: Disk, incarnations: Lineage): Promise<void> {
  for (const path of LINEAGE_FILES) await writeChecksummedFile(disk, path, StoredLineage.bytes({ incarnations }));
}

/** Returns the lineage with a new incarnation at its end. `survivor` is the member that was started with --force-new-cluster. */
export function appendIncarnation(lineage: Lineage, survivor: MemberId, { random, clock }: Pick<Host, "random" | "clock">): Lineage {
  const id = (BigInt(random.uint32()) << 32n) | BigInt(random.uint32());
  return [...lineage, { id, survivor, beganWallMs: Math.floor(clock.wallMs()) }].slice(-INCARNATIONS_MAX);
}

type LineageComparison =
  { readonly kind: "same" } | { readonly kind: "newer"; readonly newerIncarnations: Lineage } | { readonly kind: "olderOrUnrelated" };

/** Tells how `lineage` relates to `reference`. For example, [A, B, C] is newer than [A], by the incarnations [B, C]. */
export function compareLineages(lineage: Lineage, reference: Lineage): LineageComparison {
  const referenceId = reference.at(-1)?.id;
  // This counts the incarnations up to and including the reference's latest. It is 0 if `lineage` lacks that one, or `reference` is empty.
  const sharedLength = lineage.findIndex(({ id }) => id === referenceId) + 1;
  if (reference.length > 0 && sharedLength === 0) return { kind: "olderOrUnrelated" };
  if (sharedLength === lineage.length) return { kind: "same" };
  return { kind: "newer", newerIncarnations: lineage.slice(sharedLength) };
}
