import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { clusterFilePath, readClusterFile } from "../../cluster/directory/index.ts";
import { portsOfCluster } from "../../cluster/processes/index.ts";
import type { ReservedPorts } from "../../networking/network/index.ts";

/**
 * Returns a function that lists the ports of the masters (control-plane processes) on this node's machine, which the
 * node must not give to pods or Services. Otherwise they could take the ports of a master that is down, and keep it
 * from restarting. The masters are found through cluster.json next to the node's root directory or kubeconfig, which is
 * read on each call because masters are added and removed.
 */
export function reservedMasterPorts({ root, kubeconfig }: { readonly root: string; readonly kubeconfig: string }): ReservedPorts {
  const directories = [...new Set([root, kubeconfig].map((path) => dirname(resolve(path))))];
  let lastPorts: readonly number[] = [];
  return () => {
    try {
      const files = directories
        .filter((directory) => existsSync(clusterFilePath(directory)))
        .flatMap((directory) => readClusterFile(directory) ?? []);
      lastPorts = files.flatMap(({ spec }) => portsOfCluster(spec));
    } catch {
      // Keep the last known ports if the file is corrupt. The master reports that error.
    }
    return lastPorts;
  };
}
