import { FrontRefused, MACHINE_FORMAT, type MachineFile, readMachineFile } from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { type ClusterSpec, checkWeakenedSettings, SettingsRefused, shellQuote } from "../../cluster/settings/index.ts";
import { type ClusterBackup, readClusterBackup } from "../../master/backups/index.ts";
import { deriveMasterSettings, readIntendedRemovals, settingsPath, toListedMasters } from "../../master/machine/index.ts";
import { OperationError, type Report, type Warning } from "../base/index.ts";
import {
  chooseMachineSetup,
  type LocalMaster,
  type MachineSetupOptions,
  readLocalMaster,
  runPreflightChecks,
  throwIfSettingsUnusable,
  throwIfSetupDiffers,
  throwIfUninstalling,
  type UnitCommand,
  validateMachineSettingsFile,
  virtualIpSettings,
  withCurrentAddress,
} from "../machine/index.ts";
import { readBackupInfo } from "../member-data/index.ts";
import { throwIfServiceInOtherContainer, unitOwnership } from "../service/index.ts";

// After a cluster has permanently lost its quorum, `trimast recover` makes this machine the only master of a new cluster, using the
// machine's own data or a backup. This module is the read-only first step, which gathers and validates the inputs.
//
// A master's settings come from two files. machine.json (`MachineFile`) has the settings that the cluster was created with, and the
// operator can override them in settings.yaml. The merged result is the master's `ClusterSpec`.
//
// The command can change two of those settings. `front` is the API address that all masters share. If `holdFront` is set, the masters
// hold that address themselves as a virtual IP, as with kube-vip.

export interface RecoverOptions extends MachineSetupOptions {
  /** The absolute path of a backup. Without it, the cluster continues with this master's own data. */
  readonly from?: string | undefined;
  /** A new virtual IP for the API (--front), or false to remove the shared API address (--no-front). Undefined keeps the setting. */
  readonly front?: string | false | undefined;
  /** How far the revision is raised above the highest known one, like etcdutl's --bump-revision. */
  readonly revisionBump?: number | undefined;
}

/** The backup from which the cluster is recovered. It consists of two files. */
export interface SourceBackup {
  /** The path of the store's snapshot. */
  readonly path: string;
  /** The cluster's settings and keys, from the file `<path>.cluster`. It is undefined if that file is missing. */
  readonly settingsAndKeys: ClusterBackup | undefined;
  readonly revision: number;
}

export interface RecoveryContext {
  readonly dataDir: string;
  /** machine.json before this run. It is undefined on a new machine. */
  readonly previousMachineFile: MachineFile | undefined;
  /** machine.json as the recovered master will use it. */
  readonly machine: MachineFile;
  readonly localMaster: LocalMaster;
  /** The backup to restore, or undefined if the master's own data is used. */
  readonly sourceBackup: SourceBackup | undefined;
  readonly revisionBump: number;
  /** The command for the systemd unit that is to be installed, or undefined to install none. */
  readonly systemdUnit: UnitCommand | undefined;
}

/**
 * Reads the machine's setup and the backup. Throws if the recovered master could not start, or would lose a security
 * setting.
 */
export async function prepareRecovery(options: RecoverOptions, report: Report<Warning>): Promise<RecoveryContext> {
  const { dataDir, revisionBump = CLUSTER_LIMITS.computeRevisionBump(Date.now()) } = options;
  const existing = readMachineFile(dataDir);
  const isNewMachine = existing === undefined;
  await throwIfServiceInOtherContainer(dataDir);

  const backupOfInterruptedRun = existing?.phase.kind === "recovering" ? existing.phase.backup : undefined;
  const backupPath = options.from ?? backupOfInterruptedRun;
  const sourceBackup = backupPath === undefined ? undefined : await readSourceBackup(backupPath);
  const backupSpec = sourceBackup?.settingsAndKeys?.spec;

  const baseMachine = isNewMachine ? prepareNewMachine(options, sourceBackup) : prepareExistingMachine(existing, options);
  const machine = applyFrontFlag(baseMachine, options);
  // Install the systemd unit only on a new machine, or if Trimast itself wrote the existing unit for this data directory.
  const mayInstallUnit = isNewMachine || unitOwnership(dataDir) === "own";
  const systemdUnit = mayInstallUnit ? options.systemdUnit : undefined;
  await runPreflightChecks(dataDir, machine, systemdUnit);

  // A new machine takes the list of old masters from the backup. Otherwise `readLocalMaster` reads it from the data directory.
  const mastersFromBackup = isNewMachine ? toListedMasters(backupSpec ?? { masters: [] }) : undefined;
  const localMaster = await readLocalMaster(dataDir, machine, mastersFromBackup);
  throwIfFileOverridesFrontFlag(options, machine, localMaster.spec);
  throwIfMasterCannotStart(localMaster.spec);
  const warnings = [
    ...(await validateMachineSettingsFile(dataDir, machine)),
    ...(await compareSecurityWithBackup(dataDir, localMaster.spec, backupSpec)),
  ];
  for (const text of warnings) report({ kind: "warning", text });
  return { dataDir, previousMachineFile: existing, machine, localMaster, sourceBackup, revisionBump, systemdUnit };
}

