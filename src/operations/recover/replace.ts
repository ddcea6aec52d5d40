import { existsSync } from "node:fs";
import type { MasterStatus } from "../../cluster/control/index.js";
import {
  holdsMemberData,
  type MachineFile,
  masterDirectory,
  type RecoveryFacts,
  readStartRecord,
  writeMachineFile,
} from "../../cluster/directory/index.js";
import { quoted } from "../../cluster/settings/index.js";
import { filled, hexId } from "../../lib/base/index.js";
import { SILENT } from "../../lib/host/index.js";
import { listBackups, placeKeys, saveBackup } from "../../master/backups/index.js";
import { asOldMasters, listedIn } from "../../master/machine/index.js";
import { OperationError, type Report, type Warning } from "../base/index.js";
import { recordSpec } from "../machine/index.js";
import { readOrigin, recoverMember, type StoppedMaster, snapshotAlone, storedIds } from "../member-data/index.js";
import { stopService } from "../service/index.js";
import { inheritFromBackups } from "./inheritance.js";
import type { Recovery } from "./prepare.js";

export type ReplaceEvent =
  | Warning
  | { readonly kind: "ownDataSaved"; readonly name: string; readonly path: string }
  | {
      readonly kind: "replaced";
      readonly name: string;
      readonly clusterId: string;
      /** The last revision whose writes were kept. */
      readonly keptRevision: number;
      readonly highestKnownRevision: number;
      readonly newRevision: number;
      /** The directory to which the member's earlier data was moved. */
      readonly setAside: string | undefined;
    };

/**
 * The step of `trimast recover` that replaces the master's data with that of a new single-member cluster. It records
 * its progress in machine.json three times, so that the command can be repeated after a crash at any point (see the
 * README).
 */
export async function replaceCluster(
  recovery: Recovery,
  statuses: readonly MasterStatus[],
  report: Report<ReplaceEvent>,
): Promise<MachineFile> {
  const { dataDir, machine, own, source, bump } = recovery;
  const replaces = await findReplacedCluster(recovery);
  const gathered = gatherFacts(recovery, statuses, replaces);

  // 1. From here on the service does not start, so the data stays as it is while it is saved.
  writeMachineFile(dataDir, { ...machine, ...gathered, phase: { kind: "recovering", ...filled({ backup: source?.path, replaces }) } });
  await stopService(dataDir);
  if (source?.cluster !== undefined) placeKeys(dataDir, source.cluster);
  const backup = await saveOwnData(recovery, report);
  const origin = await readOrigin(backup);
  const inherited = await inheritFromBackups({ dataDir, own, facts: gathered.recovery, source: origin }, report);
  const highest = Math.max(gathered.knownRevision, inherited.revision);
  const planned = { ...machine, recovery: inherited.facts, knownRevision: highest + bump };

  // 2. From here on the member's directory may be half replaced, so a repeat reads the backup instead.
  writeMachineFile(dataDir, { ...planned, phase: { kind: "recovering", backup, ...filled({ replaces }) } });
  const member = await recoverMember(stoppedMaster(recovery), backup, replaces, planned.knownRevision - origin.revision);
  recordSpec(dataDir, { ...own.spec, masters: [own.master] });

  // 3. The data is complete, so a repeat only starts the new cluster.
  const founding = writeMachineFile(dataDir, { ...planned, phase: { kind: "founding" } });
  const revisions = { keptRevision: origin.revision, highestKnownRevision: highest, newRevision: member.revision };
  report({ kind: "replaced", name: machine.name, clusterId: member.clusterId, setAside: member.setAside, ...revisions });
  return founding;
}

const stoppedMaster = ({ dataDir, own }: Recovery): StoppedMaster => ({ dataDir, cluster: own.spec, master: own.master, log: SILENT });

/** Returns the old cluster's id. After an interrupted run the member's directory may have the new id already, so the phase comes first. */
async function findReplacedCluster({ dataDir, machine: { name, phase } }: Recovery): Promise<string | undefined> {
  const directory = masterDirectory(dataDir, name);
  const ids = await storedIds(directory);
  const recordedId = phase.kind === "recovering" ? phase.replaces : undefined;
  const storedId = ids && hexId(ids.clusterId);
  return recordedId ?? storedId ?? readStartRecord(directory)?.clusterId;
}

/** Collects the old masters and the highest revision from the settings, from masters that responded, and from an interrupted run. */
function gatherFacts(
  { machine, own, source }: Recovery,
  statuses: readonly MasterStatus[],
  replaces: string | undefined,
): { readonly recovery: RecoveryFacts; readonly knownRevision: number } {
  const { ancestors = [], oldMasters = [] } = machine.recovery ?? {};
  const listedMasters = [
    ...[own.spec, source?.cluster?.spec ?? own.spec].flatMap(listedIn),
    ...statuses.flatMap(({ members = [] }) => members),
  ];
  return {
    knownRevision: Math.max(machine.knownRevision ?? 0, ...statuses.map(({ revision }) => revision)),
    recovery: {
      beganWallMs: Date.now(),
      ancestors: replaces === undefined ? ancestors : [replaces, ...ancestors],
      oldMasters: [...asOldMasters(listedMasters), ...oldMasters],
    },
  };
}

/** Saves the master's own data as a backup, and returns the path of the backup to continue from. */
async function saveOwnData(recovery: Recovery, report: Report<ReplaceEvent>): Promise<string> {
  const { dataDir, existing, machine, own, source } = recovery;
  const { name, phase } = machine;
  const isHalfReplaced = phase.kind === "recovering" && phase.backup !== undefined;
  if (source !== undefined && (isHalfReplaced || !holdsMemberData(masterDirectory(dataDir, name)))) return source.path;
  try {
    const { path } = await snapshotAlone(stoppedMaster(recovery), (chunks) =>
      saveBackup({ dataDir, name, reason: "recovery", chunks, file: { spec: own.spec } }),
    );
    report({ kind: "ownDataSaved", name, path });
    return source?.path ?? path;
  } catch (error) {
    const text = `the data of ${name} cannot be saved: ${(error as Error).message}`;
    if (source === undefined) {
      writeMachineFile(dataDir, existing ?? machine);
      throw noDataError(recovery, `${text}. Nothing was changed, but the service is stopped`);
    }
    // The recovery does not need the unreadable files, and sets them aside as they are.
    report({ kind: "warning", text });
    return source.path;
  }
}

export function noDataError({ dataDir, own: { spec } }: Recovery, what: string): OperationError {
  const newest = listBackups(dataDir, spec).find(({ path }) => existsSync(path));
  return new OperationError("cannotRepair", what, {
    fix: `recover on another master, or: trimast recover --from ${newest ? quoted(newest.path) : "BACKUP"}`,
  });
}
