import { existsSync, mkdirSync, readdirSync, renameSync, rmdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { DIRECTORY_MODE } from "../limits/index.ts";
import { syncDirectory } from "./durable-file.ts";
import { isIgnoredFile } from "./owned.ts";
import { RESTORE_MARKER_FILE, STAGING_FOLDER } from "./paths.ts";

// A restore writes a store member's files into a staging folder, and then moves them into the member's directory. The staging folder is
// inside that directory, because the directory may be a mount point, which cannot be replaced by a rename.
//
// Just before the move, the restore records a fingerprint of the WAL. If the restore is interrupted, the next attempt may discard the
// moved files, but only if the fingerprint still matches. A member may have written to them in the meantime, because versions before
// 0.4.0 start even if a restore is unfinished.

/** Thrown if the target directory of a restore is not empty. */
export class DirectoryNotEmpty extends Error {
  override readonly name = "DirectoryNotEmpty";
}

const WAL_DIRECTORY = "wal";
const RESTORED_FILES = ["backend", "identity.json", WAL_DIRECTORY];
/** Files that a failed startup or the restore itself may leave behind. They contain no data. */
const NON_DATA_FILES = new RegExp(`^(LOCK(\\.fcntl)?|control\\.sock|${RESTORE_MARKER_FILE}(\\.\\d+\\.tmp)?)$`);

export function fingerprintWal(directory: string): string {
  const walPath = join(directory, WAL_DIRECTORY);
  const describe = (name: string): string => {
    const { size, mtimeNs } = statSync(join(walPath, name), { bigint: true });
    return `${name} ${size} ${mtimeNs}`;
  };
  return readdirSync(walPath).sort().map(describe).join("\n");
}

const isWalAbsentOrUnchanged = (directory: string, walFingerprint: string): boolean =>
  !existsSync(join(directory, WAL_DIRECTORY)) || fingerprintWal(directory) === walFingerprint;

/** Throws unless a restore may use the member's directory. `walFingerprint` is the one that an interrupted attempt recorded, if any. */
export function throwIfHoldsData(directory: string, walFingerprint: string | undefined): void {
  if (!existsSync(directory)) return;
  const mayDiscardRestoredFiles = walFingerprint !== undefined && isWalAbsentOrUnchanged(directory, walFingerprint);
  const discardable = mayDiscardRestoredFiles ? [STAGING_FOLDER, ...RESTORED_FILES] : [STAGING_FOLDER];
  const isData = (name: string): boolean => !discardable.includes(name) && !NON_DATA_FILES.test(name) && !isIgnoredFile(name);
  if (readdirSync(directory).some(isData)) throw new DirectoryNotEmpty(`${directory} is not empty`);
}

export function moveOutOfStaging(directory: string): void {
  const staging = join(directory, STAGING_FOLDER);
  // Move the WAL last, because a directory with a WAL is treated as a complete member directory.
  const names = [...readdirSync(staging).filter((name) => name !== WAL_DIRECTORY), WAL_DIRECTORY];
  for (const name of names) renameSync(join(staging, name), join(directory, name));
  syncDirectory(directory);
  rmdirSync(staging);
  syncDirectory(directory);
}

/** Prepares restored files for deletion. If they were deleted in place, a crash could leave a WAL that does not match its fingerprint. */
export function moveBackToStaging(directory: string, walFingerprint: string): void {
  if (!isWalAbsentOrUnchanged(directory, walFingerprint)) throw new DirectoryNotEmpty(`${directory} is not empty`);
  const staging = join(directory, STAGING_FOLDER);
  mkdirSync(staging, { recursive: true, mode: DIRECTORY_MODE });
  for (const name of RESTORED_FILES.toReversed())
    if (existsSync(join(directory, name))) renameSync(join(directory, name), join(staging, name));
  syncDirectory(directory);
}
