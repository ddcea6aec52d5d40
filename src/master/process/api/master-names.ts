import { X509Certificate } from "node:crypto";
import { readClusterFile, readMachineFile } from "../../../cluster/directory/index.js";
import { apiNames } from "../../../cluster/pki/index.js";

/** Node quotes a name that has a comma, so the separator occurs in none. */
function hostsInCertificate(pem: string): readonly string[] {
  const names = (new X509Certificate(pem).subjectAltName ?? "").split(", ");
  return names.flatMap((name) => /^(?:DNS|IP Address):(.*)$/.exec(name)?.[1] ?? []);
}

/** The names for which no node gets a certificate automatically. `hosts`: of the other masters, as this one was started with them. */
export function masterNames(dataDir: string, serverCert: string, hosts: readonly string[]) {
  const spec = readClusterFile(dataDir)?.spec;
  const masters = spec?.masters ?? [];
  return {
    hosts: [...hostsInCertificate(serverCert), ...(spec ? apiNames(dataDir, spec) : []), ...hosts],
    // Beside a master that was set up by hand, a node of the same name may join with a token.
    nodes: readMachineFile(dataDir) === undefined ? [] : masters.map(({ name }) => name),
  };
}
