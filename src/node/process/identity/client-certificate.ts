// This module obtains a kubelet's client certificate through a CertificateSigningRequest. The cluster binds a node's
// name to its key, so a key is saved to disk before it is used in a request: losing it would lock the node out.
import type { HttpsOptions } from "../../../kube/client/index.js";
import { CURRENT_KEY_ANNOTATION } from "../../../kube/meta/index.js";
import { publicKeyHash } from "../../../lib/pki/index.js";
import { withClient } from "../with-client.js";
import { CertificateRefused, certificateFiles, nodeSubject, type Pair, requestCertificate } from "./certificates.js";

/** Reads and writes the files with the node's current key and certificate. */
export const CLIENT_CERT_FILES = certificateFiles("node");
/** Stores a new key until its certificate has been issued or denied. */
const PENDING_CERT_FILES = certificateFiles("node-next");
/** Automatic approval is fast. If manual approval takes longer than this, the node repeats the request when it restarts. */
const ISSUE_TIMEOUT_MS = 120_000;

export interface NodeIdentity {
  readonly name: string;
  readonly directory: string;
}

/** Requests a certificate for the node's current key, or for a new one. Saves and returns the certificate and its key. */
export async function requestClientCertificate(
  credentials: HttpsOptions,
  { name, directory }: NodeIdentity,
  keyChoice: "current" | "new",
): Promise<Pair> {
  const currentKey = keyChoice === "current" ? CLIENT_CERT_FILES.readKey(directory) : undefined;
  const request = {
    signerName: "kubernetes.io/kube-apiserver-client-kubelet",
    names: nodeSubject(name),
    purpose: "client auth",
    key: currentKey ?? PENDING_CERT_FILES.readKey(directory) ?? PENDING_CERT_FILES.createKey(directory),
    // The annotation names the key with which the node authenticates this request.
    annotations: credentials.key === undefined ? {} : { [CURRENT_KEY_ANNOTATION]: publicKeyHash(credentials.key) },
    waitMs: ISSUE_TIMEOUT_MS,
  } as const;
  const pair = await withClient(credentials, "kubelet", (client) => requestCertificate(client, request)).catch((error: unknown) => {
    if (error instanceof CertificateRefused && currentKey === undefined) PENDING_CERT_FILES.removeKey(directory);
    throw error;
  });
  CLIENT_CERT_FILES.write(directory, pair);
  PENDING_CERT_FILES.removeKey(directory);
  return pair;
}

/**
 * Requests a certificate with a bootstrap token. It uses a new key when joining, or if a request for a new key is still
 * pending and may have been approved. If that is denied because the node's name is bound to the current key, it retries
 * with the current key. If the retry is denied too, it throws the first denial.
 */
export async function requestWithToken(credentials: HttpsOptions, node: NodeIdentity & { readonly isJoining?: boolean }): Promise<Pair> {
  const { directory, isJoining } = node;
  if (!isJoining && PENDING_CERT_FILES.readKey(directory) === undefined) return requestClientCertificate(credentials, node, "current");
  return requestClientCertificate(credentials, node, "new").catch((error: unknown) => {
    if (!(error instanceof CertificateRefused) || CLIENT_CERT_FILES.readKey(directory) === undefined) throw error;
    return requestClientCertificate(credentials, node, "current").catch((retryError: unknown) =>
      Promise.reject(retryError instanceof CertificateRefused ? error : retryError),
    );
  });
}
