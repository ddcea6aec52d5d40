import { mkdir, open } from "node:fs/promises";
import { findProgram, runProgram, tryProgram } from "../../../lib/host/programs/index.ts";
import { ConfigError } from "../config/index.ts";
import { withDeviceLock } from "./block.ts";
import { FILE_SYSTEM_TIMEOUT_MS } from "./limits.ts";
import { isMounted } from "./mounts.ts";
import { findBackupSuperblock } from "./superblocks.ts";

// This module formats, checks, mounts and resizes the file system on a block device that a pod uses as a volume, like
// SafeFormatAndMount in k8s.io/mount-utils.

export interface Disk {
  readonly device: string;
  /** The mount point, which is in the pod's volume directory. */
  readonly folder: string;
}
export interface DiskOptions {
  readonly fsType: string | undefined;
  readonly isReadOnly: boolean;
  /** The mount options, as for `mount -o`. */
  readonly flags: readonly string[];
}
interface FileSystem {
  /** The options for this file system's `mkfs`. */
  readonly mkfsOptions: readonly string[];
  /** Returns the command that grows the mounted file system to fill its device. */
  resizeCommand(disk: Disk): readonly [string, ...string[]];
}
const EXT: FileSystem = { mkfsOptions: ["-F", "-m0"], resizeCommand: ({ device }) => ["resize2fs", device] };
/** Other file systems are created without options and cannot grow, as in k8s.io/mount-utils. */
const FILE_SYSTEMS: ReadonlyMap<string, FileSystem> = new Map([
  ["ext3", EXT],
  ["ext4", EXT],
  ["xfs", { mkfsOptions: ["-f"], resizeCommand: ({ folder }) => ["xfs_growfs", "-d", folder] }],
  ["btrfs", { mkfsOptions: [], resizeCommand: ({ folder }) => ["btrfs", "filesystem", "resize", "max", folder] }],
]);
const DEFAULT_TYPE = "ext4";
/** The type is validated because it becomes part of a program's name. */
const TYPE_NAME = /^[a-z0-9]+$/;
const BLKID_FOUND_NOTHING = 2;
const FSCK_ERRORS_UNCORRECTED = 4;
const PROBED_BYTES = 64 * 1024;
const LONG_TIMEOUT = { timeoutMs: FILE_SYSTEM_TIMEOUT_MS };

/** Mounts a device's file system, and formats the device first if it is empty. Pod cleanup unmounts it. */
export const mountDisk = (disk: Disk, options: DiskOptions): Promise<void> => withDeviceLock(() => mount(disk, options));
async function mount({ device, folder }: Disk, { fsType, isReadOnly, flags }: DiskOptions): Promise<void> {
  if (await isMounted(folder)) return;
  const type = fsType || DEFAULT_TYPE;
  if (!TYPE_NAME.test(type)) throw new ConfigError(`fsType "${type}" is not the name of a file system`);
  const contentType = await detectContentType(device);
  if (contentType === undefined && isReadOnly)
    throw new ConfigError(`${device} has no file system, and a read-only volume is not formatted`);

  const mode = isReadOnly || flags.includes("ro") ? "ro" : "rw";
  const existingMode = await readSuperblockMode(device);
  const isMountedElsewhere = existingMode !== undefined;
  if (contentType === undefined) await format(device, type);
  else if (mode === "rw" && !isMountedElsewhere) await repair(device);

  await mkdir(folder, { recursive: true, mode: 0o750 });
  // All mounts of a device share one superblock, so an additional mount must first use the existing mode, and is
  // remounted below if needed.
  const initialMode = existingMode ?? mode;
  const options = [...(flags.length === 0 ? [] : ["-o", flags.join()]), initialMode === "ro" ? "-r" : "-w"];
  await runProgram("mount", ["-t", type, ...options, "--", device, folder], LONG_TIMEOUT).catch((error: Error) => {
    const why =
      contentType === undefined || contentType === type ? error.message : `it holds ${contentType}, and the volume's fsType is ${type}`;
    throw new ConfigError(`cannot mount ${device}: ${why}`, { cause: error });
  });
  if (initialMode !== mode) await remount({ device, folder }, mode);
}

