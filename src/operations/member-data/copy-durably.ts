import { constants } from "node:fs";
import { copyFile, mkdir, readdir } from "node:fs/promises";
import { join } from "node:path";
import { DIRECTORY_MODE } from "../../cluster/limits/index.ts";
import { createNodeDisk } from "../../lib/host/node/index.ts";

/** Copies the folder of a closed backend, and resolves when the copy would survive a power cut. */
export async function copyDurably(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true, mode: DIRECTORY_MODE });
  const disk = await createNodeDisk(to);
  for (const entry of await readdir(from, { withFileTypes: true })) {
    const [source, target] = [join(from, entry.name), join(to, entry.name)];
    if (entry.isDirectory()) await copyDurably(source, target);
    else {
      await copyFile(source, target, constants.COPYFILE_FICLONE);
      const file = await disk.open(entry.name, "write");
      await file.sync().finally(() => file.close());
    }
  }
  await disk.syncDirectory(".");
}
