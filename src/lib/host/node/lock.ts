import * as fs from "node:fs";
import { connect, createServer, type Server } from "node:net";
import { join } from "node:path";
import type { DiskLock, DiskLockHeld } from "../index.ts";
import { formatRef, getProcessRef, type ProcessRef, parseRef, stateOf } from "../process/index.ts";
import { call, callIfPresent, diskError } from "./errno.ts";
import { openOwnerFile } from "./owner-file.ts";

/** This file names the owner, for messages. */
const OWNER_FILE = "LOCK";
const OWNER_FILE_TRIES = 3;

/** Names of sockets that are no files. */
const NAMELESS: Readonly<Record<string, string>> = { linux: "\0", win32: "\\\\.\\pipe\\" };

type TakeWiderLock = () => Promise<DiskLock | "busy">;
const NO_WIDER_LOCK: TakeWiderLock = async () => ({ release: async () => {} });

/**
 * Guards a directory against this process's other threads, and against the processes near it. Linux and Windows take an abstract socket,
 * or a named pipe, that is named after the directory's device and inode. The system releases it when its owner ends in any way, but such a
 * name is per network namespace. Other systems create a file that names its owner, and replace it when that process has ended.
 */
export async function lockDirectory(
  directory: string,
  platform: string = process.platform,
  takeWiderLock = NO_WIDER_LOCK,
): Promise<DiskLock | DiskLockHeld> {
  const prefix = NAMELESS[platform];
  if (prefix === undefined) return lockByFile(directory, platform, takeWiderLock);
  const server = await listen(await socketName(directory, prefix), directory);
  if (server === "taken") return describeOwner(directory);
  const closeSocket = (): Promise<void> => new Promise((resolve) => server.close(() => resolve()));
  try {
    const lock = platform === "linux" ? await becomeOwner(directory, takeWiderLock) : await writeOwner(directory);
    if (lock !== "busy") return { ...lock, release: () => lock.release().finally(closeSocket) };
  } catch (error) {
    await closeSocket();
    throw error;
  }
  await closeSocket();
  return describeOwner(directory);
}

/**
 * Returns true if any process holds the lock. The check writes nothing, and does not keep a process from taking the lock.
 * `hasOtherOwner` finds an owner that the guard does not reach. It is not called on Windows, nor while this process owns the directory.
 */
export async function isDirectoryLocked(
  directory: string,
  platform: string = process.platform,
  hasOtherOwner = async () => false,
): Promise<boolean> {
  const prefix = NAMELESS[platform];
  if (prefix === undefined) {
    const owner = await readOwner(directory);
    return (owner !== undefined && stateOf(owner, platform) !== "gone") || hasOtherOwner();
  }
  if (!fs.existsSync(directory)) return false;
  if (await isSocketTaken(directory, prefix)) return true;
  return platform === "linux" && hasOtherOwner();
}

async function isSocketTaken(directory: string, prefix: string): Promise<boolean> {
  const socket = connect({ path: await socketName(directory, prefix) });
  return new Promise<boolean>((resolve, reject) => {
    socket.once("connect", () => resolve(true));
    socket.on("error", (error: NodeJS.ErrnoException) => {
      // The connection is reset if the owner exits before it has accepted it.
      if (error.code === "ECONNREFUSED" || error.code === "ECONNRESET" || error.code === "ENOENT") resolve(false);
      // A paused owner accepts no connections, so its backlog fills up.
      else if (error.code === "EAGAIN") resolve(true);
      else reject(diskError(error, directory, "look at the lock of"));
    });
  }).finally(() => socket.destroy());
}

async function socketName(directory: string, prefix: string): Promise<string> {
  // Inodes of Windows do not fit into a number.
  const stats = await call<fs.BigIntStats>(directory, "stat", (end) => fs.stat(directory, { bigint: true }, end));
  return `${prefix}trimast-lock-${stats.dev}-${stats.ino}`;
}

