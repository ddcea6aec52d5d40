import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";

/** A conversion works in this folder of the data directory. */
export const WORK_FOLDER = "converting";
/** This matches the segments of etcd's log, and the one that etcd allocates in advance. */
export const ETCD_LOG_FILE = /^([0-9a-f]{16}-[0-9a-f]{16}\.wal|[01]\.tmp)$/;

/** Throws if the folder exists but cannot be read, because it may then hold data. */
export function listFolder(...path: readonly string[]): readonly string[] {
  try {
    return readdirSync(join(...path));
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return [];
    throw error;
  }
}

export const listEtcdLog = (...path: readonly string[]): readonly string[] =>
  listFolder(...path).filter((name) => ETCD_LOG_FILE.test(name));

/** The folder `member` alone proves nothing, because --wal-dir may put Trimast's log there. */
export const hasEtcdFiles = (dataDir: string): boolean =>
  listFolder(dataDir, "member", "snap").length > 0 || listEtcdLog(dataDir, "member", "wal").length > 0;

export const hasCommittedConversion = (dataDir: string): boolean => listFolder(dataDir, WORK_FOLDER).includes("member");

export function findFreePath(prefix: string): string {
  let number = 1;
  while (existsSync(`${prefix}-${number}`)) number++;
  return `${prefix}-${number}`;
}
