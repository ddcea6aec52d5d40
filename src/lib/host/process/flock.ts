import { spawnSync } from "node:child_process";
import { closeSync, existsSync, openSync } from "node:fs";

// Node.js has no flock(2), so the system's `flock` program calls it on a descriptor that this process lends it. Such a lock belongs to the
// open file and not to the program. It therefore lasts until this process closes the descriptor or ends, and it is seen from every
// namespace that can open the file.

/** These are the places in util-linux, BusyBox and NixOS. PATH is not searched, so that all contenders come to the same result. */
const PROGRAMS = ["/usr/bin/flock", "/bin/flock", "/run/current-system/sw/bin/flock"];
/** A security policy may forbid the program. Other errors, such as a lack of memory, can pass. */
const NOT_EXECUTABLE = ["EACCES", "EPERM", "ENOENT"];
/** A lock server of NFS may not respond. */
const FLOCK_MS_MAX = 30_000;

export type FlockResult =
  | { readonly kind: "locked" }
  | { readonly kind: "busy" }
  /** This system or file system has no such locks. */
  | { readonly kind: "unsupported"; readonly why: string };

/** Locks an open file or directory without waiting. Throws if the attempt itself fails, since nothing is known about the lock then. */
export function flock(fd: number, mode: "exclusive" | "shared"): FlockResult {
  const program = findProgram();
  if (program === undefined) return { kind: "unsupported", why: "the program flock is not installed" };
  const { status, signal, stderr, error } = spawnSync(program, ["-n", mode === "shared" ? "-s" : "-x", "0"], {
    stdio: [fd, "ignore", "pipe"],
    cwd: "/",
    env: {},
    encoding: "utf8",
    timeout: FLOCK_MS_MAX,
  });
  if (error !== undefined && NOT_EXECUTABLE.includes((error as NodeJS.ErrnoException).code ?? ""))
    return { kind: "unsupported", why: error.message };
  if (status === null) throw new Error(`cannot run ${program}: ${error?.message ?? `it ended with ${signal}`}`);
  if (status === 0) return { kind: "locked" };
  // Both implementations report a conflict silently, and any other failure with a message.
  return status === 1 && stderr === "" ? { kind: "busy" } : { kind: "unsupported", why: stderr.trim() || `flock ended with ${status}` };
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
    return flock(fd, "shared").kind === "busy";
  } finally {
    closeSync(fd);
  }
}

/** A probe holds its lock for about a millisecond, and a killed process keeps its lock until its last thread has ended. */
export const FLOCK_TRIES = 5;
export const FLOCK_RETRY_MS = 40;

/** Locks an existing directory, and returns the function that releases it. Where there are no such locks, that function does nothing. */
export function flockDirectory(path: string): (() => void) | "busy" {
  if (findProgram() === undefined) return () => {};
  let fd: number | undefined = openSync(path, "r");
  const release = (): void => {
    if (fd !== undefined) closeSync(fd);
    fd = undefined;
  };
  for (let tries = 1; flock(fd, "exclusive").kind === "busy"; tries++) {
    if (tries === FLOCK_TRIES) {
      release();
      return "busy";
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, FLOCK_RETRY_MS);
  }
  return release;
}

function openIfPresent(path: string): number | undefined {
  try {
    return openSync(path, "r");
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
}
