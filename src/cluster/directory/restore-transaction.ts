import { existsSync, mkdirSync, readdirSync, rmdirSync, rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { flockDirectory, getProcessRef } from "../../lib/host/process/index.ts";
import { DIRECTORY_MODE } from "../limits/index.ts";
import { syncDirectory, syncTree } from "./durable-file.ts";
import { type FormerData, putFormerDataBack, setFormerDataAside } from "./former-data.ts";
import { isLockFile, STAGING_FOLDER } from "./paths.ts";
import {
  createMarker,
  describeRunningRestore,
  EMPTY_MARKER,
  markerPath,
  type RestoreMarker,
  readRestoreMarker,
  replaceMarker,
} from "./restore-marker.ts";
import { DirectoryNotEmpty, fingerprintWal, moveBackToStaging, moveOutOfStaging, throwIfHoldsData } from "./restored-files.ts";

/** The files in the directory belong to another restore, so nothing may be rolled back. */
class ConcurrentRestore extends DirectoryNotEmpty {}

/**
 * Makes it crash-safe to fill a data directory, for example from a backup. A marker file exists until all data is in place, and
 * prevents the store's members from starting with incomplete data. Each step is durable before the next begins:
 *
 *   begin     write the marker; discard what an interrupted attempt left
 *   (caller)  write the data of each member, and of the persistent volumes, into staging folders
 *   publish   record a fingerprint of each member's write-ahead log in `marker.logs`, then move the members' files into place
 *   (caller)  put the persistent volumes, the PKI and the settings (cluster.json) into place
 *   finish    remove the marker
 *
 * After an error, the caller calls `rollBack`. After a crash, the marker stays and the user retries the restore.
 *
 * A restore in place (`beginInPlace`) finds data in the members' directories. `publish` first moves it aside, and `rollBack` moves it back.
 * After a crash, `resumeInPlace` allows that rollback, so the cluster has its former data until `finish` has removed the marker.
 *
 * Both a rollback and a retry delete the members' restored files. The fingerprints make that safe: versions before 0.4.0 ignore the
 * marker, so a member may have started and accepted writes in the meantime. Its log then no longer matches, and its files are kept.
 */
export class RestoreTransaction {
  readonly #root: string;
  #marker: RestoreMarker;
  /** True if `begin` found the marker of an interrupted attempt. */
  readonly #isRetry: boolean;
  /** Directories that this attempt created, outermost first. */
  readonly #createdDirectories: string[] = [];
  #unlock: () => void = () => {};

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
    if (previousMarker?.former !== undefined) throw new DirectoryNotEmpty(`${root} has a cluster, whose restore in place did not finish`);
    const affectedMembers = new Set([...members, ...(previousMarker?.members ?? [])]);
    for (const member of affectedMembers) {
      // Files that the interrupted attempt has published do not count as data, as long as they match their fingerprint.
      const walFingerprint = previousMarker?.logs[member];
      throwIfHoldsData(join(root, member), walFingerprint);
    }

    const transaction = new RestoreTransaction(root, previousMarker);
    try {
      transaction.#lockRoot();
      transaction.#markAsRestoring({ ...(command === undefined ? {} : { command }), members });
    } catch (error) {
      const isConcurrentRestore = error instanceof ConcurrentRestore || (error as NodeJS.ErrnoException).code === "EEXIST";
      if (isConcurrentRestore) transaction.#unlock();
      else transaction.rollBack();
      throw error;
    }
    return transaction;
  }

  /** Begins to replace the data of stopped members. Throws DirectoryNotEmpty if another restore has marked or locked the directory. */
  static beginInPlace(
    root: string,
    attempt: Pick<RestoreMarker, "command" | "members"> & { readonly former: FormerData },
  ): RestoreTransaction {
    const transaction = new RestoreTransaction(root, undefined);
    const unlock = flockDirectory(root);
    if (unlock === "busy") throw new DirectoryNotEmpty(`another process is restoring ${root}, or has locked it`);
    transaction.#unlock = unlock;
    try {
      if (readRestoreMarker(root) !== "absent") throw new DirectoryNotEmpty(`another restore into ${root} has not finished`);
      // A rename creates this marker, because one that a crash had left empty would not tell that the former data is to be kept.
      transaction.#saveMarker({ ...EMPTY_MARKER, ...attempt, owner: getProcessRef(process.pid) });
    } catch (error) {
      unlock();
      throw error;
    }
    try {
      for (const member of attempt.members) transaction.#createDirectory(join(root, member, STAGING_FOLDER));
    } catch (error) {
      transaction.rollBack();
      throw error;
    }
    return transaction;
  }

  /** Takes over a restore in place whose process has died, so that the caller can roll it back. Returns undefined if there is none. */
  static resumeInPlace(root: string): RestoreTransaction | undefined {
    const marker = readRestoreMarker(root);
    if (typeof marker !== "object" || marker.former === undefined || describeRunningRestore(root, marker) !== undefined) return undefined;
    const transaction = new RestoreTransaction(root, marker);
    try {
      transaction.#lockRoot();
    } catch (error) {
      transaction.#unlock();
      throw error;
    }
    return transaction;
  }

  /** The marker's pid means nothing in another container, so this lock shows there that the restore is running. */
  #lockRoot(): void {
    this.#createDirectory(this.#root);
    const unlock = flockDirectory(this.#root);
    if (unlock !== "busy") this.#unlock = unlock;
    // A first attempt is protected by the marker's exclusive creation, so it may run under the user's own `flock DIR`.
    else if (this.#isRetry) throw new ConcurrentRestore(`another process is restoring ${this.#root}, or has locked it`);
    // Another retry may have finished since the marker was read, and its data must not be discarded.
    if (this.#isRetry && !isDeepStrictEqual(readRestoreMarker(this.#root), this.#marker))
      throw new ConcurrentRestore(`another process has restored ${this.#root} meanwhile`);
  }

  #markAsRestoring(attempt: Pick<RestoreMarker, "command" | "members">): void {
    // The marker names this process, so that others can tell a running restore from an interrupted one.
    const owner = getProcessRef(process.pid);
    if (this.#isRetry) {
      // The old marker's contents are kept until the files that it describes are gone, in case this attempt crashes too.
      this.#saveMarker({ ...this.#marker, owner });
      this.#discardMembers();
      this.#saveMarker({ ...attempt, owner, logs: {}, volumes: this.#marker.volumes });
    } else {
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

  recordVolumes(volumes: RestoreMarker["volumes"]): void {
    if (isEmpty(volumes) && isEmpty(this.#marker.volumes)) return;
    this.#saveMarker({ ...this.#marker, volumes });
  }

  /** Moves each member's staged files to their final location. */
  publish(): void {
    const stagingPath = (member: string): string => join(this.#root, member, STAGING_FOLDER);
    const { members, former } = this.#marker;
    for (const member of members) syncTree(stagingPath(member));
    // A fingerprint allows a rollback to delete the files in place, so it is recorded only when none of them is the former data.
    if (former !== undefined) for (const member of members) setFormerDataAside(join(this.#root, member), former);
    const walFingerprints = Object.fromEntries(members.map((member) => [member, fingerprintWal(stagingPath(member))]));
    this.#saveMarker({ ...this.#marker, logs: walFingerprints });
    for (const member of members) moveOutOfStaging(join(this.#root, member));
  }

  finish(): void {
    syncDirectory(this.#root);
    rmSync(markerPath(this.#root));
    syncDirectory(this.#root);
    this.#unlock();
  }

  /** Removes what this attempt wrote, after an error. If the cleanup fails too, the marker stays and prevents startup. */
  rollBack(): void {
    try {
      this.#discardMembers();
      const { members, former, logs } = this.#marker;
      if (former !== undefined) {
        // The fingerprints must be gone before the former data returns, or a repeated rollback would take it for restored files.
        if (!isEmpty(logs)) this.#saveMarker({ ...this.#marker, logs: {} });
        putFormerDataBack(this.#root, members, former);
      }
      // The marker must stay if other restored files may remain: those of the interrupted attempt, or persistent volumes.
      const isStillIncomplete = (this.#isRetry && former === undefined) || !isEmpty(this.#marker.volumes);
      if (isStillIncomplete) {
        // Without an owner, the marker still prevents startup, but the restore no longer appears to be running.
        const { owner: _owner, ...marker } = this.#marker;
        this.#saveMarker({ ...marker, logs: {} });
        return;
      }
      rmSync(markerPath(this.#root), { force: true });
      // If a power cut brought this marker back, its rollback would undo the cluster's later changes of members and settings.
      if (former !== undefined) syncDirectory(this.#root);
      for (const directory of this.#createdDirectories.toReversed()) removeIfUnused(directory);
    } catch {
      // The caller reports the first error.
    } finally {
      this.#unlock();
    }
  }

  /** Deletes the restored files of each member. */
  #discardMembers(): void {
    for (const member of this.#marker.members) {
      const directory = join(this.#root, member);
      if (!existsSync(directory)) continue;
      const staging = join(directory, STAGING_FOLDER);
      const walFingerprint = this.#marker.logs[member];
      const mayBePublished = walFingerprint !== undefined;
      // A crash while deleting the files in place could leave a partial log. It would not match its fingerprint, and would block a retry.
      if (mayBePublished) moveBackToStaging(directory, walFingerprint);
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
    this.#createdDirectories.push(directory);
    syncDirectory(dirname(directory));
  }
}

function readInterruptedMarker(root: string): RestoreMarker | undefined {
  const marker = readRestoreMarker(root);
  if (marker === "absent") return undefined;
  if (marker === "unreadable") throw new DirectoryNotEmpty(`${markerPath(root)} exists, but is not a valid restore marker`);
  const running = describeRunningRestore(root, marker);
  if (running !== undefined) throw new DirectoryNotEmpty(running);
  return marker;
}

const isEmpty = (volumes: RestoreMarker["volumes"]): boolean => Object.keys(volumes).length === 0;

/** Removes a directory that is empty or contains only lock files. */
function removeIfUnused(directory: string): void {
  if (!existsSync(directory) || !readdirSync(directory).every(isLockFile)) return;
  for (const name of readdirSync(directory)) rmSync(join(directory, name), { force: true });
  rmdirSync(directory);
}
