import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { imageSocket, openStoppedImages, runtimeDirectory } from "../../node/containers/index.js";
import { isServed, type NodeImages, remoteImages } from "../../node/images/service/index.js";
import { OperationError } from "../base/index.js";

// The `trimast image` commands work on the image stores of the nodes on this machine. This module finds those nodes,
// and opens their stores whether or not they are running.

/** This is the default folder of `trimast node`, and the data directory of a machine's service. */
const ROOT_DIR = "/var/lib/trimast";

/** Nodes are found by their cluster's data directory, or by the folder that they were started with. */
export type NodeLocation = { readonly dataDir: string } | { readonly rootDir: string };

export interface LocalNode {
  readonly directory: string;
  readonly isRunning: boolean;
}

/** Returns the nodes on this machine, beginning with one that runs. A changed host name is tolerated. */
export async function findNodes(location: NodeLocation): Promise<readonly LocalNode[]> {
  const roots =
    "rootDir" in location ? [location.rootDir] : [...new Set([join(location.dataDir, "node"), join(ROOT_DIR, "node"), ROOT_DIR])];
  let stopped: readonly LocalNode[] | undefined;
  for (const directories of roots.map(listRuntimeDirectories).filter((group) => group.length > 0)) {
    const nodes = await Promise.all(
      directories.map(async (directory) => ({ directory, isRunning: await isServed(imageSocket(directory)) })),
    );
    const running = nodes.find(({ isRunning }) => isRunning);
    if (running !== undefined) return [running, ...nodes.filter((node) => node !== running)];
    stopped ??= nodes;
  }
  if (stopped === undefined) throw new OperationError("noNode", `no node keeps images in ${roots.join(" or ")}`);
  return stopped;
}
function listRuntimeDirectories(root: string): readonly string[] {
  const names = existsSync(root) ? readdirSync(root) : [];
  return names.flatMap((name) => runtimeDirectory(join(root, name)) ?? []);
}

/**
 * Returns whether the command must run in a user namespace. A rootless node's image files have owners that exist only
 * there. A running node needs none, because it changes the files itself.
 */
export const needsUserNamespace = (nodes: readonly LocalNode[]): boolean =>
  nodes.some(({ isRunning }) => !isRunning) && process.getuid?.() !== 0;

/** Opens each node's images for `work`: through the node if it runs, or else in its directory. */
export async function withImages<T>(nodes: readonly LocalNode[], work: (images: readonly NodeImages[]) => Promise<T>): Promise<T> {
  const images: NodeImages[] = [];
  const closers: (() => void)[] = [];
  try {
    for (const { directory, isRunning } of nodes) {
      if (isRunning) images.push(remoteImages(imageSocket(directory)));
      else {
        const stopped = await openStoppedImages(directory);
        closers.push(stopped.close);
        images.push(stopped.images);
      }
    }
    return await work(images);
  } finally {
    for (const close of closers) close();
  }
}
