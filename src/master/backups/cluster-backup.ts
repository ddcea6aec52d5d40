import { closeSync, existsSync, fstatSync, mkdirSync, openSync, readFileSync, readSync, statSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile, NodeGroup } from "../../cluster/directory/index.ts";
import { type LocalVolume, localVolumes, pkiDirectory, readClusterFile, replaceFile } from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { type ClusterSpec, withoutBindHosts } from "../../cluster/settings/index.ts";

/** What a snapshot does not hold, since it holds the store's keys alone: what the masters did, which nodes there were, and the keys that
 *  earlier kubeconfigs, certificates and tokens need. */
export interface ClusterBackup {
  readonly formatVersion: typeof BACKUP_VERSION;
  /** Checksum at the end of the snapshot that it was written with. */
  readonly snapshot?: string;
  /** An ISO timestamp, present since release 0.5.0. The file's modification time is no substitute, because copying changes it. */
  readonly savedAt?: string;
  /**
   * This is set if the snapshot may include uncommitted entries, as the one that `trimast recover` saves does. The snapshot has
   * all of the cluster's writes up to this revision. The cluster may have given later revisions to other writes.
   */
  readonly committedRevision?: number;
  readonly spec: ClusterSpec;
  readonly provenance?: ClusterFile["provenance"];
  readonly addedNodes: readonly NodeGroup[];
  readonly removedNodes?: readonly number[];
  /** Text of the file that `spec.schedulerConfig` names. */
  readonly schedulerConfig?: string;
  /** By file name below `pki`. */
  readonly keys: Readonly<Record<string, string>>;
  /** Volumes of the default class that there were beside the masters; their files are in an archive of their own, or nowhere. */
  readonly volumes?: readonly LocalVolume[];
}
const BACKUP_VERSION = 1;

/** Everything else there is issued by these, and can be issued again. */
export const KEPT_KEYS = ["ca.crt", "ca.key", "sa.key", "etcd-ca.crt", "etcd-ca.key"] as const;

/** Where `snapshot save FILE` puts it. */
export const clusterBackupPath = (snapshot: string): string => `${snapshot}.cluster`;
/** Where `snapshot save FILE --volumes` puts the volumes. */
export const volumesBackupPath = (snapshot: string): string => `${snapshot}.volumes`;

/** The file is no backup, or not what was written. */
export class BackupUnreadable extends Error {
  override readonly name = "BackupUnreadable";
}

export class ClusterBackupUnreadable extends Error {
  override readonly name = "ClusterBackupUnreadable";
}

export function buildClusterBackup(
  dataDir: string,
  file: Pick<ClusterFile, "spec" | "provenance" | "addedNodes" | "removedNodes">,
): ClusterBackup {
  const read = (path: string): string | undefined => (existsSync(path) ? readFileSync(path, "utf8") : undefined);
  const config = file.spec.schedulerConfig === undefined ? undefined : read(file.spec.schedulerConfig);
  const keys = KEPT_KEYS.flatMap((name) => {
    const text = read(join(pkiDirectory(dataDir), name));
    return text === undefined || text === "" ? [] : [[name, text]];
  });
  const volumes = localVolumes(dataDir);
  return {
    formatVersion: BACKUP_VERSION,
    spec: withoutBindHosts(file.spec),
    ...(file.provenance && { provenance: file.provenance }),
    addedNodes: file.addedNodes ?? [],
    ...(file.removedNodes && { removedNodes: file.removedNodes }),
    ...(config === undefined ? {} : { schedulerConfig: config }),
    keys: Object.fromEntries(keys) as Record<string, string>,
    ...(volumes.length === 0 ? {} : { volumes }),
  };
}

/** Returns the contents of the `.cluster` file that accompanies the snapshot with this `checksum`. */
export const clusterBackupText = (backup: ClusterBackup, checksum: string): string =>
  `${JSON.stringify({ ...backup, snapshot: checksum, savedAt: new Date().toISOString() }, undefined, 2)}\n`;

