import { createHash, randomInt } from "node:crypto";
import { chmod, mkdir, readdir, readlink, rename, rm, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { encodeJson } from "../../../lib/base/index.ts";
import type { VolumeFile } from "../config/index.ts";
import { giveTo } from "./ownership.ts";

const CURRENT = "..data";
/** What a volume's group may do: read files, and enter folders. Files made there belong to it. */
const GROUP_READS = 0o440;
const GROUP_FOLDER = 0o2750;
const FOLDER = 0o755;

/**
 * Replaces all files of a volume at once: they lie in a folder to which `..data` points, and each name in the volume points into that. Readers
 * see either all old or all new ones. Source: the layout that programs watch in Kubernetes' volumes.
 */
export async function writeAtomically(root: string, files: readonly VolumeFile[], group: number | undefined): Promise<void> {
  const folder = await makeStamped(root);
  await openFolder(folder, group);
  for (const { path, bytes, mode, owner = 0 } of files) {
    const file = join(folder, path);
    await makeFolders(folder, dirname(path), group);
    await writeFile(file, bytes);
    if (owner !== 0 || group !== undefined) await giveTo(file, owner, group ?? 0);
    // The process's mask would take away from the mode of a new file.
    await chmod(file, group === undefined ? mode : mode | GROUP_READS);
  }
  const previous = await readlink(join(root, CURRENT)).catch(() => undefined);
  const next = join(root, "..data_next");
  await rm(next, { force: true });
  await symlink(folder.slice(root.length + 1), next);
  await rename(next, join(root, CURRENT));
  const names = new Set(files.map(({ path }) => path.split("/")[0] as string));
  const existing = (await readdir(root)).filter((name) => !name.startsWith(".."));
  for (const name of names) if (!existing.includes(name)) await symlink(join(CURRENT, name), join(root, name));
  for (const name of existing) if (!names.has(name)) await rm(join(root, name), { force: true });
  if (previous !== undefined) await rm(join(root, previous), { recursive: true, force: true });
}

/** Named after the time, as programs that watch such volumes know it. */
async function makeStamped(root: string): Promise<string> {
  const [date = "", time = ""] = new Date().toISOString().split(/[T.]/);
  const folder = join(root, `..${date.replaceAll("-", "_")}_${time.replaceAll(":", "_")}.${randomInt(STAMP_MAX)}`);
  await mkdir(folder);
  return folder;
}
const STAMP_MAX = 2 ** 32;

async function makeFolders(root: string, path: string, group: number | undefined): Promise<void> {
  if (path === ".") return;
  await makeFolders(root, dirname(path), group);
  await mkdir(join(root, path), { recursive: true });
  await openFolder(join(root, path), group);
}
async function openFolder(path: string, group: number | undefined): Promise<void> {
  if (group !== undefined) await giveTo(path, 0, group);
  await chmod(path, group === undefined ? FOLDER : FOLDER | GROUP_FOLDER);
}

/** Tells whether files are the same as before. */
export function fingerprintOf(files: readonly VolumeFile[]): string {
  const hash = createHash("sha256");
  for (const { path, bytes, mode, owner } of files) hash.update(encodeJson([path, bytes.length, mode, owner])).update(bytes);
  return hash.digest("base64");
}
