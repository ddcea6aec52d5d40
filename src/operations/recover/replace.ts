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
import { collectRecoveryInfoFromBackups } from "./inheritance.js";
import type { RecoveryContext } from "./prepare.js";

export type ReplaceEvent =
  | Warning
  | { readonly kind: "ownDataSaved"; readonly name: string; readonly path: string }
  | {
      readonly kind: "replaced";
      readonly name: string;
      readonly clusterId: string;
      /** All of the old cluster's writes up to this revision were kept. */
      readonly committedRevision: number;
      /** The last revision of the kept data. Revisions after `committedRevision` come from uncommitted entries. */
      readonly keptRevision: number;
      readonly highestKnownRevision: number;
      readonly newRevision: number;
      /** The directory to which the member's earlier data was moved. */
      readonly setAside: string | undefined;
    };

/**
 * The step of `trimast recover` that replaces the master's data with that of a new single-member cluster. It records
 * its progress in machine.json at three points, so that the command can be rerun after a crash.
 */
export async function replaceCluster(
  recovery: RecoveryContext,
  statuses: readonly MasterStatus[],
  report: Report<ReplaceEvent>,
): Promise<MachineFile> {
  const { dataDir, machine, localMaster, source, bump } = recovery;
  const oldClusterId = await findOldClusterId(recovery);
  const knownState = collectKnownState(recovery, statuses, oldClusterId);

  // 1. Enter the phase "recovering". The service cannot start in it, so the data does not change while it is backed up.
  writeMachineFile(dataDir, {
    ...machine,
    ...knownState,
    phase: { kind: "recovering", ...omitUndefined({ backup: source?.path, replaces: oldClusterId }) },
  });
  await stopService(dataDir);
  if (source?.cluster !== undefined) installBackupKeys(dataDir, source.cluster);
  const backup = await backUpLocalData(recovery, report);
  const backupInfo = await readBackupInfo(backup);
  const committedRevision = readClusterBackup(backup)?.committedRevision ?? backupInfo.revision;
  const fromBackups = await collectRecoveryInfoFromBackups(
    { dataDir, localMaster, facts: knownState.recovery, source: backupInfo },
    report,
  );
  const highestRevision = Math.max(knownState.knownRevision, fromBackups.revision);
  const nextMachineFile = { ...machine, recovery: fromBackups.facts, knownRevision: highestRevision + bump };

  // 2. Record the backup's path. The member's directory is about to be overwritten, so a rerun must read the backup
  // instead.
  writeMachineFile(dataDir, { ...nextMachineFile, phase: { kind: "recovering", backup, ...omitUndefined({ replaces: oldClusterId }) } });
  const member = await recoverMember(toStoppedMaster(recovery), backup, oldClusterId, nextMachineFile.knownRevision - backupInfo.revision);
  recordSpec(dataDir, { ...localMaster.spec, masters: [localMaster.master] });

  // 3. The data is complete. In the phase "founding", a rerun only bootstraps the new cluster.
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
 * directory may already have the new one.
 */
async function findOldClusterId({ dataDir, machine: { name, phase } }: RecoveryContext): Promise<string | undefined> {
  const directory = masterDirectory(dataDir, name);
  const ids = await storedIds(directory);
  const recordedId = phase.kind === "recovering" ? phase.replaces : undefined;
  const storedId = ids && hexId(ids.clusterId);
  return recordedId ?? storedId ?? readStartRecord(directory)?.clusterId;
}

/** Collects the old masters and the highest revision from the settings, from masters that responded, and from an interrupted run. */
function collectKnownState(
  { machine, localMaster, source }: RecoveryContext,
  statuses: readonly MasterStatus[],
  oldClusterId: string | undefined,
): { readonly recovery: RecoveryInfo; readonly knownRevision: number } {
  const { ancestors = [], oldMasters = [] } = machine.recovery ?? {};
  const listedMasters = [
    ...[localMaster.spec, source?.cluster?.spec ?? localMaster.spec].flatMap(toListedMasters),
    ...statuses.flatMap(({ members = [] }) => members),
  ];
  return {
    knownRevision: Math.max(machine.knownRevision ?? 0, ...statuses.map(({ revision }) => revision)),
    recovery: {
      beganWallMs: Date.now(),
      // These are the IDs of all replaced clusters, newest first.
      ancestors: oldClusterId === undefined ? ancestors : [oldClusterId, ...ancestors],
      oldMasters: [...toOldMasters(listedMasters), ...oldMasters],
    },
  };
}

/**
 * Backs up the master's own data, and returns the path of the backup to restore: the user's, if given, and otherwise
 * this one.
 */
async function backUpLocalData(recovery: RecoveryContext, report: Report<ReplaceEvent>): Promise<string> {
  const { dataDir, existing, machine, localMaster, source } = recovery;
  const { name, phase } = machine;
  const isPartlyReplaced = phase.kind === "recovering" && phase.backup !== undefined;
  if (source !== undefined && (isPartlyReplaced || !hasMemberData(masterDirectory(dataDir, name)))) return source.path;
  try {
    // The snapshot is taken from a copy of the data, and includes uncommitted entries.
    const { path } = await snapshotAlone(toStoppedMaster(recovery), (chunks, committedRevision) =>
      saveBackup({ dataDir, name, reason: "recovery", chunks, committedRevision, file: { spec: localMaster.spec } }),
    );
    report({ kind: "ownDataSaved", name, path });
    return source?.path ?? path;
  } catch (error) {
    const text = `the data of ${name} cannot be saved: ${(error as Error).message}`;
    if (source === undefined) {
      writeMachineFile(dataDir, existing ?? machine);
      throw noDataError(recovery, `${text}. Nothing was changed, but the service is stopped`);
    }
    // The user's backup is restored instead, so this is not fatal. The unreadable files are moved aside unchanged.
    report({ kind: "warning", text });
    return source.path;
  }
}

export function noDataError({ dataDir, localMaster: { spec } }: RecoveryContext, problem: string): OperationError {
  const newest = listBackups(dataDir, spec).find(({ path }) => existsSync(path));
  return new OperationError("cannotRepair", problem, {
    fix: `recover on another master, or: trimast recover --from ${newest ? shellQuote(newest.path) : "BACKUP"}`,
  });
}
