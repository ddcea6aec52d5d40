import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { MasterStatus } from "../../cluster/control/index.js";
import {
  FrontRefused,
  holdsMemberData,
  MACHINE_FORMAT,
  type MachineFile,
  masterDirectory,
  type RecoveryFacts,
  readMachineFile,
  readStartRecord,
  writeMachineFile,
} from "../../cluster/directory/index.js";
import { filled, hexId } from "../../lib/base/index.js";
import { SILENT } from "../../lib/host/index.js";
import { type ClusterBackup, hasOtherKeys, listBackups, placeKeys, readClusterBackup, saveBackup } from "../../master/backups/index.js";
import { asOldMasters, hostOf, listedIn, settingsOf, settingsPath } from "../../master/machine/index.js";
import { readOrigin, recoverMember, snapshotAlone, storedIds } from "../member-data/index.js";
import { stopService, unitOf } from "../service/index.js";
import { confirmOrRefuse } from "../../cli/confirm.js";
import { CliError, EXIT, type ExitCode } from "../../cli/errors.js";
import { quoted } from "../../cli/hints.js";
import type { Out } from "../../cli/out.js";
import { ok, warn } from "../../cli/style.js";
import { bumpOf, inherit } from "./inheritance.js";
import { frontOf } from "../init/index.js";
import { finishFounding, launch, printInvitations } from "../machine/index.js";
import { atPresentAddress, machineDirOf, type OwnMaster, ownMaster, type PlaceFlags, placeOf, refuseOtherPlace, refuseSettings, refuseUnfitMachine, refuseUninstalled, rememberSpec } from "../machine/index.js";
import { refuseSurvivors } from "./survivors.js";

export interface RecoverFlags extends PlaceFlags {
  readonly from?: string;
  readonly front?: string | false;
  readonly bumpRevision?: string;
  readonly yes?: boolean;
}

interface Source {
  readonly path: string;
  readonly cluster: ClusterBackup | undefined;
  readonly revision: number;
}

/** Makes this machine the only master of a new cluster, with its own data or a backup's. An interrupted recovery can be repeated. */
export async function recover(flags: RecoverFlags, out: Out): Promise<ExitCode> {
  const dataDir = machineDirOf(flags);
  const bump = bumpOf(flags.bumpRevision);
  const existing = readMachineFile(dataDir);
  const interrupted = existing?.phase.kind === "recovering" ? existing.phase.backup : undefined;
  const from = flags.from === undefined ? interrupted : resolve(flags.from);
  const source = from === undefined ? undefined : await readSource(from);
  const machine = withFront(existing === undefined ? newMachine(flags, source) : survivor(existing, flags), flags);
  const wantsUnit = flags.service && (existing === undefined || unitOf(dataDir) === "own");
  await refuseUnfitMachine(dataDir, machine, { service: wantsUnit });
  const own = await ownMaster(dataDir, machine, existing === undefined ? listedIn(source?.cluster?.spec ?? { masters: [] }) : undefined);
  const recovery = { dataDir, existing, machine, source, flags, bump };
  refuseUnfitSettings(recovery, own);
  const isReplaced = machine.phase.kind === "founding" && flags.from === undefined && flags.bumpRevision === undefined;
  const founding = isReplaced ? writeMachineFile(dataDir, machine) : await replaceCluster(recovery, own, out);
  if (founding === undefined) return EXIT.failed;
  const invitations = await finishFounding(dataDir, founding);
  await launch({ dataDir, machine: founding, wantsUnit }, out);
  printInvitations(dataDir, invitations, out);
  printOldMasters(founding, out);
  return EXIT.done;
}

function printOldMasters({ recovery }: MachineFile, out: Out): void {
  const masters = (recovery?.oldMasters ?? []).map(({ name, peerUrl }) => `${name} (${hostOf(peerUrl)})`).join(", ");
  if (masters === "") return;
  out.print(`  Old masters are told to stop until they join again: ${masters}. For those that are gone for good: trimast remove NAME`);
  out.print(
    warn(
      out.style,
      "old masters that this cluster cannot reach, or that never lost their quorum, cannot be stopped: disable their services",
    ),
  );
}

async function readSource(path: string): Promise<Source> {
  const { revision } = await readOrigin(path);
  try {
    return { path, revision, cluster: readClusterBackup(path) };
  } catch (error) {
    throw new CliError("TE0603", (error as Error).message, { fix: "copy both files of the backup again", cause: error });
  }
}

