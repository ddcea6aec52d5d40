import { existsSync } from "node:fs";
import type { MasterStatus } from "../../cluster/control/index.js";
import {
  hasMemberData,
  type MachineFile,
  masterDirectory,
  type RecoveryInfo,
  readStartRecord,
  writeMachineFile,
} from "../../cluster/directory/index.js";
import { shellQuote } from "../../cluster/settings/index.js";
import { hexId, omitUndefined } from "../../lib/base/index.js";
import { SILENT } from "../../lib/host/index.js";
import { installBackupKeys, listBackups, readClusterBackup, saveBackup } from "../../master/backups/index.js";
import { toListedMasters, toOldMasters } from "../../master/machine/index.js";
import { OperationError, type Report, type Warning } from "../base/index.js";
import { recordSpec } from "../machine/index.js";
import { readBackupInfo, recoverMember, type StoppedMaster, snapshotAlone, storedIds } from "../member-data/index.js";
import { stopService } from "../service/index.js";
import { findCommittedRevision } from "./committed-revision.js";
import { collectRecoveryInfoFromBackups } from "./inheritance.js";
import type { RecoveryContext } from "./prepare.js";

// `trimast recover` is run on one master (control-plane machine) after the cluster has permanently lost its quorum. This file has the
// step that replaces the data of that master's store member with the data of a new single-member cluster. The new data is restored from
// a backup: either the one that the user passed with --from, or one that is first taken of the member's own data.
//
// The new cluster starts `revisionBump` revisions above the highest known revision, as with etcdutl's --bump-revision, so that clients
// never see the revision go backwards. The step records its progress as a phase in machine.json, the machine's state file.

/** The progress events that the CLI prints. `name` is the name of this master. */
export type ReplaceEvent =
  | Warning
  | { readonly kind: "ownDataSaved"; readonly name: string; readonly path: string }
  | {
      readonly kind: "replaced";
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
      readonly setAside: string | undefined;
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
  // `sourceBackup` is set if a backup was passed with --from, or was recorded by an interrupted run.
  const { dataDir, machine, localMaster, sourceBackup, revisionBump } = context;
  const oldClusterId = await findOldClusterId(context);
  const knownState = collectKnownState(context, statuses, oldClusterId);

  // 1. Enter the phase "recovering". The system service cannot start in this phase, so the data does not change while it is backed
  // up. The phase also records the ID of the cluster that is being replaced, because a rerun needs it.
  writeMachineFile(dataDir, {
    ...machine,
    ...knownState,
    phase: { kind: "recovering", ...omitUndefined({ backup: sourceBackup?.path, replaces: oldClusterId }) },
  });
  await stopService(dataDir);
  // A backup may include the cluster's settings, certificates and private keys (`cluster`), in addition to the store's data.
  if (sourceBackup?.cluster !== undefined) installBackupKeys(dataDir, sourceBackup.cluster);
  const backupPath = await backUpLocalData(context, report);
  const backupInfo = await readBackupInfo(backupPath);
  const committedRevision = findCommittedRevision({ path: backupPath, revision: backupInfo.revision }, readClusterBackup(backupPath));
  // The backups on this machine may contain a higher revision, and may list more masters of the old cluster.
  const { revision: highestBackupRevision, recoveryInfo } = await collectRecoveryInfoFromBackups(
    { dataDir, localMaster, knownInfo: knownState.recovery, restoredBackup: backupInfo },
    report,
  );
  const highestRevision = Math.max(knownState.knownRevision, highestBackupRevision);
  const nextMachineFile = { ...machine, recovery: recoveryInfo, knownRevision: highestRevision + revisionBump };

  // 2. Record the backup's path. The member's directory is about to be overwritten, so a rerun must read the backup
  // instead.
  writeMachineFile(dataDir, {
    ...nextMachineFile,
    phase: { kind: "recovering", backup: backupPath, ...omitUndefined({ replaces: oldClusterId }) },
  });
  const revisionIncrease = nextMachineFile.knownRevision - backupInfo.revision;
  const member = await recoverMember(toStoppedMaster(context), backupPath, oldClusterId, revisionIncrease);
  // Save the settings with this master as the only one, because the next startup compares its settings with the saved ones.
  recordSpec(dataDir, { ...localMaster.spec, masters: [localMaster.master] });

  // 3. The data is complete. Enter the phase "founding", which means that only the bootstrap of the new cluster remains to be done.
  const recoveredMachine = writeMachineFile(dataDir, { ...nextMachineFile, phase: { kind: "founding" } });
  const revisions = { keptRevision: backupInfo.revision, highestKnownRevision: highestRevision, newRevision: member.revision };
  report({ kind: "replaced", name: machine.name, clusterId: member.clusterId, setAside: member.setAside, committedRevision, ...revisions });
  return recoveredMachine;
}

