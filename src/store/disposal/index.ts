import { check } from "../../lib/base/index.ts";
import type { Disk, DiskFile } from "../../lib/host/index.ts";

/** Files that hold no data of the store: unfinished files, markers, temporary copies, and files that are rewritten at the next start. */
const SCRATCH = /(^|\/)(blank-\d+\.tmp|rewrite\.tmp|RUNNING|rebuilding|disk-full|forced|removed|trimast-copy-\w{6})$/;
/** Damaged data is kept under this suffix until its replacement is verified. */
const SET_ASIDE = /\.damaged-\d+$/;

/** Removes a file that never held the only copy of any data. The file name must match SCRATCH. */
export async function removeDisposableFile(disk: Disk, path: string): Promise<void> {
  check(SCRATCH.test(path), `${path} is not a scratch file`);
  await disk.remove(path);
}

export interface LogSegment {
  readonly path: string;
  readonly sequence: number;
  /** The highest entry index in the segment, or 0 if it has no entries or is not part of the log. */
  readonly maxIndex: number;
}

/** Why segments are no longer part of the log. */
export type SegmentProof =
  /** The log durably starts after this index, which a durable checkpoint covers. */
  | { readonly kind: "checkpointed"; readonly startIndex: number }
  /** The complete log was read or written starting from this durable segment. */
  | { readonly kind: "superseded"; readonly firstSequence: number };

/** Removes a segment of the log, or renames it to `reuseAs`, after which its contents are overwritten. */
export async function retireSegment(disk: Disk, segment: LogSegment, proof: SegmentProof, reuseAs?: string): Promise<void> {
  const isCovered = proof.kind === "checkpointed" ? segment.maxIndex <= proof.startIndex : segment.sequence < proof.firstSequence;
  check(isCovered, `${segment.path} is still part of the log`);
  if (reuseAs === undefined) await disk.remove(segment.path);
  else await disk.rename(segment.path, reuseAs);
}

/** Overwrites the remains of an incomplete last batch. `wholeUpTo` is the offset at which the last complete batch ends. */
export async function eraseTornTail(
  file: DiskFile,
  torn: { readonly from: number; readonly to: number },
  proof: { readonly wholeUpTo: number },
): Promise<void> {
  check(torn.from >= proof.wholeUpTo, "a complete batch is never erased");
  await file.write(torn.from, Buffer.alloc(torn.to - torn.from));
}

/**
 * Removes a database of the backend. `current`: the generation that the durable, checksummed file CURRENT names. Any other one was either
 * replaced by it or never committed.
 */
export async function removeGeneration(
  disk: Disk,
  generation: { readonly path: string; readonly number: number },
  proof: { readonly current: number },
): Promise<void> {
  check(generation.number !== proof.current, `${generation.path} is the current database`);
  await disk.remove(generation.path);
}

/** Renames damaged data within its directory, durably, and returns the new path. Nothing is overwritten. */
export async function setAside(disk: Disk, path: string): Promise<string> {
  const directory = path.includes("/") ? path.slice(0, path.lastIndexOf("/")) : ".";
  const name = path.slice(path.lastIndexOf("/") + 1);
  const taken = await disk.list(directory);
  let number = 1;
  while (taken.includes(`${name}.damaged-${number}`)) number++;
  await disk.rename(path, `${path}.damaged-${number}`);
  await disk.syncDirectory(directory);
  return `${path}.damaged-${number}`;
}

/** Returns the paths that `setAside` created in a directory. */
export async function listQuarantined(disk: Disk, directory: string): Promise<readonly string[]> {
  const names = (await disk.list(directory)).filter((name) => SET_ASIDE.test(name));
  return names.map((name) => (directory === "." ? name : `${directory}/${name}`));
}

/** Evidence that all writes in a member's damaged states are readable elsewhere. */
export interface SourceProof {
  /** Every entry up to this index is available, from a complete snapshot or from a log that goes back to the cluster's bootstrap. */
  readonly readableUpTo: number;
  /** The log has every applied entry after this one. */
  readonly logStartsAfter: number;
}

/**
 * Removes the damaged states that failed repairs have left in a directory, and returns their paths. A damaged state is kept until a repair
 * is verified, so each failed repair adds another.
 */
export async function removeFailedRepairs(disk: Disk, directory: string, proof: SourceProof): Promise<readonly string[]> {
  check(proof.readableUpTo >= proof.logStartsAfter, "a damaged state stays while it may hold the only copy of a write");
  const numberOf = (path: string): number => Number(path.slice(path.lastIndexOf("-") + 1));
  const [, ...later] = (await listQuarantined(disk, directory)).toSorted((a, b) => numberOf(a) - numberOf(b));
  for (const path of later) await disk.remove(path);
  return later;
}

/** Evidence that a member is fully repaired. */
export interface RepairProof {
  /** Its stored state was read back from the disk and passed every check. */
  readonly isStateVerified: boolean;
  /** Its durable log holds everything that it may have acknowledged before the damage. */
  readonly isLogComplete: boolean;
}

/** Removes damaged data that a repair has replaced. Returns the paths. */
export async function removeQuarantined(disk: Disk, directory: string, proof: RepairProof): Promise<readonly string[]> {
  check(proof.isStateVerified, "damaged data stays until the new state is verified");
  check(proof.isLogComplete, "damaged data stays until the log is complete");
  const paths = await listQuarantined(disk, directory);
  for (const path of paths) await disk.remove(path);
  return paths;
}
