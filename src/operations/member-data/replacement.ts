import { cpSync, existsSync, mkdirSync, readdirSync, renameSync } from "node:fs";
import { join } from "node:path";
import {
  findStoreFolder,
  hasMemberData,
  IDENTITY_FILE,
  isIgnoredFile,
  MEMBER_FOLDER,
  masterDirectory,
  type OwnedFolder,
  readStartRecord,
  recoveryDirectory,
  removeTrimastFiles,
  syncDirectory,
  writeStartRecord,
} from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { whileLocked } from "../../cluster/lock/index.ts";
import type { ClusterSpec, MasterSpec } from "../../cluster/settings/index.ts";
import { clusterId, hexId, memberId } from "../../lib/base/index.ts";
import { type Log, NO_NET } from "../../lib/host/index.ts";
import { createNodeClock, createNodeDisk, createNodeRandom } from "../../lib/host/node/index.ts";
import { MasterFaults } from "../../master/faults/index.ts";
import { Metrics, memberConfig, openMember, successorClusterId } from "../../master/process/index.ts";
import type { SnapshotChunk } from "../../store/etcd/api/index.ts";
import { type MemberAndClusterId, WAL_DIRECTORY } from "../../store/etcd/decision/index.ts";
import { readIdentityFile, writeIdentity } from "../../store/etcd/guard/index.ts";
import { MemberApi, readMemberIdentity } from "../../store/etcd/member/index.ts";
import type { Restored } from "./new-member.ts";
import { restoreBackup } from "./restore.ts";

// `trimast join` and `trimast recover` replace the data of a stopped master. A master is a control-plane process, which runs one member
// of the etcd-compatible store. These functions replace that member's data on disk. Old data is moved into a subfolder, and never deleted.
//
// - A join calls `resetToNewMember`, which leaves a directory with new IDs and no data.
// - A recovery calls `recoverMember`, which restores a snapshot. If the master's own data is to be used, `snapshotStoppedMember` first
//   turns that data into a snapshot.
//
// All three hold the lock on the member's directory, so that the master cannot start meanwhile.

/** A stopped master whose data is to be replaced. */
export interface StoppedMaster {
  /** The data directory (--data-dir), which contains the member's own directory. */
  readonly dataDir: string;
  readonly cluster: ClusterSpec;
  readonly master: MasterSpec;
  readonly log: Log;
}

/** These files are not moved with the old data, because they are not tied to a member ID. */
const FILES_NOT_SET_ASIDE = /^(LOCK(\.fcntl)?|control\.sock|images|fixtures|snap|audit\.log.*|before-(rejoin|restore)-\d+)$/;

/**
 * Moves a member's data into a new subfolder, and returns its path, or undefined if there is no data. The directory itself may be a
 * mount point, so it cannot be renamed.
 */
export function moveDataAside(directory: string): string | undefined {
  const memberDirectory = findStoreFolder(directory);
  const names = readdirSync(memberDirectory).filter((name) => !FILES_NOT_SET_ASIDE.test(name) && !isIgnoredFile(name));
  if (names.length === 0) return undefined;
  let suffix = 1;
  while (existsSync(join(memberDirectory, `before-rejoin-${suffix}`))) suffix++;
  const folder = join(memberDirectory, `before-rejoin-${suffix}`);
  mkdirSync(folder, { mode: CLUSTER_LIMITS.DIRECTORY_MODE });
  for (const name of names) renameSync(join(memberDirectory, name), join(folder, name));
  syncDirectory(folder);
  syncDirectory(memberDirectory);
  return folder;
}

/** Reads the member and cluster IDs from the WAL or, before a joining master's first startup, from identity.json. */
export async function readStoredIds(memberDirectory: string): Promise<MemberAndClusterId | undefined> {
  if (!existsSync(memberDirectory)) return undefined;
  const disk = await createNodeDisk(findStoreFolder(memberDirectory));
  const walIdentity = await readMemberIdentity(disk, WAL_DIRECTORY).catch(() => undefined);
  if (walIdentity !== undefined) return { id: memberId(walIdentity.memberId), clusterId: clusterId(walIdentity.clusterId) };
  const file = await readIdentityFile(disk);
  return file === "absent" || file === "damaged" ? undefined : file;
}

