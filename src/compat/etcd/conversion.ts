import { existsSync, mkdirSync, rmdirSync, rmSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import {
  DirectoryLocked,
  hasTrimastWal,
  isIgnoredFile,
  isMemberData,
  moveDurably,
  STAGING_FOLDER,
  syncDirectory,
  syncTree,
} from "../../cluster/directory/index.js";
import { shellQuote } from "../../cluster/settings/index.js";
import type { Log } from "../../lib/host/index.js";
import { OperationError } from "../../operations/base/index.js";
import { importEtcd, readRestoredMembers, whileLocked } from "../../operations/member-data/index.js";
import { ETCD_LOG_FILE, findFreePath, hasCommittedConversion, hasEtcdFiles, listEtcdLog, listFolder, WORK_FOLDER } from "./etcd-files.js";
import type { EtcdMemberConfig } from "./member-config.js";
import { linkWalDirectory } from "./wal-directory.js";

// Converts a directory that `etcdutl snapshot restore` has made, in place. Each step is durable before the next begins:
//
// 1. Write Trimast's files into `converting`. After a crash they are discarded and written again.
// 2. Move etcd's `member` into `converting`. This commits the conversion: after a crash, the next start goes on with step 3.
// 3. Move Trimast's files into place, the log last.
// 4. Rename `converting`, which now holds only etcd's files, to `converted-etcd-N`. Nothing reads or deletes that folder.

export interface Conversion extends Pick<EtcdMemberConfig, "cluster" | "name" | "dataDir"> {
  readonly walDir: string | undefined;
  readonly log: Log;
}

const FOLDER = { recursive: true, mode: 0o700 } as const;

export async function convertRestoredDirectory(conversion: Conversion): Promise<void> {
  const { dataDir } = conversion;
  // Check before taking the lock too, so that a refused directory gets no lock file.
  if (hasEtcdFiles(dataDir)) checkSource(conversion);
  await whileLocked(dataDir, async () => {
    if (hasEtcdFiles(dataDir)) await stageAndCommit(conversion);
    if (hasCommittedConversion(dataDir)) publish(conversion);
  }).catch((error: unknown) =>
    Promise.reject(
      error instanceof DirectoryLocked ? new OperationError("locked", error.message, { fix: "wait for that process, or end it" }) : error,
    ),
  );
}

function checkSource(conversion: Conversion) {
  const { dataDir, walDir, name } = conversion;
  throwIfBothHaveData(dataDir);
  if (walDir !== undefined && isOutside(walDir, dataDir)) throwIfLogFolderInUse(walDir, dataDir);
  const hasSeparateLog = walDir !== undefined && listEtcdLog(walDir).length > 0;
  const source = { etcdDirectory: dataDir, etcdWalDirectory: hasSeparateLog ? walDir : undefined };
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

/** The list of members is left to the operator, because the flags of a cluster that has grown name only some of them. */
function adviseRestore({ dataDir, walDir, name, cluster }: Conversion): string {
  const isLogElsewhere = walDir !== undefined && existsSync(walDir) && isOutside(walDir, dataDir);
  const moves = [dataDir, ...(isLogElsewhere ? [walDir] : [])].map(
    (path) => `mv ${shellQuote(resolve(path))} ${shellQuote(findFreePath(`${resolve(path)}.old`))}`,
  );
  const peerUrls = cluster.masters.find((master) => master.name === name)?.advertisePeerUrls.join() ?? "";
  const flags = ["--data-dir", dataDir, "--name", name, "--initial-advertise-peer-urls", peerUrls].map(shellQuote).join(" ");
  return [...moves, `etcdutl snapshot restore FILE ${flags} --initial-cluster ALL-MEMBERS`].join(" && ");
}

/** etcd's files may be a later restore or a stale copy, and only the operator knows which. */
function throwIfBothHaveData(dataDir: string): void {
  const holdsOwnData = (name: string): boolean => {
    if (name === WORK_FOLDER) return hasCommittedConversion(dataDir);
    if (name === "wal") return listFolder(dataDir, name).some((file) => !ETCD_LOG_FILE.test(file) && !isIgnoredFile(file));
    return isMemberData(name);
  };
  const ownNames = listFolder(dataDir).filter(holdsOwnData);
  if (ownNames.length === 0) return;
  // With --wal-dir, Trimast's log may be in `member/wal`, and must stay there.
  const etcdNames = hasTrimastWal(join(dataDir, "member")) ? [join("member", "snap")] : ["member"];
  const aside = shellQuote(findFreePath(join(dataDir, "set-aside")));
  const move = (names: readonly string[]): string =>
    `mkdir ${aside} && mv ${names.map((name) => shellQuote(join(dataDir, name))).join(" ")} ${aside}`;
  throw new OperationError("etcdData", `${dataDir} holds both Trimast's data and etcd's (${join(dataDir, "member")})`, {
    fix: `to keep Trimast's: ${move(etcdNames)}\nto take etcd's, if all members were restored: ${move(ownNames)}`,
  });
}

async function stageAndCommit(conversion: Conversion): Promise<void> {
  const { dataDir, cluster, name, log } = conversion;
  const { restored, ...source } = checkSource(conversion);
  const work = join(dataDir, WORK_FOLDER);
  const staging = join(work, STAGING_FOLDER);
  log.info("converting a restored etcd directory", { "data-dir": dataDir });
  rmSync(staging, { recursive: true, force: true });
  mkdirSync(staging, FOLDER);
  await importEtcd({ ...source, cluster, name, membership: restored, dataDir: work, bumpRevision: 0, stageOnly: true, log });
  syncTree(work);
  syncDirectory(dataDir);
  moveDurably(join(dataDir, "member"), join(work, "member"));
}

function publish(conversion: Conversion): void {
  const { dataDir, walDir, log } = conversion;
  const work = join(dataDir, WORK_FOLDER);
  const staging = join(work, STAGING_FOLDER);
  if (!hasTrimastWal(staging) && !hasTrimastWal(dataDir))
    throw new OperationError("etcdData", `a conversion in ${work} was interrupted, and its files are gone`, {
      fix: adviseRestore(conversion),
    });
  if (walDir !== undefined) {
    moveFiles(listEtcdLog(walDir), { from: walDir, to: join(work, "member", "wal") });
    linkWalDirectory(dataDir, walDir);
    syncDirectory(dirname(resolve(walDir)));
  }
  const stagedState = listFolder(staging).filter((name) => name !== "wal");
  moveFiles(stagedState, { from: staging, to: dataDir });
  // The log's folder may be a link or a mount point, so its files move one by one.
  moveFiles(listFolder(staging, "wal"), { from: join(staging, "wal"), to: join(dataDir, "wal") });
  for (const folder of [join(staging, "wal"), staging]) if (existsSync(folder)) rmdirSync(folder);
  const kept = findFreePath(join(dataDir, "converted-etcd"));
  moveDurably(work, kept);
  log.info("converted the restored etcd directory", { "etcd-files": kept });
}

function moveFiles(names: readonly string[], { from, to }: { readonly from: string; readonly to: string }): void {
  mkdirSync(to, FOLDER);
  syncDirectory(dirname(to));
  for (const name of names) moveDurably(join(from, name), join(to, name));
}
