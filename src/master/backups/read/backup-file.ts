import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { open, stat } from "node:fs/promises";
import { utf8 } from "../../../lib/base/index.ts";
import { looksLikeDatabase, PAGE_BYTES_MIN } from "../../../store/bbolt/index.ts";
import { BackupUnreadable, READ_BYTES } from "../index.ts";
import type { BackupRecords } from "./backup-record.ts";
import { readDatabase } from "./database-file.ts";
import { OLD_BACKUP_MAGIC, readOldBackup } from "./old-backup.ts";

/** Both formats end alike: with the SHA-256 of everything before, which is a multiple of 512 bytes long. */
const SHA256_BYTES = 32;
const ALIGN_BYTES = 512;

type Format = "database" | "old";

/** Reads all of it once: its beginning, length and the SHA-256 at its end. */
export async function verifyBackup(file: string): Promise<{ readonly bytes: number; readonly sha256: string }> {
  const { size } = await stat(file).catch((error: Error) => {
    throw new BackupUnreadable(`${file} cannot be read: ${error.message}`);
  });
  const format = await formatOf(file);
  if (size % ALIGN_BYTES !== SHA256_BYTES) {
    const hint =
      format === "database" && size % ALIGN_BYTES === 0 ? "; a database out of a data directory has none: trimast import reads those" : "";
    throw new BackupUnreadable(`${file} has ${size} bytes: it is cut short, or its checksum is missing${hint}`);
  }
  const hash = createHash("sha256");
  for await (const part of createReadStream(file, { end: size - SHA256_BYTES - 1, highWaterMark: READ_BYTES })) hash.update(part as Buffer);
  const expected = await bytesAt(file, size - SHA256_BYTES, SHA256_BYTES);
  const sha256 = hash.digest();
  if (!sha256.equals(expected)) throw new BackupUnreadable(`${file} does not match its SHA-256: it is damaged`);
  return { bytes: size, sha256: sha256.toString("hex") };
}

async function formatOf(file: string): Promise<Format> {
  const start = await bytesAt(file, 0, PAGE_BYTES_MIN);
  if (start.subarray(0, OLD_BACKUP_MAGIC.length).equals(utf8(OLD_BACKUP_MAGIC))) return "old";
  if (looksLikeDatabase(start)) return "database";
  throw new BackupUnreadable(`${file} does not begin as a backup of trimast or etcd does`);
}

/** The records in order; the first is the checkpoint, the last the end. Throws BackupUnreadable. */
export const readBackup = async (file: string): Promise<BackupRecords> =>
  (await formatOf(file)) === "old" ? readOldBackup(file) : readDatabase(file);

async function bytesAt(file: string, at: number, length: number): Promise<Buffer> {
  const handle = await open(file, "r");
  try {
    const buffer = Buffer.alloc(length);
    const { bytesRead } = await handle.read(buffer, 0, length, at);
    return buffer.subarray(0, bytesRead);
  } finally {
    await handle.close();
  }
}
