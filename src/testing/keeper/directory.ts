import { lstatSync, mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readClusterFile } from "../../cluster/directory/index.ts";
import { formatRef, getProcessRef, parseRef, stateOf } from "../../lib/host/process/index.ts";
import { CLUSTER_FOLDER } from "./messages.ts";

// Manages the temporary directory of `trimast run` and `trimast try`. A cleanup process owns the directory and removes
// it at the end. If that process is killed too, a later run finds the directory and removes it.

const PREFIX = "trimast-run-";
/** This file identifies the cleanup process that owns the directory. That process renews the file's mtime as a heartbeat. */
const OWNER_FILE = "keeper";
const HEARTBEAT_MS = 10_000;
const HEARTBEAT_TIMEOUT_MS = 6 * HEARTBEAT_MS;
/** Removal is retried, because processes that are being killed may still write to the directory. */
const REMOVE_RETRIES = 5;

export function makeDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), PREFIX));
  const thisProcess = getProcessRef(process.pid);
  writeFileSync(join(directory, OWNER_FILE), formatRef(thisProcess));
  return directory;
}

/**
 * If the directory holds a cluster, `reset` runs first. It unmounts the pods' volumes and removes whatever the cluster
 * created elsewhere on the machine. If it fails, the directory is kept.
 */
export async function removeDirectory(directory: string, reset: (dataDir: string) => Promise<unknown>): Promise<void> {
  const dataDir = join(directory, CLUSTER_FOLDER);
  if (readClusterFile(dataDir) !== undefined) await reset(dataDir);
  rmSync(directory, { recursive: true, force: true, maxRetries: REMOVE_RETRIES });
}

/** Lists this user's directories whose cleanup process was killed before it could remove them. */
export function abandonedDirectories(): readonly string[] {
  const names = readdirSync(tmpdir()).filter((name) => name.startsWith(PREFIX));
  return names.map((name) => join(tmpdir(), name)).filter(isAbandoned);
}

function isAbandoned(directory: string): boolean {
  try {
    const stats = lstatSync(directory);
    // Nothing is opened in another user's directory: a FIFO there would block forever.
    const belongsToOtherUser = process.getuid !== undefined && stats.uid !== process.getuid();
    if (!stats.isDirectory() || belongsToOtherUser) return false;

    // The owner may run in a container that has its own PIDs. Then only the heartbeat shows that it is alive.
    const ownerFile = lstatSync(join(directory, OWNER_FILE));
    const hasRecentHeartbeat = Date.now() - ownerFile.mtimeMs <= HEARTBEAT_TIMEOUT_MS;
    if (!ownerFile.isFile() || hasRecentHeartbeat) return false;

    const owner = parseRef(readFileSync(join(directory, OWNER_FILE), "utf8"));
    return owner !== undefined && stateOf(owner) === "gone";
  } catch {
    return false;
  }
}

/** Keeps renewing the owner file's mtime, which shows other runs that the directory is still in use. */
export function startHeartbeat(directory: string): void {
  const touch = (): void => {
    try {
      utimesSync(join(directory, OWNER_FILE), new Date(), new Date());
    } catch {
      // The directory was deleted from outside.
    }
  };
  setInterval(touch, HEARTBEAT_MS).unref();
}
