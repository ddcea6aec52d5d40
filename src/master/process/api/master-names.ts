import { X509Certificate } from "node:crypto";
import { readClusterFile, readMachineFile } from "../../../cluster/directory/index.js";
import { apiNames } from "../../../cluster/pki/index.js";

/** Splitting at the separator is safe, because Node quotes any name that contains a comma. */
function hostsInCertificate(pem: string): readonly string[] {
  const names = (new X509Certificate(pem).subjectAltName ?? "").split(", ");
  return names.flatMap((name) => /^(?:DNS|IP Address):(.*)$/.exec(name)?.[1] ?? []);
}

/** Returns the names for which no node gets a certificate automatically. `hosts` are the other masters' hosts at the time of this master's start. */
export function masterNames(dataDir: string, serverCert: string, hosts: readonly string[]) {
  const spec = readClusterFile(dataDir)?.spec;
  const masters = spec?.masters ?? [];
  return {
    hosts: [...hostsInCertificate(serverCert), ...(spec ? apiNames(dataDir, spec) : []), ...hosts],
    // If the master was set up by hand, a node of the same name may join with a token.
    nodes: readMachineFile(dataDir) === undefined ? [] : masters.map(({ name }) => name),
  };
}
