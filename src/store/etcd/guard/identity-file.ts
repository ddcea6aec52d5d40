import { clusterId, hexId, memberId, utf8, utf8Text } from "../../../lib/base/index.ts";
import type { Disk } from "../../../lib/host/index.ts";
import { IDENTITY_FILE, type StoredIds } from "../decision/index.ts";

// Reads and writes identity.json, which holds the member ID and cluster ID of a member that joined later or was
// restored. Those IDs cannot be derived from the member's command-line flags.

/** IDs are hexadecimal. */
interface IdentityJson {
  readonly id: string;
  readonly clusterId: string;
  /** A restore stores the cluster ID that it derived from --initial-cluster here, so that a later change of that flag is detected. */
  readonly founders?: string | undefined;
  /** If true, a learner promotes itself to a voter once it has caught up. */
  readonly wantsVote?: boolean | undefined;
}

export async function readIdentityFile(disk: Disk): Promise<StoredIds | "absent" | "damaged"> {
  const bytes = await disk.readFile(IDENTITY_FILE);
  if (bytes === undefined) return "absent";
  try {
    const json = JSON.parse(utf8Text(bytes)) as IdentityJson;
    return {
      id: memberId(BigInt(`0x${json.id}`)),
      clusterId: clusterId(BigInt(`0x${json.clusterId}`)),
      ...(json.founders === undefined ? {} : { restoreFlagsClusterId: clusterId(BigInt(`0x${json.founders}`)) }),
      ...(json.wantsVote ? { wantsVote: true } : {}),
    };
  } catch {
    return "damaged";
  }
}

export function writeIdentity(disk: Disk, ids: StoredIds): Promise<void> {
  const json: IdentityJson = {
    id: hexId(ids.id),
    clusterId: hexId(ids.clusterId),
    founders: ids.restoreFlagsClusterId === undefined ? undefined : hexId(ids.restoreFlagsClusterId),
    wantsVote: ids.wantsVote,
  };
  return disk.replaceFile(IDENTITY_FILE, utf8(JSON.stringify(json)));
}
