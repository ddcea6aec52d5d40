import type { MemberId } from "../../../../lib/base/index.js";
import type { Disk, Host } from "../../../../lib/host/index.js";
import { type Incarnation, StoredLineage } from "../../../../lib/wire/gen/trimast-promise.js";
import { readChecked, writeChecked } from "../start/checked-file.js";

/** A cluster's incarnation with its ancestors, oldest first. Empty for the first one. */
export type Lineage = readonly Incarnation[];

/** Two copies, outside the state and the log: a member that loses either must still know which cluster to get it back from. */
export const LINEAGE_FILES = ["lineage.1", "lineage.2"] as const;
/** Every hello carries them. An ancestor that is no longer listed counts as unrelated, and is refused all the same. */
const INCARNATIONS_MAX = 16;

export interface LineageCopies {
  readonly lineage: Lineage | "damaged";
  /** One copy is missing, damaged or behind. */
  readonly needsRewrite: boolean;
}

export async function readLineage(disk: Disk): Promise<LineageCopies> {
  const copies = await Promise.all(LINEAGE_FILES.map((path) => readChecked(disk, path)));
  const [first, second] = copies.flatMap((copy) => (typeof copy === "string" ? [] : [StoredLineage.from(copy).incarnations]));
  if (first === undefined) return { lineage: copies.includes("damaged") ? "damaged" : [], needsRewrite: false };
  return { lineage: first, needsRewrite: second === undefined || incarnationsSince(first, second)?.length !== 0 };
}

/** One after the other, so the first copy is never the older one. */
export async function writeLineage(disk: Disk, incarnations: Lineage): Promise<void> {
  for (const path of LINEAGE_FILES) await writeChecked(disk, path, StoredLineage.bytes({ incarnations }));
}

export function descendantOf(lineage: Lineage, survivor: MemberId, { random, clock }: Pick<Host, "random" | "clock">): Lineage {
  const id = (BigInt(random.uint32()) << 32n) | BigInt(random.uint32());
  return [...lineage, { id, survivor, beganWallMs: Math.floor(clock.wallMs()) }].slice(-INCARNATIONS_MAX);
}

/** Those of `lineage` that came after `ancestor`: none if the two are the same, undefined if it is no ancestor. */
export function incarnationsSince(lineage: Lineage, ancestor: Lineage): Lineage | undefined {
  const newest = ancestor.at(-1);
  const at = lineage.findIndex(({ id }) => id === newest?.id);
  return newest !== undefined && at < 0 ? undefined : lineage.slice(at + 1);
}
