import type { MasterStatus } from "../../cluster/control/index.ts";
import type { ClusterFile } from "../../cluster/directory/index.ts";
import { prepareCertificates } from "../../cluster/pki/index.ts";
import { type ClusterBackup, installBackupKeys } from "../../master/backups/index.ts";
import { checkRecoveryIsSafe, fetchMemberStatuses } from "../../master/machine/index.ts";
import { OperationError } from "../base/index.ts";
import { inTemporaryDirectory, type LocalMaster } from "../machine/index.ts";
import { createStatusFetcher } from "../observe/remote/index.ts";

// Before `trimast recover` rebuilds a cluster that has lost its quorum, it checks which masters (control-plane processes) have
// survived.

interface RecoveryCheckOptions {
  readonly dataDir: string;
  readonly localMaster: LocalMaster;
  /** The backup from which to take the TLS keys if the machine has none yet. */
  readonly backupWithKeys: ClusterBackup | undefined;
  /** True if the cluster is recovered from this master's data, and false if it is recovered from a backup. */
  readonly usesOwnData: boolean;
}

/**
 * A safety check of `trimast recover`. It queries all known masters, and throws if the cluster can continue without a
 * recovery, or if another master has newer data. Otherwise it resolves with their statuses.
 */
export async function checkRecoveryIsNeeded({
  dataDir,
  localMaster: { spec, master },
  backupWithKeys,
  usesOwnData,
}: RecoveryCheckOptions): Promise<readonly MasterStatus[]> {
  // `createStatusFetcher` takes the contents of cluster.json. Only `spec` matters here, so the other fields are placeholders.
  const file: ClusterFile = { formatVersion: 1, spec, origin: "", masters: [] };
  const urls = spec.masters.flatMap((m) => m.advertiseClientUrls.slice(0, 1));
  const fetchStatuses = (directory: string): Promise<readonly MasterStatus[]> => {
    // Renew the certificates first. With an expired or missing one, every master would appear to be down.
    prepareCertificates(directory, spec, [master]);
    return fetchMemberStatuses(urls, createStatusFetcher(directory, file));
  };
  const statuses = backupWithKeys === undefined ? await fetchStatuses(dataDir) : await withTemporaryKeys(backupWithKeys, fetchStatuses);
  const reasonToRefuse = checkRecoveryIsSafe({ name: master.name, usesOwnData, statuses });
  if (reasonToRefuse !== undefined) throw new OperationError("recoveryNotNeeded", reasonToRefuse.why, { fix: reasonToRefuse.fix });
  return statuses;
}

function withTemporaryKeys<T>(backup: ClusterBackup, work: (directory: string) => Promise<T>): Promise<T> {
  return inTemporaryDirectory("trimast-recover-", (directory) => {
    installBackupKeys(directory, backup);
    return work(directory);
  });
}
