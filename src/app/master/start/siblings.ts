import { hexId } from "../../../lib/base/index.js";
import { createNodeDisk } from "../../../lib/host/node/index.js";
import { readMemberIdentity } from "../../../store/etcd/member/index.js";
import { holdsOurLog, masterDirectory, readStartRecord, StartRefused } from "../../cluster/index.js";
import { WAL_DIRECTORY } from "./identity-file.js";
import { configuredPeers, enclosingCluster, rejoinFix, type StartContext } from "./start-context.js";

export interface SiblingLog {
  readonly directory: string;
  readonly clusterId: bigint;
}

/** The other masters that have their logs in the same cluster directory. */
export async function siblingLogs(start: StartContext): Promise<readonly SiblingLog[]> {
  const clusterDir = enclosingCluster(start);
  if (clusterDir === undefined) return [];
  const logs = await Promise.all(configuredPeers(start).map(({ name }) => readSibling(masterDirectory(clusterDir, name))));
  return logs.filter((log) => log !== undefined);
}

async function readSibling(directory: string): Promise<SiblingLog | undefined> {
  try {
    const identity = holdsOurLog(directory) ? await readMemberIdentity(await createNodeDisk(directory), WAL_DIRECTORY) : undefined;
    return identity && { directory, clusterId: identity.clusterId };
  } catch {
    // A log that cannot be read is no evidence, and its own master reports it.
    return undefined;
  }
}

/** One master's directory from before a restore was put back beside restored ones. Putting all of them back is allowed. */
export async function refuseOlderDirectory(start: StartContext): Promise<void> {
  const own = hexId(start.identity.clusterId);
  const recorded = readStartRecord(start.dataDir)?.clusterId;
  if (recorded === undefined || recorded === own) return;
  // With a wrong configuration the log is not of `own`, and the member reports that.
  if ((await readMemberIdentity(start.disk, WAL_DIRECTORY))?.clusterId !== start.identity.clusterId) return;
  const sibling = (await siblingLogs(start)).find(({ clusterId }) => hexId(clusterId) === recorded);
  if (sibling === undefined) return;
  const what = `${start.dataDir} holds data of cluster ${own}, from before a restore or from elsewhere; ${sibling.directory} belongs to cluster ${recorded}`;
  throw new StartRefused({ reason: "otherCluster", what, fix: rejoinFix(start) });
}
