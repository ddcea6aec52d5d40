import {
  closeSync,
  createReadStream,
  createWriteStream,
  existsSync,
  fstatSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  writeSync,
} from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { pipeline } from "node:stream";
import { createGzip } from "node:zlib";
import { isSpecialFile } from "../../lib/host/folders/index.ts";
import { OperationError } from "../../operations/base/index.ts";

/** When a log file is put aside, and how many stay. 0: no limit. */
export interface Rotation {
  readonly bytesMax: number;
  readonly daysMax: number;
  readonly backupsMax: number;
  readonly localTime: boolean;
  readonly compress: boolean;
}

const MIB = 1024 * 1024;
/** etcd's default of --log-rotation-config-json. */
const SIZE_MIB = 100;
const DAY_MS = 86_400_000;
const KEYS: ReadonlySet<string> = new Set(["maxsize", "maxage", "maxbackups", "localtime", "compress"]);

/** The value of --log-rotation-config-json. Keys that are left out mean what etcd takes them for. */
export function rotationOf(json: string): Rotation {
  const refuse = (why: string): OperationError =>
    new OperationError("wrongValue", `invalid log rotation config: ${why}`, {
      fix: `--log-rotation-config-json '{"maxsize": 100, "maxbackups": 5}'`,
    });
  let read: unknown;
  try {
    read = JSON.parse(json);
  } catch (error) {
    throw refuse(error instanceof Error ? error.message : String(error));
  }
  if (typeof read !== "object" || read === null || Array.isArray(read)) throw refuse("it is no JSON object");
  const given = new Map(Object.entries(read).map(([name, value]) => [name.toLowerCase(), value as unknown]));
  const unknown = [...given.keys()].find((name) => !KEYS.has(name));
  if (unknown !== undefined) throw refuse(`"${unknown}" is no setting; there are ${[...KEYS].join(", ")}`);
  const number = (name: string): number => {
    const value = given.get(name) ?? 0;
    if (typeof value !== "number" || !Number.isSafeInteger(value) || value < 0) throw refuse(`${name} is not a whole number`);
    return value;
  };
  return {
    bytesMax: (number("maxsize") || SIZE_MIB) * MIB,
    daysMax: number("maxage"),
    backupsMax: number("maxbackups"),
    localTime: given.get("localtime") === true,
    compress: given.get("compress") === true,
  };
}

/** Appends lines to a file. A file that cannot be opened is an error of the command line; one that is full later costs lines, not the member. */
export function logFile(path: string, configured?: Rotation): (line: string) => void {
  let fd = opened(path);
  // A device or a pipe does not grow, and must not be renamed.
  const rotation = isSpecialFile(path) ? undefined : configured;
  let bytes = fstatSync(fd).size;
  const rotate = (to: Rotation): void => {
    const now = new Date();
    const aside = asidePath(path, to, now);
    if (existsSync(path)) renameSync(path, aside);
    // The old file stays open until there is a new one: after a failure its descriptor could already be another file's.
    const next = openSync(path, "a", MODE);
    closeSync(fd);
    fd = next;
    bytes = 0;
    if (to.compress) compress(aside);
    removeOld(path, { rotation: to, nowMs: now.getTime() });
  };
  return (line) => {
    try {
      if (rotation !== undefined && bytes > 0 && bytes + line.length > rotation.bytesMax) rotate(rotation);
    } catch {
      // No write permission in the folder, for example: the file grows on.
    }
    try {
      bytes += writeSync(fd, line);
    } catch {
      // A full disk.
    }
  };
}

/** As etcd: the log may name keys and users. */
const MODE = 0o600;
function opened(path: string): number {
  try {
    return openSync(path, "a", MODE);
  } catch (error) {
    throw new OperationError("wrongValue", `the log ${path} cannot be written: ${error instanceof Error ? error.message : String(error)}`, {
      fix: "--log-outputs stderr",
    });
  }
}

/** `etcd.log` becomes `etcd-2026-01-31T12-00-00.000.log`, as with the rotation that etcd uses. */
function asidePath(path: string, { localTime }: Rotation, now: Date): string {
  const at = localTime ? new Date(now.getTime() - now.getTimezoneOffset() * 60_000) : now;
  const extension = extname(path);
  const stamp = at.toISOString().slice(0, -1).replaceAll(":", "-");
  return join(dirname(path), `${basename(path, extension)}-${stamp}${extension}`);
}

function compress(path: string): void {
  pipeline(createReadStream(path), createGzip(), createWriteStream(`${path}.gz`, { mode: MODE }), (error) => {
    rmSync(error ? `${path}.gz` : path, { force: true });
  });
}

const STAMP = /^-(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d\.\d{3})$/;
function removeOld(path: string, { rotation, nowMs }: { readonly rotation: Rotation; readonly nowMs: number }): void {
  const { backupsMax, daysMax } = rotation;
  const extension = extname(path);
  const stem = basename(path, extension);
  const aside = readdirSync(dirname(path)).flatMap((name) => {
    const plain = name.replace(/\.gz$/, "");
    if (!plain.startsWith(stem) || !plain.endsWith(extension)) return [];
    const stamp = STAMP.exec(plain.slice(stem.length, plain.length - extension.length));
    return stamp === null ? [] : [{ name, atMs: Date.parse(`${stamp[1]}T${stamp[2]}:${stamp[3]}:${stamp[4]}Z`) }];
  });
  aside.sort((a, b) => b.atMs - a.atMs);
  for (const [place, { name, atMs }] of aside.entries()) {
    const isBeyond = backupsMax > 0 && place >= backupsMax;
    const isOld = daysMax > 0 && nowMs - atMs > daysMax * DAY_MS;
    if (isBeyond || isOld) rmSync(join(dirname(path), name), { force: true });
  }
}