function survivor(machine: MachineFile, flags: RecoverFlags): MachineFile {
  refuseUninstalled(machine);
  if (machine.settings === undefined)
    throw new CliError("TE1001", `${machine.name} is no master`, {
      fix: "repeat the command on a master, or with --from on a new machine",
    });
  const moved = atPresentAddress(machine);
  refuseOtherPlace(flags, moved);
  return moved;
}

/** All machines were lost: the backup has the settings and the keys. */
function newMachine(flags: RecoverFlags, source: Source | undefined): MachineFile {
  if (source === undefined)
    throw new CliError("TE1001", "this machine is no master of trimast init or join", { fix: "trimast recover --from BACKUP" });
  if (source.cluster === undefined)
    throw new CliError("TE0603", `${source.path}.cluster is missing: it has the cluster's keys`, { fix: "copy both files of the backup" });
  const settings = settingsOf(source.cluster.spec);
  if (typeof settings === "string")
    throw new CliError("TE1001", `the backup's cluster cannot go on here: ${settings}`, {
      fix: `trimast snapshot restore ${quoted(source.path)} --data-dir DIR`,
    });
  return { formatVersion: MACHINE_FORMAT, phase: { kind: "recovering" }, role: "master", ...placeOf(flags), settings };
}

function withFront(machine: MachineFile, { front }: RecoverFlags): MachineFile {
  const { settings } = machine;
  if (front === undefined || settings === undefined) return machine;
  const { front: _front, holdFront: _holdFront, ...others } = settings.cluster;
  const cluster = front === false ? others : { ...others, ...frontOf({ front }, settings.ports) };
  return { ...machine, settings: { ...settings, cluster } };
}

function refuseUnfitSettings({ dataDir, machine, flags }: Recovery, { spec }: OwnMaster): void {
  const isOverridden = spec.front !== machine.settings?.cluster.front || (flags.front !== false && !spec.holdFront);
  if (flags.front !== undefined && isOverridden)
    throw new CliError("TE0002", `a flag and ${settingsPath(dataDir)} both set the shared address`, { fix: "leave one of them out" });
  try {
    refuseSettings(spec);
  } catch (error) {
    if (!(error instanceof FrontRefused)) throw error;
    throw new CliError("TE0130", error.message, { fix: "add --front IP, with an unused address of this machine's subnet, or --no-front" });
  }
}

interface Recovery {
  readonly dataDir: string;
  /** As this command found it; undefined on a new machine. */
  readonly existing: MachineFile | undefined;
  readonly machine: MachineFile;
  /** Undefined: the master's own data. */
  readonly source: Source | undefined;
  readonly flags: RecoverFlags;
  readonly bump: number;
}

/** Resolves with the machine in the phase `founding`; undefined if the operator has declined. */
async function replaceCluster(recovery: Recovery, own: OwnMaster, out: Out): Promise<MachineFile | undefined> {
  const { dataDir, machine, source, flags } = recovery;
  const isNew = recovery.existing === undefined;
  const directory = masterDirectory(dataDir, machine.name);
  if (source === undefined && !holdsMemberData(directory)) throw withoutData(dataDir, own, `${directory} holds no data`);
  const answers = await refuseSurvivors({ dataDir, own, keys: isNew ? source?.cluster : undefined, usesOwnData: source === undefined });
  for (const line of [...lossLines(recovery, own), revisionLine(recovery)]) out.print(warn(out.style, line));
  if (!(await confirmOrRefuse(flags, "recover", out))) return undefined;
  const { phase } = machine;
  const ids = await storedIds(directory);
  const replaces =
    (phase.kind === "recovering" ? phase.replaces : undefined) ?? (ids && hexId(ids.clusterId)) ?? readStartRecord(directory)?.clusterId;
  const begun = { ...machine, ...gatherKnown(recovery, { own, answers, replaces }) };
  writeMachineFile(dataDir, { ...begun, phase: { kind: "recovering", ...filled({ backup: source?.path, replaces }) } });
  await stopService(dataDir);
  if (source?.cluster !== undefined) placeKeys(dataDir, source.cluster);
  const backup = await keepOwnData(recovery, own, out);
  const origin = await readOrigin(backup);
  const { revision } = origin;
  const inherited = await inherit({ dataDir, own, facts: begun.recovery, source: origin }, out);
  const highest = Math.max(begun.knownRevision, inherited.revision);
  const planned = { ...machine, recovery: inherited.facts, knownRevision: highest + recovery.bump };
  writeMachineFile(dataDir, { ...planned, phase: { kind: "recovering", backup, ...filled({ replaces }) } });
  const stopped = { dataDir, cluster: own.spec, master: own.master, log: SILENT };
  const done = await recoverMember(stopped, backup, replaces, planned.knownRevision - revision);
  rememberSpec(dataDir, { ...own.spec, masters: [own.master] });
  out.print(
    ok(
      out.style,
      `${machine.name} goes on alone as cluster ${done.clusterId}, with all writes up to revision ${revision}; later ones are lost`,
    ),
  );
  if (done.setAside !== undefined) out.print(ok(out.style, `its earlier data is kept in ${done.setAside}`));
  out.print(ok(out.style, `the revision is raised to ${done.revision}; the highest that this machine knew was ${highest}`));
  return writeMachineFile(dataDir, { ...planned, phase: { kind: "founding" } });
}

