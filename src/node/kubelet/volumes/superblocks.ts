import { type FileHandle, open } from "node:fs/promises";
import { runProgram } from "../../../lib/host/programs/index.ts";

// The kubelet formats a volume's device if blkid finds no file system on it. A damaged primary superblock looks the
// same, so before formatting, this module searches for backup superblocks to avoid destroying data.

const [KIB, MIB, GIB] = [2 ** 10, 2 ** 20, 2 ** 30];
/** This many bytes are read at each offset, which covers all the fields that are checked. */
const READ_BYTES = 128;
const XFS_BLOCK_BYTES = 4 * KIB;
/** XFS has 4 allocation groups, or more with stripes or many CPUs. The number is unknown, so every count from 2 up to this is tried. */
const XFS_GROUPS_MAX = 64;
const XFS_GROUP_BLOCKS_MAX = 2 ** 28 - 1;

/** Describes where a file system with default options keeps copies of its superblock. */
interface SuperblockLayout {
  readonly type: string;
  offsets(deviceBytes: number): readonly number[];
  isSuperblock(bytes: Buffer): boolean;
  /** The command that repairs this file system. */
  readonly repairCommand: string;
}
const LAYOUTS: readonly SuperblockLayout[] = [
  {
    type: "ext2, ext3 or ext4",
    // Backups are at the start of block groups 1, 3, 5, 7 and 9. A group has 8 * blockSize blocks. With 1 KiB blocks,
    // groups begin one block later.
    offsets: () =>
      [KIB, 2 * KIB, 4 * KIB].flatMap((blockSize) =>
        [1, 3, 5, 7, 9].map((group) => group * 8 * blockSize * blockSize + (blockSize === KIB ? KIB : 0)),
      ),
    // The magic (s_magic, 0x38) has only two bytes, so s_log_block_size (0x18) and s_rev_level (0x4c) must be plausible
    // too.
    isSuperblock: (bytes) => bytes.readUInt16LE(0x38) === 0xef53 && bytes.readUInt32LE(0x18) <= 2 && bytes.readUInt32LE(0x4c) <= 1,
    repairCommand: "e2fsck",
  },
  {
    type: "XFS",
    // The second allocation group begins with a backup, so the backup's offset equals the size of one group. That size is either the
    // device's size divided by the number of groups, or the maximum of just under 1 TiB.
    offsets: (deviceBytes) => {
      const deviceBlocks = Math.floor(deviceBytes / XFS_BLOCK_BYTES);
      const groupCounts = Array.from({ length: XFS_GROUPS_MAX - 1 }, (_, i) => i + 2);
      const blocksPerGroup = groupCounts.flatMap((count) => [Math.floor(deviceBlocks / count), Math.ceil(deviceBlocks / count)]);
      return [...blocksPerGroup, XFS_GROUP_BLOCKS_MAX].map((blocks) => blocks * XFS_BLOCK_BYTES);
    },
    isSuperblock: (bytes) => bytes.toString("latin1", 0, 4) === "XFSB",
    repairCommand: "xfs_repair",
  },
  {
    type: "btrfs",
    offsets: () => [64 * MIB, 256 * GIB],
    isSuperblock: (bytes) => bytes.toString("latin1", 0x40, 0x48) === "_BHRfS_M",
    repairCommand: "btrfs rescue super-recover",
  },
];

/** Finds a file system that blkid misses because its beginning is damaged. Rejects if the device cannot be read. */
export async function findBackupSuperblock(device: string): Promise<Pick<SuperblockLayout, "type" | "repairCommand"> | undefined> {
  const deviceBytes = Number((await runProgram("blockdev", ["--getsize64", device])).stdout);
  const file = await open(device);
  try {
    for (const layout of LAYOUTS)
      for (const offset of layout.offsets(deviceBytes)) if (layout.isSuperblock(await readAt(file, offset))) return layout;
    return undefined;
  } finally {
    await file.close();
  }
}
/** Bytes beyond the end of the device are read as zeros. */
const readAt = async (file: FileHandle, offset: number): Promise<Buffer> =>
  (await file.read(Buffer.alloc(READ_BYTES), 0, READ_BYTES, offset)).buffer;
