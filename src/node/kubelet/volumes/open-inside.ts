import { constants } from "node:fs";
import { chmod, type FileHandle, mkdir, open, readlink, realpath } from "node:fs/promises";
import { isAbsolute, sep } from "node:path";

/** Opens a name without its file: a pipe does not block, and a device does nothing. Node.js has no name for this flag of Linux. */
const O_PATH = 0o10000000;
const { O_DIRECTORY, O_NOFOLLOW, O_NONBLOCK, O_RDONLY } = constants;
/** Links and `..` on the way to one file. Source: Linux follows 40 links. */
const TURNS_MAX = 40;

/** The path leads out of its volume, or to what cannot be read as a file. */
export class UnsafePath extends Error {
  override readonly name = "UnsafePath";
}

/** An opened file under a name that no pod can change, for programs and calls that take paths. Valid until the file is closed. */
export const pathOfOpened = (file: FileHandle): string => `/proc/${process.pid}/fd/${file.fd}`;

/**
 * Opens what `path` names in a folder that pods write to. Pods may replace any part of it by a link at any time, so each part is opened from the
 * one before it. Links are followed as long as they stay inside. The file can be inspected and mounted, but not read; the caller closes it.
 * `folderMode`: missing folders are made, with this mode. Rejects with UnsafePath if the path leaves the folder.
 */
export async function openInside(root: string, path: string, { folderMode }: { readonly folderMode?: number } = {}): Promise<FileHandle> {
  let parts = partsOf(path);
  for (let turns = 0; turns <= TURNS_MAX; turns++) {
    const reached = await walk(root, parts, folderMode);
    if (reached.kind === "end") return reached.file;
    parts = reached.parts;
  }
  throw new UnsafePath(`${path} has too many links`);
}

/** Reads a regular file of at most `bytesMax` that a pod wrote. Never waits for a writer, as the reader of a pipe would. */
export async function readInside(root: string, path: string, bytesMax: number): Promise<Buffer> {
  const place = await openInside(root, path);
  try {
    // Checked before it is opened for reading: that may have effects on a device.
    if (!(await place.stat()).isFile()) throw new UnsafePath(`${path} is not a regular file`);
    const file = await open(pathOfOpened(place), O_RDONLY | O_NONBLOCK);
    try {
      return await readAtMost(file, path, bytesMax);
    } finally {
      await file.close();
    }
  } finally {
    await place.close();
  }
}
/** The file may grow meanwhile. */
async function readAtMost(file: FileHandle, path: string, bytesMax: number): Promise<Buffer> {
  const buffer = Buffer.alloc(bytesMax + 1);
  for (let length = 0; length <= bytesMax;) {
    const { bytesRead } = await file.read(buffer, length, buffer.length - length, length);
    if (bytesRead === 0) return buffer.subarray(0, length);
    length += bytesRead;
  }
  throw new UnsafePath(`${path} has more than ${bytesMax} bytes`);
}

type Reached =
  | { readonly kind: "end"; readonly file: FileHandle }
  /** A link or `..`: the parts that the path has without it. */
  | { readonly kind: "turn"; readonly parts: readonly string[] };

async function walk(root: string, parts: readonly string[], folderMode: number | undefined): Promise<Reached> {
  let place = await open(root, O_PATH | O_DIRECTORY);
  let isKept = false;
  try {
    for (const [at, part] of parts.entries()) {
      const rest = parts.slice(at + 1);
      if (part === "..") {
        if (at === 0) throw new UnsafePath(`${parts.join("/")} leaves its volume`);
        return { kind: "turn", parts: [...parts.slice(0, at - 1), ...rest] };
      }
      const path = `${pathOfOpened(place)}/${part}`;
      const next = await openPart(path, folderMode);
      const above = place;
      place = next;
      try {
        if (!(await place.stat()).isSymbolicLink()) continue;
        // Replaced by another link meanwhile, its new target is checked as this one's.
        return { kind: "turn", parts: [...(await targetParts(root, parts.slice(0, at), await readlink(path))), ...rest] };
      } finally {
        await above.close();
      }
    }
    isKept = true;
    return { kind: "end", file: place };
  } finally {
    if (!isKept) await place.close();
  }
}

/** Opens one name in an opened folder, and makes a folder of that name if there is none. */
async function openPart(path: string, folderMode: number | undefined): Promise<FileHandle> {
  const flags = O_PATH | O_NOFOLLOW;
  if (folderMode === undefined) return open(path, flags);
  try {
    return await open(path, flags);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
  await mkdir(path).catch((error: NodeJS.ErrnoException) => {
    // Another container of the pod starts at the same time.
    if (error.code !== "EEXIST") throw error;
  });
  const made = await open(path, flags);
  try {
    // Not by its name, which may be a link by now. A mode given to mkdir would be cut by this process' mask.
    if ((await made.stat()).isDirectory()) await chmod(pathOfOpened(made), folderMode);
    return made;
  } catch (error) {
    await made.close();
    throw error;
  }
}

/** An absolute link is one of the machine: people make such links in their own folders. */
async function targetParts(root: string, before: readonly string[], target: string): Promise<readonly string[]> {
  if (!isAbsolute(target)) return [...before, ...partsOf(target)];
  const base = [root, await realpath(root)].find((path) => `${target}${sep}`.startsWith(`${path}${sep}`));
  if (base === undefined) throw new UnsafePath(`${before.join("/")} leads to ${target}, out of its volume`);
  return partsOf(target.slice(base.length));
}
const partsOf = (path: string): readonly string[] => path.split(sep).filter((part) => part !== "" && part !== ".");
