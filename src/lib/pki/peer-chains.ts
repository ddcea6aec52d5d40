import { X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import { type Chain, type ChainRequirements, verifyChains } from "./chain.ts";
import { CHAIN_LENGTH_MAX, INTERMEDIATES_KEPT } from "./limits.ts";

/**
 * The peer's certificate and its alleged issuers. Node links them by their names and checks no signature, so this is not the chain that the
 * handshake verified. The list ends early if the peer sent them out of order.
 */
export function presentedChain(socket: TLSSocket): readonly X509Certificate[] {
  const chain = new Set<DetailedPeerCertificate>();
  let current: DetailedPeerCertificate | undefined = socket.getPeerCertificate(true);
  // A root is its own issuer.
  for (; current?.raw !== undefined && !chain.has(current) && chain.size < CHAIN_LENGTH_MAX; current = current.issuerCertificate)
    chain.add(current);
  return [...chain].map(({ raw }) => new X509Certificate(raw));
}

/** Returns all certificates that the peer sent, even if they are out of order. */
function readSentCertificates(socket: TLSSocket): readonly X509Certificate[] {
  const sent: X509Certificate[] = [];
  for (let current = socket.getPeerX509Certificate(); current !== undefined; current = current.issuerCertificate) sent.push(current);
  return sent;
}

/**
 * Determines which trusted CAs a peer's certificate chains to. The TLS handshake has already accepted it, but Node does
 * not expose the verified chain.
 */
export class PeerChains {
  /** Intermediates from verified chains. They are cached because a resumed session has only the peer's own certificate. */
  readonly #intermediates = new Map<string, X509Certificate>();

  /** Returns the peer's valid chains. */
  verify(socket: TLSSocket, trusted: readonly X509Certificate[], requirements: ChainRequirements): readonly Chain[] {
    const presented = presentedChain(socket);
    if (presented.length === 0) return [];
    let chains = verifyChains(presented, trusted, requirements);
    if (chains.length === 0) chains = verifyChains([...presented, ...this.#intermediates.values()], trusted, requirements);
    if (chains.length === 0) chains = verifyChains(readSentCertificates(socket), trusted, requirements);
    for (const issuer of chains.flatMap((chain) => chain.slice(1))) if (!trusted.includes(issuer)) this.#remember(issuer);
    return chains;
  }

  #remember(intermediate: X509Certificate): void {
    this.#intermediates.delete(intermediate.fingerprint256);
    this.#intermediates.set(intermediate.fingerprint256, intermediate);
    const [oldest] = this.#intermediates.keys();
    if (this.#intermediates.size > INTERMEDIATES_KEPT && oldest !== undefined) this.#intermediates.delete(oldest);
  }
}
