import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { TlsFiles } from "../../lib/host/index.ts";
import { toShortSocketName, toTemporarySocketPath } from "../control/index.ts";
import { SOCKET_PATH_BYTES_MAX } from "../limits/index.ts";

/** Where things lie in a data directory. */
export const clusterFilePath = (dataDir: string): string => join(dataDir, "cluster.json");
export const schedulerCopyPath = (dataDir: string): string => resolve(dataDir, "scheduler-config.yaml");
/** Whether this is the copy that a cluster keeps of its scheduler's configuration, and not a user's file of that name. */
export const isSchedulerCopy = (file: string): boolean =>
  resolve(file) === schedulerCopyPath(dirname(file)) && existsSync(clusterFilePath(dirname(file)));
export const masterDirectory = (dataDir: string, name: string): string => join(dataDir, name);
export { adviseOnRetiredVoter, IDENTITY_FILE, REMOVED_FILE } from "../../store/etcd/decision/index.ts";
/** The owner of a store folder holds a record lock on this file, and deletes the file when it ends cleanly. */
export const RECORD_LOCK_FILE = "LOCK.fcntl";
export const isLockFile = (name: string): boolean => name === "LOCK" || name === RECORD_LOCK_FILE;
/** This file exists in a cluster's or a member's directory while a restore is unfinished there. */
export const RESTORE_MARKER_FILE = "restoring";
/** A restore writes to this folder of a member's directory before it moves the files into place. */
export const STAGING_FOLDER = "restoring.new";
export const backupsDirectory = (dataDir: string): string => join(dataDir, "backups");
/** `recover` prepares a member's new data here. */
export const recoveryDirectory = (dataDir: string): string => join(dataDir, "recovering");
export const logDirectory = (dataDir: string): string => join(dataDir, "logs");
export const logPath = (dataDir: string, name: string): string => join(dataDir, "logs", `${name}.log`);
export const argumentsPath = (dataDir: string, name: string): string => join(dataDir, "run", `${name}.json`);
/** Where etcd keeps certificates that it made itself, in a member's directory. */
export const ownCertificate = (directory: string, use: "client" | "peer"): { readonly certFile: string; readonly keyFile: string } => ({
  certFile: join(directory, "fixtures", use, "cert.pem"),
  keyFile: join(directory, "fixtures", use, "key.pem"),
});

/** File name of the authority for the store's members and clients. It is separate from the API's authority, which also signs certificates of
 *  users and nodes that must not have access to the store. */
export const STORE_AUTHORITY = "etcd-ca";
export const STORE_MEMBER = "etcd";
export const pkiDirectory = (dataDir: string): string => join(dataDir, "pki");
/** Certificate files of the store's members with `spec.tls.cluster`. */
export function clusterCertificate(dataDir: string): TlsFiles {
  const file = (name: string): string => join(resolve(pkiDirectory(dataDir)), name);
  const [certFile, keyFile] = [file(`${STORE_MEMBER}.crt`), file(`${STORE_MEMBER}.key`)];
  return { kind: "files", certFile, keyFile, trustedCaFile: file(`${STORE_AUTHORITY}.crt`) };
}

/** A Unix socket in the master's directory; a short path in the temporary directory when that is too long for the system; a named pipe
 *  on Windows. */
export function controlSocketPath(dataDir: string, name: string, platform: string = process.platform): string {
  const inside = join(resolve(dataDir), name, "control.sock");
  if (platform === "win32") return `\\\\.\\pipe\\${toShortSocketName(inside)}`;
  return Buffer.byteLength(inside) <= SOCKET_PATH_BYTES_MAX ? inside : toTemporarySocketPath(inside);
}
/** The supervisor's own channel. */
export const supervisorSocketPath = (dataDir: string): string => controlSocketPath(dataDir, "run");
/** `trimast run --chaos` listens here for the commands that inject faults. */
export const chaosSocketPath = (dataDir: string): string => controlSocketPath(dataDir, join("run", "chaos"));

export const DEFAULT_DATA_DIR = ".trimast";