/** Changes the mode of a mount. If that fails, it unmounts the folder, so that no pod gets the volume in the wrong mode. */
async function remount({ device, folder }: Disk, mode: "ro" | "rw"): Promise<void> {
  try {
    await runProgram("mount", ["-o", mode === "ro" ? "remount,bind,ro" : "remount,rw", "--", folder], LONG_TIMEOUT);
  } catch (error) {
    await runProgram("umount", [folder], LONG_TIMEOUT);
    throw new ConfigError(`cannot mount ${device}: ${(error as Error).message}`, { cause: error });
  }
}

/** Returns the mode of the device's superblock, or undefined if it is not mounted. */
async function readSuperblockMode(device: string): Promise<"ro" | "rw" | undefined> {
  const { stdout } = await tryProgram("findmnt", ["--noheadings", "--first-only", "--output", "FS-OPTIONS", "--source", device]);
  return (["ro", "rw"] as const).find((mode) => stdout.startsWith(mode));
}

async function format(device: string, type: string): Promise<void> {
  // A backup superblock shows that the device is not empty, but holds a file system whose primary superblock is damaged.
  const backupSuperblock = await findBackupSuperblock(device);
  if (backupSuperblock !== undefined)
    throw new ConfigError(
      `${device} has a backup superblock of ${backupSuperblock.type}, so it will not be formatted: repair it with ${backupSuperblock.repairCommand}, or run mkfs.${type} on it if its data may be erased`,
    );
  await runProgram(`mkfs.${type}`, [...(FILE_SYSTEMS.get(type)?.mkfsOptions ?? []), device], LONG_TIMEOUT);
}

/** Returns the kind of data on a device, or undefined if none is recognized. Rejects if that cannot be determined. */
async function detectContentType(device: string): Promise<string | undefined> {
  // Test a read first, because blkid also finds nothing on an unreadable device.
  const file = await open(device);
  await file.read(Buffer.alloc(PROBED_BYTES)).finally(() => file.close());
  const { exitCode, stdout, stderr } = await tryProgram("blkid", ["-p", "-s", "TYPE", "-s", "PTTYPE", "-o", "export", device]);
  if (exitCode === BLKID_FOUND_NOTHING && stderr === "") return undefined;
  if (exitCode !== 0) throw new ConfigError(`cannot determine the contents of ${device}: ${stderr.trim()}`);
  const tags = new Map(stdout.split("\n").map((line) => [line.split("=")[0], line.split("=")[1]]));
  // Look only at PTTYPE and TYPE, because blkid also reports PART_* tags for a partition that is empty.
  return tags.has("PTTYPE") ? "partitions" : tags.get("TYPE");
}

/** Runs fsck, and throws only for uncorrected errors, because fsck also fails for a device that is in use elsewhere. */
async function repair(device: string): Promise<void> {
  if (findProgram("fsck") === undefined) return;
  const { exitCode, stdout } = await tryProgram("fsck", ["-a", device], LONG_TIMEOUT);
  if (exitCode === FSCK_ERRORS_UNCORRECTED) throw new ConfigError(`${device} has errors that require a manual fsck: ${stdout.trim()}`);
}

/** Grows the file system after its device has been enlarged. */
export const growFileSystem = (disk: Disk): Promise<void> => withDeviceLock(() => grow(disk));
async function grow(disk: Disk): Promise<void> {
  const type = (await detectContentType(disk.device)) ?? "nothing";
  const command = FILE_SYSTEMS.get(type)?.resizeCommand(disk);
  if (command === undefined) throw new ConfigError(`${disk.device} holds ${type}, which cannot grow`);
  await runProgram(command[0], command.slice(1), LONG_TIMEOUT);
}
