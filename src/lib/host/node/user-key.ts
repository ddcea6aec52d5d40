import { randomBytes } from "node:crypto";
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";

const KEY_BYTES = 32;
const GROUP_AND_OTHER_BITS = 0o077;

/**
 * Returns a secret that all processes of this OS user share, creating it on first use. Store members on one machine use
 * it to authenticate each other. The file includes the kernel's boot ID, so a key from a disk image or a restored cache
 * is replaced. It is read on every use, so that processes agree again after it was deleted or created by two at once.
 * Returns undefined if the user has no cache directory of their own, and on systems other than Linux.
 */
export function readOrCreateUserKey(): Buffer | undefined {
  try {
    const path = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "trimast", "peer.key");
    const bootId = readFileSync("/proc/sys/kernel/random/boot_id");
    const existing = readKey(path, bootId);
    if (existing !== undefined || !isOwnFolder(dirname(path))) return existing;
    writeKey(path, bootId);
    return readKey(path, bootId);
  } catch {
    return undefined;
  }
}

function readKey(path: string, bootId: Buffer): Buffer | undefined {
  if (!existsSync(path)) return undefined;
  const file = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const { uid, mode, size } = fstatSync(file);
    if (uid !== process.getuid?.() || (mode & GROUP_AND_OTHER_BITS) !== 0 || size !== bootId.length + KEY_BYTES) return undefined;
    const bytes = readFileSync(file);
    return bootId.equals(bytes.subarray(0, bootId.length)) ? bytes : undefined;
  } finally {
    closeSync(file);
  }
}

function writeKey(path: string, bootId: Buffer): void {
  const tempPath = `${path}.${randomBytes(8).toString("hex")}`;
  // Avoid a recursive mkdir: a missing home directory must not be created, and below /proc that call never returns.
  for (const folder of [dirname(dirname(path)), dirname(path)]) if (!existsSync(folder)) mkdirSync(folder, { mode: 0o700 });
  try {
    writeFileSync(tempPath, Buffer.concat([bootId, randomBytes(KEY_BYTES)]), { flag: "wx", mode: 0o600 });
    renameSync(tempPath, path);
  } finally {
    rmSync(tempPath, { force: true });
  }
}

/**
 * Whether the directory, or its nearest existing parent, belongs to this user. Under sudo, HOME may be another user's.
 */
const isOwnFolder = (path: string): boolean => (existsSync(path) ? statSync(path).uid === process.getuid?.() : isOwnFolder(dirname(path)));
