import { constants, copyFileSync, existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { masterDirectory, moveDurably, syncFile } from "../../cluster/directory/index.ts";
import { DIRECTORY_MODE } from "../../cluster/limits/index.ts";
import { retryStoreRequest } from "../../cluster/membership/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";
import { Catalog } from "../../node/registry/catalog/index.ts";
import type { EtcdApi } from "../../store/etcd/api/index.ts";

interface Handover {
  readonly dataDir: string;
  readonly from: string;
  readonly to: string;
}

/**
 * Gives a leaving master's blobs of the built-in registry to one that stays. The registry keeps only two copies of a blob and replaces a
 * lost one minutes later, so removing two masters in a row would lose pushed images.
 */
export function handOverImages(etcd: EtcdApi, handover: Handover): Promise<void> {
  const { from, to } = handover;
  const catalog = new Catalog(etcd, createNodeClock());
  return retryStoreRequest(async () => {
    for await (const { digest, record } of catalog.blobs()) {
      if (!record.masters.includes(from)) continue;
      if (copyBlob(digest.replace("sha256:", ""), handover)) await catalog.recordBlob(digest, record.sizeBytes, [to]);
      await catalog.dropMaster(digest, from);
    }
    if ((await catalog.masters()).has(from)) await catalog.forget(from);
  });
}

/** Returns false if neither master has the file. */
function copyBlob(hex: string, { dataDir, from, to }: Handover): boolean {
  const folderOf = (name: string, ...path: readonly string[]): string => join(masterDirectory(dataDir, name), "images", ...path);
  const [source, target] = [folderOf(from, "blobs", "sha256", hex), folderOf(to, "blobs", "sha256", hex)];
  if (existsSync(target)) return true;
  if (!existsSync(source)) return false;
  for (const folder of [folderOf(to, "partial"), folderOf(to, "blobs", "sha256")])
    mkdirSync(folder, { recursive: true, mode: DIRECTORY_MODE });
  // The running master takes every file among its blobs for complete.
  const partial = folderOf(to, "partial", `add-${process.pid}`);
  copyFileSync(source, partial, constants.COPYFILE_FICLONE);
  syncFile(partial);
  moveDurably(partial, target);
  return true;
}
