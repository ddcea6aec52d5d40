import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { DIRECTORY_MODE } from "../limits/index.ts";
import type { ClusterKind, ClusterSpec } from "../settings/index.ts";
import { advise, shellQuote } from "../settings/index.ts";
import { replaceFile, syncDirectory } from "./durable-file.ts";
import { detectClusterKind } from "./kind.ts";
import { hasRemoteMasters } from "./machines.ts";
import { findStoreFolder, hasTrimastWal } from "./member-layout.ts";
import { IDENTITY_FILE, masterDirectory, REMOVED_FILE } from "./paths.ts";
import { StartRefused } from "./start-failures.ts";

// Detects a master (a control-plane process, with its store member) that has lost its data, and builds the error for it. A master whose
// directory was wiped looks like a new one, but must not start as one, because it could vote twice in a Raft term. So once m1 has a WAL
// in its member directory, DATA-DIR/m1, that fact is recorded outside of it, in DATA-DIR/started/m1.json.

/** The contents of that file. The hexadecimal IDs are absent if it is damaged, but its existence then still proves the earlier start. */
export interface StartRecord {
  readonly id?: string;
  readonly clusterId?: string;
  /** True if the master was removed from the cluster. The master's directory records this too, but may be deleted. */
  readonly removed?: boolean;
}

export function startRecordPath(memberDirectory: string): string {
  const path = resolve(memberDirectory);
  return join(dirname(path), "started", `${basename(path)}.json`);
}

export function readStartRecord(memberDirectory: string): StartRecord | undefined {
  const path = startRecordPath(memberDirectory);
  if (!existsSync(path)) return undefined;
  const text = readFileSync(path, "utf8");
  try {
    return { ...(JSON.parse(text) as StartRecord) };
  } catch {
    return {};
  }
}

/** Skips the write if the record is unchanged, to avoid an fsync on every startup. */
export function writeStartRecord(memberDirectory: string, record: StartRecord): void {
  const existing = readStartRecord(memberDirectory);
  if (JSON.stringify(existing) === JSON.stringify(record)) return;
  const path = startRecordPath(memberDirectory);
  mkdirSync(dirname(path), { recursive: true, mode: DIRECTORY_MODE });
  replaceFile(path, JSON.stringify(record));
  if (existing === undefined) syncDirectory(dirname(dirname(path)));
}

/** Returns whether any WAL or backend file exists, even a damaged one. Throws if the directory cannot be read. */
export const hasMemberData = (memberDirectory: string): boolean =>
  ["wal", "backend"]
    .map((name) => join(findStoreFolder(memberDirectory), name))
    .some((path) => statSync(path, { throwIfNoEntry: false }) !== undefined && readdirSync(path).length > 0);

/** With --wal-dir, `wal` in the member's directory is a symlink. */
export const hasSeparateWalDir = (memberDirectory: string): boolean =>
  lstatSync(join(findStoreFolder(memberDirectory), "wal"), { throwIfNoEntry: false })?.isSymbolicLink() === true;

/**
 * Returns true if the directory has neither data nor an identity file. A master that is about to join already has an
 * identity file.
 */
function isEmptyMemberDirectory(memberDirectory: string): boolean {
  try {
    return !hasMemberData(memberDirectory) && !existsSync(join(findStoreFolder(memberDirectory), IDENTITY_FILE));
  } catch {
    // A directory that cannot be read is not known to be empty. Its master reports the error.
    return false;
  }
}

export function isRemovedMaster(dataDir: string, name: string): boolean {
  const directory = masterDirectory(dataDir, name);
  if (existsSync(join(findStoreFolder(directory), REMOVED_FILE))) return true;
  return readStartRecord(directory)?.removed === true && isEmptyMemberDirectory(directory);
}

export function hasLostData(dataDir: string, name: string): boolean {
  const directory = masterDirectory(dataDir, name);
  const record = readStartRecord(directory);
  return record !== undefined && record.removed !== true && isEmptyMemberDirectory(directory);
}

/**
 * Throws if one of the named masters has lost its data, so that a command can fail before it spawns them. Each master runs a more
 * thorough check when it starts.
 */
export function throwIfDataLost(dataDir: string, spec: ClusterSpec, names: readonly string[]): void {
  const lost = names.find((name) => hasLostData(dataDir, name));
  if (lost !== undefined) throw lostDataError(dataDir, spec, lost);
}

/**
 * Builds the error for a master whose data is missing. It suggests rejoining if other members have the data, and a
 * restore otherwise. `configPath` is the value of `trimast master --config`, for use in the suggested command.
 */
export function lostDataError(dataDir: string, spec: ClusterSpec, name: string, configPath?: string): StartRefused {
  const directory = masterDirectory(dataDir, name);
  const canRejoin = mayOtherMemberHaveData(dataDir, spec, name);
  const clusterKind = detectClusterKind(dataDir, /* fallback */ "master");
  const advice = canRejoin
    ? advise("memberLost", clusterKind, { name, dataDir, config: configPath })
    : adviseRestore(dataDir, directory, clusterKind);
  return new StartRefused({
    reason: "lostData",
    what: `${name} has run before, but ${directory} holds no data`,
    fix: `put the directory back, or: ${advice}`,
  });
}

function mayOtherMemberHaveData(dataDir: string, spec: ClusterSpec, name: string): boolean {
  const master = spec.masters.find((m) => m.name === name);
  if (master !== undefined && hasRemoteMasters(spec, master)) return true;
  return spec.masters.some((m) => hasTrimastWal(masterDirectory(dataDir, m.name)));
}

function adviseRestore(dataDir: string, memberDirectory: string, clusterKind: ClusterKind): string {
  const advice = advise("allDataLost", clusterKind, { dataDir });
  const isSystemdService = clusterKind === "init";
  if (isSystemdService) return advice;
  const startRecordsFolder = dirname(startRecordPath(memberDirectory));
  return `${advice}; for a new, empty cluster delete ${shellQuote(startRecordsFolder)}`;
}
