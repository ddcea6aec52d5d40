import type { Dirent } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { maxOf } from "../../../lib/base/index.ts";
import type { LogFolders, PodNames } from "../log-folders/index.ts";
import { releaseLoops, removePodFolder, unmountParts } from "../volumes/index.ts";
import type { NodeContext } from "./context.ts";

const POD_FOLDERS = "pods";
const LOG_FOLDERS = "logs";
export const podFolder = (root: string, uid: string): string => join(root, POD_FOLDERS, uid);
/**
 * Returns the number of a container's next run if the runtime has forgotten the earlier ones, as after the loss of its state. As in a
 * kubelet, it is derived from their logs, or two runs would write into one file. Only the last log is kept.
 */
export async function nextAttempt(logs: string, container: string): Promise<number> {
  const folder = join(logs, container);
  const files = (await readdir(folder).catch(() => [])).filter((name) => /^\d+\.log/.test(name));
  const last = maxOf([-1, ...files.map((name) => Number.parseInt(name, 10))]);
  for (const name of files) if (Number.parseInt(name, 10) < last) await rm(join(folder, name), { force: true });
  return last + 1;
}
/** What a run writes as its termination message. */
export const messageFile = (root: string, uid: string, container: string, attempt: number): string =>
  join(podFolder(root, uid), "containers", container, String(attempt));
export const hostsPath = (root: string, uid: string): string => join(podFolder(root, uid), "etc-hosts");

type Folders = Pick<NodeContext, "root" | "drivers" | "claimDevices"> & { readonly logs: Pick<LogFolders, "remove"> };
/** When nothing of the pod runs any more. */
export async function removeFolders({ root, drivers, claimDevices, logs }: Folders, pod: PodNames): Promise<void> {
  await claimDevices.release(pod.uid);
  await unmountParts(podFolder(root, pod.uid));
  await drivers.release(podFolder(root, pod.uid));
  await releaseLoops(podFolder(root, pod.uid));
  await removePodFolder(podFolder(root, pod.uid));
  await logs.remove(pod);
}

/** What pods left whose kubelet ended between removing them and their folders: the runtime does not know them any more. */
export async function removeForgotten(context: Folders, isKnown: (uid: string) => boolean): Promise<void> {
  const namesIn = async (folder: string, isOurs: (path: string) => Promise<boolean>): Promise<readonly string[]> => {
    const paths = (await entriesOf(join(context.root, folder)))
      .filter((entry) => entry.isDirectory() || entry.isSymbolicLink())
      .map(({ name }) => name);
    const checked = await Promise.all(paths.map((name) => isOurs(join(context.root, folder, name))));
    return paths.filter((_, i) => checked[i]);
  };
  // Neither namespaces nor names have the sign between them.
  const logs = (await namesIn(LOG_FOLDERS, isLogFolder)).map((folder) => {
    const [namespace = "", name = "", uid = ""] = folder.split("_");
    return { namespace, name, uid };
  });
  const others = (await namesIn(POD_FOLDERS, isPodFolder))
    .filter((uid) => logs.every((pod) => pod.uid !== uid))
    .map((uid) => ({ name: "", uid }));
  for (const pod of [...logs, ...others]) if (UID.test(pod.uid) && !isKnown(pod.uid)) await removeFolders(context, pod);
}

/** People may have put files of their own beside: a folder is a pod's only if its name ends with a uid, and all in it is what a node writes. */
const UID = /^[0-9a-f-]+$/;
const POD_ENTRIES = /^(volumes|volume-subpaths|containers|etc-hosts|loops|user-range|devices\.json)(\.new)?$/;
const isPodFolder = async (path: string): Promise<boolean> => (await entriesOf(path)).every(({ name }) => POD_ENTRIES.test(name));
async function isLogFolder(path: string): Promise<boolean> {
  const containers = await entriesOf(path);
  if (!containers.every((entry) => entry.isDirectory())) return false;
  const logs = await Promise.all(containers.map(({ name }) => entriesOf(join(path, name))));
  return logs.flat().every(({ name }) => /^\d+\.log/.test(name));
}
const entriesOf = (folder: string): Promise<readonly Dirent[]> => readdir(folder, { withFileTypes: true }).catch(() => []);
