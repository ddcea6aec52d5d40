import { createHash } from "node:crypto";
import { realpathSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { existingFolder } from "../../lib/host/folders/index.ts";
import { COMMAND_LOCK_NOTICE_MS, COMMAND_LOCK_RETRY_MS, COMMAND_LOCK_WAIT_MS } from "../limits/index.ts";
import { tryLockFile } from "./cluster-file.ts";

/** Another command has held the lock for too long. It was probably suspended with Ctrl-Z. */
export class CommandLockTimeout extends Error {
  override readonly name = "CommandLockTimeout";
}

/** Further calls do nothing. */
export type Unlock = () => void;

export type ReportWarning = (warning: { readonly kind: "warning"; readonly text: string }) => void;
interface LockOptions {
  /** It is called once if the wait is noticeable. */
  readonly report?: ReportWarning | undefined;
  /** Restarts and changes of the members also hold a lock of their own for their whole duration, which does not keep `down` waiting. */
  readonly scope?: "commands" | "restarts" | "membership";
  readonly waitMs?: number;
  readonly platform?: string;
}

/** The prefixes of socket names that are not files, and that the system releases when their process ends in any way. */
const SOCKET_PREFIXES: Readonly<Record<string, string>> = { linux: "\0", win32: "\\\\.\\pipe\\" };

/**
 * Takes the lock that a command holds from its check of which processes run until those that it starts are recorded, or those that it
 * stops have exited. The lock is outside the data directory, which may not exist yet, or be on a full disk. Commands
 * in different network namespaces, or on macOS with different values of TMPDIR, do not share it. The masters' own locks then decide.
 */
export async function lockCommands(dataDir: string, { report, ...options }: LockOptions = {}): Promise<Unlock> {
  const text = `waiting for another command that starts or stops processes in ${dataDir}`;
  const notice = setTimeout(() => report?.({ kind: "warning", text }), COMMAND_LOCK_NOTICE_MS);
  return acquire(dataDir, options).finally(() => clearTimeout(notice));
}

async function acquire(
  dataDir: string,
  { waitMs = COMMAND_LOCK_WAIT_MS, platform = process.platform, scope = "commands" }: LockOptions,
): Promise<Unlock> {
  const existing = existingFolder(dataDir);
  const path = join(realpathSync(existing), relative(existing, dataDir));
  const name = `trimast-${scope}-${createHash("sha256").update(path).digest("hex").slice(0, 16)}`;
  const prefix = SOCKET_PREFIXES[platform];
  for (const deadlineMs = performance.now() + waitMs; performance.now() < deadlineMs; await sleep(COMMAND_LOCK_RETRY_MS)) {
    let unlock = prefix === undefined ? tryLockFile(join(tmpdir(), `${name}.lock`)) : await tryLockSocket(prefix + name);
    if (unlock === undefined) continue;
    return () => {
      unlock?.();
      unlock = undefined;
    };
  }
  throw new CommandLockTimeout(`another command has been starting or stopping processes in ${dataDir} for ${waitMs / 1_000} s`);
}

/** `work` may release the lock early. */
export async function withCommandLock<T>(dataDir: string, work: (unlock: Unlock) => Promise<T> | T, report?: ReportWarning): Promise<T> {
  const unlock = await lockCommands(dataDir, { report });
  try {
    return await work(unlock);
  } finally {
    unlock();
  }
}

function tryLockSocket(path: string): Promise<Unlock | undefined> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy()).unref();
    server.once("error", (error: NodeJS.ErrnoException) => (error.code === "EADDRINUSE" ? resolve(undefined) : reject(error)));
    server.listen({ path, exclusive: true }, () => resolve(() => void server.close()));
  });
}
