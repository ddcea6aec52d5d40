import { createHash } from "node:crypto";
import { closeSync, existsSync, openSync, readdirSync, readFileSync, readSync, statSync } from "node:fs";
import { join } from "node:path";
import { hasPlaceholder, listFolder } from "../../cluster/directory/index.ts";
import { BackupUnreadable } from "../../master/backups/index.ts";
import type { BackupRecord } from "../../master/backups/read/index.ts";
import { readAlarms, readDatabase } from "../../master/backups/read/index.ts";
import { type EtcdEntry, EtcdLogTail, LogDamaged, type RestoredMembers, readRestoredLog } from "../../store/etcd/database/index.ts";
import { type NewMember, type Restored, stageMember, whileMarked } from "./new-member.ts";

export interface ImportOptions extends NewMember {
  /** Data directory of a stopped etcd. It is only read. */
  readonly etcdDirectory: string;
  /** Where its --wal-dir was another than `member/wal`. */
  readonly etcdWalDirectory: string | undefined;
}

export interface Imported extends Restored {
  /** Entries of its log that its database did not have. */
  readonly entries: number;
}

/** Makes the data of a real etcd a member of a new cluster. */
export const importEtcd = (options: ImportOptions): Promise<Imported> => whileMarked(options, () => stageEtcd(options));

type EtcdDirectories = Pick<ImportOptions, "etcdDirectory" | "etcdWalDirectory">;

const locateFiles = ({ etcdDirectory, etcdWalDirectory }: EtcdDirectories) => ({
  database: join(etcdDirectory, "member", "snap", "db"),
  directory: etcdWalDirectory ?? join(etcdDirectory, "member", "wal"),
});

/** Returns undefined unless the directory is provably as a complete `etcdutl snapshot restore` has left it. */
export function readRestoredMembers(source: EtcdDirectories): RestoredMembers | undefined {
  const { database, directory } = locateFiles(source);
  try {
    const [first, ...later] = segmentsOf(directory);
    if (first === undefined || later.length > 0 || !existsSync(database) || isEtcdRunning(source)) return undefined;
    const restored = readRestoredLog(readBeginning(first.file));
    // The restore sets the database's index to that of the log's last entry.
    return restored !== undefined && lastIndexOf(database) === restored.members.length ? restored : undefined;
  } catch (error) {
    if ([BackupUnreadable, LogDamaged, RangeError, SyntaxError].some((kind) => error instanceof kind)) return undefined;
    throw error;
  }
}

/** A restored log has a few records, and then 64 MB of zeroes. A log that goes on beyond this is not a restored one. */
const RESTORED_LOG_BYTES_MAX = 1024 * 1024;

function readBeginning(file: string): Buffer {
  const bytes = Buffer.alloc(RESTORED_LOG_BYTES_MAX);
  const fd = openSync(file, "r");
  try {
    return bytes.subarray(0, readSync(fd, bytes));
  } finally {
    closeSync(fd);
  }
}

async function stageEtcd(options: ImportOptions): Promise<Imported> {
  const { database, directory } = locateFiles(options);
  if (hasPlaceholder(options.etcdDirectory))
    throw new BackupUnreadable(`${options.etcdDirectory} holds the data of trimast etcd, which only a snapshot can move`);
  const before = stampOf(database, directory);
  if (isEtcdRunning(options)) throw new BackupUnreadable(`an etcd runs in ${options.etcdDirectory}: stop it first`);
  const entries = readTail(database, directory);
  const checkStopped = (): void => {
    if (stampOf(database, directory) !== before)
      throw new BackupUnreadable(`${options.etcdDirectory} changed meanwhile: stop the etcd that runs there`);
  };
  // The hash covers the contents instead of the files, which differ between etcd members that have the same data.
  const hash = createHash("sha256");
  for (const { data } of entries) hash.update(data);
  const records = function* (): Generator<BackupRecord> {
    for (const record of readDatabase(database)) {
      if (record.kind === "checkpoint") hash.update(`${record.checkpoint.index} ${record.checkpoint.term}`);
      if (record.kind === "pair") hash.update(record.key, "latin1").update(record.value);
      yield record;
    }
    checkStopped();
  };
  const restored = await stageMember(options, {
    records,
    checksum: () => hash.digest("hex"),
    tail: { entries, alarms: readAlarms(database) },
  });
  return { ...restored, entries: entries.length };
}

function readTail(database: string, directory: string): readonly EtcdEntry[] {
  const index = lastIndexOf(database);
  const segments = segmentsOf(directory);
  // The newest that begins at the tail or before it: etcd keeps older ones, of 64 MB each.
  const first = segments.findLastIndex((s) => s.from <= index + 1);
  if (first < 0) throw new BackupUnreadable(`${directory} begins behind entry ${index}, which is the last in ${database}`);
  const tail = new EtcdLogTail(index);
  const needed = segments.slice(first);
  for (const [i, { file }] of needed.entries()) {
    try {
      tail.add(readFileSync(file), i === needed.length - 1);
    } catch (error) {
      if (!(error instanceof LogDamaged || error instanceof RangeError)) throw error;
      throw new BackupUnreadable(`${file}: ${error.message}`, { cause: error });
    }
  }
  return tail.entries;
}

function lastIndexOf(database: string): number {
  for (const record of readDatabase(database)) if (record.kind === "checkpoint") return record.checkpoint.index;
  throw new BackupUnreadable(`${database} is empty`);
}

/** Names are the segment's number and its first entry, 16 hexadecimal digits each. */
function segmentsOf(directory: string): readonly { readonly file: string; readonly from: number }[] {
  return listOf(directory).map((name) => ({ file: join(directory, name), from: Number.parseInt(name.slice(17, 33), 16) }));
}
function listOf(directory: string): readonly string[] {
  const names = existsSync(directory) ? readdirSync(directory).filter((name) => /^[0-9a-f]{16}-[0-9a-f]{16}\.wal$/.test(name)) : [];
  if (names.length === 0) throw new BackupUnreadable(`${directory} holds no log of etcd's`);
  return names.sort();
}

/** Another one afterwards means that an etcd writes there. */
function stampOf(database: string, directory: string): string {
  if (!existsSync(database)) throw new BackupUnreadable(`${database} does not exist: name the directory that etcd had as --data-dir`);
  const files = [database, ...listOf(directory).map((name) => join(directory, name))];
  return files.map((file) => `${file} ${statSync(file).mtimeMs}`).join("\n");
}

/**
 * A running etcd locks its database and its log, and Linux lists locks by inode. Elsewhere only a change of the files tells. The list omits
 * the database's lock if etcd runs in another PID namespace, but has those of the log, which belong to no process (OFDLCK). Devices are
 * not compared, because on btrfs and overlayfs that list has another device than `stat`, and a running etcd would be missed.
 */
export function isEtcdRunning(source: EtcdDirectories): boolean {
  const { database, directory } = locateFiles(source);
  const locks = listSystemLocks();
  const isLocked = (file: string, kind: string): boolean => {
    const ino = statSync(file, { bigint: true, throwIfNoEntry: false })?.ino;
    return ino !== undefined && locks.some((line) => line.includes(kind) && line.includes(`:${ino} `));
  };
  const segments = listFolder(directory).filter((name) => name.endsWith(".wal"));
  return isLocked(database, "FLOCK") || segments.some((name) => isLocked(join(directory, name), "OFDLCK"));
}

/** A security module may forbid this list. The caller then relies on its check that the files did not change. */
function listSystemLocks(): readonly string[] {
  try {
    return readFileSync("/proc/locks", "latin1").split("\n");
  } catch {
    return [];
  }
}
