import type { Disk } from "../../../../lib/host/index.js";
import { ClusterMembers } from "../membership/membership.js";
import { readChecksummedFile, writeChecksummedFile } from "./checksummed-file.js";

// Stores the cluster's initial members in a file next to the WAL. Replaying the log from its first entry needs that
// membership, and the flags cannot supply it because they may have changed.

const foundersPath = (walDirectory: string): string => `${walDirectory}/founders`;

export async function writeFounders(disk: Disk, walDirectory: string, founders: ClusterMembers): Promise<void> {
  await writeChecksummedFile(disk, foundersPath(walDirectory), founders.encode());
}

/** Returns undefined if the file is missing or damaged. A replay of the whole log then needs other evidence of the initial members. */
export async function readFounders(disk: Disk, walDirectory: string): Promise<ClusterMembers | undefined> {
  const encoded = await readChecksummedFile(disk, foundersPath(walDirectory));
  return typeof encoded === "string" ? undefined : ClusterMembers.decode(encoded);
}
