import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  type ClusterFile,
  detectClusterKind,
  isMachineDirectory,
  isRemoteMaster,
  listLiveMasters,
  readClusterFile,
  readMarker,
} from "../../cluster/directory/index.js";
import { withFreePorts } from "../../cluster/processes/index.js";
import { advise, buildProvenance, type ClusterSpec, type Provenance, shellQuote } from "../../cluster/settings/index.js";
import { omitUndefined } from "../../lib/base/index.js";
import {
  type ClusterBackup,
  ClusterBackupUnreadable,
  clusterBackupFrom,
  clusterBackupPath,
  hasOtherKeys,
  readClusterBackup,
} from "../../master/backups/index.js";
import { OperationError } from "../base/index.js";
import { requireMasterName } from "../observe/index.js";
import { checkNewSettings, throwIfUnrelatedFiles } from "../start/index.js";
import { planRestore, type RequestedCluster } from "./plan.js";

// This is the read-only first step of `trimast snapshot restore` and of an import from etcd. It finds the cluster's
// keys and settings, and checks the target directory.

/** The target directory and the requested shape of the restored cluster. */
export interface RestoreDestination {
  readonly dataDir: string;
  /**
   * A `.cluster` file or data directory from which to take the keys and settings, instead of the `.cluster` file next
   * to the snapshot.
   */
  readonly from?: string | undefined;
  readonly cluster?: RequestedCluster | undefined;
  /** Restores only this member. The others are on other machines. */
  readonly member?: string | undefined;
  /** True if free ports are to be chosen automatically. */
  readonly wantsAuto: boolean;
  /** The command line of this restore. If the restore is interrupted, the next startup suggests rerunning it. */
  readonly command: string;
}

/** The file or directory with the cluster's keys and settings, which a snapshot does not contain. */
export interface KeysSource {
  readonly path: string;
  readonly backup: ClusterBackup;
}

export interface PreparedRestore {
  readonly spec: ClusterSpec;
  /** Where the settings came from, as text for messages. */
  readonly origin: string;
  /** Records which settings came from a configuration file, and which from flags or defaults. */
  readonly provenance: Provenance;
  readonly warnings: readonly string[];
  /** The names of the members to restore into this directory. */
  readonly memberNames: readonly string[];
  readonly source: KeysSource | undefined;
  /** The existing cluster in the directory, if the restore is in place. */
  readonly existingCluster: ClusterFile | undefined;
}

/** Reads the backup's and the directory's settings, and runs all checks without writing anything. */
export async function prepareRestore(file: string, destination: RestoreDestination): Promise<PreparedRestore> {
  const { dataDir, cluster, member, wantsAuto: autoPorts } = destination;
  // A directory that `trimast init` or `join` has set up has its own recovery procedure, which `advise` describes.
  if (isMachineDirectory(dataDir))
    throw new OperationError("wrongMachineState", `${dataDir} belongs to the service of trimast init or join`, {
      fix: `${advise("allDataLost", detectClusterKind(dataDir))}; for a second cluster, name another --data-dir`,
    });
  const source = readKeysSource(file, destination);
  const existingCluster = readClusterFile(dataDir);
  if (existingCluster && listLiveMasters(existingCluster).length > 0)
    throw new OperationError("clusterRunning", `masters run in ${dataDir}`);
  const backup = source && { ...source.backup, origin: source.path };
  const isOneMember = member !== undefined;
  const caFile = ["ca.crt", "etcd-ca.crt"].find((name) => backup?.keys[name] !== undefined);
  const mayBeOtherCluster = caFile !== undefined && !existsSync(join(dataDir, "pki", caFile));
  const plan = planRestore({ directory: existingCluster, mayBeOtherCluster, backup, cluster, isOneMember, wantsAuto: autoPorts });
  const spec = autoPorts && !isOneMember ? await withFreePorts(plan.spec) : plan.spec;
  const memberNames = isOneMember ? [requireMasterName(spec, member)] : spec.masters.map(({ name }) => name);
  const provenance = buildProvenance(spec, { ...plan, ...(autoPorts && { ports: "auto" }) });
  const prepared = { spec, origin: plan.origin, provenance, warnings: plan.warnings, memberNames, source, existingCluster };
  validateTargetDirectory(dataDir, prepared);
  // A single member's settings are not recorded, and its certificates are copied after the restore.
  if (isOneMember) return prepared;
  const localSpec = { ...spec, masters: spec.masters.filter((m) => !isRemoteMaster(dataDir, m)) };
  await checkNewSettings(localSpec, (existingCluster ?? backup)?.spec);
  return { ...prepared, warnings: [...plan.warnings, ...(await checkInheritedFiles(localSpec, existingCluster?.spec))] };
}

/**
 * Checks the files that the backup's settings refer to. A missing one is only a warning, because it can be copied here
 * after the restore.
 */
function checkInheritedFiles(spec: ClusterSpec, previous: ClusterSpec | undefined): Promise<readonly string[]> {
  const fix = "copy the file here before the start, or start with a --config that lists its key in spec.unset";
  return checkNewSettings(spec, previous).then(
    () => [],
    (error: Error) => [`the cluster keeps the backup's settings, and cannot start yet: ${error.message}   fix: ${fix}`],
  );
}

function readKeysSource(file: string, { from, dataDir }: RestoreDestination): KeysSource | undefined {
  try {
    if (from !== undefined) return { path: from, backup: clusterBackupFrom(from) };
    const companion = readClusterBackup(file);
    if (companion !== undefined) return { path: clusterBackupPath(file), backup: companion };
    // The target directory may still have the cluster's keys, if only the members' data was removed.
    if (readClusterFile(dataDir) !== undefined) return { path: dataDir, backup: clusterBackupFrom(dataDir) };
    return undefined;
  } catch (error) {
    if (!(error instanceof ClusterBackupUnreadable)) throw error;
    throw new OperationError("clusterBackupUnreadable", error.message, { cause: error });
  }
}

function validateTargetDirectory(dataDir: string, { spec, memberNames, source }: PreparedRestore): void {
  const marker = readMarker(dataDir);
  const hasReadableMarker = typeof marker === "object";
  if (!hasReadableMarker) throwIfUnrelatedFiles(dataDir, spec);
  else {
    // An interrupted restore left a marker file. If it covered a master that this restore does not, finishing would
    // remove the marker and let that master start without data.
    const unfinished = spec.masters.find(({ name }) => marker.members.includes(name) && !memberNames.includes(name));
    if (unfinished !== undefined)
      throw new OperationError(
        "unfinishedRestore",
        `the restore of ${unfinished.name} into ${dataDir} did not finish`,
        omitUndefined({ fix: marker.command }),
      );
  }
  if (source && hasOtherKeys(dataDir, source.backup))
    throw new OperationError("directoryNotEmpty", `${join(dataDir, "pki")} holds other keys than ${source.path}`, {
      fix: `choose another --data-dir, or move ${shellQuote(join(dataDir, "pki"))} away; --from ${shellQuote(dataDir)} keeps what is there`,
    });
}
