// Builds certificate chains by the rules of `Certificate.Verify` in Go's crypto/x509, which kube-apiserver, the kubelet and etcd use.
import { createHash, type X509Certificate } from "node:crypto";
import { findIssuer, publicKeyHash, readBundle } from "./bundle.ts";
import { readConstraints } from "./constraints.ts";
import { CHAIN_LENGTH_MAX, SIGNATURE_CHECKS_MAX } from "./limits.ts";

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
 * Returns all chains from a peer's leaf certificate to a certificate in `trusted`. `presented` is what the peer sent: the leaf, followed
 * by intermediates in any order. Name constraints, policies and key strength are left to the TLS handshake.
 *
 * Unlike in Go, the search continues past a trusted certificate. If A signed the leaf, B signed A, and both are trusted, the result has
 * [leaf, A] and [leaf, A, B]. The caller needs both chains, because CAs are trusted for different purposes: one may be for users, and
 * the other for authenticating proxies (--requestheader-client-ca-file).
 */
export function verifyChains(
  presented: readonly X509Certificate[],
  trusted: readonly X509Certificate[],
  requirements: ChainRequirements,
): readonly Chain[] {
  const [leaf, ...intermediates] = presented;
  if (leaf === undefined || !meetsRequirements(leaf, requirements)) return [];

  // The peer may have sent a copy of a trusted certificate. In this map, the instance from `trusted` replaces that copy.
  const byFingerprint = new Map([...intermediates, ...trusted].map((cert) => [cert.fingerprint256, cert]));
  // Move the trusted certificates to the front, so that they are tried first.
  const candidateIssuers = [...new Set([...trusted, ...byFingerprint.values()])];

  const chains: Chain[] = [];
  let signatureChecks = 0;
  // Searches depth first: appends `last` to the chain, and recurses for each issuer of `last`.
  const extend = (chainSoFar: Chain, last: X509Certificate): void => {
    const chain = [...chainSoFar, last];
    if (trusted.includes(last)) chains.push(chain);

    // An issuer without the basic constraints extension, such as an old X.509 v1 root, does not have the role "CA". It may end a chain
    // but must not be an intermediate, so the search stops there.
    const isLastAnIssuer = chainSoFar.length > 0;
    if (chain.length >= CHAIN_LENGTH_MAX || (isLastAnIssuer && readConstraints(last).role !== "CA")) return;

    for (const issuer of candidateIssuers) {
      // Node's `checkIssued` compares the names and checks the issuer's key usage, but does not verify the signature.
      if (!last.checkIssued(issuer)) continue;
      signatureChecks++;
      if (signatureChecks > SIGNATURE_CHECKS_MAX) return;
      if (meetsRequirements(issuer, requirements) && constraintsAllowSigning(issuer, chain) && isValidIssuer(issuer, chain, last))
        extend(chain, issuer);
    }
  };

  // The leaf may itself be trusted, and then forms a chain on its own.
  const trustedLeaf = trusted.find(({ raw }) => raw.equals(leaf.raw));
  extend([], trustedLeaf ?? leaf);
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
  // An invalid date parses as NaN, which fails these comparisons, so such a certificate is rejected.
  const isCurrent = nowMs === undefined || (Date.parse(certificate.validFrom) <= nowMs && nowMs <= Date.parse(certificate.validTo));
  // Despite its name, Node's `keyUsage` is the extended key usage.
  const purposes: readonly string[] = certificate.keyUsage ?? [];
  const hasPurpose = usage === undefined || purposes.length === 0 || purposes.some((id) => id === PURPOSES[usage] || id === ANY_PURPOSE);
  return isCurrent && hasPurpose && !readConstraints(certificate).hasUnknownCritical;
}

/** Returns whether the issuer may sign certificates, and whether its path length constraint allows the intermediates below it. */
function constraintsAllowSigning(issuer: X509Certificate, chainSoFar: Chain): boolean {
  const { role, pathLengthMax } = readConstraints(issuer);
  const maySign = role !== "leaf";
  // As in RFC 5280 and OpenSSL, but not in Go, a self-issued certificate does not add to the path length.
  const intermediates = chainSoFar.slice(1).filter((cert) => cert.subject !== cert.issuer);
  return maySign && intermediates.length <= pathLengthMax;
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
