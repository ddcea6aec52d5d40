import { resolve } from "node:path";
import type { HttpsOptions } from "../../../kube/client/index.js";
import { takeNodeFolder } from "../node-folder.js";
import { nodeCredentials } from "./credentials.js";

/** Obtains a node's certificate before its first start, which may come after the token has expired. */
export function enrollNode({ kubeconfig, root, name }: Readonly<Record<"kubeconfig" | "root" | "name", string>>): Promise<HttpsOptions> {
  const directory = resolve(root, name);
  takeNodeFolder(directory);
  return nodeCredentials({ kubeconfig, name, directory, isJoining: true });
}
