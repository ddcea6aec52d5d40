import type { Disk } from "../../../../lib/host/index.js";
import { ClusterMembers } from "../membership/membership.js";
import { readChecked, writeChecked } from "./checked-file.js";

/** The log's first entry applies to the cluster's initial members. They are stored next to the log, because the flags may change. */

const pathIn = (walDirectory: string): string => `${walDirectory}/founders`;

export async function writeFounders(disk: Disk, walDirectory: string, founders: ClusterMembers): Promise<void> {
  await writeChecked(disk, pathIn(walDirectory), founders.encode());
}

/** Returns undefined if the file is missing or damaged. A replay of the whole log then needs other evidence of the initial members. */
export async function readFounders(disk: Disk, walDirectory: string): Promise<ClusterMembers | undefined> {
  const encoded = await readChecked(disk, pathIn(walDirectory));
  return typeof encoded === "string" ? undefined : ClusterMembers.decode(encoded);
}
