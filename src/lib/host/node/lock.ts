import * as fs from "node:fs";
import { connect, createServer, type Server } from "node:net";
import { join } from "node:path";
import type { DiskLock, DiskLockHeld } from "../index.js";
import { formatRef, getProcessRef, type ProcessRef, parseRef, stateOf } from "../process/index.js";
import { call, callIfPresent, diskError } from "./errno.js";

/** Names the owner, for the error message when the lock is taken; on Linux and Windows it is not the lock itself. */
const OWNER_FILE = "LOCK";

/** Names of sockets that are no files. */
const NAMELESS: Readonly<Record<string, string>> = { linux: "\0", win32: "\\\\.\\pipe\\" };

/**
 * Linux and Windows: an abstract socket, or a named pipe, named after the directory's device and inode. The system gives the name to one
 * process and releases it when that process ends in any way. So no lock is ever stale, and no two processes race to repair one. On Linux it is
 * per network namespace; LevelDB's own file lock is a second protection. Elsewhere: a file that names its owner, replaced when that ended.
 */
export async function lockDirectory(directory: string, platform: string = process.platform): Promise<DiskLock | DiskLockHeld> {
  const prefix = NAMELESS[platform];
  return prefix === undefined ? lockByFile(directory, platform) : lockBySocket(directory, prefix);
}

/** Whether any process holds the lock. The check writes nothing, and does not keep a process from taking the lock. */
export async function isDirectoryLocked(directory: string, platform: string = process.platform): Promise<boolean> {
  const prefix = NAMELESS[platform];
  if (prefix === undefined) {
    const owner = await readOwner(directory);
    return owner !== undefined && stateOf(owner, platform) !== "gone";
  }
  if (!fs.existsSync(directory)) return false;
  const socket = connect({ path: await socketName(directory, prefix) });
  return new Promise<boolean>((resolve, reject) => {
    socket.once("connect", () => resolve(true));
    socket.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "ECONNREFUSED" || error.code === "ENOENT") resolve(false);
      else reject(diskError(error, directory, "look at the lock of"));
    });
  }).finally(() => socket.destroy());
}

async function socketName(directory: string, prefix: string): Promise<string> {
  // Inodes of Windows do not fit into a number.
  const stats = await call<fs.BigIntStats>(directory, "stat", (end) => fs.stat(directory, { bigint: true }, end));
  return `${prefix}trimast-lock-${stats.dev}-${stats.ino}`;
}

async function lockBySocket(directory: string, prefix: string): Promise<DiskLock | DiskLockHeld> {
  const server = await listen(await socketName(directory, prefix), directory);
  if (server === "taken") {
    const owner = await readOwner(directory);
    // A process that has just taken the lock has not written its name yet.
    return { heldBy: owner === undefined || stateOf(owner) === "gone" ? 0 : owner.pid };
  }
  await writeOwner(directory);
  return { release: () => new Promise((resolve) => server.close(() => resolve())) };
}

function listen(name: string, directory: string): Promise<Server | "taken"> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    server.unref();
    server.once("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "EADDRINUSE") resolve("taken");
      else reject(diskError(error, directory, "lock"));
    });
    server.listen({ path: name }, () => resolve(server));
  });
}

/**
 * Creating the file takes the lock. A dead owner's file is removed first. Two processes that do so at the same instant could both succeed,
 * which is why Linux does not use this.
 */
async function lockByFile(directory: string, platform: string): Promise<DiskLock | DiskLockHeld> {
  const path = join(directory, OWNER_FILE);
  for (;;) {
    const mine = await call<void>(path, "lock", (end) => fs.writeFile(path, ownerText(platform), { flag: "wx" }, end)).then(
      () => true,
      (error: { code?: string }) => {
        if (error.code === "EEXIST") return false;
        throw error;
      },
    );
    if (mine) return { release: () => call<void>(path, "unlock", (end) => fs.rm(path, { force: true }, end)) };
    const owner = await readOwner(directory);
    const state = owner === undefined ? "gone" : stateOf(owner, platform);
    if (owner !== undefined && state !== "gone") return { heldBy: owner.pid, ...(state === "unproven" ? { doubtful: path } : {}) };
    await call<void>(path, "unlock", (end) => fs.rm(path, { force: true }, end));
  }
}

const ownerText = (platform?: string): string => `${formatRef(getProcessRef(process.pid, platform))}\n`;

async function writeOwner(directory: string): Promise<void> {
  const path = join(directory, OWNER_FILE);
  await call<void>(path, "write", (end) => fs.writeFile(path, ownerText(), end));
}

async function readOwner(directory: string): Promise<ProcessRef | undefined> {
  const path = join(directory, OWNER_FILE);
  const bytes = await callIfPresent<Buffer, undefined>(path, "read", undefined, (end) => fs.readFile(path, end));
  return parseRef(bytes?.toString("latin1") ?? "");
}
