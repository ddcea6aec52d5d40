// Builds certificate chains by the rules of `Certificate.Verify` in Go's crypto/x509, which kube-apiserver, the kubelet and etcd use.
import { createHash, type X509Certificate } from "node:crypto";
import { findIssuer, publicKeyHash, readBundle } from "./bundle.js";
import { readConstraints } from "./constraints.js";
import { CHAIN_LENGTH_MAX, SIGNATURE_CHECKS_MAX } from "./limits.js";

/** Identifies a CA by its subject and key, which stay the same when its certificate is renewed. */
export const authorityId = (authority: X509Certificate): string =>
  createHash("sha256")
    .update(`${publicKeyHash(authority)} ${authority.subject}`)
    .digest("hex");
export const authorityIds = (bundle: string): ReadonlySet<string> => new Set(readBundle(bundle).map(authorityId));

/**
 * A chain begins with the leaf and ends with a trusted certificate. Trusted certificates in it are the same instances that the caller
 * passed in `trusted`, so they can be compared with `===`.
 */
export type Chain = readonly X509Certificate[];
export interface ChainRequirements {
  /** If absent, validity periods are not checked. */
  readonly nowMs?: number;
  /** If absent, extended key usages are not checked. */
  readonly usage?: keyof typeof PURPOSES;
  /** No chain goes through a certificate for which this returns true. */
  readonly isRevoked?: (certificate: X509Certificate) => boolean;
}
const PURPOSES = { client: "1.3.6.1.5.5.7.3.2", server: "1.3.6.1.5.5.7.3.1" } as const;
const ANY_PURPOSE = "2.5.29.37.0";

/**
 * Returns all chains from the first certificate in `presented` to one in `trusted`. The other presented certificates
 * may be in any order. Unlike in Go, a chain may continue past a trusted certificate, so that the result has every trusted CA above
 * the leaf. The caller needs them all, because `trusted` mixes the CAs of users with those of authenticating proxies
 * (--requestheader-client-ca-file), and one of these CAs may have signed another.
 * Name constraints, policies and key strength are checked by the TLS handshake.
 */
export function verifyChains(
  presented: readonly X509Certificate[],
  trusted: readonly X509Certificate[],
  requirements: ChainRequirements,
): readonly Chain[] {
  const [leaf, ...others] = presented;
  if (leaf === undefined || !meetsRequirements(leaf, requirements)) return [];
  const distinct = new Map([...others, ...trusted].map((cert) => [cert.fingerprint256, cert]));
  const candidates = [...new Set([...trusted, ...distinct.values()])];
  const chains: Chain[] = [];
  let signatureChecks = 0;
  const extend = (chainSoFar: Chain, last: X509Certificate): void => {
    const chain = [...chainSoFar, last];
    if (trusted.includes(last)) chains.push(chain);
    // Only a certificate whose basic constraints mark it as a CA may be an intermediate. A legacy issuer without that extension, such as
    // an X.509 v1 root, is accepted only at the end of a chain.
    if (chain.length >= CHAIN_LENGTH_MAX || (chainSoFar.length > 0 && readConstraints(last).role !== "CA")) return;
    for (const issuer of candidates) {
      if (!last.checkIssued(issuer)) continue;
      signatureChecks++;
      if (signatureChecks > SIGNATURE_CHECKS_MAX) return;
      if (meetsRequirements(issuer, requirements) && constraintsAllowSigning(issuer, chain) && isValidIssuer(issuer, chain, last))
        extend(chain, issuer);
    }
  };
  extend([], trusted.find(({ raw }) => raw.equals(leaf.raw)) ?? leaf);
  return chains;
}
/** Returns the longest chain, checking only signatures and constraints. The result is empty if there is none. */
export const verifyChain = (presented: readonly X509Certificate[], trusted: readonly X509Certificate[]): Chain =>
  verifyChains(presented, trusted, {}).toSorted((a, b) => b.length - a.length)[0] ?? [];

/**
 * Returns whether the certificate is not revoked, is within its validity period, allows the requested usage, and has no unknown critical
 * extension. CAs are checked for the usage too, because a CA's extended key usages restrict those of all certificates below it.
 */
function meetsRequirements(certificate: X509Certificate, { nowMs, usage, isRevoked }: ChainRequirements): boolean {
  if (isRevoked?.(certificate)) return false;
  // Do not invert the condition: an invalid date is NaN, and must be refused.
  const isCurrent = nowMs === undefined || (Date.parse(certificate.validFrom) <= nowMs && nowMs <= Date.parse(certificate.validTo));
  // Despite its name, Node's `keyUsage` is the extended key usage.
  const purposes: readonly string[] = certificate.keyUsage ?? [];
  const hasPurpose = usage === undefined || purposes.length === 0 || purposes.some((id) => id === PURPOSES[usage] || id === ANY_PURPOSE);
  return isCurrent && hasPurpose && !readConstraints(certificate).hasUnknownCritical;
}

/**
 * Returns whether the issuer's basic constraints allow it to extend the chain. As in RFC 5280 and OpenSSL, but not in Go, a self-issued
 * certificate does not add to the path length. The caller has already checked the issuer's key usage, with Node's `checkIssued`.
 */
function constraintsAllowSigning(issuer: X509Certificate, chainSoFar: Chain): boolean {
  const { role, pathLengthMax } = readConstraints(issuer);
  const intermediates = chainSoFar.slice(1).filter((cert) => cert.subject !== cert.issuer);
  return role !== "leaf" && intermediates.length <= pathLengthMax;
}

/** Returns whether `issuer` has signed `last` and is not in the chain yet. CAs that have signed each other would otherwise form a loop. */
function isValidIssuer(issuer: X509Certificate, chain: Chain, last: X509Certificate): boolean {
  try {
    const isSame = (cert: X509Certificate): boolean =>
      cert.subject === issuer.subject && cert.subjectAltName === issuer.subjectAltName && cert.publicKey.equals(issuer.publicKey);
    return !chain.some(isSame) && findIssuer(last, [issuer]) !== undefined;
  } catch {
    // A peer may send a key that OpenSSL cannot decode, and reading it throws.
    return false;
  }
}