async function becomeOwner(directory: string, takeWiderLock: TakeWiderLock, tries = 1): Promise<DiskLock | "busy"> {
  const file = await openOwnerFile(join(directory, OWNER_FILE));
  let widerLock: DiskLock | "busy" = "busy";
  try {
    widerLock = await takeWiderLock();
  } finally {
    if (widerLock === "busy") file.close();
  }
  if (widerLock === "busy") return widerLock;
  const { release: releaseWiderLock } = widerLock;
  // The name is cleared first, because a successor may write its own as soon as the wider lock is free.
  const release = once(async () => {
    try {
      file.write("\n");
    } finally {
      await releaseWiderLock().finally(file.close);
    }
  });
  try {
    if (file.isInPlace()) {
      file.write(ownerText());
      return { release };
    }
  } catch (error) {
    await release();
    throw error;
  }
  // The file was deleted while this process waited for the wider lock. Nobody would see a name in it, or a lock on it.
  await release();
  return tries < OWNER_FILE_TRIES ? becomeOwner(directory, takeWiderLock, tries + 1) : "busy";
}

async function describeOwner(directory: string): Promise<DiskLockHeld> {
  const owner = await readOwner(directory);
  // The owner may be in another PID namespace, or may not have written its name yet.
  return { heldBy: owner === undefined || stateOf(owner) === "gone" ? 0 : owner.pid };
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
 * Creating the file takes the lock. A dead owner's file is removed first. Two processes that did so at the same instant could both succeed,
 * so the wider lock must let only one of them pass.
 */
async function lockByFile(directory: string, platform: string, takeWiderLock: TakeWiderLock): Promise<DiskLock | DiskLockHeld> {
  const path = join(directory, OWNER_FILE);
  const remove = (): Promise<void> => call<void>(path, "unlock", (end) => fs.rm(path, { force: true }, end));
  const findLivingOwner = async (): Promise<DiskLockHeld | undefined> => {
    const owner = await readOwner(directory);
    const state = owner === undefined ? "gone" : stateOf(owner, platform);
    return owner === undefined || state === "gone" ? undefined : { heldBy: owner.pid, ...(state === "unproven" ? { doubtful: path } : {}) };
  };
  const firstOwner = await findLivingOwner();
  if (firstOwner !== undefined) return firstOwner;
  const widerLock = await takeWiderLock();
  if (widerLock === "busy") return (await findLivingOwner()) ?? { heldBy: 0 };
  let isOwner = false;
  try {
    for (;;) {
      isOwner = await call<void>(path, "lock", (end) => fs.writeFile(path, ownerText(platform), { flag: "wx" }, end)).then(
        () => true,
        (error: { code?: string }) => {
          if (error.code === "EEXIST") return false;
          throw error;
        },
      );
      if (isOwner) return { release: once(() => widerLock.release().finally(remove)) };
      const owner = await findLivingOwner();
      if (owner !== undefined) return owner;
      await remove();
    }
  } finally {
    if (!isOwner) await widerLock.release();
  }
}

/** A second release would close a descriptor, or delete a file, that may be another owner's by then. */
function once(release: () => Promise<void>): () => Promise<void> {
  let released: Promise<void> | undefined;
  return () => {
    released ??= release();
    return released;
  };
}

const ownerText = (platform?: string): string => `${formatRef(getProcessRef(process.pid, platform))}\n`;

async function writeOwner(directory: string): Promise<DiskLock> {
  const path = join(directory, OWNER_FILE);
  await call<void>(path, "write", (end) => fs.writeFile(path, ownerText(), end));
  return { release: async () => {} };
}

async function readOwner(directory: string): Promise<ProcessRef | undefined> {
  const path = join(directory, OWNER_FILE);
  const bytes = await callIfPresent<Buffer, undefined>(path, "read", undefined, (end) => fs.readFile(path, end));
  return parseRef(bytes?.toString("latin1") ?? "");
}
