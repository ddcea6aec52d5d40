import { mkdirSync, statSync } from "node:fs";
import { join } from "node:path";
import {
  etcdDatabasePath,
  findStoreFolder,
  listFlatData,
  nestedStoreFolder,
  readStartRecord,
  syncDirectory,
  writePlaceholder,
} from "../../cluster/directory/index.ts";
import { whileLocked } from "../../cluster/lock/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { linkWalDirectory, needsWalLink } from "./wal-directory.ts";

/** Creates the paths for which start scripts test, unless the directory already has the flat layout. */
export async function prepareLayout(dataDir: string, walDir: string | undefined, log: Log): Promise<void> {
  // The commands that restore and reset a cluster manage the directories of its masters, which etcd's scripts do not use.
  const isClusterMaster = readStartRecord(dataDir)?.clusterId !== undefined;
  const isFlat = isClusterMaster ? findStoreFolder(dataDir) === dataDir : listFlatData(dataDir).length > 0;
  const storeFolder = isFlat ? dataDir : nestedStoreFolder(dataDir);
  const lacksPlaceholder = (): boolean => !isFlat && !statSync(etcdDatabasePath(dataDir), { throwIfNoEntry: false })?.size;
  if ((walDir !== undefined && needsWalLink(storeFolder, walDir)) || lacksPlaceholder())
    await whileLocked(storeFolder, () => {
      // Another process may have done the same before this one got the lock.
      if (walDir !== undefined) linkWalDirectory(storeFolder, walDir);
      if (lacksPlaceholder()) createNestedLayout(dataDir);
    });
  if (isFlat && !isClusterMaster)
    log.warn("the data is not below member, so etcd and its start scripts take this directory for empty", {
      "data-dir": dataDir,
      fix: 'replace the members one at a time, or restore a snapshot: see "Directories of earlier releases" in docs/store/replacing-etcd.md',
    });
}

/** The folder `backend` comes first, because a placeholder alone is refused as a copy. */
function createNestedLayout(dataDir: string): void {
  const storeFolder = nestedStoreFolder(dataDir);
  mkdirSync(join(storeFolder, "backend"), { recursive: true, mode: 0o700 });
  syncDirectory(storeFolder);
  writePlaceholder(dataDir);
}
