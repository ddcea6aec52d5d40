import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { getOwnArchive } from "../../lib/host/start/index.ts";

/** By default, glibc gives each thread its own malloc arena, and the freed memory that stays in them costs a master 60 MB. */
export const ONE_ARENA = { MALLOC_ARENA_MAX: "1" };
/** The log's syncs share libuv's thread pool with the backend's writes. With the default of four threads, a sync of 0.1 ms waited 2 ms. */
export const MASTER_ENVIRONMENT = { UV_THREADPOOL_SIZE: "8", ...ONE_ARENA };
export const ENGINE_FLAGS = [
  // V8 begins with 1 MB for new objects, and collecting that took a sixth of the CPU time of a start.
  "--min-semi-space-size=4",
  // By default, V8 lets a heap grow fourfold between full collections, and a master then took 385 MB after load instead of 323 MB.
  // Limiting the growth to 50 percent would make puts a tenth slower.
  "--heap-growing-percent=70",
  // Buffers count towards a heap's limit, so under large values a small heap would be collected all the time.
  "--initial-old-space-size=64",
  // If all objects from one allocation site survive a collection, V8 allocates that site's later objects in the old generation. This can
  // happen when `noteGarbage` collects in the middle of a batch. Dead objects then keep their buffers, which doubles a snapshot's CPU time.
  "--no-allocation-site-pretenuring",
  // Node.js aborts at its start if it has a hidden console without a title (nodejs/node#58695).
  ...(process.platform === "win32" ? ["--title=trimast"] : []),
] as const;

/** All releases of Node.js up to this one know the flags. V8 may remove one at any time, and Node.js then refuses to start. */
const TESTED_NODE_MAJOR = 26;
const BAD_OPTION_EXIT_CODE = 9;
const PROBE_MS_MAX = 30_000;
const probedFlags = new Map<string, readonly string[]>();

/** Returns the flags that this Node.js program accepts. Only an untested program is tried first, because that takes a process. */
export function selectEngineFlags(node: string = process.execPath): readonly string[] {
  const changedMs = statSync(node, { throwIfNoEntry: false })?.ctimeMs ?? 0;
  // An upgrade may have replaced the file since this process started.
  const isThisProgram = node === process.execPath && changedMs < performance.timeOrigin;
  if (isThisProgram && Number.parseInt(process.versions.node, 10) <= TESTED_NODE_MAJOR) return ENGINE_FLAGS;
  const key = `${node} ${changedMs}`;
  const flags = probedFlags.get(key) ?? probeEngineFlags(node);
  probedFlags.set(key, flags);
  return flags;
}

function probeEngineFlags(node: string): readonly string[] {
  const options = { env: { ...process.env, NODE_OPTIONS: "" }, stdio: "ignore", timeout: PROBE_MS_MAX, windowsHide: true } as const;
  const accepts = (flags: readonly string[]): boolean => spawnSync(node, [...flags, "-e", "0"], options).status !== BAD_OPTION_EXIT_CODE;
  return accepts(ENGINE_FLAGS) ? ENGINE_FLAGS : ENGINE_FLAGS.filter((flag) => accepts([flag]));
}

/**
 * Gives a master that was started by hand the settings of those that `up` starts. V8 and glibc read them only at a start, so Node.js
 * starts again in the same process. The user's own flags and variables win. It returns if no restart is needed or safe.
 */
export function restartWithEngineSettings(): void {
  const isNode = !("Bun" in globalThis || "Deno" in globalThis);
  if (!isNode || process.platform !== "linux") return;
  const flagName = (flag: string): string => flag.replace(/=.*/s, "").replaceAll("_", "-");
  const userFlags = new Set([...process.execArgv, ...(process.env["NODE_OPTIONS"] ?? "").split(" ")].map(flagName));
  const isMissing = (flag: string): boolean => !userFlags.has(flagName(flag));
  if (!ENGINE_FLAGS.some(isMissing) || !keepsInheritedFiles() || !hasOriginalArguments()) return;
  const missingFlags = selectEngineFlags().filter(isMissing);
  if (missingFlags.length === 0) return;
  const args = [process.argv0, ...missingFlags, ...process.execArgv, ...process.argv.slice(1)];
  process.execve?.(process.execPath, args, { ...MASTER_ENVIRONMENT, ...process.env });
}

/** A script that sets `process.argv` and imports the program would be replaced or run twice, and a loader such as ld.so would get V8's flags. */
function hasOriginalArguments(): boolean {
  const original = readFileSync("/proc/self/cmdline", "utf8").split("\0").slice(1, -1);
  // The script's path is not compared, because Node.js has made it absolute.
  return isDeepStrictEqual(original.toSpliced(process.execArgv.length, 1), [...process.execArgv, ...process.argv.slice(2)]);
}

const FIRST_AFTER_STDIO = 3;
const O_CLOEXEC = 0o2000000;
const ACCESS_MODE = 0o3;

interface Descriptor {
  readonly target: string;
  readonly flags: number;
}

/** Node.js marks some inherited descriptors as close-on-exec, so a restart could release a script's lock or close a channel to the parent. */
function keepsInheritedFiles(): boolean {
  const closing = listDescriptors()?.filter(({ flags }) => (flags & O_CLOEXEC) !== 0);
  const hasOtherEnd = ({ target, flags }: Descriptor): boolean =>
    target.startsWith("pipe:") && closing?.some((other) => other.target === target && ((other.flags ^ flags) & ACCESS_MODE) !== 0) === true;
  const belongsToNode = (each: Descriptor): boolean =>
    each.target.startsWith("anon_inode:") || each.target === "/dev/null" || hasOtherEnd(each);
  return closing?.every(belongsToNode) ?? false;
}

/** Returns undefined if /proc is not mounted. The program's archive is left out, because the restarted program opens it again. */
function listDescriptors(): readonly Descriptor[] | undefined {
  try {
    return readdirSync("/proc/self/fd")
      .filter((fd) => Number(fd) >= FIRST_AFTER_STDIO && Number(fd) !== getOwnArchive()?.fd)
      .flatMap(describe);
  } catch {
    return undefined;
  }
}

function describe(fd: string): readonly Descriptor[] {
  try {
    const target = readlinkSync(`/proc/self/fd/${fd}`);
    const [, octal = ""] = /^flags:\s+(\d+)$/m.exec(readFileSync(`/proc/self/fdinfo/${fd}`, "utf8")) ?? [];
    return [{ target, flags: octal === "" ? O_CLOEXEC : Number.parseInt(octal, 8) }];
  } catch (error) {
    // The listing includes its own descriptor, which is closed by now.
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  }
}
