import { existsSync } from "node:fs";
import type { MasterStatus } from "../../cluster/control/index.ts";
import {
  hasMemberData,
  type MachineFile,
  masterDirectory,
  type RecoveryInfo,
  readStartRecord,
  writeMachineFile,
} from "../../cluster/directory/index.ts";
import { shellQuote } from "../../cluster/settings/index.ts";
import { hexId, omitUndefined } from "../../lib/base/index.ts";
import { SILENT } from "../../lib/host/index.ts";
import { installBackupKeys, listBackups, readClusterBackup, saveBackup } from "../../master/backups/index.ts";
import { toListedMasters, toOldMasters } from "../../master/machine/index.ts";
import { OperationError, type Report, type Warning } from "../base/index.ts";
import { recordSpec } from "../machine/index.ts";
import { readBackupInfo, readStoredIds, recoverMember, type StoppedMaster, snapshotStoppedMember } from "../member-data/index.ts";
import { stopService } from "../service/index.ts";
import { findCommittedRevision } from "./committed-revision.ts";
import { collectRecoveryInfoFromBackups } from "./inheritance.ts";
import type { RecoveryContext } from "./prepare.ts";

// `trimast recover` is run on the machine of one master (control-plane node) after the cluster has permanently lost its quorum. This
// step replaces the data of that master's store member with the data of a new single-member cluster.
//
// The new data is always restored from a backup. That is `sourceBackup` if the user passed --from, or if an interrupted run has already
// chosen a backup. Otherwise a backup is first taken of the member's own data.
//
// The new cluster must know two things about the old one:
// - Its highest revision, so that clients never see the revision go backwards. Suppose that the backup ends at revision 100, another
//   master reports 120, and `revisionBump` is 1000. The data up to revision 100 is then kept, and the new cluster starts at 1120.
// - Its cluster ID and its masters (`RecoveryInfo`), so that an old master that comes back can be told that it was replaced.
//
// Both are saved in machine.json, the machine's state file, together with a phase that records the progress.

/** The progress events that the CLI prints. `name` is the name of this master. */
export type ReplaceEvent =
  | Warning
  | { readonly kind: "ownDataSaved"; readonly name: string; readonly path: string }
  | {
      readonly kind: "dataReplaced";
      readonly name: string;
      readonly clusterId: string;
      /** All of the old cluster's writes up to this revision were kept. It is undefined if the backup does not tell. */
      readonly committedRevision: number | undefined;
      /** The last revision of the kept data. Revisions after `committedRevision` come from uncommitted entries. */
      readonly keptRevision: number;
      /** The highest revision that the old cluster is known to have reached. */
      readonly highestKnownRevision: number;
      /** The revision at which the new cluster starts. */
      readonly newRevision: number;
      /** The directory to which the member's earlier data was moved. */
      readonly oldDataDir: string | undefined;
    };

/**
 * Replaces the member's data, and returns the new content of machine.json. `statuses` are the responses of the old cluster's masters that
 * could be reached. The progress is recorded in machine.json at three points, so that the command can be rerun after a crash.
 */
export async function replaceCluster(
  context: RecoveryContext,
  statuses: readonly MasterStatus[],
  report: Report<ReplaceEvent>,
): Promise<MachineFile> {
  const { dataDir, machine, localMaster, sourceBackup, revisionBump } = context;
  const oldClusterId = await findOldClusterId(context);
  const oldClusterInfo = collectRecoveryInfo(context, statuses, oldClusterId);
  // machine.json remembers the highest revision that an earlier `trimast recover` has seen or assigned.
  const knownRevision = Math.max(machine.knownRevision ?? 0, ...statuses.map(({ revision }) => revision));

  // 1. Enter the phase "recovering". The system service cannot start in this phase, so the data does not change while it is backed up.
  const isDataIntact = !mayBePartlyOverwritten(machine);
  const phase = { kind: "recovering", isDataIntact, ...omitUndefined({ backup: sourceBackup?.path, replaces: oldClusterId }) } as const;
  writeMachineFile(dataDir, { ...machine, knownRevision, recovery: oldClusterInfo, phase });
  await stopService(dataDir);
  if (sourceBackup?.settingsAndKeys !== undefined) installBackupKeys(dataDir, sourceBackup.settingsAndKeys);

  // With a `sourceBackup`, the member's own data is saved only as a precaution. Without one, that data is what gets restored.
  if (sourceBackup !== undefined && isDataIntact) await saveOwnDataIfPossible(context, report);
  const backupPath = sourceBackup?.path ?? (await saveOwnDataOrAbort(context, report));
  const backupToRestore = await readBackupInfo(backupPath);
  const keptRevision = backupToRestore.revision;
  const committedRevision = findCommittedRevision({ path: backupPath, revision: keptRevision }, readClusterBackup(backupPath));

  // Scan all backups on this machine, which may contain a higher revision, and may list more masters of the old cluster.
  const scanInput = { dataDir, localMaster, knownInfo: oldClusterInfo, restoredBackup: backupToRestore };
  const scan = await collectRecoveryInfoFromBackups(scanInput, report);
  const highestKnownRevision = Math.max(knownRevision, scan.revision);
  const newRevision = highestKnownRevision + revisionBump;
  const nextMachineFile = { ...machine, recovery: scan.recoveryInfo, knownRevision: newRevision };

  // 2. Record the backup's path. The member's directory is about to be overwritten, so a rerun must read the backup instead.
  writeMachineFile(dataDir, { ...nextMachineFile, phase: { ...phase, backup: backupPath, isDataIntact: false } });
  const member = await recoverMember(toStoppedMaster(context), backupPath, oldClusterId, /* bumpRevision */ newRevision - keptRevision);
  // Save the settings with this master as the only one, because the next startup compares its settings with the saved ones.
  recordSpec(dataDir, { ...localMaster.spec, masters: [localMaster.master] });

  // 3. Enter the phase "founding". The data is now complete, so a rerun only bootstraps the new cluster.
  const recoveredMachine = writeMachineFile(dataDir, { ...nextMachineFile, phase: { kind: "founding" } });
  const revisions = { committedRevision, keptRevision, highestKnownRevision, newRevision: member.revision };
  report({ kind: "dataReplaced", name: machine.name, clusterId: member.clusterId, oldDataDir: member.setAside, ...revisions });
  return recoveredMachine;
}