/**
 * Prepares the directory for a member that the cluster has just added, by writing its hexadecimal IDs to identity.json. Resolves with
 * the folder to which any old data was moved.
 */
export function resetToNewMember(
  directory: string,
  ids: { readonly memberId: string; readonly clusterId: string },
): Promise<string | undefined> {
  return whileLocked(directory, async () => {
    const setAsideDir = moveDataAside(directory);
    await writeIdentity(await createNodeDisk(findStoreFolder(directory)), {
      id: memberId(BigInt(`0x${ids.memberId}`)),
      clusterId: clusterId(BigInt(`0x${ids.clusterId}`)),
    });
    return setAsideDir;
  });
}

/**
 * Makes a member independent of the list of masters. An initial member derives its cluster's ID from that list, and a restored one checks
 * it, so neither would start after the list has changed. The member may be running, because it reads identity.json only at its start.
 */
export async function pinIdentity(directory: string): Promise<void> {
  const ids = await readStoredIds(directory);
  if (ids === undefined) return;
  const disk = await createNodeDisk(findStoreFolder(directory));
  const stored = await readIdentityFile(disk);
  if (typeof stored === "string" || stored.restoreFlagsClusterId !== undefined)
    await writeIdentity(disk, { id: ids.id, clusterId: ids.clusterId });
}

/** Moves the data of a member that its cluster has removed aside, and resolves with its new place. */
export function retireMember(directory: string): Promise<string | undefined> {
  return whileLocked(directory, () => {
    // Without this mark, the empty directory would count as lost data.
    const record = readStartRecord(directory);
    if (record !== undefined) writeStartRecord(directory, { ...record, removed: true });
    return moveDataAside(directory);
  });
}

const NO_FILES = /^$/;
/** The files that may be deleted when the scratch folders are cleared: only a member's own files, and only inside "old" and "new". */
const SCRATCH_LAYOUT: OwnedFolder = { files: NO_FILES, folders: [[/^(old|new)$/, MEMBER_FOLDER]] };

/**
 * Runs `work` in a scratch folder: "old" for a copy of the member's current data, or "new" for data that is being restored. The folder
 * never holds the only copy of anything, so it is cleared before and after.
 */
