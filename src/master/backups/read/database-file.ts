import { closeSync, openSync, readSync } from "node:fs";
import { DatabaseDamaged, type PageSource } from "../../../store/bbolt/index.ts";
import { EtcdDatabase, type EtcdTail, NoEtcdDatabase } from "../../../store/etcd/database/index.ts";
import { BackupUnreadable } from "../index.ts";
import type { BackupRecord } from "./backup-record.ts";

/** Thrown by the rooms that read it, for files that are damaged or not etcd's. */
const DAMAGE = [DatabaseDamaged, NoEtcdDatabase, RangeError, SyntaxError] as const;

/** The records of a database of etcd's. The file is only read. Throws BackupUnreadable. */
export function* readDatabase(file: string): Generator<BackupRecord> {
  const source = openPages(file);
  try {
    const database = new EtcdDatabase(source);
    const { index, term } = database;
    yield { kind: "checkpoint", checkpoint: { index, term, members: () => database.members() } };
    let pairs = 0;
    for (const [key, value] of database.pairs()) {
      pairs++;
      yield { kind: "pair", key, value };
    }
    yield { kind: "end", pairs };
  } catch (error) {
    throw asUnreadable(file, error);
  } finally {
    source.close();
  }
}

/** The alarms that were active at the database's last entry. Throws BackupUnreadable. */
export function readAlarms(file: string): EtcdTail["alarms"] {
  const source = openPages(file);
  try {
    return new EtcdDatabase(source).alarms();
  } catch (error) {
    throw asUnreadable(file, error);
  } finally {
    source.close();
  }
}

const asUnreadable = (file: string, error: unknown): unknown =>
  error instanceof Error && DAMAGE.some((kind) => error instanceof kind)
    ? new BackupUnreadable(`${file}: ${error.message}`, { cause: error })
    : error;

export function openPages(file: string): PageSource & { close(): void } {
  const descriptor = openSync(file, "r");
  return {
    read(at, length) {
      // A buffer of its own each time: the reader hands out views of it.
      const buffer = Buffer.allocUnsafeSlow(length);
      let filled = 0;
      while (filled < length) {
        const read = readSync(descriptor, buffer, filled, length - filled, at + filled);
        if (read === 0) break;
        filled += read;
      }
      return buffer.subarray(0, filled);
    },
    close: () => closeSync(descriptor),
  };
}
