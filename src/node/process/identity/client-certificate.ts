// This module obtains a kubelet's client certificate through a CertificateSigningRequest. The cluster binds a node's
// name to its key, so a key is saved to disk before it is used in a request: losing it would lock the node out.
import type { HttpsOptions } from "../../../kube/client/index.ts";
import { CURRENT_KEY_ANNOTATION } from "../../../kube/meta/index.ts";
import { publicKeyHash } from "../../../lib/pki/index.ts";
import { withClient } from "../with-client.ts";
import { CertificateRefused, certificateFiles, nodeSubject, type Pair, requestCertificate } from "./certificates.ts";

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

/** Requests a certificate with a bootstrap token, and chooses the key for it. */
export async function requestWithToken(credentials: HttpsOptions, node: NodeIdentity & { readonly isJoining?: boolean }): Promise<Pair> {
  const { directory, isJoining } = node;
  // A new key is tried first in two cases. During `trimast join`, the current key may have been revoked by `trimast remove`. And if a new
  // key is already pending, its request may have been approved while the node was down.
  const prefersNewKey = isJoining || PENDING_CERT_FILES.readKey(directory) !== undefined;
  if (!prefersNewKey) return requestClientCertificate(credentials, node, "current");

  try {
    return await requestClientCertificate(credentials, node, "new");
  } catch (firstError) {
    // The new key is denied if the node's name is still bound to the current one.
    const canUseCurrentKey = firstError instanceof CertificateRefused && CLIENT_CERT_FILES.readKey(directory) !== undefined;
    if (!canUseCurrentKey) throw firstError;
    return requestClientCertificate(credentials, node, "current").catch((retryError: unknown) => {
      throw retryError instanceof CertificateRefused ? firstError : retryError;
    });
  }
}