/**
 * Compares the machine's security settings with the backup's, and returns a warning for each setting that is weaker on the machine.
 * The machine's values are used in any case. Throws if the backup has encryption or TLS and the machine does not, unless the operator has
 * confirmed the removal in settings.yaml. Without encryption, for example, the backup's Secrets would be unreadable.
 */
export async function compareSecurityWithBackup(
  dataDir: string,
  machineSpec: ClusterSpec,
  backupSpec: ClusterSpec | undefined,
): Promise<readonly string[]> {
  if (backupSpec === undefined) return [];
  const path = settingsPath(dataDir);
  // In settings.yaml, the operator lists under `unset` the security settings that are dropped on purpose.
  const removalsInSettingsFile = await readIntendedRemovals(path);
  try {
    // This throws if a setting must not be weakened, and returns the other settings that are weaker.
    const weakenedKeys = checkWeakenedSettings({ previous: backupSpec, next: machineSpec, file: removalsInSettingsFile });
    return weakenedKeys.map((key) => `${key} is stricter in the backup, but this machine's value is used   fix: set it in ${path}`);
  } catch (error) {
    if (!(error instanceof SettingsRefused)) throw error;
    throw new OperationError("wrongSettings", `this machine's settings are weaker than the backup's: ${error.message}`, {
      fix: `in ${path}: ${error.fix}`,
      cause: error,
    });
  }
}

async function readSourceBackup(path: string): Promise<SourceBackup> {
  const { revision } = await readBackupInfo(path);
  try {
    return { path, revision, settingsAndKeys: readClusterBackup(path) };
  } catch (error) {
    throw new OperationError("clusterBackupUnreadable", (error as Error).message, {
      fix: "copy both files of the backup again",
      cause: error,
    });
  }
}

function prepareExistingMachine(machine: MachineFile, options: RecoverOptions): MachineFile {
  throwIfUninstalling(machine);
  if (machine.settings === undefined)
    throw new OperationError("wrongMachineState", `${machine.name} is not a master`, {
      fix: "repeat the command on a master, or with --from on a new machine",
    });
  const withNewAddress = withCurrentAddress(machine);
  throwIfSetupDiffers(options, withNewAddress);
  return withNewAddress;
}

/** A new machine takes the settings and the keys from the backup. */
function prepareNewMachine(options: RecoverOptions, source: SourceBackup | undefined): MachineFile {
  if (source === undefined)
    throw new OperationError("wrongMachineState", "this machine was not set up as a master with trimast init or trimast join", {
      fix: "trimast recover --from BACKUP",
    });
  if (source.settingsAndKeys === undefined)
    throw new OperationError("clusterBackupUnreadable", `${source.path}.cluster is missing, and it contains the cluster's keys`, {
      fix: "copy both files of the backup",
    });
  const settings = deriveMasterSettings(source.settingsAndKeys.spec);
  // A string is the reason why the settings cannot be used.
  if (typeof settings === "string")
    throw new OperationError("wrongMachineState", `the backup's cluster cannot be recovered here: ${settings}`, {
      fix: `trimast snapshot restore ${shellQuote(source.path)} --data-dir DIR`,
    });
  return { formatVersion: MACHINE_FORMAT, phase: { kind: "recovering" }, role: "master", ...chooseMachineSetup(options), settings };
}

/** Applies --front or --no-front to the machine's settings. */
function applyFrontFlag(machine: MachineFile, { front }: RecoverOptions): MachineFile {
  const { settings } = machine;
  if (front === undefined || settings === undefined) return machine;
  // Both flags discard the old values, and --front then sets new ones.
  const { front: _front, holdFront: _holdFront, ...others } = settings.cluster;
  const cluster = front === false ? others : { ...others, ...virtualIpSettings(front, settings.ports) };
  return { ...machine, settings: { ...settings, cluster } };
}

/** Throws if settings.yaml, which is part of `effectiveSpec`, undoes what --front or --no-front has set in `machine`. */
function throwIfFileOverridesFrontFlag({ front, dataDir }: RecoverOptions, machine: MachineFile, effectiveSpec: ClusterSpec): void {
  if (front === undefined) return;
  const fileChangesAddress = effectiveSpec.front !== machine.settings?.cluster.front;
  const fileDisablesVirtualIp = front !== false && !effectiveSpec.holdFront;
  if (fileChangesAddress || fileDisablesVirtualIp)
    throw new OperationError("wrongValue", `--front or --no-front conflicts with spec.front in ${settingsPath(dataDir)}`, {
      fix: "leave one of them out",
    });
}

function throwIfMasterCannotStart(spec: ClusterSpec): void {
  try {
    throwIfSettingsUnusable(spec);
  } catch (error) {
    if (!(error instanceof FrontRefused)) throw error;
    throw new OperationError("cannotAssignVirtualIp", error.message, {
      fix: "add --front IP, with an unused address of this machine's subnet, or --no-front",
    });
  }
}
