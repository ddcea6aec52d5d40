import { closeSync, fstatSync, mkdirSync, openSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { crc32 } from "node:zlib";

/** Kept code is a convenience: without a place for it, or with a full disk, programs start as they did before. */
export interface CodeCache {
  read(part: string): Buffer | undefined;
  write(part: string, code: Buffer): void;
}

const FOLDER_MODE = 0o755;
/** Code for another release of Node, or other flags, is of no use. */
const engine = (flags: readonly string[]): string =>
  [process.version, process.arch, ...flags.map((flag) => flag.replaceAll(/[^\w]+/g, ""))].join("-");

/** V8 rejects code that was compiled under another startup snapshot, so this flag also counts if it is in NODE_OPTIONS. */
const SNAPSHOT_FLAG = "--snapshot-blob";
const flagsOfProcess = (): readonly string[] =>
  process.env["NODE_OPTIONS"]?.includes(SNAPSHOT_FLAG) ? [...process.execArgv, SNAPSHOT_FLAG] : process.execArgv;

/** `folder`: the program's own. `build` names the program, for the user's folder, which has one build at a time. */
export function openCodeCache(folder: string, build: string, flags: readonly string[] = flagsOfProcess()): CodeCache {
  const [own, builds] = [join(folder, "code", engine(flags)), join(userCache(), "trimast", "code")];
  const users = join(builds, build, engine(flags));
  return {
    read: (part) => readTrusted(join(own, part)) ?? readTrusted(join(users, part)),
    write: (part, code) => {
      // Under sudo this is an ordinary user's home: files of root there could not be replaced later.
      if (written(own, part, code) || process.getuid?.() === 0) return;
      removeOthers(builds, build);
      written(users, part, code);
    },
  };
}
const userCache = (): string => process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache");

const CHECKSUM_BYTES = 4;

/** V8 checks only the header of cached code, and crashes on damage behind it, which a power cut can leave in these unsynced files. */
function withChecksum(code: Buffer): Buffer {
  const file = Buffer.concat([code], code.length + CHECKSUM_BYTES);
  file.writeUInt32LE(crc32(code), code.length);
  return file;
}
function verified(file: Buffer): Buffer | undefined {
  const code = file.subarray(0, -CHECKSUM_BYTES);
  return code.length > 0 && crc32(code) === file.readUInt32LE(code.length) ? code : undefined;
}

function readTrusted(path: string): Buffer | undefined {
  try {
    const fd = openSync(path, "r");
    try {
      const { uid } = fstatSync(fd);
      return uid === 0 || uid === process.getuid?.() || process.platform === "win32" ? verified(readFileSync(fd)) : undefined;
    } finally {
      closeSync(fd);
    }
  } catch {
    return undefined;
  }
}

/** Several masters start at once: each writes a file of its own, and the last one stays. */
function written(folder: string, part: string, code: Buffer): boolean {
  const path = join(folder, part);
  const unfinished = `${path}.${process.pid}`;
  try {
    mkdirSync(folder, { recursive: true, mode: FOLDER_MODE });
    writeFileSync(unfinished, withChecksum(code), { mode: 0o644 });
    renameSync(unfinished, path);
    return true;
  } catch {
    remove(unfinished);
    return false;
  }
}
function remove(path: string): void {
  try {
    rmSync(path, { recursive: true, force: true });
  } catch {
    // No folder can be there, or none that may be changed.
  }
}

function removeOthers(builds: string, build: string): void {
  for (const name of namesIn(builds)) if (name !== build) remove(join(builds, name));
}
function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
