import { spawnSync } from "node:child_process";
import { closeSync, existsSync, fstatSync, openSync, statSync } from "node:fs";

// Node.js has no flock(2), so the system's `flock` program calls it on a descriptor that this process lends it. Such a lock belongs to the
// open file and not to the program. It therefore lasts until this process closes the descriptor or ends, and it is seen from every
// namespace that can open the file.

/** These are the places in util-linux, BusyBox and NixOS. PATH is not searched, so that all contenders come to the same result. */
const PROGRAMS = ["/usr/bin/flock", "/bin/flock", "/run/current-system/sw/bin/flock"];
/** A security policy may forbid the program. Other errors, such as a lack of memory, can pass. */
const NOT_EXECUTABLE = ["EACCES", "EPERM", "ENOENT"];
/** A lock server of NFS may not respond. */
const FLOCK_MS_MAX = 30_000;

/**
 * Locks an open file or directory without waiting, and returns true if another process holds the lock. Without the program, or on a file
 * system without such locks, it does nothing. It throws if the attempt itself fails, since nothing is known about the lock then.
 */
function isBusy(fd: number, mode: "exclusive" | "shared"): boolean {
  const program = findProgram();
  if (program === undefined) return false;
  const { status, signal, stderr, error } = spawnSync(program, ["-n", mode === "shared" ? "-s" : "-x", "0"], {
    stdio: [fd, "ignore", "pipe"],
    cwd: "/",
    env: {},
    encoding: "utf8",
    timeout: FLOCK_MS_MAX,
  });
  if (error !== undefined && NOT_EXECUTABLE.includes((error as NodeJS.ErrnoException).code ?? "")) return false;
  if (status === null) throw new Error(`cannot run ${program}: ${error?.message ?? `it ended with ${signal}`}`);
  // Both implementations report a conflict silently, and any other failure with a message.
  return status === 1 && stderr === "";
}

function findProgram(): string | undefined {
  // Node.js defines this only if it was started with its permission model.
  const permission: typeof process.permission | undefined = process.permission;
  const mayStartPrograms = permission === undefined || permission.has("child");
  return process.platform === "linux" && mayStartPrograms ? PROGRAMS.find((path) => existsSync(path)) : undefined;
}

/** Returns true if the path has an exclusive lock. The probe holds a shared lock for a moment, which contenders must wait out. */
export function isFlocked(path: string): boolean {
  const fd = openIfPresent(path);
  if (fd === undefined) return false;
  try {
    return isBusy(fd, "shared");
  } finally {
    closeSync(fd);
  }
}

/** A probe holds its lock for about a millisecond, and a killed process keeps its lock until its last thread has ended. */
export const LOCK_TRIES = 5;
export const LOCK_RETRY_MS = 40;

/** Tries once to lock a file or directory, and returns the function that releases it. Where there are no such locks, that does nothing. */
export function tryFlock(path: string): (() => void) | "busy" {
  let fd = findProgram() === undefined ? undefined : openForLocking(path);
  const release = (): void => {
    if (fd !== undefined) closeSync(fd);
    fd = undefined;
  };
  if (fd === undefined) return release;
  let isHeld = false;
  try {
    // The previous owner may have deleted the file before releasing it. A lock on that file would exclude no one.
    isHeld = !isBusy(fd, "exclusive") && statSync(path, { throwIfNoEntry: false })?.ino === fstatSync(fd).ino;
  } finally {
    if (!isHeld) release();
  }
  return isHeld ? release : "busy";
}

/** NFS grants an exclusive lock only on a file that is open for writing. */
function openForLocking(path: string): number | undefined {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats && openSync(path, stats.isDirectory() ? "r" : "r+");
}

/** As `tryFlock`, but it waits out a probe. */
export function flockDirectory(path: string): (() => void) | "busy" {
  for (let tries = 1; ; tries++) {
    const release = tryFlock(path);
    if (release !== "busy" || tries === LOCK_TRIES) return release;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LOCK_RETRY_MS);
  }
}

function openIfPresent(path: string): number | undefined {
  try {
    return openSync(path, "r");
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
}
