import { copyFileSync, existsSync, linkSync, mkdirSync, realpathSync, rmdirSync, rmSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { isInImage } from "../../cluster/control/index.ts";
import {
  adviseSetAside,
  CONVERSION_FOLDER,
  DirectoryLocked,
  etcdDatabasePath,
  findFreePath,
  hasPlaceholder,
  hasStagedConversion,
  hasTrimastWal,
  isLogFile,
  listFlatData,
  listFolder,
  listNestedData,
  moveDurably,
  nestedStoreFolder,
  RECORD_LOCK_FILE,
  STAGING_FOLDER,
  syncDirectory,
  syncTree,
  writePlaceholder,
} from "../../cluster/directory/index.ts";
import { whileLocked } from "../../cluster/lock/index.ts";
import { shellQuote } from "../../cluster/settings/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { importEtcd, isEtcdRunning, readRestoredMembers } from "../../operations/member-data/index.ts";
import { ETCD_LOG_FILE, listEtcdFiles, listEtcdLog, listEtcdState } from "./etcd-files.ts";
import type { EtcdMemberConfig } from "./member-config.ts";
import { linkWalDirectory } from "./wal-directory.ts";

// Converts a directory that `etcdutl snapshot restore` has made, in place. Each step is durable before the next begins:
//
// 1. Write Trimast's files into `member/converting`. After a crash they are discarded and written again.
// 2. Keep etcd's database there too, and replace it with the placeholder. This commits the conversion: after a crash, the next start goes
//    on with step 3. `member/snap/db` exists throughout, so neither etcd nor a script can take the directory for empty.
// 3. Move etcd's other files away, and Trimast's files into place, the log last.
// 4. Rename `converting`, which now holds only etcd's files, to `converted-etcd-N`. Nothing reads or deletes that folder.

export interface Conversion extends Pick<EtcdMemberConfig, "cluster" | "name" | "dataDir"> {
  readonly walDir: string | undefined;
  readonly log: Log;
}

const FOLDER = { recursive: true, mode: 0o700 } as const;

export async function convertRestoredDirectory(conversion: Conversion): Promise<void> {
  const { dataDir } = conversion;
  // A conversion that release 0.7.0 has committed ends in the flat layout, because some files may be in place already.
  const storeFolder = hasStagedConversion(dataDir) ? dataDir : nestedStoreFolder(dataDir);
  if (storeFolder !== dataDir || listEtcdFiles(dataDir).length > 0) throwIfFlatData(dataDir);
  // Check before taking the lock too, so that a refused directory gets no lock file.
  if (needsStaging(dataDir)) checkSource(conversion);
  await whileLocked(storeFolder, async () => {
    if (needsStaging(dataDir)) await stageAndCommit(conversion);
    if (hasStagedConversion(storeFolder)) publish(conversion, storeFolder);
  }).catch((error: unknown) =>
    Promise.reject(
      error instanceof DirectoryLocked ? new OperationError("locked", error.message, { fix: "wait for that process, or end it" }) : error,
    ),
  );
}

function needsStaging(dataDir: string): boolean {
  const isCommitted = hasStagedConversion(nestedStoreFolder(dataDir)) && hasPlaceholder(dataDir);
  return !isCommitted && listEtcdFiles(dataDir).length > 0;
}

function checkSource(conversion: Conversion) {
  const { dataDir, walDir, name } = conversion;
  throwIfNestedData(dataDir);
  if (walDir !== undefined) throwIfLogFolderInUse(walDir, dataDir);
  const hasSeparateLog = walDir !== undefined && listEtcdLog(walDir).length > 0;
  const source = { etcdDirectory: dataDir, etcdWalDirectory: hasSeparateLog ? walDir : undefined };
  if (isEtcdRunning(source)) throw new OperationError("locked", `an etcd runs in ${dataDir}`, { fix: "stop it first" });
  const restored = readRestoredMembers(source);
  if (restored === undefined)
    throw new OperationError(
      "etcdData",
      `etcd has run in ${dataDir}, or its restore is incomplete: only a freshly restored directory is converted`,
      {
        fix:
          `stop the clients, take one snapshot of etcd (etcdctl snapshot save FILE), and stop all members; then on each: ${adviseRestore(conversion)}\n` +
          `docs/store/replacing-etcd.md has the details. For a cluster of trimast up instead: trimast import ${shellQuote(dataDir)}`,
      },
    );
  // Two machines would otherwise run under one member ID, or each would lead a cluster of its own.
  const isAloneByMistake = restored.members.length === 1 && conversion.cluster.masters.length > 1;
  if (restored.self.name !== name && (isAloneByMistake || restored.members.some((member) => member.name === name)))
    throw new OperationError("wrongDirectory", `${dataDir} was restored for ${restored.self.name}, not for ${name}`, {
      fix: adviseRestore(conversion),
    });
  return { ...source, restored };
}

const isOutside = (path: string, folder: string): boolean => !`${resolve(path)}${sep}`.startsWith(`${resolve(folder)}${sep}`);

/** The new log needs an empty folder, and that must be known before the conversion is committed. */
function throwIfLogFolderInUse(walDir: string, dataDir: string): void {
  const names = listFolder(walDir).filter((name) => !ETCD_LOG_FILE.test(name) && name !== "lost+found");
  if (names.length === 0) return;
  const aside = shellQuote(findFreePath(join(dataDir, "set-aside-log")));
  throw new OperationError("foreignFiles", `${walDir} holds files that are not etcd's log, such as ${names[0]}`, {
    fix: `mkdir ${aside} && mv ${names.map((name) => shellQuote(join(walDir, name))).join(" ")} ${aside}`,
  });
}

/** The image has no etcdutl. A volume's mount point cannot be renamed, so the restore goes into a new folder of it. */
function adviseRestoreInImage({ dataDir, name }: Conversion, peerUrls: string): string {
  const target = findFreePath(join(resolve(dataDir), "restored"));
  const flags = ["--data-dir", target, "--name", name, "--initial-advertise-peer-urls", peerUrls].map(shellQuote).join(" ");
  return `run etcdutl snapshot restore FILE ${flags} --initial-cluster ALL-MEMBERS in etcd's image with this volume, and start this one with --data-dir ${shellQuote(target)} and the files' owner as --user`;
}

/** The list of members is left to the operator, because the flags of a cluster that has grown name only some of them. */
function adviseRestore(conversion: Conversion): string {
  const { dataDir, walDir, name, cluster } = conversion;
  const isLogElsewhere = walDir !== undefined && existsSync(walDir) && isOutside(walDir, dataDir);
  const moves = [dataDir, ...(isLogElsewhere ? [walDir] : [])].map(
    (path) => `mv ${shellQuote(resolve(path))} ${shellQuote(findFreePath(`${resolve(path)}.old`))}`,
  );
  const peerUrls = cluster.masters.find((master) => master.name === name)?.advertisePeerUrls.join() ?? "";
  if (isInImage()) return adviseRestoreInImage(conversion, peerUrls);
  const flags = ["--data-dir", dataDir, "--name", name, "--initial-advertise-peer-urls", peerUrls].map(shellQuote).join(" ");
  return [...moves, `etcdutl snapshot restore FILE ${flags} --initial-cluster ALL-MEMBERS`].join(" && ");
}

function throwIfFlatData(dataDir: string): void {
  const names = [...listFlatData(dataDir), ...(hasStagedConversion(dataDir) ? [CONVERSION_FOLDER] : [])];
  if (names.length === 0) return;
  const member = nestedStoreFolder(dataDir);
  // With --wal-dir, Trimast's log may be in `member/wal`, and must stay there.
  const etcdPaths = hasTrimastWal(member) ? listEtcdFiles(dataDir) : [member];
  throw bothHaveDataError(dataDir, { etcdPaths, ownPaths: names.map((name) => join(dataDir, name)) });
}

/** If a restore was copied over `member`, the files of both logs share a folder. */
function throwIfNestedData(dataDir: string): void {
  const member = nestedStoreFolder(dataDir);
  const logFiles = listFolder(member, "wal")
    .filter(isLogFile)
    .map((name) => join("wal", name));
  const ownPaths = [...listNestedData(dataDir).filter((name) => name !== "wal"), ...logFiles].map((name) => join(member, name));
  if (ownPaths.length > 0) throw bothHaveDataError(dataDir, { etcdPaths: listEtcdFiles(dataDir), ownPaths });
}

/** etcd's files may be a later restore or a stale copy, and only the operator knows which. */
function bothHaveDataError(dataDir: string, { etcdPaths, ownPaths }: Record<"etcdPaths" | "ownPaths", readonly string[]>): OperationError {
  return new OperationError("etcdData", `${dataDir} holds both Trimast's data and etcd's (${etcdPaths[0]})`, {
    fix: `to keep Trimast's: ${adviseSetAside(dataDir, etcdPaths)}\nto take etcd's, if all members were restored: ${adviseSetAside(dataDir, ownPaths)}`,
  });
}

async function stageAndCommit(conversion: Conversion): Promise<void> {
  const { dataDir, cluster, name, log } = conversion;
  const { restored, ...source } = checkSource(conversion);
  const member = nestedStoreFolder(dataDir);
  const work = join(member, CONVERSION_FOLDER);
  const staging = join(work, STAGING_FOLDER);
  log.info("converting a restored etcd directory", { "data-dir": dataDir });
  // An interrupted attempt may have kept the database of another restore.
  if (hasStagedConversion(member)) moveDurably(join(work, "member"), findFreePath(join(work, "earlier-member")));
  // Release 0.7.0 staged its files outside of `member`.
  for (const folder of [work, join(dataDir, CONVERSION_FOLDER)]) discardStagedFiles(folder);
  mkdirSync(staging, FOLDER);
  await importEtcd({ ...source, cluster, name, membership: restored, dataDir: work, bumpRevision: 0, stageOnly: true, log });
  syncTree(work);
  keepDatabase(etcdDatabasePath(dataDir), etcdDatabasePath(work));
  syncTree(work);
  syncDirectory(member);
  writePlaceholder(dataDir);
}

function discardStagedFiles(work: string): void {
  if (!existsSync(work)) return;
  for (const name of [STAGING_FOLDER, "LOCK", RECORD_LOCK_FILE]) rmSync(join(work, name), { recursive: true, force: true });
  if (listFolder(work).length === 0) rmdirSync(work);
}

/** A hard link needs no room, but some file systems have none. */
function keepDatabase(from: string, to: string): void {
  mkdirSync(dirname(to), FOLDER);
  try {
    linkSync(realpathSync(from), to);
  } catch {
    copyFileSync(from, to);
  }
}

function publish(conversion: Conversion, storeFolder: string): void {
  const { dataDir, walDir, log } = conversion;
  const member = nestedStoreFolder(dataDir);
  const work = join(storeFolder, CONVERSION_FOLDER);
  const staging = join(work, STAGING_FOLDER);
  if (!hasTrimastWal(staging) && !hasTrimastWal(storeFolder))
    throw new OperationError("etcdData", `a conversion in ${work} was interrupted, and its files are gone`, {
      fix: adviseRestore(conversion),
    });
  moveFiles(listEtcdState(dataDir), { from: join(member, "snap"), to: join(work, "member", "snap") });
  moveFiles(listEtcdLog(member, "wal"), { from: join(member, "wal"), to: join(work, "member", "wal") });
  if (walDir !== undefined) {
    moveFiles(listEtcdLog(walDir), { from: walDir, to: join(work, "member", "wal") });
    linkWalDirectory(storeFolder, walDir);
    syncDirectory(dirname(resolve(walDir)));
  }
  const stagedState = listFolder(staging).filter((name) => name !== "wal");
  moveFiles(stagedState, { from: staging, to: storeFolder });
  // The log's folder may be a link or a mount point, so its files move one by one.
  moveFiles(listFolder(staging, "wal"), { from: join(staging, "wal"), to: join(storeFolder, "wal") });
  for (const folder of [join(staging, "wal"), staging]) if (existsSync(folder)) rmdirSync(folder);
  const kept = findFreePath(join(storeFolder, "converted-etcd"));
  moveDurably(work, kept);
  log.info("converted the restored etcd directory", { "etcd-files": kept });
}

function moveFiles(names: readonly string[], { from, to }: { readonly from: string; readonly to: string }): void {
  mkdirSync(to, FOLDER);
  syncDirectory(dirname(to));
  for (const name of names) moveDurably(join(from, name), join(to, name));
}
