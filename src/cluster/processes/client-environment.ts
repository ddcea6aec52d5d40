import { join } from "node:path";
import { buildNoProxyVariables } from "../../lib/host/proxy/index.js";

// `trimast run` starts a temporary cluster and runs the user's command against it. This module builds that command's
// environment.

/** A temporary cluster listens on loopback. */
const LOOPBACK_NAMES = ["127.0.0.1", "localhost"];

export interface ClientEnvironmentOptions {
  /** The path is set even if the file does not exist, so that kubectl does not fall back to the user's own cluster. */
  readonly kubeconfig: string;
  readonly endpoints: readonly string[];
  /** A directory that is deleted with the cluster. */
  readonly tempDir: string;
}

/** Returns the environment for a client of a temporary cluster. Inherited variables that point to another cluster are removed. */
export function clientEnvironment({ kubeconfig, endpoints, tempDir }: ClientEnvironmentOptions): NodeJS.ProcessEnv {
  // ETCDCTL_ENDPOINTS is removed and not replaced, because etcdctl rejects --endpoints if the variable is also set.
  const { ETCDCTL_ENDPOINTS, KUBERNETES_SERVICE_HOST, KUBERNETES_SERVICE_PORT, TRIMAST_NAME, ...inherited } = process.env;
  const noProxyVariables = buildNoProxyVariables(LOOPBACK_NAMES, inherited);
  return {
    ...inherited,
    ...noProxyVariables,
    KUBECONFIG: kubeconfig,
    KUBECACHEDIR: join(tempDir, "kubectl-cache"),
    ETCD_ENDPOINTS: endpoints.join(","),
  };
}
