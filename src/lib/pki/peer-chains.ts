import { X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import { type Chain, type ChainRequirements, verifyChains } from "./chain.ts";
import { CHAIN_LENGTH_MAX, INTERMEDIATES_KEPT, OUT_OF_ORDER_READS_MAX, OUT_OF_ORDER_READS_PER_PEER_MAX } from "./limits.ts";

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

/**
 * Determines which trusted CAs a peer's certificate chains to. The TLS handshake has already accepted it, but Node does
 * not expose the verified chain.
 */
export class PeerChains {
  /** Intermediates from verified chains. They are cached because a resumed session has only the peer's own certificate. */
  readonly #intermediates = new Map<string, X509Certificate>();
  /** The number of issuer certificates that `#readAllSentCertificates` has read, and thereby leaked, for all peers together. */
  #leakedTotal = 0;
  /**
   * The same count for each peer, keyed by the fingerprint of its certificate. The map cannot grow without bound, because nothing is
   * added once `#leakedTotal` has reached OUT_OF_ORDER_READS_MAX.
   */
  readonly #leakedByPeer = new Map<string, number>();

  /** Returns the peer's valid chains. This may remove the peer's certificate from a client socket, so read that first if it is needed. */
  verify(socket: TLSSocket, trusted: readonly X509Certificate[], requirements: ChainRequirements): readonly Chain[] {
    const presented = presentedChain(socket);
    const [leaf] = presented;
    if (leaf === undefined) return [];
    let chains = verifyChains(presented, trusted, requirements);
    if (chains.length === 0) chains = verifyChains([...presented, ...this.#intermediates.values()], trusted, requirements);
    if (chains.length === 0) chains = verifyChains(this.#readAllSentCertificates(socket, leaf), trusted, requirements);
    for (const issuer of chains.flatMap((chain) => chain.slice(1))) if (!trusted.includes(issuer)) this.#remember(issuer);
    return chains;
  }

  /**
   * Returns all certificates that the peer sent, even if they are out of order. In Node.js 20 and 24 this removes them
   * from the socket and leaks their memory, so it is a last resort and the number of certificates read this way is limited.
   */
  #readAllSentCertificates(socket: TLSSocket, { fingerprint256 }: X509Certificate): readonly X509Certificate[] {
    const leakedForPeer = this.#leakedByPeer.get(fingerprint256) ?? 0;
    if (this.#leakedTotal >= OUT_OF_ORDER_READS_MAX || leakedForPeer >= OUT_OF_ORDER_READS_PER_PEER_MAX) return [];
    const sent: X509Certificate[] = [];
    for (let current = socket.getPeerX509Certificate(); current !== undefined; current = current.issuerCertificate) sent.push(current);
    const issuerCount = sent.slice(1).length;
    this.#leakedTotal += issuerCount;
    if (issuerCount > 0) this.#leakedByPeer.set(fingerprint256, leakedForPeer + issuerCount);
    return sent;
  }
  #remember(intermediate: X509Certificate): void {
    this.#intermediates.delete(intermediate.fingerprint256);
    this.#intermediates.set(intermediate.fingerprint256, intermediate);
    const [oldest] = this.#intermediates.keys();
    if (this.#intermediates.size > INTERMEDIATES_KEPT && oldest !== undefined) this.#intermediates.delete(oldest);
  }
}
