import { holdsMemberData, type MachineFile, masterDirectory, type OldMaster, writeMachineFile } from "../../cluster/directory/index.js";
import { hasOtherKeys } from "../../master/backups/index.js";
import type { Report } from "../base/index.js";
import { finishFounding, type LaunchEvent, launch } from "../machine/index.js";
import type { Invitation } from "../tokens/index.js";
import { prepareRecovery, type RecoverOptions, type Recovery } from "./prepare.js";
import { noDataError, type ReplaceEvent, replaceCluster } from "./replace.js";
import { refuseUnneededRecovery } from "./survivors.js";

/** The summary that the user must confirm before anything is changed. */
export interface RecoveryPlan {
  readonly name: string;
  /** The masters that the new cluster leaves out. */
  readonly others: readonly string[];
  /** How far the revision is raised, so that clients' cached revisions become invalid. */
  readonly bump: number;
  /** The source backup, or undefined if the master continues with its own data. */
  readonly backup: { readonly revision: number; readonly savedAt: string | undefined; readonly hasOtherKeys: boolean } | undefined;
}

export interface Recovered {
  /** Join tokens for the next masters. */
  readonly invitations: readonly Invitation[];
  /** Masters of the replaced cluster. If they come back, they are notified and stop serving. */
  readonly oldMasters: readonly OldMaster[];
}

export type RecoverEvent = ReplaceEvent | LaunchEvent;
type Confirm = (plan: RecoveryPlan) => Promise<boolean>;

/**
 * Implements `trimast recover`, for a cluster that has lost its quorum for good. It makes this machine the only master
 * of a new cluster, with its own data or a backup's. Returns undefined if `confirm` declines.
 */
export async function recoverMachine(
  options: RecoverOptions,
  confirm: Confirm,
  report: Report<RecoverEvent>,
): Promise<Recovered | undefined> {
  const recovery = await prepareRecovery(options, report);
  const { dataDir, machine, unit } = recovery;
  // In the phase `founding`, an interrupted run has already replaced the data. That is kept, unless this run requests
  // another source or revision.
  const isReplaced = machine.phase.kind === "founding" && options.from === undefined && options.bump === undefined;
  const founding = isReplaced ? writeMachineFile(dataDir, machine) : await confirmAndReplace(recovery, confirm, report);
  if (founding === undefined) return undefined;
  const invitations = await finishFounding(dataDir, founding);
  await launch({ dataDir, machine: founding, unit }, report);
  return { invitations, oldMasters: founding.recovery?.oldMasters ?? [] };
}

async function confirmAndReplace(recovery: Recovery, confirm: Confirm, report: Report<ReplaceEvent>): Promise<MachineFile | undefined> {
  const { dataDir, existing, machine, own, source } = recovery;
  const directory = masterDirectory(dataDir, machine.name);
  if (source === undefined && !holdsMemberData(directory)) throw noDataError(recovery, `${directory} holds no data`);
  const keys = existing === undefined ? source?.cluster : undefined;
  const statuses = await refuseUnneededRecovery({ dataDir, own, keys, usesOwnData: source === undefined });
  return (await confirm(describePlan(recovery))) ? replaceCluster(recovery, statuses, report) : undefined;
}

function describePlan({ dataDir, machine: { name }, own, source, bump }: Recovery): RecoveryPlan {
  const others = own.spec.masters.map((master) => master.name).filter((other) => other !== name);
  const backup = source && {
    revision: source.revision,
    savedAt: source.cluster?.savedAt,
    hasOtherKeys: source.cluster !== undefined && hasOtherKeys(dataDir, source.cluster),
  };
  return { name, others, bump, backup };
}
