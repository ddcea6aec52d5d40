import { hasMemberData, type MachineFile, masterDirectory, type OldMaster, writeMachineFile } from "../../cluster/directory/index.js";
import { hasOtherKeys } from "../../master/backups/index.js";
import type { Report } from "../base/index.js";
import { bootstrapCluster, type LaunchEvent, launchService } from "../machine/index.js";
import type { JoinCommand } from "../tokens/index.js";
import { prepareRecovery, type RecoverOptions, type RecoveryContext } from "./prepare.js";
import { noDataError, type ReplaceEvent, replaceCluster } from "./replace.js";
import { checkRecoveryIsNeeded } from "./survivors.js";

/** The summary that the user must confirm before anything is changed. */
export interface RecoveryPlan {
  readonly name: string;
  /** The old masters that will not be part of the new cluster. */
  readonly others: readonly string[];
  /** How far the revision is raised, so that clients' cached revisions become invalid. */
  readonly bump: number;
  /**
   * The source backup, or undefined if the master continues with its own data. `hasOtherKeys` is true if the backup's
   * keys differ from this machine's.
   */
  readonly backup: { readonly revision: number; readonly savedAt: string | undefined; readonly hasOtherKeys: boolean } | undefined;
}

export interface RecoveryResult {
  /** Join tokens for the next masters. */
  readonly invitations: readonly JoinCommand[];
  /** Masters of the replaced cluster. If they come back, they are notified and stop serving. */
  readonly oldMasters: readonly OldMaster[];
}

export type RecoverEvent = ReplaceEvent | LaunchEvent;
type Confirm = (plan: RecoveryPlan) => Promise<boolean>;

/**
 * Implements `trimast recover`, for a cluster that has permanently lost its quorum. It makes this machine the only
 * master of a new cluster, using its own data or a backup. Returns undefined if the user does not confirm the plan.
 */
export async function recoverMachine(
  options: RecoverOptions,
  confirm: Confirm,
  report: Report<RecoverEvent>,
): Promise<RecoveryResult | undefined> {
  const recovery = await prepareRecovery(options, report);
  const { dataDir, machine, unit } = recovery;
  // In the phase "founding", an interrupted run has already replaced the data, and only the bootstrap remains. Reuse
  // that data unless this run requests a different backup or revision bump.
  const isReplaced = machine.phase.kind === "founding" && options.from === undefined && options.bump === undefined;
  const recoveredMachine = isReplaced ? writeMachineFile(dataDir, machine) : await confirmAndReplace(recovery, confirm, report);
  if (recoveredMachine === undefined) return undefined;
  const invitations = await bootstrapCluster(dataDir, recoveredMachine);
  await launchService({ dataDir, machine: recoveredMachine, unit }, report);
  return { invitations, oldMasters: recoveredMachine.recovery?.oldMasters ?? [] };
}

async function confirmAndReplace(
  recovery: RecoveryContext,
  confirm: Confirm,
  report: Report<ReplaceEvent>,
): Promise<MachineFile | undefined> {
  const { dataDir, existing, machine, localMaster, source } = recovery;
  const directory = masterDirectory(dataDir, machine.name);
  if (source === undefined && !hasMemberData(directory)) throw noDataError(recovery, `${directory} holds no data`);
  // A new machine has no keys yet, so it uses the backup's to query the old masters.
  const keys = existing === undefined ? source?.cluster : undefined;
  const statuses = await checkRecoveryIsNeeded({ dataDir, localMaster, keys, usesOwnData: source === undefined });
  return (await confirm(describePlan(recovery))) ? replaceCluster(recovery, statuses, report) : undefined;
}

function describePlan({ dataDir, machine: { name }, localMaster, source, bump }: RecoveryContext): RecoveryPlan {
  const others = localMaster.spec.masters.map((master) => master.name).filter((other) => other !== name);
  const backup = source && {
    revision: source.cluster?.committedRevision ?? source.revision,
    savedAt: source.cluster?.savedAt,
    hasOtherKeys: source.cluster !== undefined && hasOtherKeys(dataDir, source.cluster),
  };
  return { name, others, bump, backup };
}
