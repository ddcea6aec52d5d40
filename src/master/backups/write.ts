import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { type FileHandle, open, readFile, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { withFailedPath } from "../../lib/host/folders/index.ts";
import { type ClusterBackup, clusterBackupPath, clusterBackupText } from "./cluster-backup.ts";
import { READ_BYTES, SYNC_INTERVAL_BYTES } from "./limits.ts";

// This module writes a store snapshot, and optionally its companion `.cluster` file (settings and keys), so that a
// crash never leaves an incomplete file under the final name.

/** The Maintenance service's snapshot stream. Its last chunk is the SHA-256 of all previous ones. */
export type SnapshotChunks = AsyncIterable<{ readonly blob: Uint8Array; readonly remainingBytes: number }>;

export class SnapshotDamaged extends Error {
  override readonly name = "SnapshotDamaged";
}

/** A file has this suffix until it has been completely written and verified. */
export const PART_SUFFIX = ".part";

export interface WriteBackupOptions {
  readonly path: string;
  readonly chunks: SnapshotChunks;
  /** The cluster's settings and keys, which are written to the `.cluster` file. If this is absent, only the snapshot is written. */
  readonly cluster?: ClusterBackup | undefined;
  /**
   * Checks that the disk has room for the snapshot. It is called before the first write and then at intervals. `bytes` is the
   * snapshot's total size, of which `writtenBytes` are on disk already. If the promise rejects, the backup is aborted.
   */
  readonly ensureDiskSpace?: (size: { readonly bytes: number; readonly writtenBytes: number }) => Promise<void>;
}

/**
 * Writes the backup, and resolves with the snapshot's size. Both files are verified before they are renamed to their
 * final names, the snapshot last. On failure, the partial files are removed.
 */
export async function writeBackup(backup: WriteBackupOptions): Promise<number> {
  const { path, cluster } = backup;
  const [tempPath, clusterTempPath] = [`${path}${PART_SUFFIX}`, `${clusterBackupPath(path)}${PART_SUFFIX}`];
  try {
    const { bytes, checksum } = await createFile(tempPath, (handle) => writeChunks(handle, backup));
    await verifySnapshot(tempPath, { bytes, checksum });
    if (cluster !== undefined) {
      const text = clusterBackupText(cluster, checksum.toString("hex"));
      await createFile(clusterTempPath, (handle) => handle.writeFile(text));
      if ((await readFile(clusterTempPath, "utf8")) !== text)
        throw new SnapshotDamaged(`${clusterTempPath} does not read back correctly: its contents differ from the data that was written`);
      await rename(clusterTempPath, clusterBackupPath(path));
      await syncFolder(dirname(path));
    }
    await rename(tempPath, path);
    await syncFolder(dirname(path));
    return bytes;
  } catch (error) {
    await Promise.allSettled([tempPath, clusterTempPath].map((file) => rm(file, { force: true })));
    throw withFailedPath(error, path);
  }
}

async function createFile<T>(path: string, write: (handle: FileHandle) => Promise<T>): Promise<T> {
  // A backup contains every secret, so only its owner may read it, as with etcdctl. An existing file would keep its mode: remove it first.
  await rm(path, { force: true });
  const handle = await open(path, "wx", CLUSTER_LIMITS.FILE_MODE);
  try {
    const result = await write(handle);
    await handle.sync();
    return result;
  } finally {
    await handle.close();
  }
}

interface WrittenSnapshot {
  readonly bytes: number;
  readonly checksum: Buffer;
}

async function writeChunks(handle: FileHandle, { chunks, ensureDiskSpace }: WriteBackupOptions): Promise<WrittenSnapshot> {
  const hash = createHash("sha256");
  let [bytes, nextSyncAtBytes] = [0, 0];
  let lastChunk: Uint8Array = new Uint8Array(0);
  for await (const { blob, remainingBytes } of chunks) {
    if (bytes >= nextSyncAtBytes) {
      nextSyncAtBytes = bytes + SYNC_INTERVAL_BYTES;
      await handle.datasync();
      await ensureDiskSpace?.({ bytes: bytes + blob.length + remainingBytes, writtenBytes: bytes });
    }
    // Hash each chunk only when the next one arrives, because the final chunk is the checksum itself.
    hash.update(lastChunk);
    lastChunk = blob;
    // Unlike `write`, `writeFile` continues after a short write.
    await handle.writeFile(blob);
    bytes += blob.length;
  }
  const checksum = hash.digest();
  if (!checksum.equals(lastChunk)) throw new SnapshotDamaged(`the received snapshot does not match its SHA-256 (${bytes} bytes)`);
  return { bytes, checksum };
}

/** Reads the file back. It must consist of a body that hashes to `checksum`, followed by that checksum. */
async function verifySnapshot(path: string, { bytes, checksum }: WrittenSnapshot): Promise<void> {
  const hash = createHash("sha256");
  const bodyBytes = bytes - checksum.length;
  const storedChecksum: Buffer[] = [];
  let offset = 0;
  for await (const piece of createReadStream(path, { highWaterMark: READ_BYTES }) as AsyncIterable<Buffer>) {
    const body = piece.subarray(0, Math.max(0, bodyBytes - offset));
    hash.update(body);
    if (body.length < piece.length) storedChecksum.push(piece.subarray(body.length));
    offset += piece.length;
  }
  if (!hash.digest().equals(checksum) || !Buffer.concat(storedChecksum).equals(checksum))
    throw new SnapshotDamaged(`${path} does not read back correctly: its contents differ from the data that was written`);
}

async function syncFolder(folder: string): Promise<void> {
  // Windows cannot open a directory, and persists a file's name with the file.
  if (process.platform === "win32") return;
  const handle = await open(folder, "r");
  await handle.sync().finally(() => handle.close());
}
