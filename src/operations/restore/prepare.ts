import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  type ClusterFile,
  detectClusterKind,
  type FormerData,
  isMachineDirectory,
  isRemoteMaster,
  listLiveMasters,
  pkiDirectory,
  readClusterFile,
  readRestoreMarker,
} from "../../cluster/directory/index.ts";
import { throwIfInOtherContainer } from "../../cluster/lock/index.ts";
import { withFreePorts } from "../../cluster/processes/index.ts";
import { advise, buildProvenance, type ClusterSpec, type Provenance, shellQuote } from "../../cluster/settings/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import {
  type ClusterBackup,
  ClusterBackupUnreadable,
  clusterBackupFrom,
  clusterBackupPath,
  hasOtherKeys,
  readClusterBackup,
} from "../../master/backups/index.ts";
import { OperationError } from "../base/index.ts";
import { requireMasterName } from "../observe/index.ts";
import { throwIfUnrelatedFiles, validateNewlyReferencedFiles } from "../start/index.ts";
import { planRestore, type RequestedCluster } from "./plan.ts";

// This is the read-only first step of `trimast snapshot restore` and of an import from etcd. A snapshot contains only the
// store's data, so this step finds the cluster's settings and its keys (CA certificates and private keys), and checks the
// target directory. Trimast saves the settings and keys in a `.cluster` file next to each snapshot.

/** The target directory and the requested shape of the restored cluster. */
export interface RestoreDestination {
  readonly dataDir: string;
  /**
   * A `.cluster` file or data directory from which to take the keys and settings, instead of the `.cluster` file next
   * to the snapshot.
   */
  readonly from?: string | undefined;
  /** The configuration that the user has requested for the restored cluster, if any. */
  readonly requestedCluster?: RequestedCluster | undefined;
  /** Restores only this member. The others are on other machines. */
  readonly member?: string | undefined;
  /** True for `--ports auto`, which gives the restored cluster free ports. */
  readonly wantsAutoPorts: boolean;
  /** The command line of this restore. If the restore is interrupted, the next startup suggests rerunning it. */
  readonly command: string;
}

/** The file or directory with the cluster's CAs, private keys and settings, which a snapshot does not contain. */
export interface KeysSource {
  readonly path: string;
  readonly backup: ClusterBackup;
}

export interface PreparedRestore {
  /** Only "restore" continues the saved cluster with its keys. A "copy" is a new cluster, and "inPlace" keeps the directory's. */
  readonly mode: "restore" | "copy" | "inPlace";
  readonly spec: ClusterSpec;
  /** The path of the file that the settings were read from, for use in messages. */
  readonly origin: string;
  /** Records for each setting whether it came from a configuration file, or from a flag or default. */
  readonly provenance: Provenance;
  readonly warnings: readonly string[];
  /** The names of the members to restore into this directory. */
  readonly memberNames: readonly string[];
  /** Undefined if no keys and settings were found for the snapshot. */
  readonly keysSource: KeysSource | undefined;
  /** The existing cluster in the directory, if the restore is in place. */
  readonly existingCluster: ClusterFile | undefined;
  /** This is set if the members have data, which is then moved aside. */
  readonly former?: FormerData;
  /** By default, the restored store begins above this revision, whatever its data is. */
  readonly revisionMin?: number;
}

/** Reads the settings that were saved with the snapshot and those in the target directory, and runs all checks. It writes nothing. */
export async function prepareRestore(snapshotPath: string, destination: RestoreDestination): Promise<PreparedRestore> {
  const { dataDir, requestedCluster, member, wantsAutoPorts } = destination;
  if (isMachineDirectory(dataDir))
    throw new OperationError("wrongMachineState", `${dataDir} belongs to the service that trimast init or trimast join installed`, {
      fix: `${advise("allDataLost", detectClusterKind(dataDir))}; to restore into a second cluster, specify another --data-dir`,
    });
  const keysSource = readKeysSource(snapshotPath, destination);
  const existingCluster = readClusterFile(dataDir);
  if (existingCluster && listLiveMasters(existingCluster).length > 0)
    throw new OperationError("clusterRunning", `the cluster in ${dataDir} is still running`, {
      fix: "choose another --data-dir, or add --in-place to replace that cluster's data",
    });
  await throwIfInOtherContainer(dataDir, existingCluster);

  // Merge the settings of the directory's existing cluster, of the backup and of the user's request.
  const isOneMember = member !== undefined;
  const plan = planRestore({
    existing: existingCluster,
    backup: keysSource && { ...keysSource.backup, origin: keysSource.path },
    requested: requestedCluster,
    mayBeOtherCluster: lacksCaToCompare(dataDir, keysSource?.backup),
    isOneMember,
    wantsAutoPorts,
  });
  const spec = wantsAutoPorts && !isOneMember ? await withFreePorts(plan.spec) : plan.spec;
  const memberNames = isOneMember ? [requireMasterName(spec, member)] : spec.masters.map(({ name }) => name);
  const provenance = buildProvenance(spec, { ...plan, ...(wantsAutoPorts && { ports: "auto" }) });
  const prepared: PreparedRestore = {
    mode: "restore",
    spec,
    origin: plan.origin,
    provenance,
    warnings: plan.warnings,
    memberNames,
    keysSource,
    existingCluster,
  };

  validateTargetDirectory(dataDir, prepared);
  // Skip the file checks for a single member: the restore does not save its settings, and the user copies its certificates later.
  if (isOneMember) return prepared;
  const fileWarnings = await checkReferencedFiles(dataDir, prepared);
  return { ...prepared, warnings: [...plan.warnings, ...fileWarnings] };
}

