import { rmSync } from "node:fs";
import { join } from "node:path";
import { findStoreFolder, hasTrimastWal, isRemovedMaster, masterDirectory, REMOVED_FILE } from "../../cluster/directory/index.ts";
import { type ClusterView, findRetiredTooEarly, pollUntil, START_TIMEOUT_MS } from "../../cluster/members/index.ts";
import { observeLocalCluster } from "../observe/index.ts";

/**
 * Lets one of these masters start once more if it has retired while the only other still needs its vote, and returns its name in a list.
 * It retires again as soon as the other confirms the removal. Only the other can tell, so call this after starting it.
 */
export async function recallRetiredMaster(dataDir: string, names: readonly string[]): Promise<readonly string[]> {
  if (!names.some((name) => isRemovedMaster(dataDir, name))) return [];
  const observeOnceStarted = async (): Promise<ClusterView | undefined> => {
    const view = await observeLocalCluster(dataDir);
    return view.members.some(({ isStarting }) => isStarting) ? undefined : view;
  };
  const view = await pollUntil(START_TIMEOUT_MS, observeOnceStarted);
  const name = view && findRetiredTooEarly(view)?.name;
  if (name === undefined || !names.includes(name) || !hasTrimastWal(masterDirectory(dataDir, name))) return [];
  rmSync(join(findStoreFolder(masterDirectory(dataDir, name)), REMOVED_FILE), { force: true });
  return [name];
}
