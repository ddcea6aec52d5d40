import {
  chmodSync,
  closeSync,
  existsSync,
  fchmodSync,
  fchownSync,
  fsyncSync,
  mkdirSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  type Stats,
  statSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { classifyWriteFailure, isSpecialFile } from "../../lib/host/folders/index.ts";
import { readText } from "../../lib/host/text/index.ts";

// The rules of client-go's ModifyConfig, so that kubectl, kind and this program can change the same files at once.

/** How long another program may hold a file. kubectl gives up at once, and changes it in a few milliseconds. */
const LOCK_MS_MAX = 1_000;
const LOCK_POLL_MS = 10;
const FILE_MODE = 0o600;

export type Env = Readonly<Record<string, string | undefined>>;

/** Returns the files that kubectl reads, the most important one first. `/dev/null` and pipes are left out: replacing one would damage the machine. */
export function kubeconfigFiles(env: Env): readonly string[] {
  const named = (env["KUBECONFIG"] ?? "").split(delimiter).filter((path) => path !== "");
  const files = named.length === 0 ? [join(homedir(), ".kube", "config")] : [...new Set(named.map((path) => resolve(path)))];
  return files.filter((file) => !isSpecialFile(file));
}
/** Where new entries go: the first that exists, or else the last. */
export const fileForNew = (files: readonly string[]): string => files.find((file) => existsSync(file)) ?? files.at(-1) ?? "";

/** "" where there is no file. */
export function textOf(file: string): string {
  try {
    return readText(file);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return "";
    throw error;
  }
}

/** Another program holds the file, or ended while it did. */
export class KubeconfigLocked extends Error {
  override readonly name = "KubeconfigLocked";
  readonly lock: string;
  constructor(lock: string) {
    super(`${lock} exists: another program changes the file, or ended while it did`);
    this.lock = lock;
  }
}

/** Does the work while kubectl and others leave these files alone. */
export async function whileLocked<T>(files: readonly string[], work: () => Promise<T>): Promise<T> {
  const held: string[] = [];
  try {
    // All programs lock in the same order: none waits for another that waits for it.
    for (const file of [...files].sort()) held.push(...(await lock(file).then((path) => [path], unlessReadOnly(file, files))));
    return await work();
  } finally {
    for (const file of held) rmSync(file, { force: true });
  }
}

/**
 * A file in a read-only folder needs no lock, because it cannot be replaced. The error is thrown only for the file that would get the new
 * entries.
 */
const unlessReadOnly =
  (file: string, files: readonly string[]) =>
  (error: unknown): readonly string[] => {
    if (file === fileForNew(files) || classifyWriteFailure(error) !== "notWritable") throw error;
    return [];
  };

async function lock(file: string): Promise<string> {
  const path = `${file}.lock`;
  mkdirSync(dirname(file), { recursive: true });
  for (const deadline = performance.now() + LOCK_MS_MAX; ; await pause(LOCK_POLL_MS)) {
    try {
      closeSync(openSync(path, "wx", 0));
      return path;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
    if (performance.now() > deadline) throw new KubeconfigLocked(path);
  }
}

const READ_BY_OTHERS = 0o044;
/**
 * Restricts a file that other users can read to its owner before it gets an administrator's key, and returns whether the mode changed. That
 * includes its group: the usual umask grants it access, and on macOS every user is in the group `staff`.
 */
export function closeToOthers(file: string): boolean {
  const mode = statSync(file, { throwIfNoEntry: false })?.mode ?? FILE_MODE;
  if (process.platform === "win32" || (mode & READ_BY_OTHERS) === 0) return false;
  chmodSync(file, mode & FILE_MODE);
  return true;
}

const GROUP_RIGHTS = 0o070;
/** After `sudo chown USER FILE` a file has a group that its owner cannot assign. The owner's own group must not inherit that group's rights. */
function copyAccess(fd: number, { uid, gid, mode }: Stats): void {
  const isOwn = uid === process.getuid?.();
  try {
    if (!isOwn || gid !== process.getgid?.()) fchownSync(fd, uid, gid);
  } catch (error) {
    if (!isOwn || (error as NodeJS.ErrnoException).code !== "EPERM") throw error;
    return fchmodSync(fd, mode & ~GROUP_RIGHTS);
  }
  fchmodSync(fd, mode);
}

/** Replaces the file whole: a full disk or a crash leaves it as it was. Its mode and owner stay, and a link to it stays a link. */
export function writeKubeconfigFile(file: string, text: string): void {
  const target = existsSync(file) ? realpathSync(file) : file;
  const before = statSync(target, { throwIfNoEntry: false });
  const temporary = `${target}.${process.pid}.tmp`;
  try {
    const fd = openSync(temporary, "wx", FILE_MODE);
    try {
      if (before !== undefined) copyAccess(fd, before);
      writeFileSync(fd, text);
      fsyncSync(fd);
    } finally {
      closeSync(fd);
    }
    renameSync(temporary, target);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}
