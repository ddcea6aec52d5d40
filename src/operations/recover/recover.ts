import { hasMemberData, type MachineFile, masterDirectory, type OldMaster, writeMachineFile } from "../../cluster/directory/index.ts";
import { hasOtherKeys } from "../../master/backups/index.ts";
import type { Report } from "../base/index.ts";
import { bootstrapCluster, type LaunchEvent, launchService } from "../machine/index.ts";
import type { JoinCommand } from "../tokens/index.ts";
import { findCommittedRevision } from "./committed-revision.ts";
import { prepareRecovery, type RecoverOptions, type RecoveryContext } from "./prepare.ts";
import { noDataError, type ReplaceEvent, replaceCluster } from "./replace.ts";
import { checkRecoveryIsNeeded } from "./survivors.ts";

// `trimast recover` replaces a cluster that has permanently lost its quorum with a new cluster. The only master (control-plane process)
// of the new cluster runs on this machine, and starts from its own data or from a backup.
//
// A recovery has four steps:
// 1. Check that the old cluster cannot continue, and ask the user to confirm.
// 2. Replace the store's data with that of a new cluster with one member.
// 3. Bootstrap the new cluster, which creates join tokens for further masters.
// 4. Start the machine's service.
//
// The machine's state file, machine.json (`MachineFile`), records the progress, so that an interrupted recovery can be resumed.

/** The summary that the user must confirm before anything is changed. */
export interface RecoveryPlan {
  readonly name: string;
  /** The old masters that will not be part of the new cluster. */
  readonly droppedMasters: readonly string[];
  /** How far the revision is raised, so that clients' cached revisions become invalid. */
  readonly revisionBump: number;
  /** The source backup, or undefined if the master continues with its own data. */
  readonly backup: PlannedBackup | undefined;
}

interface PlannedBackup {
  readonly revision: number;
  /**
   * The last revision that is known to be committed, or undefined if that is unknown. It can be below `revision`, because a backup that
   * an earlier recovery saved may include uncommitted Raft entries.
   */
  readonly committedRevision: number | undefined;
  readonly savedAt: string | undefined;
  /** True if the backup's CAs or service account key differ from those on this machine. */
  readonly hasOtherKeys: boolean;
}

export interface RecoveryResult {
  /** The `trimast join` commands with which further masters can join the new cluster. */
  readonly joinCommands: readonly JoinCommand[];
  /** Masters of the replaced cluster. If they come back, they are notified and stop serving. */
  readonly oldMasters: readonly OldMaster[];
}

export type RecoverEvent = ReplaceEvent | LaunchEvent;
type Confirm = (plan: RecoveryPlan) => Promise<boolean>;

/** Runs the recovery, or resumes an interrupted one. Returns undefined if the user does not confirm the plan. */
export async function recoverMachine(
  options: RecoverOptions,
  confirm: Confirm,
  report: Report<RecoverEvent>,
): Promise<RecoveryResult | undefined> {
  const recovery = await prepareRecovery(options, report);
  const { dataDir, machine, systemdUnit } = recovery;

  // The phase is "founding" if an earlier run has replaced the data, but was interrupted before it had bootstrapped the cluster.
  const isDataReplaced = machine.phase.kind === "founding";
  const requestsOtherData = options.from !== undefined || options.revisionBump !== undefined;
  const canResume = isDataReplaced && !requestsOtherData;
  // A resumed run still saves machine.json, because this run's flags may have changed the settings in it.
  const recoveredMachine = canResume ? writeMachineFile(dataDir, machine) : await confirmAndReplace(recovery, confirm, report);
  if (recoveredMachine === undefined) return undefined;

  const joinCommands = await bootstrapCluster(dataDir, recoveredMachine);
  await launchService({ dataDir, machine: recoveredMachine, systemdUnit }, report);
  return { joinCommands, oldMasters: recoveredMachine.recovery?.oldMasters ?? [] };
}

async function confirmAndReplace(
  recovery: RecoveryContext,
  confirm: Confirm,
  report: Report<ReplaceEvent>,
): Promise<MachineFile | undefined> {
  const { dataDir, previousMachineFile, machine, localMaster, sourceBackup } = recovery;
  const directory = masterDirectory(dataDir, machine.name);
  const usesOwnData = sourceBackup === undefined;
  if (usesOwnData && !hasMemberData(directory)) throw noDataError(recovery, `${directory} holds no data`);
  // A new machine has no TLS keys yet, so it uses those in the backup to query the old masters.
  const backupWithKeys = previousMachineFile === undefined ? sourceBackup?.settingsAndKeys : undefined;
  const statuses = await checkRecoveryIsNeeded({ dataDir, localMaster, backupWithKeys, usesOwnData });
  return (await confirm(describePlan(recovery))) ? replaceCluster(recovery, statuses, report) : undefined;
}

function describePlan({ dataDir, machine, localMaster, sourceBackup, revisionBump }: RecoveryContext): RecoveryPlan {
  const droppedMasters = localMaster.spec.masters.map((master) => master.name).filter((name) => name !== machine.name);
  const backup = sourceBackup && {
    revision: sourceBackup.revision,
    committedRevision: findCommittedRevision(sourceBackup, sourceBackup.settingsAndKeys),
    savedAt: sourceBackup.settingsAndKeys?.savedAt,
    hasOtherKeys: sourceBackup.settingsAndKeys !== undefined && hasOtherKeys(dataDir, sourceBackup.settingsAndKeys),
  };
  return { name: machine.name, droppedMasters, revisionBump, backup };
}
