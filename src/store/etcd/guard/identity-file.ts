import { clusterId, hexId, memberId, utf8, utf8Text } from "../../../lib/base/index.js";
import type { Disk } from "../../../lib/host/index.js";
import { IDENTITY_FILE, type StoredIds } from "../decision/index.js";

// Reads and writes identity.json, which holds the member ID and cluster ID of a member that joined later or was
// restored. Those IDs cannot be derived from the member's command-line flags. The file has two optional fields:
//
// - `founders` is set by a restore. It is the cluster ID derived from the founding members in --initial-cluster, and is
//   used to detect that this flag has changed since the restore.
// - `wantsVote` makes a learner promote itself to a voter once it has caught up.

export async function readIdentityFile(disk: Disk): Promise<StoredIds | "absent" | "damaged"> {
  const bytes = await disk.readFile(IDENTITY_FILE);
  if (bytes === undefined) return "absent";
  try {
    const value = JSON.parse(utf8Text(bytes)) as { id: string; clusterId: string; founders?: string; wantsVote?: boolean };
    const foundersField = value.founders === undefined ? {} : { founders: clusterId(BigInt(`0x${value.founders}`)) };
    const wantsVoteField = value.wantsVote ? { wantsVote: true } : {};
    return {
      id: memberId(BigInt(`0x${value.id}`)),
      clusterId: clusterId(BigInt(`0x${value.clusterId}`)),
      ...foundersField,
      ...wantsVoteField,
    };
  } catch {
    return "damaged";
  }
}

export function writeIdentity(disk: Disk, { id, clusterId: cluster, founders, wantsVote }: StoredIds): Promise<void> {
  const value = { id: hexId(id), clusterId: hexId(cluster), founders: founders === undefined ? undefined : hexId(founders), wantsVote };
  return disk.replaceFile(IDENTITY_FILE, utf8(JSON.stringify(value)));
}