async function inScratchDirectory<T>(dataDir: string, name: "old" | "new", work: (directory: string) => Promise<T>): Promise<T> {
  const parent = recoveryDirectory(dataDir);
  const clear = (): void => {
    removeTrimastFiles(parent, SCRATCH_LAYOUT, /* fileToDeleteLast */ "LOCK");
  };
  clear();
  mkdirSync(join(parent, name), { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
  return work(join(parent, name)).finally(clear);
}

const TERM_AND_VOTE_FILES = ["promise.1", "promise.2"];
const MEMBER_FILES = [WAL_DIRECTORY, "backend", ...TERM_AND_VOTE_FILES];

/**
 * Consumes a snapshot. `committedRevision` is the last revision that the member knew to be committed. Later revisions in the snapshot
 * are uncertain, because the other members may have used them for different writes.
 */
type SaveSnapshot<T> = (chunks: AsyncIterable<SnapshotChunk>, committedRevision: number) => Promise<T>;

/**
 * Takes a snapshot of one stopped member without a quorum. The snapshot includes every entry in the member's WAL, committed or not,
 * because any of them may have been acknowledged to a client. It is taken from a copy of the data, so the original stays usable.
 */
export function snapshotStoppedMember<T>(stoppedMaster: StoppedMaster, save: SaveSnapshot<T>): Promise<T> {
  const directory = findStoreFolder(masterDirectory(stoppedMaster.dataDir, stoppedMaster.master.name));
  const copyAndSave = async (copyDir: string): Promise<T> => {
    const ids = await readStoredIds(directory);
    if (ids === undefined) throw new Error(`${directory} has no log that can be read`);
    if (!hasMemberData(directory)) throw new Error(`${directory} holds no data`);
    for (const name of MEMBER_FILES.filter((file) => existsSync(join(directory, file))))
      cpSync(join(directory, name), join(copyDir, name), { recursive: true, dereference: true });
    return snapshotCopy(stoppedMaster, copyDir, ids, save);
  };
  return whileLocked(directory, () => inScratchDirectory(stoppedMaster.dataDir, "old", copyAndSave));
}

/** Opens the copy as a single-member cluster, like `etcd --force-new-cluster`. That applies its whole WAL before the snapshot is taken. */
async function snapshotCopy<T>(
  { cluster, master, log }: StoppedMaster,
  copyDir: string,
  ids: MemberAndClusterId,
  save: SaveSnapshot<T>,
): Promise<T> {
  const host = { clock: createNodeClock(), random: createNodeRandom(), disk: await createNodeDisk(copyDir), net: NO_NET, log };
  const standaloneOptions = { cluster, forceNewCluster: true, start: { kind: "standalone", identityFromData: true } } as const;
  const config = memberConfig(standaloneOptions, master, { ...ids, members: [], isInitialMember: false, isRestored: false });

  // The member reports a fatal error through a callback. Once the member is open, that callback rejects `saved` below.
  let onFatalError: (error: unknown) => void = () => {};
  const options = { cluster, dataDir: copyDir, faults: new MasterFaults(), fatal: (error: unknown) => onFatalError(error) };

  // While it opens, the member reports the last revision that it knew to be committed.
  let committedRevision = 0;
  const onForceNewCluster = (state: { readonly committedRevision: number }): void => {
    committedRevision = state.committedRevision;
  };
  const member = await openMember(options, { host, config, onForceNewCluster, metrics: new Metrics() });

  const saved = new Promise<T>((resolve, reject) => {
    onFatalError = reject;
    save(new MemberApi(member).snapshot({ user: "root" }), committedRevision).then(resolve, reject);
  });
  // There is no other member to transfer the leadership to.
  return saved.finally(() => member.stop({ transfer: false }));
}

export interface RecoveredMember extends Restored {
  /** The folder to which the master's old data was moved. */
  readonly setAside: string | undefined;
}

/**
 * Restores the backup, and makes this master the only member of a new cluster. An interrupted call can be retried.
 * The backup is restored in a scratch folder first, so that the old data stays in place if the restore fails.
 * `oldClusterId` is "0" if it is unknown.
 */
export function recoverMember(
  { dataDir, cluster, master, log }: StoppedMaster,
  backup: string,
  oldClusterId = "0",
  bumpRevision: number,
): Promise<RecoveredMember> {
  const directory = masterDirectory(dataDir, master.name);
  const restoreAndMove = async (staged: string): Promise<RecoveredMember> => {
    const restoreOptions = { cluster: { ...cluster, masters: [master] }, name: master.name, dataDir: staged, log };
    // The new cluster's ID is derived from the old one, so that old members that come back can detect that they were replaced.
    const newId = successorClusterId(clusterId(BigInt(`0x${oldClusterId}`)));
    const restored = await restoreBackup({ ...restoreOptions, file: backup, bumpRevision, clusterId: newId });
    const setAsideDir = moveDataAside(directory);
    const storeFolder = findStoreFolder(directory);
    // Move the WAL last, because a directory with a WAL is treated as a complete member directory.
    for (const name of ["backend", IDENTITY_FILE, WAL_DIRECTORY]) renameSync(join(staged, name), join(storeFolder, name));
    syncDirectory(storeFolder);
    // Record that this member has had a WAL, so that a later loss of its directory is detected.
    writeStartRecord(directory, { id: restored.memberId, clusterId: hexId(newId) });
    return { ...restored, setAside: setAsideDir };
  };
  return whileLocked(directory, () => inScratchDirectory(dataDir, "new", restoreAndMove));
}
