import { existsSync, mkdirSync, readdirSync, renameSync, rmdirSync, rmSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { getProcessRef } from "../../lib/host/process/index.js";
import { DIRECTORY_MODE } from "../limits/index.js";
import { syncDirectory, syncTree } from "./durable-file.js";
import { isIgnoredFile } from "./owned.js";
import { RESTORE_MARKER_FILE, STAGING_FOLDER } from "./paths.js";
import {
  createMarker,
  EMPTY_MARKER,
  isInProgress,
  markerPath,
  type RestoreMarker,
  readRestoreMarker,
  replaceMarker,
} from "./restore-marker.js";

/** Thrown if the target directory of a restore is not empty. */
export class DirectoryNotEmpty extends Error {
  override readonly name = "DirectoryNotEmpty";
}

const WAL_DIRECTORY = "wal";
/** Files that a failed startup or the restore itself may leave behind. They contain no data. */
const NON_DATA_FILES = new RegExp(`^(LOCK|control\\.sock|${RESTORE_MARKER_FILE}(\\.\\d+\\.tmp)?)$`);

/**
 * Makes it crash-safe to fill a data directory, for example from a backup, with a marker file that stays until all data is in
 * place. Each step is durable before the next begins:
 *
 *   begin     write the marker; discard what an interrupted attempt left
 *   (caller)  write the data of each store member, and of the persistent volumes, into staging folders
 *   publish   record a fingerprint of each staged WAL in the marker, then move the staged files into place
 *   (caller)  put the persistent volumes, the PKI and the settings (cluster.json) into place
 *   finish    remove the marker
 *
 * A fingerprint consists of the names, sizes and modification times of the WAL's files. The marker's `logs` field maps each member to
 * its fingerprint. A retry or a rollback uses it to recognize restored data that is unchanged, and therefore safe to delete.
 *
 * No member starts while the marker exists. A member's staging folder is inside the member's directory, because that directory may be a
 * mount point, which cannot be replaced by a rename.
 */
export class RestoreTransaction {
  readonly #root: string;
  #marker: RestoreMarker;
  /** True if an earlier attempt was interrupted. In that case the marker must stay even if this attempt fails. */
  readonly #isRetry: boolean;
  /** Directories that this attempt created, outermost first. */
  readonly #created: string[] = [];

  private constructor(root: string, previousMarker: RestoreMarker | undefined) {
    this.#root = root;
    this.#marker = previousMarker ?? EMPTY_MARKER;
    this.#isRetry = previousMarker !== undefined;
  }

  /**
   * `members` lists the members' directories relative to `root`, where "." is `root` itself. `command` is the command line with which
   * the user can retry the restore. Throws DirectoryNotEmpty, without changing anything, if a member's directory already holds data.
   */
  static begin(root: string, { command, members }: Pick<RestoreMarker, "command" | "members">): RestoreTransaction {
    const previousMarker = readInterruptedMarker(root);
    for (const member of new Set([...members, ...(previousMarker?.members ?? [])]))
      throwIfHoldsData(join(root, member), previousMarker?.logs[member]);
    const transaction = new RestoreTransaction(root, previousMarker);
    try {
      transaction.#markAsRestoring({ ...(command === undefined ? {} : { command }), members });
    } catch (error) {
      // EEXIST means that a concurrent restore created the marker first, so do not clean up.
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") transaction.rollBack();
      throw error;
    }
    return transaction;
  }

  #markAsRestoring(attempt: Pick<RestoreMarker, "command" | "members">): void {
    // The marker identifies this process by its pid and start time (`getProcessRef`), so that others can detect a restore that is still
    // running.
    const owner = getProcessRef(process.pid);
    if (this.#isRetry) {
      this.#saveMarker({ ...this.#marker, owner });
      this.#discardMembers();
      this.#saveMarker({ ...attempt, owner, logs: {}, volumes: this.#marker.volumes });
    } else {
      this.#createDirectory(this.#root);
      this.#marker = { ...EMPTY_MARKER, ...attempt, owner };
      createMarker(this.#root, this.#marker);
    }
    for (const member of attempt.members) this.#createDirectory(join(this.#root, member, STAGING_FOLDER));
  }

  /**
   * The persistent volumes that this attempt or an interrupted one has moved into place. If the restore fails or is retried,
   * the caller must delete them and then call `recordVolumes({})`, because this class deletes only the members' data.
   */
  get volumes(): RestoreMarker["volumes"] {
    return this.#marker.volumes;
  }
  /** Replaces the list of volumes in the marker. The write is skipped if both the old and the new list are empty. */
  recordVolumes(volumes: RestoreMarker["volumes"]): void {
    if (Object.keys({ ...volumes, ...this.#marker.volumes }).length > 0) this.#saveMarker({ ...this.#marker, volumes });
  }

  /** Moves each member's staged files to their final location. */
  publish(): void {
    const stagingPath = (member: string): string => join(this.#root, member, STAGING_FOLDER);
    const { members } = this.#marker;
    for (const member of members) syncTree(stagingPath(member));
    this.#saveMarker({ ...this.#marker, logs: Object.fromEntries(members.map((member) => [member, fingerprintWal(stagingPath(member))])) });
    for (const staging of members.map(stagingPath)) {
      // Move the WAL last, because a directory with a WAL is treated as a complete member directory.
      const names = [...readdirSync(staging).filter((name) => name !== WAL_DIRECTORY), WAL_DIRECTORY];
      for (const name of names) renameSync(join(staging, name), join(dirname(staging), name));
      syncDirectory(dirname(staging));
      rmdirSync(staging);
      syncDirectory(dirname(staging));
    }
  }

  finish(): void {
    syncDirectory(this.#root);
    rmSync(markerPath(this.#root));
    syncDirectory(this.#root);
  }

  /** Removes what this attempt wrote, after an error. If the cleanup fails too, the marker stays and prevents startup. */
  rollBack(): void {
    try {
      this.#discardMembers();
      // The marker must stay if the directory was already incomplete before this attempt, or if restored volumes remain to be deleted.
      // It is saved without its owner, so that the restore no longer appears to be running.
      const { owner: _owner, ...marker } = this.#marker;
      if (this.#isRetry || Object.keys(marker.volumes).length > 0) return this.#saveMarker({ ...marker, logs: {} });
      rmSync(markerPath(this.#root), { force: true });
      for (const directory of this.#created.toReversed()) removeIfUnused(directory);
    } catch {
      // The caller reports the first error.
    }
  }

  /** Deletes the restored files of each member. If the marker has a member's WAL fingerprint, `publish` has begun to move them. */
  #discardMembers(): void {
    for (const member of this.#marker.members) {
      const directory = join(this.#root, member);
      if (!existsSync(directory)) continue;
      const staging = join(directory, STAGING_FOLDER);
      const walFingerprint = this.#marker.logs[member];
      if (walFingerprint !== undefined) unpublish(directory, walFingerprint);
      rmSync(staging, { recursive: true, force: true });
      syncDirectory(directory);
    }
  }

  #saveMarker(marker: RestoreMarker): void {
    replaceMarker(this.#root, marker);
    this.#marker = marker;
  }

  #createDirectory(path: string): void {
    const directory = resolve(path);
    if (existsSync(directory)) return;
    this.#createDirectory(dirname(directory));
    // The parent exists by now. `recursive` only prevents an EEXIST error if a concurrent restore has just created this directory.
    mkdirSync(directory, { recursive: true, mode: DIRECTORY_MODE });
    this.#created.push(directory);
    syncDirectory(dirname(directory));
  }
}

function readInterruptedMarker(root: string): RestoreMarker | undefined {
  const marker = readRestoreMarker(root);
  if (marker === "absent") return undefined;
  if (marker === "unreadable") throw new DirectoryNotEmpty(`${markerPath(root)} exists, but is not a valid restore marker`);
  if (isInProgress(marker)) throw new DirectoryNotEmpty(`process ${marker.owner?.pid} is restoring ${root}`);
  return marker;
}

/** The entries that a restore writes into a member's directory: its database, its IDs and its WAL. */
const MEMBER_FILES = ["backend", "identity.json", WAL_DIRECTORY];

/** `walFingerprint` is set if an interrupted attempt had begun to move this member's files into place. */
function throwIfHoldsData(directory: string, walFingerprint: string | undefined): void {
  if (!existsSync(directory)) return;
  const leftovers = [STAGING_FOLDER, ...(walFingerprint !== undefined && isWalUnchanged(directory, walFingerprint) ? MEMBER_FILES : [])];
  const isData = (name: string): boolean => !leftovers.includes(name) && !NON_DATA_FILES.test(name) && !isIgnoredFile(name);
  if (readdirSync(directory).some(isData)) throw new DirectoryNotEmpty(`${directory} is not empty`);
}

/**
 * Restored files may be deleted only if no member has written to the WAL since the restore. A member may have done so
 * despite the marker, because Trimast versions before 0.4.0 ignore it.
 */
const isWalUnchanged = (directory: string, walFingerprint: string): boolean =>
  !existsSync(join(directory, WAL_DIRECTORY)) || fingerprintWal(directory) === walFingerprint;

function fingerprintWal(memberDirectory: string): string {
  const walPath = join(memberDirectory, WAL_DIRECTORY);
  const describe = (name: string): string => {
    const { size, mtimeNs } = statSync(join(walPath, name), { bigint: true });
    return `${name} ${size} ${mtimeNs}`;
  };
  return readdirSync(walPath).sort().map(describe).join("\n");
}

/**
 * Undoes `publish` by moving the files back to the staging folder. Deleting them in place is unsafe: a partly deleted
 * WAL would no longer match its fingerprint.
 */
function unpublish(directory: string, walFingerprint: string): void {
  if (!isWalUnchanged(directory, walFingerprint)) throw new DirectoryNotEmpty(`${directory} is not empty`);
  const staging = join(directory, STAGING_FOLDER);
  mkdirSync(staging, { recursive: true, mode: DIRECTORY_MODE });
  for (const name of MEMBER_FILES.toReversed())
    if (existsSync(join(directory, name))) renameSync(join(directory, name), join(staging, name));
  syncDirectory(directory);
}

/** Removes a directory that is empty or contains only a lock file. */
function removeIfUnused(directory: string): void {
  if (!existsSync(directory) || readdirSync(directory).some((name) => name !== "LOCK")) return;
  rmSync(join(directory, "LOCK"), { force: true });
  rmdirSync(directory);
}
