import { FrontRefused, MACHINE_FORMAT, type MachineFile, readMachineFile } from "../../cluster/directory/index.js";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.js";
import { assertNotWeakened, type ClusterSpec, SettingsRefused, shellQuote } from "../../cluster/settings/index.js";
import { type ClusterBackup, readClusterBackup } from "../../master/backups/index.js";
import { deriveMasterSettings, readUnset, settingsPath, toListedMasters } from "../../master/machine/index.js";
import { OperationError, type Report, type Warning } from "../base/index.js";
import {
  checkSettings,
  chooseMachineSetup,
  type LocalMaster,
  type MachineSetupOptions,
  readLocalMaster,
  runPreflightChecks,
  throwIfSettingsUnusable,
  throwIfSetupDiffers,
  throwIfUninstalling,
  type UnitCommand,
  virtualIpSettings,
  withCurrentAddress,
} from "../machine/index.js";
import { readBackupInfo } from "../member-data/index.js";
import { unitOwnership } from "../service/index.js";

// `trimast recover` makes this machine the only master of a new cluster after quorum was permanently lost, using its
// own data or a backup. This module is the read-only first step, which gathers and validates the inputs.

export interface RecoverOptions extends MachineSetupOptions {
  /** The absolute path of a backup. Without it, the cluster continues with this master's own data. */
  readonly from?: string | undefined;
  /** A new virtual IP for the API, or false for none. */
  readonly front?: string | false | undefined;
  /** How far the revision is raised above the highest known one, like etcdutl's --bump-revision. */
  readonly bump?: number | undefined;
}

/** The backup from which the cluster is recovered. `cluster` is its companion file with settings and keys. */
export interface SourceBackup {
  readonly path: string;
  readonly cluster: ClusterBackup | undefined;
  readonly revision: number;
}

export interface RecoveryContext {
  readonly dataDir: string;
  /** machine.json before this run. It is undefined on a new machine. */
  readonly existing: MachineFile | undefined;
  readonly machine: MachineFile;
  readonly localMaster: LocalMaster;
  /** The backup to restore, or undefined if the master's own data is used. */
  readonly source: SourceBackup | undefined;
  readonly bump: number;
  readonly unit: UnitCommand | undefined;
}

/**
 * Reads the machine's setup and the backup. Throws if the recovered master could not start, or would lose a security
 * setting.
 */
export async function prepareRecovery(options: RecoverOptions, report: Report<Warning>): Promise<RecoveryContext> {
  const { dataDir, bump = CLUSTER_LIMITS.RESTORE_REVISION_BUMP } = options;
  const existing = readMachineFile(dataDir);
  const from = options.from ?? (existing?.phase.kind === "recovering" ? existing.phase.backup : undefined);
  const source = from === undefined ? undefined : await readSourceBackup(from);
  const machine = withVirtualIp(
    existing === undefined ? prepareNewMachine(options, source) : prepareExistingMachine(existing, options),
    options,
  );
  // Install the systemd unit only on a new machine, or if Trimast wrote the existing one.
  const unit = existing === undefined || unitOwnership(dataDir) === "own" ? options.unit : undefined;
  await runPreflightChecks(dataDir, machine, unit);
  const localMaster = await readLocalMaster(
    dataDir,
    machine,
    existing === undefined ? toListedMasters(source?.cluster?.spec ?? { masters: [] }) : undefined,
  );
  validateRecoverySettings(options, machine, localMaster);
  const warnings = [
    ...(await checkSettings(dataDir, machine)),
    ...(await compareSecurityWithBackup(dataDir, localMaster.spec, source?.cluster?.spec)),
  ];
  for (const text of warnings) report({ kind: "warning", text });
  return { dataDir, existing, machine, localMaster, source, bump, unit };
}

/**
 * Compares the machine's security settings with the backup's. The machine's settings are kept, so weaker ones produce
 * warnings. Dropping encryption or TLS is an error; without encryption, for example, the backup's Secrets would be
 * unreadable.
 */
export async function compareSecurityWithBackup(
  dataDir: string,
  next: ClusterSpec,
  backupSpec: ClusterSpec | undefined,
): Promise<readonly string[]> {
  if (backupSpec === undefined) return [];
  const path = settingsPath(dataDir);
  // The file's `unset` list names the security settings that are dropped on purpose.
  const file = await readUnset(path);
  try {
    return assertNotWeakened({ previous: backupSpec, next, file }).map(
      (key) => `${key} was stricter in the backup than on this machine, whose value is kept   fix: set it in ${path}`,
    );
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
    return { path, revision, cluster: readClusterBackup(path) };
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
  if (source.cluster === undefined)
    throw new OperationError("clusterBackupUnreadable", `${source.path}.cluster is missing: it has the cluster's keys`, {
      fix: "copy both files of the backup",
    });
  const settings = deriveMasterSettings(source.cluster.spec);
  // A string is the reason why the settings cannot be used.
  if (typeof settings === "string")
    throw new OperationError("wrongMachineState", `the backup's cluster cannot be recovered here: ${settings}`, {
      fix: `trimast snapshot restore ${shellQuote(source.path)} --data-dir DIR`,
    });
  return { formatVersion: MACHINE_FORMAT, phase: { kind: "recovering" }, role: "master", ...chooseMachineSetup(options), settings };
}

function withVirtualIp(machine: MachineFile, { front }: RecoverOptions): MachineFile {
  const { settings } = machine;
  if (front === undefined || settings === undefined) return machine;
  const { front: _front, holdFront: _holdFront, ...others } = settings.cluster;
  const cluster = front === false ? others : { ...others, ...virtualIpSettings(front, settings.ports) };
  return { ...machine, settings: { ...settings, cluster } };
}

function validateRecoverySettings(options: RecoverOptions, machine: MachineFile, { spec }: LocalMaster): void {
  // `front` is the API address that all masters share, and `holdFront` makes it a virtual IP that they assign
  // themselves. `spec` has settings.yaml applied, which must not override --front or --no-front.
  const isOverridden = spec.front !== machine.settings?.cluster.front || (options.front !== false && !spec.holdFront);
  if (options.front !== undefined && isOverridden)
    throw new OperationError("wrongValue", `--front or --no-front conflicts with spec.front in ${settingsPath(options.dataDir)}`, {
      fix: "leave one of them out",
    });
  try {
    throwIfSettingsUnusable(spec);
  } catch (error) {
    if (!(error instanceof FrontRefused)) throw error;
    throw new OperationError("cannotHoldFront", error.message, {
      fix: "add --front IP, with an unused address of this machine's subnet, or --no-front",
    });
  }
}
