import { constants } from "node:fs";
import { access, chmod, chown, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";

/** The disk cannot hold what containers need. */
export class UnfitDisk extends Error {
  override readonly name = "UnfitDisk";
  constructor(what: string) {
    super(`${what}: name a folder on another disk of this machine (--data-dir; for trimast node, --root-dir)`);
  }
}

const PROBE = "probe";
/** Any that is not the user of this process. */
const OTHER = 1;

/**
 * Throws UnfitDisk where files cannot belong to several users, as those of images do. The servers of network file systems refuse to give files to the ids
 * of an ordinary user's namespace, and often to those of root too; shared folders and FAT have no owners at all.
 */
export async function requireFileOwners(directory: string): Promise<void> {
  const file = join(directory, PROBE);
  await writeFile(file, "");
  const owner = await chown(file, OTHER, OTHER)
    .then(() => stat(file))
    .then(({ uid }) => uid)
    .catch(() => undefined);
  await rm(file, { force: true });
  if (owner !== OTHER)
    throw new UnfitDisk(`files cannot belong to several users in ${directory}, as on network file systems and shared folders`);
}

/** Throws UnfitDisk where programs cannot be run: homes are mounted so on some machines. */
export async function requireExecution(directory: string): Promise<void> {
  const file = join(directory, PROBE);
  await writeFile(file, "");
  await chmod(file, 0o700);
  const canRun = await access(file, constants.X_OK).then(
    () => true,
    () => false,
  );
  await rm(file, { force: true });
  if (!canRun) throw new UnfitDisk(`programs cannot run in ${directory}, whose file system is mounted with noexec`);
}