/** The one that was written with this snapshot; undefined when there is none. */
export function readClusterBackup(snapshot: string): ClusterBackup | undefined {
  const path = clusterBackupPath(snapshot);
  if (!existsSync(path)) return undefined;
  const backup = parse(path);
  if (existsSync(snapshot) && backup.snapshot !== checksumOf(snapshot))
    throw new ClusterBackupUnreadable(`${path} was written with another snapshot than ${snapshot}`);
  return backup;
}

/** From a file that was written with any snapshot, or from a cluster's data directory. */
export function clusterBackupFrom(path: string): ClusterBackup {
  if (!existsSync(path)) throw new ClusterBackupUnreadable(`${path} does not exist`);
  if (!statSync(path).isDirectory()) return parse(path);
  const file = readClusterFile(path);
  if (file === undefined) throw new ClusterBackupUnreadable(`no cluster in ${path}`);
  return checkNames(path, buildClusterBackup(path, file));
}

function parse(path: string): ClusterBackup {
  let value: Partial<ClusterBackup> | null;
  try {
    value = JSON.parse(readFileSync(path, "utf8")) as Partial<ClusterBackup> | null;
  } catch (error) {
    throw new ClusterBackupUnreadable(`${path} cannot be read: ${(error as Error).message}`);
  }
  if (value?.formatVersion !== BACKUP_VERSION)
    throw new ClusterBackupUnreadable(`${path} has format ${value?.formatVersion}; this version reads ${BACKUP_VERSION}`);
  if (!Array.isArray(value.spec?.masters) || typeof value.keys !== "object") throw new ClusterBackupUnreadable(`${path} is incomplete`);
  return checkNames(path, value as ClusterBackup);
}

/** Validates names, because the file may be untrusted and they become folders that a restore writes and `reset` deletes. */
function checkNames(path: string, backup: ClusterBackup): ClusterBackup {
  const volumes = backup.volumes ?? [];
  if (!Array.isArray(volumes)) throw new ClusterBackupUnreadable(`${path} is incomplete`);
  const names = [...backup.spec.masters.map((master) => master?.name), ...volumes.flatMap((volume) => [volume?.node, volume?.name])];
  const wrong = names.findIndex((name) => !isFileName(name));
  if (wrong >= 0) throw new ClusterBackupUnreadable(`${path} has ${JSON.stringify(names[wrong])} as the name of a master or volume`);
  return backup;
}
const isFileName = (name: unknown): boolean => typeof name === "string" && !["", ".", ".."].includes(name) && !/[/\\\p{Cc}]/u.test(name);

/** The directory has keys already, and they are others than the backup's: what one of them signed would be refused. */
export function hasOtherKeys(dataDir: string, { keys }: ClusterBackup): boolean {
  return KEPT_KEYS.some((name) => {
    const file = join(pkiDirectory(dataDir), name);
    return keys[name] !== undefined && existsSync(file) && readFileSync(file, "utf8") !== keys[name];
  });
}

/** Puts the keys where a start finds them. What is there already is the directory's own, and stays. */
export function installBackupKeys(dataDir: string, { keys }: ClusterBackup): void {
  const directory = pkiDirectory(dataDir);
  if (existsSync(join(directory, "ca.crt"))) return;
  mkdirSync(directory, { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
  // Only names that are expected: the file may come from elsewhere.
  // Write ca.crt last, because a repeated restore takes it as the sign that all keys are present.
  for (const name of KEPT_KEYS.toReversed()) {
    const text = keys[name];
    if (text !== undefined) replaceFile(join(directory, name), text);
  }
}

const SHA256_BYTES = 32;
/** A snapshot ends with the SHA-256 of all before: it tells snapshots apart without reading them whole. */
export function checksumOf(snapshot: string): string {
  const fd = openSync(snapshot, "r");
  try {
    const tail = Buffer.alloc(SHA256_BYTES);
    readSync(fd, tail, 0, SHA256_BYTES, Math.max(0, fstatSync(fd).size - SHA256_BYTES));
    return tail.toString("hex");
  } finally {
    closeSync(fd);
  }
}
