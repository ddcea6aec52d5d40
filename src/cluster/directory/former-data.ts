import { existsSync, mkdirSync, renameSync, rmdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { DIRECTORY_MODE } from "../limits/index.ts";
import { readClusterFile, updateClusterFile } from "./cluster-file.ts";
import { syncDirectory } from "./durable-file.ts";
import type { ClusterFile } from "./formats.ts";
import { listFolder } from "./member-layout.ts";
import { isMemberData } from "./owned.ts";
import { readStartRecord, type StartRecord, startRecordPath, writeStartRecord } from "./start-record.ts";

// A restore in place moves each member's data into a folder of the member's directory, and never deletes it. That directory may be a
// mount point, so it cannot be renamed itself.

/** Holds what is needed to undo a restore in place. The restore's marker file keeps it. */
export interface FormerData {
  /** The name of the folder that gets the former data. It is the same in each member's directory. */
  readonly folder: string;
  readonly startRecords: Readonly<Record<string, StartRecord | undefined>>;
  readonly settings: Pick<ClusterFile, "spec" | "provenance">;
}

export const FORMER_DATA_FOLDER = /^before-restore-\d+$/;

/** Chooses the folder, and reads the files that a restore in place overwrites. It changes nothing. */
export function planFormerData(root: string, members: readonly string[]): FormerData {
  const file = readClusterFile(root);
  if (file === undefined) throw new Error(`${root} has no cluster`);
  const usedNames = members.flatMap((member) => listFolder(root, member)).filter((name) => FORMER_DATA_FOLDER.test(name));
  const number = Math.max(0, ...usedNames.map((name) => Number(name.split("-").at(-1)))) + 1;
  return {
    folder: `before-restore-${number}`,
    startRecords: Object.fromEntries(members.map((member) => [member, readStartRecord(join(root, member))])),
    settings: { spec: file.spec, provenance: file.provenance },
  };
}

export function setFormerDataAside(memberDirectory: string, { folder }: FormerData): void {
  mkdirSync(join(memberDirectory, folder), { mode: DIRECTORY_MODE });
  moveMemberData(memberDirectory, join(memberDirectory, folder));
}

/** Undoes a restore in place whose own files have been discarded. It can be repeated after a crash at any step. */
export function putFormerDataBack(root: string, members: readonly string[], { folder, startRecords, settings }: FormerData): void {
  for (const member of members) {
    const directory = join(root, member);
    if (existsSync(join(directory, folder))) {
      moveMemberData(join(directory, folder), directory);
      rmdirSync(join(directory, folder));
    }
    const record = startRecords[member];
    if (record !== undefined) writeStartRecord(directory, record);
    else if (existsSync(startRecordPath(directory))) {
      rmSync(startRecordPath(directory));
      syncDirectory(dirname(startRecordPath(directory)));
    }
  }
  // A full disk is a likely reason to undo a restore, so nothing is written without need.
  const hasChanged = (file: ClusterFile): boolean => JSON.stringify(file.spec) !== JSON.stringify(settings.spec);
  const file = readClusterFile(root);
  if (file !== undefined && hasChanged(file)) updateClusterFile(root, (current) => current && { ...current, ...settings });
}

function moveMemberData(from: string, to: string): void {
  for (const name of listFolder(from).filter(isMemberData)) renameSync(join(from, name), join(to, name));
  syncDirectory(to);
  syncDirectory(from);
}
