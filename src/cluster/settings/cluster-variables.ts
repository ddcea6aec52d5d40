/** This is set for the commands of a temporary cluster. Scripts set ETCD_ENDPOINTS for other purposes too, so that alone proves nothing. */
export const TEMPORARY_CLUSTER_VARIABLE = "TRIMAST_TEMPORARY_CLUSTER";

/** Lists every variable with which a client chooses its cluster, or which is valid only for one cluster. */
const CLUSTER_VARIABLES = {
  // Source: client-go's tools/clientcmd and rest/config.go.
  kubectl: ["KUBECONFIG", "KUBERNETES_MASTER", "KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT"],
  // Source: `helm --help`. The driver `sql` keeps releases in a database that belongs to another cluster.
  helm: [
    ...["HELM_KUBEAPISERVER", "HELM_KUBECONTEXT", "HELM_KUBETOKEN", "HELM_KUBECAFILE", "HELM_KUBETLS_SERVER_NAME"],
    ...["HELM_KUBEINSECURE_SKIP_TLS_VERIFY", "HELM_DRIVER=sql", "HELM_DRIVER_SQL_CONNECTION_STRING"],
  ],
  // Source: etcdctl's global flags, each of which has a variable.
  etcdctl: ["ETCDCTL_ENDPOINTS", "ETCDCTL_DISCOVERY_SRV", "ETCDCTL_DISCOVERY_SRV_NAME"],
  trimast: ["ETCD_ENDPOINTS", "ETCD_CACERT", "ETCD_CERT", "ETCD_KEY", "TRIMAST_ENDPOINTS", "TRIMAST_DATA_DIR", "TRIMAST_NAME"],
} as const;
const ENTRIES: ReadonlySet<string> = new Set(Object.values(CLUSTER_VARIABLES).flat());

/** Returns true if the commands of a temporary cluster must not inherit this variable. Windows ignores the case of names. */
export function choosesCluster(name: string, value = "", platform: string = process.platform): boolean {
  const key = platform === "win32" ? name.toUpperCase() : name;
  return ENTRIES.has(key) || ENTRIES.has(`${key}=${value}`);
}
