import { createHash, X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import { findIssuer, publicKeyHash, readBundle } from "./bundle.js";
import { CHAIN_LENGTH_MAX } from "./limits.js";

/** Identifies a CA by its name and key, which a renewal of its certificate keeps. */
export const authorityId = (authority: X509Certificate): string =>
  createHash("sha256")
    .update(`${publicKeyHash(authority)} ${authority.subject}`)
    .digest("hex");
export const authorityIds = (bundle: string): ReadonlySet<string> => new Set(readBundle(bundle).map(authorityId));

/**
 * The peer's certificate and its alleged issuers. Node links them by their names and checks no signature, so this is not the chain that the
 * handshake verified: pass it to `verifyChain`. getPeerX509Certificate would be faster, but removes the chain from the socket (Node 20).
 */
export function presentedChain(socket: TLSSocket): readonly X509Certificate[] {
  const chain = new Set<DetailedPeerCertificate>();
  let at: DetailedPeerCertificate | undefined = socket.getPeerCertificate(true);
  // A root is its own issuer.
  for (; at?.raw !== undefined && !chain.has(at) && chain.size < CHAIN_LENGTH_MAX; at = at.issuerCertificate) chain.add(at);
  return [...chain].map(({ raw }) => new X509Certificate(raw));
}

/**
 * The path from the first certificate to the last one of `trusted` above it, with each signature checked. Empty if there is none. Trusted
 * certificates in it are the objects of `trusted`. Periods, purposes and constraints are left to the handshake and the caller.
 */
export function verifyChain(presented: readonly X509Certificate[], trusted: readonly X509Certificate[]): readonly X509Certificate[] {
  const [leaf, ...others] = presented;
  if (leaf === undefined) return [];
  // A bundle may have an expired and a renewed certificate of one CA.
  let issuers = [...trusted.toSorted(byLaterEnd), ...others.filter(canSign).sort(byLaterEnd)];
  const path: X509Certificate[] = [];
  let next: X509Certificate | undefined = trusted.find(({ raw }) => raw.equals(leaf.raw)) ?? leaf;
  while (next !== undefined && path.length < CHAIN_LENGTH_MAX) {
    const at: X509Certificate = next;
    path.push(at);
    issuers = issuers.filter((one) => one.subject !== at.subject || !one.publicKey.equals(at.publicKey));
    next = findIssuer(at, issuers);
  }
  return path.slice(0, path.findLastIndex((one) => trusted.includes(one)) + 1);
}
const byLaterEnd = (a: X509Certificate, b: X509Certificate): number => Date.parse(b.validTo) - Date.parse(a.validTo);
/** A peer may send a key that OpenSSL cannot decode, and reading it throws. */
function canSign(certificate: X509Certificate): boolean {
  try {
    return certificate.ca && certificate.publicKey.type === "public";
  } catch {
    return false;
  }
}
