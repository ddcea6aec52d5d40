import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { FILE_MODE } from "../../cluster/limits/index.ts";
import { storeClient } from "../../cluster/pki/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";

/**
 * Issues a client certificate if the store uses the cluster's own CA, and returns the variables with the paths. They are not called
 * ETCDCTL_CACERT and so on, because etcdctl rejects a flag whose variable is also set.
 */
export function writeStoreCertificates(
  { masters }: ClusterSpec,
  { dataDir, tempDir }: Record<"dataDir" | "tempDir", string>,
): NodeJS.ProcessEnv {
  const client = masters.some(({ tls }) => tls?.client?.kind === "cluster") ? storeClient(dataDir) : undefined;
  if (client === undefined) return {};
  const write = (name: string, pem: string): string => {
    writeFileSync(join(tempDir, name), pem, { mode: FILE_MODE });
    return join(tempDir, name);
  };
  return {
    ETCD_CACERT: write("etcd-ca.crt", client.caPem),
    ETCD_CERT: write("etcd-client.crt", client.certPem),
    ETCD_KEY: write("etcd-client.key", client.keyPem),
  };
}
