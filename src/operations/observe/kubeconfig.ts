import { existsSync } from "node:fs";
import { kubeconfigPath } from "../../cluster/pki/index.ts";
import { fixFor } from "../../cluster/settings/index.ts";
import { OperationError } from "../base/index.ts";

/** Returns the path of the cluster's kubeconfig, whether or not the cluster runs. */
export function existingKubeconfig(dataDir: string): string {
  const kubeconfig = kubeconfigPath(dataDir);
  if (existsSync(kubeconfig)) return kubeconfig;
  throw new OperationError("notRunning", `${dataDir} has no kubeconfig: no cluster with an API was started there`, {
    fix: fixFor("noApi"),
  });
}
