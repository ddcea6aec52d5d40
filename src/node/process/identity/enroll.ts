import { resolve } from "node:path";
import type { HttpsOptions } from "../../../kube/client/index.ts";
import { claimNodeDirectory } from "../node-folder.ts";
import { loadNodeCredentials } from "./credentials.ts";

/**
 * Exchanges a bootstrap token for a node's client certificate during `trimast join`, and saves it in the node's
 * directory under `root`. This is not left to the node's first startup, because the token may have expired by then.
 */
export function enrollNode({ kubeconfig, root, name }: Readonly<Record<"kubeconfig" | "root" | "name", string>>): Promise<HttpsOptions> {
  const directory = resolve(root, name);
  // Create the directory, or verify that an existing one may be used for a node.
  claimNodeDirectory(directory);
  return loadNodeCredentials({ kubeconfig, name, directory, isJoining: true });
}
