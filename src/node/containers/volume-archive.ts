import { lstat, mkdtemp, open, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { ProgramError, tryProgram } from "../../lib/host/programs/index.ts";
import { userNamespaceArguments } from "./remove-nodes.ts";

/** First in the archive: which snapshot it belongs to. */
const INDEX = "trimast-volumes.json";
/** Volumes may hold hundreds of gigabytes. */
const ARCHIVE_MS_MAX = 24 * 60 * 60_000;
const FILE_MODE = 0o600;
/** What users and programs set; the rest belongs to one machine. */
const ATTRIBUTES = ["--acls", "--xattrs", "--xattrs-include=user.*", "--numeric-owner"];
/** tar's exit code when files changed while it read them. */
const CHANGED = 1;

export class VolumesUnreadable extends Error {
  override readonly name = "VolumesUnreadable";
}

export interface ArchivedFolders {
  /** Volumes are below it. */
  readonly base: string;
  /** Relative to it. */
  readonly paths: readonly string[];
}
export interface VolumeIndex {
  readonly formatVersion: typeof INDEX_VERSION;
  /** Checksum of the snapshot that was saved with it. */
  readonly snapshot: string;
  readonly paths: readonly string[];
}
const INDEX_VERSION = 1;

/**
 * Writes a tar archive that only its owner can read, and that appears under its name when it is whole. Owners, modes, links and holes are kept. An
 * ordinary user's volumes belong to several of its ids, so tar runs where it is root over all of them.
 */
export async function archiveVolumes(
  file: string,
  { base, paths }: ArchivedFolders,
  snapshot: string,
): Promise<{ readonly bytes: number; readonly isChanged: boolean }> {
  const part = `${file}.part`;
  const work = await mkdtemp(join(tmpdir(), "trimast-volumes-"));
  try {
    const index: VolumeIndex = { formatVersion: INDEX_VERSION, snapshot, paths };
    await writeFile(join(work, INDEX), JSON.stringify(index));
    await rm(part, { force: true });
    // tar keeps the mode of a file that exists.
    const handle = await open(part, "wx", FILE_MODE);
    const folders = ["--directory", work, INDEX, "--directory", resolve(base), "--null", "--verbatim-files-from", "--files-from=-"];
    const args = ["--create", "--file", resolve(part), "--sparse", ...ATTRIBUTES, ...folders];
    try {
      const result = await tar(args, paths.map((path) => `${path}\0`).join(""));
      if (result.exitCode > CHANGED) throw new ProgramError(`tar: ${lastLine(result.stderr)}`, result);
      await handle.sync();
      const { size } = await handle.stat();
      await rename(part, file);
      return { bytes: size, isChanged: result.exitCode === CHANGED };
    } finally {
      await handle.close();
    }
  } finally {
    await rm(part, { force: true });
    await rm(work, { recursive: true, force: true });
  }
}

export async function readVolumeIndex(file: string): Promise<VolumeIndex> {
  const { stdout, exitCode } = await tar(["--extract", "--to-stdout", "--occurrence=1", "--file", resolve(file), INDEX]);
  const index = exitCode === 0 ? parse(stdout) : undefined;
  if (index === undefined) throw new VolumesUnreadable(`${file} is no archive of volumes, or is damaged`);
  if (index.formatVersion !== INDEX_VERSION)
    throw new VolumesUnreadable(`${file} has format ${index.formatVersion}; this version reads ${INDEX_VERSION}`);
  checkPaths(file, index.paths);
  return index;
}

/** Accepts only node/NODE/claims/pvc-NAME, which is a volume or the file beside it. */
function isVolumePath(path: unknown): boolean {
  if (typeof path !== "string" || /[\\\p{Cc}]/u.test(path)) return false;
  const [nodes, node = "", claims, volume = "", ...more] = path.split("/");
  return nodes === "node" && !["", ".", ".."].includes(node) && claims === "claims" && volume.startsWith("pvc-") && more.length === 0;
}
/** The archive may have been tampered with, and its paths are written to and, after a failure, deleted. */
function checkPaths(file: string, paths: readonly unknown[]): void {
  // Without names tar would unpack everything.
  if (paths.length === 0) throw new VolumesUnreadable(`${file} names no volumes`);
  const wrong = paths.findIndex((path) => !isVolumePath(path));
  if (wrong >= 0)
    throw new VolumesUnreadable(`${file} names ${JSON.stringify(paths[wrong])}, which is no volume (node/NODE/claims/pvc-NAME)`);
}
function parse(text: string): VolumeIndex | undefined {
  try {
    const index = JSON.parse(text) as Partial<VolumeIndex> | null;
    return Array.isArray(index?.paths) && typeof index.snapshot === "string" ? (index as VolumeIndex) : undefined;
  } catch {
    return undefined;
  }
}

/** Puts them below `base`, where none of them is yet. What was written is taken away again if it fails. */
export async function unpackVolumes(file: string, { base, paths }: ArchivedFolders): Promise<void> {
  checkPaths(file, paths);
  // Only what the index names: the archive may have been changed.
  const selected = ["--null", "--verbatim-files-from", "--files-from=-"];
  const args = [
    "--extract",
    "--file",
    resolve(file),
    "--directory",
    resolve(base),
    "--preserve-permissions",
    "--same-owner",
    ...ATTRIBUTES,
  ];
  const result = await tar([...args, ...selected], paths.map((path) => `${path}\0`).join(""));
  const fault = result.exitCode === 0 ? await linkFault({ base, paths }) : lastLine(result.stderr);
  if (fault === undefined) return;
  await runInUserNamespace("rm", ["-rf", "--", ...paths.map((path) => resolve(base, path))]);
  throw new VolumesUnreadable(`${file}: ${fault}`);
}

/** Rejects symbolic links, which would give a pod access to whatever they point to. */
async function linkFault({ base, paths }: ArchivedFolders): Promise<string | undefined> {
  for (const path of paths) if ((await lstat(resolve(base, path))).isSymbolicLink()) return `${path} is a symbolic link, not a volume`;
  return undefined;
}

const lastLine = (text: string): string => text.trim().split("\n").at(-1) ?? "";
const tar = (args: readonly string[], input = "") => runInUserNamespace("tar", args, input);
export async function runInUserNamespace(program: string, args: readonly string[], input = "") {
  const options = { input, timeoutMs: ARCHIVE_MS_MAX, env: { ...process.env, LC_ALL: "C" } };
  if (process.getuid?.() === 0) return tryProgram(program, args, options);
  return tryProgram("unshare", [...(await userNamespaceArguments()), program, ...args], options);
}