const toStoppedMaster = ({ dataDir, localMaster }: RecoveryContext): StoppedMaster => ({
  dataDir,
  cluster: localMaster.spec,
  master: localMaster.master,
  log: SILENT,
});

/**
 * Returns the old cluster's ID. The ID in machine.json takes precedence, because after an interrupted run the member's
 * directory may already have the new ID. The record that the master wrote at its last startup is the last resort.
 */
async function findOldClusterId({ dataDir, machine: { name, phase } }: RecoveryContext): Promise<string | undefined> {
  const directory = masterDirectory(dataDir, name);
  const ids = await storedIds(directory);
  const recordedId = phase.kind === "recovering" ? phase.replaces : undefined;
  const storedId = ids && hexId(ids.clusterId);
  return recordedId ?? storedId ?? readStartRecord(directory)?.clusterId;
}

/**
 * Returns two fields for machine.json. `knownRevision` is the highest known revision. `recovery` lists the replaced clusters and their
 * masters, so that an old master that comes back can be told that its cluster was replaced. The information comes from the settings, from
 * the masters that responded, and from an earlier run of `trimast recover`.
 */
function collectKnownState(
  { machine, localMaster, sourceBackup }: RecoveryContext,
  statuses: readonly MasterStatus[],
  oldClusterId: string | undefined,
): { readonly recovery: RecoveryInfo; readonly knownRevision: number } {
  const { ancestors = [], oldMasters = [] } = machine.recovery ?? {};
  const listedMasters = [
    ...[localMaster.spec, sourceBackup?.cluster?.spec ?? localMaster.spec].flatMap(toListedMasters),
    ...statuses.flatMap(({ members = [] }) => members),
  ];
  return {
    knownRevision: Math.max(machine.knownRevision ?? 0, ...statuses.map(({ revision }) => revision)),
    recovery: {
      beganWallMs: Date.now(),
      // `ancestors` lists the IDs of all clusters that this and earlier recoveries have replaced, newest first.
      ancestors: oldClusterId === undefined ? ancestors : [oldClusterId, ...ancestors],
      oldMasters: [...toOldMasters(listedMasters), ...oldMasters],
    },
  };
}

/**
 * Backs up the master's own data, and returns the path of the backup to restore. That is `sourceBackup` if it is set, and
 * otherwise the backup that was just taken. No backup is taken if `sourceBackup` is set and the member's data is missing or may have
 * been partly overwritten by an interrupted run.
 */
async function backUpLocalData(context: RecoveryContext, report: Report<ReplaceEvent>): Promise<string> {
  const { dataDir, previousMachineFile, machine, localMaster, sourceBackup } = context;
  const { name, phase } = machine;
  const isPartlyReplaced = phase.kind === "recovering" && phase.backup !== undefined;
  if (sourceBackup !== undefined && (isPartlyReplaced || !hasMemberData(masterDirectory(dataDir, name)))) return sourceBackup.path;
  try {
    // Take the snapshot without a quorum, by starting a single-member cluster on a copy of the data. It therefore includes Raft
    // entries that the member did not know to be committed.
    const { path } = await snapshotAlone(toStoppedMaster(context), (chunks, committedRevision) =>
      saveBackup({ dataDir, name, reason: "recovery", chunks, committedRevision, file: { spec: localMaster.spec } }),
    );
    report({ kind: "ownDataSaved", name, path });
    return sourceBackup?.path ?? path;
  } catch (error) {
    const text = `the data of ${name} cannot be saved: ${(error as Error).message}`;
    if (sourceBackup === undefined) {
      // There is nothing to restore, so undo the change to machine.json.
      writeMachineFile(dataDir, previousMachineFile ?? machine);
      throw noDataError(context, `${text}. Nothing was changed, but the service is stopped`);
    }
    // The user's backup is restored instead, so this is not fatal. The unreadable files are moved aside unchanged.
    report({ kind: "warning", text });
    return sourceBackup.path;
  }
}

/** Creates the error for a master whose own data is missing or unreadable. It suggests restoring the newest backup instead. */
export function noDataError({ dataDir, localMaster: { spec } }: RecoveryContext, problem: string): OperationError {
  const newest = listBackups(dataDir, spec).find(({ path }) => existsSync(path));
  return new OperationError("cannotRepair", problem, {
    fix: `recover on another master, or: trimast recover --from ${newest ? shellQuote(newest.path) : "BACKUP"}`,
  });
}
