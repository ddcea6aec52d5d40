import { X509Certificate } from "node:crypto";
import { readClusterFile, readMachineFile } from "../../../cluster/directory/index.ts";
import { apiNames } from "../../../cluster/pki/index.ts";

/**
 * Returns a certificate's DNS and IP SANs. Splitting at the separator is safe, because Node.js quotes any name that
 * contains a comma.
 */
function hostsInCertificate(pem: string): readonly string[] {
  const names = (new X509Certificate(pem).subjectAltName ?? "").split(", ");
  return names.flatMap((name) => /^(?:DNS|IP Address):(.*)$/.exec(name)?.[1] ?? []);
}

/**
 * Returns the host names and node names that belong to masters (control-plane machines). The CSR approver does not auto-approve
 * node certificates for them, because the node could then impersonate a master. `otherMasterHosts` is the list that was known at
 * startup.
 */
export function listReservedMasterNames(dataDir: string, serverCert: string, otherMasterHosts: readonly string[]) {
  const spec = readClusterFile(dataDir)?.spec;
  const masters = spec?.masters ?? [];
  return {
    // `apiNames` returns the SANs that the cluster's current settings require in the API server's certificate.
    hosts: [...hostsInCertificate(serverCert), ...(spec ? apiNames(dataDir, spec) : []), ...otherMasterHosts],
    // Node names are reserved only for masters set up by `trimast init` or `join`. On a manually configured master, the
    // node joins with a token like any other, so its certificate must be approved.
    nodes: readMachineFile(dataDir) === undefined ? [] : masters.map(({ name }) => name),
  };
}
