import { constants } from "node:fs";
import { access, chmod, lstat, mkdir, open, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { refreshLoopDeviceSizes } from "../volumes/block.ts";
import { formatVolumeMetadata, volumeMetadataPath } from "./folder/index.ts";

/** Holds either the new volume's path, or a message that says why it is impossible for this node to provide the volume. */
export type CreateVolumeResult = { readonly path: string } | { readonly impossible: string };
/**
 * The folder in which a node stores its local PersistentVolumes. Every method is idempotent. `name` is the name of the volume, and
 * `claim` identifies its PVC in the form NAMESPACE/NAME.
 */
export interface VolumeFolder {
  /** Creates the volume: a raw block device if `isBlockDevice` is true (for a PVC with `volumeMode: Block`), and otherwise a directory. */
  create(
    name: string,
    request: { readonly claim: string; readonly bytes: bigint; readonly isBlockDevice: boolean },
  ): Promise<CreateVolumeResult>;
  /** Grows a block volume to at least `bytes`. It does not apply to directories, which have no size of their own. */
  grow(name: string, bytes: bigint): Promise<void>;
  /** Adds the metadata file that links a volume to its PVC. Volumes that older Trimast versions created have none. */
  recordClaim(name: string, claim: string): Promise<void>;
  remove(name: string): Promise<void>;
}

/**
 * Stores the volumes in `root`, an absolute path. Each is a directory, or a sparse file that backs a loop device. A
 * small metadata file next to each volume records its PVC.
 */
export const volumeFolder = (root: string): VolumeFolder => ({
  create: async (name, { claim, bytes, isBlockDevice }) => {
    const path = join(root, name);
    if (isBlockDevice && !(await hasLoopDevices())) return { impossible: NO_LOOP_DEVICES };
    await mkdir(root, { recursive: true });
    await writeFile(volumeMetadataPath(path), formatVolumeMetadata(claim), { mode: 0o600 });
    if (isBlockDevice) await createSparseFile(path, bytes);
    else {
      await mkdir(path, { recursive: true });
      // The pod may run as any user. This is safe because other local users cannot enter the parent directory.
      await chmod(path, 0o777);
    }
    return { path };
  },
  grow: (name, bytes) => growSparseFile(join(root, name), bytes),
  recordClaim: async (name, claim) => {
    const path = join(root, name);
    if ((await exists(path)) && !(await exists(volumeMetadataPath(path))))
      await writeFile(volumeMetadataPath(path), formatVolumeMetadata(claim), { mode: 0o600 });
  },
  remove: async (name) => {
    const path = join(root, name);
    await rm(path, { recursive: true, force: true });
    await rm(volumeMetadataPath(path), { force: true });
  },
});
const exists = (path: string): Promise<boolean> =>
  lstat(path).then(
    () => true,
    () => false,
  );

const NO_LOOP_DEVICES = "block devices need a node that runs as root, and loop devices (modprobe loop)";
const hasLoopDevices = (): Promise<boolean> =>
  access("/dev/loop-control", constants.R_OK | constants.W_OK).then(
    () => true,
    () => false,
  );
/** Creates the sparse file that backs a block volume. */
async function createSparseFile(path: string, bytes: bigint): Promise<void> {
  const file = await open(path, "a", 0o600);
  await file.truncate(Number(bytes)).finally(() => file.close());
}
/** Grows the file to `bytes`. It never shrinks, because an earlier call may have made it larger, and a pod may already use that space. */
async function growSparseFile(path: string, bytes: bigint): Promise<void> {
  if (bytes > Number.MAX_SAFE_INTEGER) throw new Error("a file cannot be that large; request less");
  const file = await open(path, "r+");
  try {
    if ((await file.stat()).size < bytes) await file.truncate(Number(bytes));
    await file.sync();
  } finally {
    await file.close();
  }
  await refreshLoopDeviceSizes(path);
}
