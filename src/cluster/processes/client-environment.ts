import { join } from "node:path";
import { buildNoProxyVariables } from "../../lib/host/proxy/index.ts";
import { choosesCluster, TEMPORARY_CLUSTER_VARIABLE } from "../settings/index.ts";

// `trimast run`, `trimast try` and `trimast/testing` run the user's commands against a temporary cluster. This module builds the
// environment of those commands.

/** A temporary cluster listens on loopback. */
const LOOPBACK_NAMES = ["127.0.0.1", "localhost"];

export interface ClientEnvironmentOptions {
  /** The path is set even if the file does not exist, so that kubectl does not fall back to the user's own cluster. */
  readonly kubeconfig: string;
  readonly endpoints: readonly string[];
  /** A directory that is deleted with the cluster. */
  readonly tempDir: string;
  /** A cluster in memory has no data directory. */
  readonly dataDir?: string;
}

/** Returns the environment for a client of a temporary cluster. Inherited variables that point to another cluster are removed. */
export function clientEnvironment({ kubeconfig, endpoints, tempDir, dataDir }: ClientEnvironmentOptions): NodeJS.ProcessEnv {
  const inherited = Object.fromEntries(Object.entries(process.env).filter(([name, value]) => !choosesCluster(name, value)));
  return {
    ...inherited,
    ...buildNoProxyVariables(LOOPBACK_NAMES, inherited),
    KUBECONFIG: kubeconfig,
    KUBECACHEDIR: join(tempDir, "kubectl-cache"),
    // ETCDCTL_ENDPOINTS stays unset, because etcdctl rejects --endpoints if the variable is also set.
    ETCD_ENDPOINTS: endpoints.join(","),
    [TEMPORARY_CLUSTER_VARIABLE]: "1",
    // Without this variable, Trimast's commands would fall back to ./.trimast, which is the user's own cluster.
    TRIMAST_DATA_DIR: dataDir ?? join(tempDir, "cluster-in-memory"),
    ...(dataDir === undefined && { TRIMAST_ENDPOINTS: endpoints.join(",") }),
  };
}
