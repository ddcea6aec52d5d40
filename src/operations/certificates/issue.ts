import { existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { replaceFile } from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { kubeconfigPath, makeMachineFolders, storeClient } from "../../cluster/pki/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";

export interface IssueOptions {
  readonly spec: ClusterSpec;
  /** The output folder. It gets a subfolder for each master (control-plane process), and the files for clients. */
  readonly folder: string;
  /** The data directory from which to copy the CAs if `folder` has none yet. */
  readonly dataDir: string;
}

export interface IssuedCertificates {
  /** The directory that the CAs come from. Undefined if they are new. */
  readonly caSourceDir: string | undefined;
  /**
   * The names of the masters for which this run added a subfolder, using CAs that already existed. These masters may not have
   * joined the cluster yet. The list is empty if the CAs are new.
   */
  readonly addedMasters: readonly string[];
  readonly kubeconfig: string | undefined;
  /** The paths of the TLS files for an etcd client such as etcdctl. */
  readonly storeClient: { readonly ca: string; readonly cert: string; readonly key: string } | undefined;
}

/**
 * Implements `trimast certs`: it writes the certificates for masters on separate machines, which the user then copies
 * there. Running it again with the same folder keeps the CAs and adds what is missing.
 */
export function issueCertificates({ spec, folder, dataDir }: IssueOptions): IssuedCertificates {
  mkdirSync(folder, { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
  const existingNames = readdirSync(folder);
  // Write the masters' subfolders. The CAs come from the first directory in `from` that has them all, and that directory is returned.
  const caSourceDir = makeMachineFolders(spec, { out: folder, from: [...existingNames.map((name) => join(folder, name)), dataDir] });
  const names = spec.masters.map(({ name }) => name);
  const firstMasterDir = join(folder, names[0] ?? "");
  const writeOutputFile = (name: string, text: string): string => {
    replaceFile(join(folder, name), text);
    return join(folder, name);
  };
  // Issue a client certificate for the etcd-compatible store. There is none if the store does not use the cluster's etcd CA.
  const etcdCredentials = storeClient(firstMasterDir);
  return {
    caSourceDir,
    addedMasters: caSourceDir === undefined ? [] : names.filter((name) => !existingNames.includes(name)),
    kubeconfig: existsSync(kubeconfigPath(firstMasterDir))
      ? writeOutputFile("kubeconfig", readFileSync(kubeconfigPath(firstMasterDir), "utf8"))
      : undefined,
    storeClient: etcdCredentials && {
      ca: writeOutputFile("etcd-ca.crt", etcdCredentials.caPem),
      cert: writeOutputFile("etcd-client.crt", etcdCredentials.certPem),
      key: writeOutputFile("etcd-client.key", etcdCredentials.keyPem),
    },
  };
}
