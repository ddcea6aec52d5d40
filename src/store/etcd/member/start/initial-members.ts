import type { Disk } from "../../../../lib/host/index.ts";
import { ClusterMembers } from "../membership/membership.ts";
import { readChecksummedFile, writeChecksummedFile } from "./checksummed-file.ts";

// Stores the cluster's initial members in a file next to the WAL. Replaying the log from its first entry needs that
// membership, and the flags cannot supply it because they may have changed.

/** The file is named after the founding members, which is another term for the initial members. */
const initialMembersPath = (walDirectory: string): string => `${walDirectory}/founders`;

export async function writeInitialMembers(disk: Disk, walDirectory: string, members: ClusterMembers): Promise<void> {
  await writeChecksummedFile(disk, initialMembersPath(walDirectory), members.encode());
}

/** Returns undefined if the file is missing or damaged. A replay of the whole log then needs other evidence of the initial members. */
export async function readInitialMembers(disk: Disk, walDirectory: string): Promise<ClusterMembers | undefined> {
  const encoded = await readChecksummedFile(disk, initialMembersPath(walDirectory));
  return encoded === "absent" || encoded === "damaged" ? undefined : ClusterMembers.decode(encoded);
}