/** What is known before any data is read, with that of an interrupted attempt. */
function gatherKnown(
  { machine, source }: Recovery,
  { own, answers, replaces }: { readonly own: OwnMaster; readonly answers: readonly MasterStatus[]; readonly replaces: string | undefined },
): { readonly recovery: RecoveryFacts; readonly knownRevision: number } {
  const { ancestors = [], oldMasters = [] } = machine.recovery ?? {};
  const listed = [...[own.spec, source?.cluster?.spec ?? own.spec].flatMap(listedIn), ...answers.flatMap(({ members = [] }) => members)];
  return {
    knownRevision: Math.max(machine.knownRevision ?? 0, ...answers.map(({ revision }) => revision)),
    recovery: {
      beganWallMs: Date.now(),
      ancestors: replaces === undefined ? ancestors : [replaces, ...ancestors],
      oldMasters: [...asOldMasters(listed), ...oldMasters],
    },
  };
}

const revisionLine = ({ bump }: Recovery): string =>
  `the revision goes ${bump} above the highest on this machine. What clients saw elsewhere is unknown: after a recovery or restore on another machine, give a larger --bump-revision`;

function lossLines({ dataDir, machine: { name }, source }: Recovery, { spec }: OwnMaster): readonly string[] {
  const others = spec.masters.flatMap((m) => (m.name === name ? [] : [m.name])).join(", ");
  const alone = `${name} becomes the only master of a new cluster${others && `, without ${others}. If they can be started, do that instead; if not, make sure that they are stopped, not merely cut off`}`;
  if (source === undefined)
    return [alone, `writes that ${name} has not received are lost: those made while it was down or cut off, and the very last ones`];
  const time = source.cluster?.savedAt ?? "an unknown time";
  const hasNewerKeys = source.cluster !== undefined && hasOtherKeys(dataDir, source.cluster);
  return [
    alone,
    `all writes after revision ${source.revision} are lost; the backup was saved at ${time}`,
    ...(hasNewerKeys
      ? [
          "the backup has other keys than this machine, which keeps its own: run trimast rotate tokens afterwards, to renew the tokens in Secrets",
        ]
      : []),
  ];
}

/** Saves the master's own data as a backup, and resolves with the backup to go on from. */
async function keepOwnData({ dataDir, existing, machine, source }: Recovery, own: OwnMaster, out: Out): Promise<string> {
  const { name, phase } = machine;
  const isHalfReplaced = phase.kind === "recovering" && phase.backup !== undefined;
  if (source !== undefined && (isHalfReplaced || !holdsMemberData(masterDirectory(dataDir, name)))) return source.path;
  try {
    const { path } = await snapshotAlone({ dataDir, cluster: own.spec, master: own.master, log: SILENT }, (chunks) =>
      saveBackup({ dataDir, name, reason: "recovery", chunks, file: { spec: own.spec } }),
    );
    out.print(ok(out.style, `saved all that ${name} has: ${path}`));
    return source?.path ?? path;
  } catch (error) {
    const what = `the data of ${name} cannot be saved: ${(error as Error).message}`;
    // With a backup to go on from, the files are set aside as they are.
    if (source !== undefined) out.complain(warn(out.errorStyle, what));
    if (source !== undefined) return source.path;
    writeMachineFile(dataDir, existing ?? machine);
    throw withoutData(dataDir, own, `${what}. Nothing was changed, but the service is stopped`);
  }
}

function withoutData(dataDir: string, { spec }: OwnMaster, what: string): CliError {
  const newest = listBackups(dataDir, spec).find(({ path }) => existsSync(path));
  return new CliError("TE0108", what, {
    fix: `recover on another master, or: trimast recover --from ${newest ? quoted(newest.path) : "BACKUP"}`,
  });
}
