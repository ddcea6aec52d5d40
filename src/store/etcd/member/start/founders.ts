import type { Disk } from "../../../../lib/host/index.js";
import { ClusterMembers } from "../membership/membership.js";
import { readChecked, writeChecked } from "./checked-file.js";

/* The members at the cluster's birth are the state that the log's first entry applies to. They are kept beside the log, because flags change. */

const pathIn = (walDirectory: string): string => `${walDirectory}/founders`;

export async function writeFounders(disk: Disk, walDirectory: string, founders: ClusterMembers): Promise<void> {
  await writeChecked(disk, pathIn(walDirectory), founders.encode());
}

/** undefined if the file is missing or damaged: a replay from the birth then needs other proof of the founders. */
export async function readFounders(disk: Disk, walDirectory: string): Promise<ClusterMembers | undefined> {
  const encoded = await readChecked(disk, pathIn(walDirectory));
  return typeof encoded === "string" ? undefined : ClusterMembers.decode(encoded);
}
