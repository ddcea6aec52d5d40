import { existsSync } from "node:fs";
import { RESTORE_REVISION_BUMP } from "../../cluster/limits/index.ts";
import { describeMemoryCluster } from "../../master/memory/index.ts";
import type { ClusterSnapshot } from "./snapshot.ts";
import type { ClusterOptions } from "./types.ts";

/**
 * Returns the state from which a cluster starts: that of its `original` if it is a clone, or that of the backup in the option `from`. Call
 * this outside of virtual time, because it reads files.
 */
export async function resolveSourceSnapshot(
  { from: file, masters = 1, kubernetes }: ClusterOptions,
  original: ClusterSnapshot | undefined,
): Promise<ClusterSnapshot | undefined> {
  if (file === undefined) return original;
  if (original !== undefined) throw new TypeError("clone() has no option from, because a clone starts from the data of its original");
  // Most tests never read a backup, so this code is loaded on demand.
  const [{ readClusterBackup }, { checkBackupCanBeServed, restoreIntoMemory }] = await Promise.all([
    import("../../master/backups/index.ts"),
    import("../../operations/member-data/index.ts"),
  ]);
  const encryptionConfig = readClusterBackup(file)?.spec.encryptionConfig;
  const release = await checkBackupCanBeServed(file, { encryptionConfig, kubernetes });
  // The amount does not depend on the clock, so that a seed gives the same trace.
  const chooseBump = (hasKubernetes: boolean): number => (hasKubernetes ? RESTORE_REVISION_BUMP : 0);
  // The check has shown that no object needs an encryption configuration that is missing.
  const readableConfig = encryptionConfig !== undefined && existsSync(encryptionConfig) ? encryptionConfig : undefined;
  const store = await restoreIntoMemory(
    { file, chooseBump, omitsMasters: true, encryptionConfig: readableConfig },
    describeMemoryCluster(masters),
  );
  return { store, masters, isPerMaster: false, release, isFromBackup: true };
}