/** Returns true if the backup has a CA but the directory has none. Nothing then shows whether both belong to the same cluster. */
function lacksCaToCompare(dataDir: string, backup: ClusterBackup | undefined): boolean {
  const caFile = ["ca.crt", "etcd-ca.crt"].find((name) => backup?.keys[name] !== undefined);
  return caFile !== undefined && !existsSync(join(pkiDirectory(dataDir), caFile));
}

/**
 * Checks the files that the restored settings refer to, such as an encryption configuration, and returns warnings. It makes two checks,
 * each of which runs only if the settings refer to a file that the earlier settings did not.
 */
async function checkReferencedFiles(dataDir: string, { spec, existingCluster, keysSource }: PreparedRestore): Promise<readonly string[]> {
  const localSpec = { ...spec, masters: spec.masters.filter((m) => !isRemoteMaster(dataDir, m)) };

  // 1. A file is new to the cluster. Unusable files are then an error, because saving the settings would block every later startup.
  const previousSpec = (existingCluster ?? keysSource?.backup)?.spec;
  await validateNewlyReferencedFiles(localSpec, previousSpec);

  // 2. A file is only new to this directory, as when a backup is restored on another machine. Unusable files are then a warning, because
  //    the user can copy them here before starting the cluster.
  const specAlreadyOnThisMachine = existingCluster?.spec;
  const fix =
    "copy the file to this machine before starting the cluster, or start it with a --config file that lists the setting in spec.unset";
  return validateNewlyReferencedFiles(localSpec, specAlreadyOnThisMachine).then(
    () => [],
    (error: Error) => [`the cluster keeps the backup's settings, and cannot start yet: ${error.message}   fix: ${fix}`],
  );
}

export function readKeysSource(
  snapshotPath: string,
  { from, dataDir }: Pick<RestoreDestination, "from" | "dataDir">,
): KeysSource | undefined {
  try {
    if (from !== undefined) return { path: from, backup: clusterBackupFrom(from) };
    const savedWithSnapshot = readClusterBackup(snapshotPath);
    if (savedWithSnapshot !== undefined) return { path: clusterBackupPath(snapshotPath), backup: savedWithSnapshot };
    // The target directory may still have the cluster's keys, if only the members' data was removed.
    if (readClusterFile(dataDir) !== undefined) return { path: dataDir, backup: clusterBackupFrom(dataDir) };
    return undefined;
  } catch (error) {
    if (!(error instanceof ClusterBackupUnreadable)) throw error;
    throw new OperationError("clusterBackupUnreadable", error.message, { cause: error });
  }
}

function validateTargetDirectory(dataDir: string, { spec, memberNames, keysSource }: PreparedRestore): void {
  // A restore keeps a marker file in the directory until it has finished. The marker lists the members being restored.
  const marker = readRestoreMarker(dataDir);
  const hasReadableMarker = marker !== "absent" && marker !== "unreadable";
  if (!hasReadableMarker) throwIfUnrelatedFiles(dataDir, spec);
  else {
    // An earlier restore was interrupted. If it included a member that this restore does not, finishing this one would
    // remove the marker and let that member start without data.
    const unfinished = spec.masters.find(({ name }) => marker.members.includes(name) && !memberNames.includes(name));
    if (unfinished !== undefined)
      throw new OperationError(
        "unfinishedRestore",
        `the restore of ${unfinished.name} into ${dataDir} did not finish`,
        omitUndefined({ fix: marker.command }),
      );
  }
  if (keysSource && hasOtherKeys(dataDir, keysSource.backup))
    throw new OperationError("directoryNotEmpty", `${pkiDirectory(dataDir)} holds other keys than ${keysSource.path}`, {
      fix:
        `choose another --data-dir, or move ${shellQuote(pkiDirectory(dataDir))} away; ` +
        `to keep the existing keys, add --from ${shellQuote(dataDir)}; to replace the data of a cluster there, add --in-place`,
    });
}
