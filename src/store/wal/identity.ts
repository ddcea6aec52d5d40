import type { Disk } from "../../lib/host/index.ts";
import { decodeSegmentHeader, segmentSequence } from "./format.ts";
import { SECTOR_BYTES } from "./limits.ts";
import { WalCorrupt, type WalIdentity, WalTooNew } from "./types.ts";

/**
 * Returns the cluster and member that the log belongs to, from the newest segment whose header can be read, or undefined if there is no
 * log. Opens nothing for writing. Throws WalCorrupt if every header is damaged, because a log does exist then.
 */
export async function readIdentity(disk: Disk, directory: string): Promise<WalIdentity | undefined> {
  const segmentNames = (await disk.list(directory)).filter((name) => segmentSequence(name) !== undefined);
  let failure: WalCorrupt | undefined;
  for (const name of segmentNames.toReversed()) {
    const path = `${directory}/${name}`;
    const file = await disk.open(path, "read");
    const outcome = decodeSegmentHeader(await file.read(0, SECTOR_BYTES).finally(() => file.close()));
    if (outcome.kind === "ok") return outcome.header.identity;
    if (outcome.kind === "tooNew") throw new WalTooNew(`${path} has log format ${outcome.version}: use the version that wrote it`);
    const damageDescription = outcome.what;
    failure ??= new WalCorrupt(path, 0, damageDescription);
  }
  if (failure !== undefined) throw failure;
  return undefined;
}

/** Whether the directory contains any WAL segment file. */
export const hasSegments = async (disk: Disk, directory: string): Promise<boolean> =>
  (await disk.list(directory)).some((name) => segmentSequence(name) !== undefined);