/** Returns whether an interrupted run may have begun to restore a backup over the member's data. */
const mayBePartlyOverwritten = ({ phase }: MachineFile): boolean =>
  phase.kind === "recovering" && phase.backup !== undefined && phase.isDataIntact !== true;

const toStoppedMaster = ({ dataDir, localMaster }: RecoveryContext): StoppedMaster => ({
  dataDir,
  cluster: localMaster.spec,
  master: localMaster.master,
  log: SILENT,
});

async function findOldClusterId({ dataDir, machine: { name, phase } }: RecoveryContext): Promise<string | undefined> {
  const directory = masterDirectory(dataDir, name);
  const storedIds = await readStoredIds(directory);
  // After an interrupted run, the member's directory may already have the new ID, so the ID in machine.json takes precedence.
  if (phase.kind === "recovering" && phase.replaces !== undefined) return phase.replaces;
  if (storedIds !== undefined) return hexId(storedIds.clusterId);
  // The member's data is lost or unreadable, but the master has also recorded the ID at its last startup.
  return readStartRecord(directory)?.clusterId;
}

/** Lists the IDs of the clusters that this and earlier recoveries replace (`ancestors`), and all of their known masters. */
function collectRecoveryInfo(
  { machine, localMaster, sourceBackup }: RecoveryContext,
  statuses: readonly MasterStatus[],
  oldClusterId: string | undefined,
): RecoveryInfo {
  const earlierClusterIds = machine.recovery?.ancestors ?? [];
  const earlierMasters = machine.recovery?.oldMasters ?? [];
  const backupSpec = sourceBackup?.settingsAndKeys?.spec ?? localMaster.spec;
  const configuredMasters = [localMaster.spec, backupSpec].flatMap(toListedMasters);
  const reportedMasters = statuses.flatMap(({ members = [] }) => members);
  return {
    beganWallMs: Date.now(),
    ancestors: oldClusterId === undefined ? earlierClusterIds : [oldClusterId, ...earlierClusterIds],
    oldMasters: [...toOldMasters([...configuredMasters, ...reportedMasters]), ...earlierMasters],
  };
}

/** Backs up the master's own data as a precaution, before another backup is restored in its place. */
async function saveOwnDataIfPossible(context: RecoveryContext, report: Report<ReplaceEvent>): Promise<void> {
  const { name } = context.machine;
  if (!hasMemberData(masterDirectory(context.dataDir, name))) return;
  // A failure is not fatal, because the unreadable files are later moved aside unchanged.
  await saveOwnData(context, report).catch((error: Error) => report({ kind: "warning", text: describeSaveFailure(name, error) }));
}

/** Backs up the master's own data in order to restore it. If that fails, there is nothing to restore, so machine.json is reverted. */
function saveOwnDataOrAbort(context: RecoveryContext, report: Report<ReplaceEvent>): Promise<string> {
  const { dataDir, previousMachineFile, machine } = context;
  return saveOwnData(context, report).catch((error: Error) => {
    // `machine` includes the settings that this command's flags have changed, so prefer the file as it was before the command.
    writeMachineFile(dataDir, previousMachineFile ?? machine);
    throw noDataError(context, `${describeSaveFailure(machine.name, error)}. Nothing was changed, but the service is stopped`);
  });
}

/** Returns the new backup's path. The backup is taken without a quorum, so it includes Raft entries that may be uncommitted. */
async function saveOwnData(context: RecoveryContext, report: Report<ReplaceEvent>): Promise<string> {
  const { dataDir, machine, localMaster } = context;
  const { path } = await snapshotStoppedMember(toStoppedMaster(context), (chunks, committedRevision) =>
    saveBackup({ dataDir, name: machine.name, reason: "recovery", chunks, committedRevision, clusterFile: { spec: localMaster.spec } }),
  );
  report({ kind: "ownDataSaved", name: machine.name, path });
  return path;
}

const describeSaveFailure = (name: string, error: Error): string => `the data of ${name} cannot be saved: ${error.message}`;

/** Creates the error for a master whose own data is missing or unreadable. It suggests restoring the newest backup instead. */
export function noDataError({ dataDir, localMaster: { spec } }: RecoveryContext, problem: string): OperationError {
  const newest = listBackups(dataDir, spec).find(({ path }) => existsSync(path));
  return new OperationError("cannotRepair", problem, {
    fix: `recover on another master, or: trimast recover --from ${newest ? shellQuote(newest.path) : "BACKUP"}`,
  });
}
