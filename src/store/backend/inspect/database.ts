import { readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { ignoreMissingFile, requireFile, retryOnceIfDamaged, withDiskErrors } from "../failures.ts";
import { OPEN_VERIFY_BYTES } from "../limits.ts";
import { BackendDamaged } from "../types.ts";
import { type LiveTable, type Manifest, replayManifest } from "./manifest.ts";
import { type RecordFile, readRecords } from "./records.ts";
import { verifyTable } from "./tables.ts";

// Checks the files of the store's LevelDB database for damage before LevelDB opens them. The check follows their references:
// - CURRENT contains the name of the MANIFEST.
// - The MANIFEST is a log of changes to the set of files. Replaying it gives the tables and the oldest log that are in use (live).
// - The logs (*.log) hold the recent writes, and the tables (*.ldb) hold the older data.
//
// The MANIFEST and the logs consist of checksummed records. An interrupted write leaves a tail after the last complete record. The tail
// is "truncated" after a kill or on a full disk. After a power failure, it may also be "zeroed" or "garbled".

export interface InspectOptions {
  /**
   * The minimum that the directory must contain. With "nothing", it may be empty. With "database", it must contain a LevelDB
   * database. With "checkpoint", that database must also contain data, because the store has saved its applied Raft state (a
   * checkpoint) there before.
   */
  readonly mustContain: "nothing" | "database" | "checkpoint";
  /** True if no write was interrupted. A last record with a wrong checksum then counts as damage too. */
  readonly wasClosedCleanly: boolean;
  /** If true, every data block is verified. Otherwise only OPEN_VERIFY_BYTES of them are. */
  readonly verifyAllBlocks: boolean;
}

/** Names of the files that make up a database. */
export interface DatabaseFiles {
  readonly tables: readonly string[];
  /** CURRENT, the MANIFEST and the logs. */
  readonly mutableFiles: readonly string[];
}

/**
 * Checks a LevelDB directory without changing it. Throws BackendDamaged or DiskError.
 *
 * LevelDB's own open destroys the evidence: it skips a log that it cannot read and then deletes it, deletes every file that a shortened
 * MANIFEST does not name, and starts to merge tables without verifying them.
 */
export function inspectDatabase(location: string, options: InspectOptions): Promise<DatabaseFiles> {
  return retryOnceIfDamaged(() => inspectOnce(location, options));
}

async function inspectOnce(location: string, options: InspectOptions): Promise<DatabaseFiles> {
  const names = (await ignoreMissingFile(location, "list", () => readdir(location))) ?? [];
  const isNew = options.mustContain === "nothing" && !names.includes("CURRENT") && !(await hasData(location, names));
  if (isNew) return { tables: [], mutableFiles: [] };

  const manifestName = await readManifestName(join(location, "CURRENT"));
  const manifest = await readManifest(join(location, manifestName), options);
  const logs = liveLogs(names, manifest);
  const records = await countLogRecords(location, logs, options);
  if (options.mustContain === "checkpoint" && records === 0 && manifest.tables.length === 0) {
    throw new BackendDamaged(`${location} has lost its checkpoint`);
  }
  await verifyTables(location, manifest.tables, options);
  return { tables: manifest.tables.map((table) => fileName(table.number, "ldb")), mutableFiles: ["CURRENT", manifestName, ...logs] };
}

const fileName = (number: number, extension: "ldb" | "log"): string => `${String(number).padStart(6, "0")}.${extension}`;
const readRequiredFile = (path: string): Promise<Buffer> => requireFile(path, "read", () => readFile(path));

/**
 * Returns whether any table or log has contents. LevelDB writes its CURRENT file before any data, so data without that file means that
 * the file was lost. LevelDB would then create a new database and delete the data.
 */
async function hasData(location: string, names: readonly string[]): Promise<boolean> {
  for (const name of names.filter((each) => /\.(ldb|log)$/.test(each))) {
    const path = join(location, name);
    if ((await withDiskErrors(path, "stat", () => stat(path))).size > 0) return true;
  }
  return false;
}

async function readManifestName(path: string): Promise<string> {
  const name = /^(MANIFEST-\d+)\n$/.exec((await readRequiredFile(path)).toString("latin1"))?.[1];
  if (name === undefined) throw new BackendDamaged(`${path} does not refer to a MANIFEST`);
  return name;
}

async function readRecordFile(path: string, { wasClosedCleanly }: InspectOptions): Promise<RecordFile> {
  const file = readRecords(await readRequiredFile(path), path);
  // A truncated tail is allowed even after a clean close: older Trimast versions close normally after a write has failed on a full disk.
  if (wasClosedCleanly && (file.tail === "zeroed" || file.tail === "garbled")) throw lastRecordError(path);
  return file;
}

const lastRecordError = (path: string): Error => new BackendDamaged(`${path}: checksum of the last record does not match`);

/**
 * Reads and replays the MANIFEST. A MANIFEST that has lost applied changes at its end looks valid here. It then refers to a file that
 * LevelDB has since deleted, so the check of the logs or tables fails.
 */
async function readManifest(path: string, options: InspectOptions): Promise<Manifest> {
  const { records, tail } = await readRecordFile(path, options);
  // LevelDB would refuse to open a MANIFEST with a garbled tail.
  if (tail === "garbled") throw lastRecordError(path);
  return replayManifest(records, path);
}

/**
 * Returns the live logs, oldest first. The log that the MANIFEST names must exist, because LevelDB creates and syncs a log before
 * recording it there.
 */
function liveLogs(names: readonly string[], { logNumber }: Manifest): readonly string[] {
  const logNumbers = names.filter((name) => /^\d+\.log$/.test(name)).map((name) => Number.parseInt(name, 10));
  const numbers = [logNumber, ...logNumbers.filter((number) => number > logNumber).sort((a, b) => a - b)];
  // The MANIFEST of a new database has the log number 0, which stands for no log.
  return numbers.filter((number) => number > 0).map((number) => fileName(number, "log"));
}

/** Verifies the logs and counts their records. Only the very last write can have been interrupted, so no record may follow a tail. */
async function countLogRecords(location: string, logs: readonly string[], options: InspectOptions): Promise<number> {
  let count = 0;
  let tornLogPath: string | undefined;
  for (const name of logs) {
    const path = join(location, name);
    const { records, tail } = await readRecordFile(path, options);
    if (tornLogPath !== undefined && records.length > 0)
      throw new BackendDamaged(`${tornLogPath} ends in a broken record, but ${name} continues it`);
    if (tail !== "none") tornLogPath = path;
    count += records.length;
  }
  return count;
}

/**
 * Verifies every table's structure, and as many data blocks as the byte budget allows.
 * The lowest levels come first, because LevelDB may compact them as soon as it opens.
 * Within a level, the newest tables come first, because they hold the checkpoint metadata.
 */
async function verifyTables(location: string, tables: readonly LiveTable[], { verifyAllBlocks }: InspectOptions): Promise<void> {
  let budgetBytes = verifyAllBlocks ? Number.POSITIVE_INFINITY : OPEN_VERIFY_BYTES;
  for (const { number, bytes } of [...tables].sort((a, b) => a.level - b.level || b.number - a.number)) {
    const fitsBudget = bytes <= budgetBytes;
    if (fitsBudget) budgetBytes -= bytes;
    await verifyTable({ path: join(location, fileName(number, "ldb")), bytes }, { verifyDataBlocks: fitsBudget });
  }
}
