import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { imageSocket, openStoppedImages, runtimeDirectory } from "../../node/containers/index.ts";
import { isSocketListening, type NodeImages, remoteImages } from "../../node/images/service/index.ts";
import { OperationError } from "../base/index.ts";

// The `trimast image` commands work on the image stores of the nodes on this machine. This module finds those nodes,
// and opens their stores whether or not they are running.

/** The default root directory of `trimast node`, and the data directory of `trimast init` and `join`. */
const ROOT_DIR = "/var/lib/trimast";

/** Where to look for nodes: in a cluster's data directory, or in a node's --root-dir. */
export type NodeLocation = { readonly dataDir: string } | { readonly rootDir: string };

export interface LocalNode {
  readonly directory: string;
  readonly isRunning: boolean;
}

/**
 * Returns the nodes of a single root directory, with a running node first. If several roots are possible, it chooses the first one that
 * has a running node, or else the first one that has any node.
 */
export async function findNodes(location: NodeLocation): Promise<readonly LocalNode[]> {
  const roots =
    "rootDir" in location ? [location.rootDir] : [...new Set([join(location.dataDir, "node"), join(ROOT_DIR, "node"), ROOT_DIR])];
  let stopped: readonly LocalNode[] | undefined;
  for (const directories of roots.map(listRuntimeDirectories).filter((group) => group.length > 0)) {
    const nodes = await Promise.all(
      directories.map(async (directory) => ({ directory, isRunning: await isSocketListening(imageSocket(directory)) })),
    );
    const running = nodes.find(({ isRunning }) => isRunning);
    if (running !== undefined) return [running, ...nodes.filter((node) => node !== running)];
    stopped ??= nodes;
  }
  if (stopped === undefined) throw new OperationError("noNode", `no node keeps images in ${roots.join(" or ")}`);
  return stopped;
}

/** A root has a subdirectory for each node, named after the host. All are listed, because the host name may have changed. */
function listRuntimeDirectories(root: string): readonly string[] {
  const names = existsSync(root) ? readdirSync(root) : [];
  return names.flatMap((name) => runtimeDirectory(join(root, name)) ?? []);
}

/**
 * Returns whether the command must run in a user namespace. A rootless node's image files are owned by subordinate
 * UIDs, which are accessible only there. This is unnecessary for a running node, which modifies the files itself.
 */
export const needsUserNamespace = (nodes: readonly LocalNode[]): boolean =>
  nodes.some(({ isRunning }) => !isRunning) && process.getuid?.() !== 0;

/** Opens each node's image store for `work`: through the node's socket if it is running, and otherwise directly on disk. */
export async function withImages<T>(nodes: readonly LocalNode[], work: (images: readonly NodeImages[]) => Promise<T>): Promise<T> {
  const images: NodeImages[] = [];
  const closers: (() => void)[] = [];
  try {
    for (const { directory, isRunning } of nodes) {
      if (isRunning) images.push(remoteImages(imageSocket(directory)));
      else {
        const onDiskStore = await openStoppedImages(directory);
        closers.push(onDiskStore.close);
        images.push(onDiskStore.images);
      }
    }
    return await work(images);
  } finally {
    for (const close of closers) close();
  }
}
