import type { X509Certificate } from "node:crypto";
import { isValidForAtLeast, KeyRing } from "../../cluster/pki/index.ts";
import { isRenewedCa, publicKeyHash, readBundle } from "../../lib/pki/index.ts";
import { KEYS_BY_ROTATION_KIND } from "./phases.ts";
import type { RotationState, RotationStore } from "./record.ts";

// A master renews a CA certificate that expires soon, keeping the same key. Masters on different machines exchange
// these certificates through the store, so that all end up with the same one.

/** Compares by expiry and then by fingerprint, so that masters that renew at the same time agree on one certificate. */
function isNewer(candidate: X509Certificate, other: X509Certificate): boolean {
  const expiryDifferenceMs = Date.parse(candidate.validTo) - Date.parse(other.validTo);
  return expiryDifferenceMs === 0 ? candidate.fingerprint256 > other.fingerprint256 : expiryDifferenceMs > 0;
}

/** Returns this master's CA certificates, each with the `KeyRing` that manages the files of its CA. */
const listCaCertificates = (dataDir: string) =>
  // `authority` lists the names of the cluster's certificate authorities, such as "ca" and "etcd-ca".
  KEYS_BY_ROTATION_KIND.authority.flatMap((name) => {
    const ring = new KeyRing(dataDir, name);
    return ring.certificates().map((certificate) => ({ ring, certificate }));
  });

const isValidNow = (certificate: X509Certificate): boolean => isValidForAtLeast(certificate, 0);
const isValidRenewedCa = (certificate: X509Certificate): boolean => isRenewedCa(certificate) && isValidNow(certificate);
export const hasRenewedCa = (dataDir: string): boolean =>
  listCaCertificates(dataDir).some(({ certificate }) => isValidRenewedCa(certificate));

/**
 * Installs the CA certificates that other masters have renewed, and publishes those that were renewed here. Returns
 * true if a local file changed.
 */
export async function syncRenewedCas(dataDir: string, rotationStore: RotationStore, state: RotationState): Promise<boolean> {
  let hasChanged = false;
  for (const { ring, certificate } of listCaCertificates(dataDir)) {
    const keyHash = publicKeyHash(certificate);
    // A certificate from the store is trusted only if it has the local CA's key, and is signed with that key.
    const published = readBundle(state.renewedCaPems.get(keyHash) ?? "").find(
      (candidate) => publicKeyHash(candidate) === keyHash && candidate.verify(certificate.publicKey) && isValidNow(candidate),
    );
    if (published !== undefined && isNewer(published, certificate)) {
      ring.replaceCertificate(published);
      hasChanged = true;
    } else if (isValidRenewedCa(certificate) && (published === undefined || isNewer(certificate, published))) {
      await rotationStore.publishRenewedCa(keyHash, certificate.toString());
    }
  }
  return hasChanged;
}
